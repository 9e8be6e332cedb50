/* replay.h - applies archived transactions to an unpacked backup, with a scratch server. They become its relay log, so that its
 * parallel appliers do the work. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "run/archive/plan.h"
#include "run/node/context.h"
#include "run/restore/checkpoint.h"
#include "run/restore/ending.h"
#include "run/restore/forecast.h"
#include "run/restore/omitting.h"

struct replay {
	struct plan *plan;
	const char *name;	      /* of its checkpoints; NULL: it takes none */
	struct checkpoint checkpoint; /* from which it goes on */
	const struct table *wanted;   /* unless NULL, only this table must be exact */
	const char *data;    /* SCRATCH_DATA in a directory that is made for the scratch server */
	const char *scratch; /* a directory of the server's user, with a short path */
	bool accounts;	     /* set Systole's accounts as the credentials file has them */
	bool checks;	     /* run CHECK TABLE on all tables */
	void (*show)(const char *unit, uint64_t done, uint64_t all);
	struct omissions without; /* the tables that the user leaves out */
	const char *keyring;	  /* a file that the server gets in place of this node's keyring; may be NULL */
	struct gtid_set *joins_until; /* unless NULL, later transactions are applied as they were logged. The caller frees */
	bool accepts_inexact;
	bool frugal; /* the server takes little memory */
	/* Called on the complete data while the server runs; may be NULL. The session's administration account may do everything. */
	int (*use)(void *data, struct context *session, struct error *err);
	void *use_data;
	struct replay_result {
		bool applied;		/* the data is complete, so any error came afterwards */
		bool readable;		/* a server can run on the directory, even after an error */
		bool lacks_key, logged; /* logged: ctx->restore_log is of this run */
		bool postponed;		/* for want of room or of the store; the checkpoint holds */
		bool unreadable;	/* the error is that of a piece */
		bool needs_all;		/* the error may come from skipping other tables than the wanted one */
		bool needs_logged;	/* the error came from joined transactions, and joins_until now ends before them */
		struct restore_measure measure;
		struct ending ending;
		struct obstacle obstacle;
		struct error inexact;
		uint64_t tables;		/* how many were checked */
		struct strbuf emptied, events;	/* lists of the MEMORY tables, and of the events that came back disabled */
	} result;
};

/* Applies the plan's transactions to the backup in replay->data, checks tables and sets accounts if asked to, and waits for all that. On
 * success the scratch server has shut down cleanly, and the directory is a copy at the position plan->to. After a failure its log is in
 * ctx->restore_log. */
[[nodiscard]] int replay_run(struct context *ctx, struct replay *replay, struct error *err);
void replay_result_clear(struct replay_result *result);
