/* filter.h - packet filters that keep clients away from a server that runs on. They are tables of Systole's own in nftables,
 * and a tc filter, and touch no other. */
#pragma once

#include "base/error.h"
#include "run/node/context.h"

struct suspension {
	struct proc server;   /* all ports at which it listens are closed, and the configured one in any case */
	bool refuses;	      /* connections are reset; else their packets are dropped */
	const char *silenced; /* virtual IPs that stay on their interfaces, while no neighbour hears of them */
	const char *peers;    /* the addresses of the other nodes, which may reach the configured port of the node's own address */
	bool bars_peers;      /* then they may do so only on the connections from the following ports of theirs */
	const unsigned int *replica_ports;
	size_t replica_port_count;
};

/* Keeps clients from the server. */
[[nodiscard]] int filter_suspend(const struct context *ctx, const struct suspension *suspension, struct error *err);
/* Tells whether the table of filter_suspend() is gone, as after `nft flush ruleset`. It runs no program. */
bool filter_is_missing(const struct context *ctx);
/* Removes the filter of filter_suspend(), if there is one, and undoes local_socket_hide(). */
[[nodiscard]] int filter_resume(const struct context *ctx, struct error *err);
/* Leaves new connections unanswered for so long, except those of `peers`. It ends by itself. */
[[nodiscard]] int filter_prefer_peers(const struct context *ctx, const char *peers, unsigned int seconds, struct error *err);
/* Ends that early. */
[[nodiscard]] int filter_admit_all(const struct context *ctx, struct error *err);
/* Asks nft and the kernel whether filter_suspend() would work, and changes nothing. */
[[nodiscard]] int filter_check(bool silences, struct error *err);

/* Drops what the server sends to one port of its clients, for at most a minute. Port 0 ends that. */
[[nodiscard]] int filter_mute_client(const struct context *ctx, unsigned int port, struct error *err);
