/* spans.h - the spans of time that a history can be restored to. It notices missing pieces, but reads too little to notice damaged
 * ones. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "run/archive/archive.h"

struct span {
	uint64_t from_s, to_s;
};

/* Lists the spans of time that a history can be restored to, the oldest first. It finds gaps by the pieces' numbers, so a span may contain
 * a damaged piece. Unreadable backups are skipped. The caller frees. */
[[nodiscard]] int spans_find(const struct archive_history *history, struct span **ret, size_t *ret_count, struct error *err);
/* Records, on a remote, the first and last piece of each past day that has no gap, so that spans_find() need not list it. With `anew`
 * it lists the recorded days again. Without a record, spans_find() is only slower. */
void spans_record(const struct archive_history *history, bool anew);
