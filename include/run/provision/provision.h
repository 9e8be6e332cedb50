/* provision.h - filling a node from a peer. Runs in the detached worker; every step leaves something from which the next attempt goes on: the worker's
 * loop looks again and decides again. What only this node has is set aside first, and its data is kept until the copy has proved itself. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Destructive: as half_give_up(), with a copy that is in place, and counts as one that has failed. why NULL: the server calls it damaged. */
[[nodiscard]] int copy_reject(struct context *ctx, const struct facts *facts, const char *why, struct error *err);
/* What CLONE has made is the node's data from now on, or is rejected. */
[[nodiscard]] int clone_judge(struct context *ctx, const struct facts *facts, struct error *err);
void wish_forget(struct context *ctx, const struct facts *facts);
/* Fills this node from a peer; runs in the detached worker only. Returns when the server has to be started, or followed up, again. */
[[nodiscard]] int provision(struct context *ctx, const struct facts *facts, const char *peer, struct error *err);
[[nodiscard]] int provision_foresee(const struct context *ctx, struct error *err); /* -1: the programs for that are missing */
/* Checks that some way of copying which this node has would bring all of the donor's data. It changes nothing. */
[[nodiscard]] int provision_check(struct context *ctx, const struct peer_facts *donor, struct error *err);
