/* provision.h - filling a node from a peer. Runs in the detached worker; every step leaves something from which the next attempt goes on: the worker's
 * loop looks again and decides again. What only this node has is set aside first, and its data is kept until the copy has proved itself. */
#ifndef SYSTOLE_RUN_PROVISION_PROVISION_H
#define SYSTOLE_RUN_PROVISION_PROVISION_H

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Destructive: as half_give_up(), with a copy that is in place, and counts as one that has failed. why NULL: the server calls it damaged. */
int copy_reject(struct context *ctx, const struct facts *facts, const char *why, struct error *err);
/* What CLONE has made is the node's data from now on, or is rejected. */
int clone_judge(struct context *ctx, const struct facts *facts, struct error *err);
void wish_forget(struct context *ctx, const struct facts *facts);
/* Fills this node from a peer; runs in the detached worker only. Returns when the server has to be started, or followed up, again. */
int provision(struct context *ctx, const struct facts *facts, const char *peer, struct error *err);
int provision_foresee(const struct context *ctx, struct error *err); /* -1: the programs for that are missing */
/* Checks that some way of copying which this node has would bring all of the donor's data. It changes nothing. */
int provision_check(struct context *ctx, const struct peer_facts *donor, struct error *err);

#endif
