/* scratch_server.h - a second server on this node, on a copy of the data. It has no network, and all but its own directories is read-only
 * for it. */
#ifndef SYSTOLE_RUN_PROVISION_SCRATCH_SERVER_H
#define SYSTOLE_RUN_PROVISION_SCRATCH_SERVER_H

#include <sys/types.h>

#include "base/error.h"
#include "io/proc.h"
#include "run/node/context.h"

/* Its data stands below the directory that is made for it: InnoDB of MySQL 8 finds no files in one whose name begins with a dot. */
#define SCRATCH_DATA "data"
#define SCRATCH_TMP "tmp"

struct scratch_server {
	struct context *ctx;
	char *dir; /* for its files "error.log" and "pid" */
	char *data, *socket;
	const char *home; /* on a disk, for its temporary files and its copy of the keyring; NULL: dir */
	uid_t uid;
	gid_t gid;
};

/* Runs it until it ends; it does not outlive this process. more: options, NULL at the end. meanwhile: see struct proc_helper; may be NULL. */
int scratch_server_run(const struct scratch_server *scratch, const char *const *more,
		       int (*meanwhile)(void *, const struct proc *, struct error *), void *data, struct error *err);
/* MariaDB's appliers prepare a transaction before it is their turn to commit. The backup program copies that, and no server starts on the result.
 * This rolls them back: they are beyond the copy's position, and come again. What clients have prepared with XA stays. */
int scratch_server_roll_back(struct context *ctx, const char *copy, uid_t uid, gid_t gid, struct error *err);
/* Starts it, read-only, to stay; returns when it answers. */
int scratch_server_launch(const struct scratch_server *scratch, struct error *err);
/* Waits until it lets in the administration account of `on`, a copy of the context with that socket. */
int scratch_server_connect(const struct scratch_server *scratch, const struct proc *server, struct context *on, struct error *err);

#endif
