/* datadir.h - the data directory as a whole: its lock, its markers, and moving its contents aside. */
#pragma once

#include "base/error.h"
#include "run/node/context.h"

char *in_datadir(const struct context *ctx, const char *name);

bool datadir_has(const struct context *ctx, const char *name);

[[nodiscard]] int datadir_is_as_noted(const struct context *ctx, struct error *err);

/* For the sentence, and so that it ends: whatever it is that is wrong each time, another copy does not mend it. */
[[nodiscard]] int replacement_count(struct context *ctx, struct error *err);
/* A time that no path "beforeTIME" has yet. */
void stamp_unused(const char *before, char ret[static 17]);
/* DIRECTORY/TIME in the data directory. TIME is root's: the server cannot get at what is in it. */
[[nodiscard]] int aside_make(int datadir, const char *directory, const char *stamp, int *ret_fd, struct error *err);
/* Why data is moved, for the history and for the message about kept data. */
struct aside_reason {
	const char *cause; /* NULL: it is empty, or half a copy, so this is no rebuild */
	const char *rival; /* see struct rebuild */
};
/* Destructive: the data directory's contents go into DIRECTORY/TIME inside it (the same file system, so nothing is copied), and it is
 * empty then. directory: OWN_REPLACED, which is removed once the copy has proved itself, unless it is to be kept; OWN_UNFINISHED, which
 * is removed at once; or OWN_DAMAGED, which is never removed by us, for it may be all that is left of something. Nothing is removed; the server must be down, which the lock proves. */
[[nodiscard]] int datadir_set_aside(struct context *ctx, const char *directory, const struct aside_reason *why, struct error *err);
/* Moves what earlier rebuilds have left in OWN_REPLACED to OWN_DAMAGED, because it may be of another database. */
[[nodiscard]] int datadir_keep_replaced(const struct context *ctx, struct error *err);
/* Where an interrupted call was moving it; OWN_DAMAGED when there was none. */
const char *aside_begun(const struct context *ctx);

/* What .systole-filling says of the data directory that it stands in. */
#define FILLING_LEAVING "leaving " /* and where to, see datadir_set_aside(); the data is being moved there */
#define FILLING_HALF "half\n"	   /* statements are being loaded into it, or CLONE was interrupted */
#define FILLING_WHOLE "whole\n"	   /* a complete copy stands beside, and is to be put in place */
#define FILLING_CLONED "cloned\n"  /* CLONE was begun; what it has made does not count before clone_judge() */
#define FILLING_PLACED "placed\n"  /* it is in place, and the server does not know yet where it was taken */
bool filling_says(const struct context *ctx, const char *what);
bool datadir_unfinished(const struct context *ctx); /* that was begun, and there is no other data */
/* Destructive: removes what is not whole, or was not needed; never anything but directories of our own. */
void datadir_tidy(const struct context *ctx);
/* Before a look into the data directory. A disk that is late may be mounted on it at any moment, and what was decided for the empty directory
 * below must not be done to the data on that disk. */
void datadir_note(struct context *ctx);
/* For whoever changes the data directory: it is the one that was noted, no server works there, and none of ours is started until the descriptor
 * is closed. */
[[nodiscard]] int datadir_lock(const struct context *ctx, int *ret_lock, struct error *err);
