/* filter.h - packet filters that keep clients away from a server that runs on. They are tables of Systole's own in nftables,
 * and a tc filter, and touch no other. */
#ifndef SYSTOLE_RUN_TRAFFIC_FILTER_H
#define SYSTOLE_RUN_TRAFFIC_FILTER_H

#include "base/error.h"
#include "run/node/context.h"

/* Drops the clients' packets, or with `refuse` resets their connections. `peers` lists the addresses that may still reach the node's own
 * address. The virtual IPs in `silenced` stay on their interfaces, but no neighbour hears of them. */
int filter_suspend(const struct context *ctx, const char *peers, const char *silenced, bool refuse, struct error *err);
/* Tells whether the table of filter_suspend() is gone, as after `nft flush ruleset`. It runs no program. */
bool filter_is_missing(const struct context *ctx);
/* Removes the filter of filter_suspend(), if there is one, and undoes local_socket_hide(). */
int filter_resume(const struct context *ctx, struct error *err);
/* Leaves new connections unanswered for two seconds, except those of `peers`. It ends by itself. */
int filter_prefer_peers(const struct context *ctx, const char *peers, struct error *err);
/* Asks nft and the kernel whether filter_suspend() would work, and changes nothing. */
int filter_check(bool silences, struct error *err);

/* Drops what the server sends to one port of its clients, for at most a minute. Port 0 ends that. */
int filter_mute_client(const struct context *ctx, unsigned int port, struct error *err);

#endif
