/* replay.h - applies archived transactions to an unpacked backup, with a scratch server. They become its relay log, so that its
 * parallel appliers do the work. */
#ifndef SYSTOLE_RUN_ARCHIVE_REPLAY_H
#define SYSTOLE_RUN_ARCHIVE_REPLAY_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "run/archive/plan.h"
#include "run/node/context.h"

struct replay {
	const struct plan *plan;
	const char *data;    /* SCRATCH_DATA in a directory that is made for the scratch server */
	const char *scratch; /* a directory of the server's user, with a short path */
	bool accounts;	     /* set Systole's accounts as the credentials file has them */
	bool checks;	     /* run CHECK TABLE on all tables */
	void (*show)(const char *unit, uint64_t done, uint64_t all);
	uint64_t tables; /* result: how many were checked */
};

/* Applies the plan's transactions to the backup in replay->data, checks tables and sets accounts if asked to, and waits for all that. On
 * success the scratch server has shut down cleanly, and the directory is a copy at the position plan->to. */
int replay_run(struct context *ctx, struct replay *replay, struct error *err);

#endif
