/* forecast.h - the time and room that a restore takes, from what a verification has measured. */
#pragma once

#include "run/archive/archive.h"

struct restore_measure {
	uint64_t unpack_ms;		  /* until a server ran on the backup */
	uint64_t data_bytes;		  /* of the result, on its disk */
	uint64_t apply_ms, applied_bytes; /* of pieces, as they are stored */
};

/* Returns the room that a restore demands, for data and stored pieces of these sizes. */
uint64_t restore_room(uint64_t data_bytes, uint64_t piece_bytes);
/* Returns the text of a backup's MARK_VERIFIED. The caller frees. */
char *restore_measure_format(const struct restore_measure *measure);
/* Returns sentences on a restore to the end of a history; NULL if it has no backup, or cannot be listed. Only in its `own` archive can
 * a cluster store a measure. The caller frees. */
char *restore_forecast(const struct archive_history *history, bool own);
