/* aside.h - what is set aside before data is given up, and what becomes of it. */
#pragma once

#include "base/error.h"
#include "core/binlog/gtid.h"
#include "core/facts/facts.h"
#include "run/node/context.h"
#include "run/server/datadir.h"

/* Nothing is given away before there is something better. */
/* What only this node has. */
struct errant {
	char *missing;		     /* "": nothing; owned */
	bool received;		     /* some of it may never have been applied: after a restart, or by a leaf with a delay */
	const struct gtid_set *held; /* by the primary */
	struct gtid_set *from;	     /* see skipped_errant_from(); owned */
	bool foreign;		     /* the data is not shown to be the cluster's: all of it is kept for good */
	bool acknowledged;	     /* an election without proof has left them behind */
	bool ambiguous;		     /* GTIDs do not tell them from the primary's: all the data is kept for good */
	const char *cause;	     /* see cause.h; NULL: this rebuild does not count towards the limit */
	bool hides_rows;	     /* see divergence_may_hide_rows(): all the data is kept for good */
	bool damaged;		     /* one of its pages is: all the data is kept for good */
	bool written;		     /* a client has written them on this replica, and nobody has been told yet */
	struct aside_reason why;
	const struct peer_facts *incident_on; /* the primary whose current binary log may have an incident; NULL: none */
};
/* When all of that are statements that change no data (OPTIMIZE, FLUSH, what a server writes by itself), the server forgets their numbers, and
 * keeps its data. *ret_done: false when it needs a copy. */
[[nodiscard]] int errant_forget(struct context *ctx, const struct facts *facts, const struct errant *errant, bool *ret_done,
				struct error *err);
/* All of the data is in the data directory, and can be replaced there: a redo log elsewhere would be applied to the files of the copy. */
[[nodiscard]] int data_is_together(struct context *ctx, struct error *err);
/* Whatever it takes: for a server whose data is of no more use. */
[[nodiscard]] int server_down(struct context *ctx, struct error *err);
/* Destructive: the binary logs with it are copied into the state directory, the server goes down, whatever it takes, and its data aside. For
 * when nothing else is in the way of a copy: tries that fail before that are many, and would fill the disk with logs. */
[[nodiscard]] int data_give_up(struct context *ctx, const struct errant *errant, struct error *err);
/* Destructive: what was loaded in part, into an empty server, is removed. */
[[nodiscard]] int half_give_up(struct context *ctx, struct error *err);
/* Destructive: moves files on which no server starts out of the way, or goes on with a move that was interrupted. */
[[nodiscard]] int unusable_give_up(struct context *ctx, const struct facts *facts, struct error *err);
[[nodiscard]] int asides_drop(struct context *ctx, struct error *err);
