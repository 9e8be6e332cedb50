/* server.h - the server's process as a whole: initialise, launch, end, fill. The destructive ones are server_kill, tail_cut,
 * datadir_tidy, datadir_set_aside, asides_drop, binlogs_purge and provision; nothing else of the project removes or ends anything of the
 * user's. */
#ifndef SYSTOLE_RUN_SERVER_H
#define SYSTOLE_RUN_SERVER_H

#include "core/config/options.h"
#include "run/node/context.h"

/* origins.c: notes of each option where it stands. */
void origins_find(const struct config *config, struct user_options *options);

/* initialise.c: what is made, is made beside and moved into the data directory when it is whole. */
int server_initialise(struct context *ctx, struct error *err);
bool datadir_unfinished(const struct context *ctx); /* that was begun, and there is no other data */
/* -1: half a copy was there, and somebody has put other data in its place: it must not be taken for that, nor given up as such. */
int datadir_judge(const struct context *ctx, struct error *err);
/* Destructive: removes what is not whole, or was not needed; never anything but directories of our own. */
void datadir_tidy(const struct context *ctx);
/* Before a look into the data directory. A disk that is late may be mounted on it at any moment, and what was decided for the empty directory
 * below must not be done to the data on that disk. */
void datadir_note(struct context *ctx);
/* For whoever changes the data directory: it is the one that was noted, no server works there, and none of ours is started until the descriptor
 * is closed. */
int datadir_lock(const struct context *ctx, int *ret_lock, struct error *err);
int server_launch(struct context *ctx, enum launch_as as, struct error *err);
/* Into a data directory that was just made, or copied, before its first server: what is this node's own, from what was set aside. */
void own_files_return(const struct context *ctx);
/* Closes the root account of a server that we have initialised; nothing on any other. */
int server_secure(struct context *ctx, struct error *err);
int server_shutdown(struct context *ctx, struct error *err);
int server_kill(struct context *ctx, const char *reason, struct error *err); /* destructive: SIGKILL */
/* The parts of a copy that stand alone: see STEP_PLACE_COPY, STEP_COPY_POSITION, STEP_DROP_ASIDE (destructive), STEP_DONATE. */
int copy_place(struct context *ctx, struct error *err);
int copy_position(struct context *ctx, struct error *err);
int asides_drop(struct context *ctx, struct error *err);
/* Ends a detached process of ours, if the marker names one that lives, and removes the marker. */
int detached_kill(struct context *ctx, const char *marker, struct error *err);
int donate(struct context *ctx, struct error *err);
/* Fills this node from a peer; runs in the detached worker only. Returns when the server has to be started, or followed up, again. */
int provision(struct context *ctx, const struct facts *facts, const char *peer, struct error *err);
int provision_foresee(const struct context *ctx, struct error *err); /* -1: the programs for that are missing */
/* The paths in the list of binary logs, the newest first, at most so many; NULL at the end. The caller frees with argv_free. received: those of
 * the relay log of a server that runs. */
char **binlogs_listed(struct context *ctx, size_t max, bool received, struct error *err);
/* Compares the end of the binary log of a server that does not run with the new primary's position. */
void tail_observe(struct context *ctx, struct facts *facts);
/* Sets aside what stands there from `at` on, and cuts it off; destructive. Does nothing unless it finds exactly what was seen. */
int tail_cut(struct context *ctx, const struct facts *facts, uint64_t at, struct error *err);
int server_options(struct context *ctx, struct user_options *ret, struct error *err); /* the caller clears */
/* Makes those that the server needs; the data directory is given to its user. */
int server_directories(const struct context *ctx, uid_t uid, gid_t gid, struct error *err);
/* Checks binary, user, directories, the option file. */
int server_validate(struct context *ctx, struct error *err);
/* The same, and what would go wrong later, or is doubtful: before a server is started for the first time. */
int server_foresee(struct context *ctx, struct error *err);
/* After a server has ended while it was starting: whether it was for its options. */
bool options_refused(struct context *ctx, struct error *err);
int supervisor_foresee(struct context *ctx, struct error *err); /* somebody else starts it, too */
/* -1: this node is new, and the option file names a data directory with data that is not the parameter's. */
int data_elsewhere(struct context *ctx, struct error *err);
/* So much room is left in a directory's file system, and a little more; 0 bytes: nothing is asked for. what: of the sentence. */
int space_check(const char *dir, uint64_t bytes, const char *what, struct error *err);
int room_check(const char *dir, struct error *err); /* -1: the disk is as good as full */
int room_foresee(const char *dir, struct error *err); /* -1: it will be, before long */

#endif
