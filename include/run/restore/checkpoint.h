/* checkpoint.h - the note from which an interrupted replay goes on. It holds only while a kill would leave data that InnoDB's crash
 * recovery makes exact. It does not hold after a reboot, because the scratch server syncs too little for that. */
#pragma once

#include "core/archive/selection.h"
#include "run/archive/plan.h"
#include "run/restore/relay_files.h"

struct checkpoint {
	struct plan_cursor cursor; /* where the data is after the pending files; without a position, there is no checkpoint */
	struct relay_span pending; /* of the relay log: the server may have applied any part of them */
	struct selection selection;
};

/* Writes the checkpoint of the data in the directory `home`. `name` is a text with all that the data depends on. */
[[nodiscard]] int checkpoint_write(const char *home, const char *name, const struct checkpoint *checkpoint, struct error *err);
/* Returns the checkpoint that was written under this name, or zeroes. The caller clears. */
struct checkpoint checkpoint_read(const char *home, const char *name, enum gtid_flavour flavour);
[[nodiscard]] int checkpoint_remove(const char *home, struct error *err);
void checkpoint_clear(struct checkpoint *checkpoint);
