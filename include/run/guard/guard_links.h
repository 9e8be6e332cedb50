/* guard_links.h - the guard names bad links, and holds back elections while only they keep a working primary out of the cluster. */
#pragma once

#include "core/facts/facts.h"
#include "core/health/links.h"
#include "core/health/totem.h"
#include "run/node/context.h"

struct link_watch {
	struct totem totem; /* zero with fencing, which a primary outside of one membership does not survive */
	struct links links;
	char *message;	       /* about bad links, as last published */
	uint64_t formed_ms[3]; /* when Corosync formed its last memberships, the newest first */
	uint64_t sample_ms;    /* when to read the links' counters again */
	uint64_t stable_ms;    /* when the membership was last stable */
	uint64_t resumed_ms;   /* when this machine went on after a pause; 0: never */
	enum tri hears;	       /* this node receives from the primary, as last published */
};

/* Publishes this node's bad links, and keeps heard_file up to date. `primary` has the numeric addresses of the other node that is the
 * primary, or is NULL. */
void link_watch(struct link_watch *watch, struct context *ctx, const char *primary);
/* Sleeps, and on a replica looks out for a new membership, to be ahead of the election that follows it. */
void link_watch_sleep(struct link_watch *watch, struct context *ctx, const char *primary, uint64_t until_ms);
/* Withdraws what link_watch() has published. */
void link_watch_end(struct link_watch *watch, struct context *ctx);
