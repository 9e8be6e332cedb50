/* holder.h - the process that holds a replica's acknowledgements until its disk has the commits, with one sync for each group of them.
 *
 * With power_safe, a server starts by syncing each event of its relay log, which is safe and slow. Only when the kernel queues what it
 * sends to its source is it told to stop that. The rules for that queue belong to a socket that the server keeps open. So they last
 * exactly as long as the server does, and without a holder nothing is acknowledged. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Returns the port of the source to which this server's acknowledgements are held; 0: they are not held. */
uint64_t holder_port(const struct context *ctx);
/* Tells whether a server acknowledges only what is on its disk, in either way. */
enum tri holder_is_power_safe(const struct context *ctx, const struct server_facts *server);
/* Starts the holder of a replica, or replaces it after an upgrade, and ends that of a primary. That may close the connections. */
void holder_tend(struct context *ctx, const struct facts *facts);
/* Starts the holder again if it has died, for the syncer. Returns its process; pid 0: this server has none. */
struct proc holder_revive(struct context *ctx);
/* Makes sure that a server acknowledges nothing unsynced to a source at this port, before its receiver is started. */
[[nodiscard]] int holder_prepare_source(struct context *ctx, uint64_t port, struct error *err);
/* Says why a holder releases no acknowledgement, or returns NULL. The caller frees. */
char *holder_trouble(const struct context *ctx);
/* Says why a replica has no holder, and so is slow, or returns NULL. The caller frees. */
char *holder_absence(const struct context *ctx);
