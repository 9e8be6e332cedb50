/* guard_probes.h - brings the results of the replicas' probes to the primary, whose monitor reports them. It moves nothing. */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "core/facts/facts.h"
#include "run/node/context.h"

struct guard_probes {
	pid_t child;
	char *published;
	uint64_t renew_ms;
};

/* Starts a probe if another node is the primary, and the last probe has ended. */
void guard_probes_start(struct guard_probes *probes, struct context *ctx, const struct facts *others, const char *addresses);
/* Publishes the last result if it has changed. */
void guard_probes_publish(struct guard_probes *probes, struct context *ctx);
/* Writes unreached_file if a node's probe of this primary has failed, and no node's has succeeded. Otherwise it removes that file. */
void guard_probes_collect(struct context *ctx, uint64_t epoch);
/* Withdraws this node's result. */
void guard_probes_end(struct guard_probes *probes, struct context *ctx);
