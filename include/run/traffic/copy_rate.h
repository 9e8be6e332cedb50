/* copy_rate.h - lifts the rate limit of a backup or a copy while its lock holds up the server that it reads. */
#pragma once

#include "core/facts/facts.h"
#include "io/proc.h"
#include "io/sql.h"
#include "run/node/context.h"

struct rate_watch {
	struct context *ctx;
	const struct peer_facts *donor; /* NULL: this node */
	struct sql *sql;
};

/* Has the channel program of `writer` watched for as long as it runs. */
void rate_watch_attach(struct rate_watch *watch, struct proc_helper *writer);
void rate_watch_clear(struct rate_watch *watch);
