/* workplace.h - the directory in which a restore works. A file of root's in it says which restore has claimed it. */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "base/error.h"

enum workplace {
	WORKPLACE_FOREIGN = 0,
	WORKPLACE_UNUSED, /* missing or empty */
	WORKPLACE_OTHER,  /* of another unfinished restore */
	WORKPLACE_OWN,
};

/* Tells whose a directory is. `name` is a text that differs from restore to restore. */
enum workplace workplace_find(const char *dir, const char *name);
/* Marks an existing directory as this restore's, gives it to the server's user, and makes SCRATCH_DATA in it. */
[[nodiscard]] int workplace_claim(const char *dir, const char *name, uid_t uid, gid_t gid, struct error *err);
/* Removes the mark, so that no restore touches the directory again. */
[[nodiscard]] int workplace_release(const char *dir, struct error *err);
/* Kills the server that an earlier attempt has left on the directory's data, and waits for its end. */
[[nodiscard]] int workplace_server_kill(const char *dir, struct error *err);
/* Deletes what an earlier attempt has made, and leaves an empty SCRATCH_DATA. Destructive. */
[[nodiscard]] int workplace_empty(const char *dir, uid_t uid, gid_t gid, struct error *err);
/* Returns the room that the directory's data takes. */
uint64_t workplace_bytes(const char *dir);
