/* scratch_server.h - the scratch server, a second server on this node that runs on a copy of the data. It has no network, and can write
 * only to its own directories. */
#pragma once

#include <sys/types.h>

#include "base/error.h"
#include "io/proc.h"
#include "run/node/context.h"

/* The data is in a subdirectory, because InnoDB of MySQL 8 finds no files in a directory whose name begins with a dot. */
#define SCRATCH_DATA "data"
#define SCRATCH_TMP "tmp"
#define SCRATCH_CHECKPOINT ".systole-checkpoint" /* is there while an interrupted restore could go on */

struct scratch_server {
	struct context *ctx;
	char *dir; /* for its files "error.log" and "pid" */
	char *data, *socket;
	const char *home; /* on a disk, for its temporary files and its copy of the keyring; NULL: dir */
	uid_t uid;
	gid_t gid;
};

/* Runs the scratch server, and waits until it exits. It does not outlive this process. `more` has further options, and ends with NULL.
 * `watch` is called while the server runs, and may be NULL; see struct proc_helper. */
[[nodiscard]] int scratch_server_run(const struct scratch_server *scratch, const char *const *more,
				     int (*watch)(void *, const struct proc *, struct error *), void *data, struct error *err);
/* Rolls back the transactions that MariaDB's appliers had prepared when a copy was taken, because no server starts with them. They are
 * beyond the copy's position, and are replicated again. Transactions that clients have prepared with XA stay. */
[[nodiscard]] int scratch_server_roll_back(struct context *ctx, const char *copy, uid_t uid, gid_t gid, struct error *err);
/* Starts a read-only scratch server that outlives this process, and waits until it answers. */
[[nodiscard]] int scratch_server_launch(const struct scratch_server *scratch, struct error *err);
/* Waits until the scratch server answers, and logs in with the administration account of `session`. That is a copy of the context,
 * which gets the server's socket and the connection. */
[[nodiscard]] int scratch_server_connect(const struct scratch_server *scratch, const struct proc *server, struct context *session,
					 struct error *err);
/* Fails if no such server could be started on this node, whatever its data. */
[[nodiscard]] int scratch_server_check(struct context *ctx, struct error *err);
