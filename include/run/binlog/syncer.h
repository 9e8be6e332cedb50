/* syncer.h - the process that syncs the relay log and notes the position once a second. No commit and no monitor waits for it.
 * It keeps the holder of holder.h running. When the server ends, the syncer attests that the disk has kept the whole relay log, if it
 * has seen that. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Is called after each sync. It must not block, and may keep a process in `child`. */
typedef void syncer_watch(struct context *ctx, pid_t *child);

/* Notes where the relay log is, for a server that has just started. */
void syncer_prepare(struct context *ctx);
/* Hands the server's position over, to be noted in the file `had` once the node is known to have no gap. */
void syncer_note(const struct context *ctx, const struct server_facts *server);
/* Starts the process and the holder, if they are missing or from before an upgrade. They end with the server, and so also run in
 * maintenance mode, which may begin before the first monitor.
 * No position is handed over: a monitor must first compare it with the file `had`. */
void syncer_start(struct context *ctx, const struct facts *facts, syncer_watch *watch);
/* Hands the position over and starts the process, for a monitor. */
void syncer_tend(struct context *ctx, const struct facts *facts, syncer_watch *watch);
/* Starts the process if it is missing, for a stop that is about to end the server. */
void syncer_attend(struct context *ctx, syncer_watch *watch);
/* Waits briefly for the last sync after the end of a server. False: it has not ended. */
bool syncer_await(const struct context *ctx);
/* Tells whether all that this server process received was synced after its end. process: see context_process(); may be NULL. */
bool syncer_has_attested(const struct context *ctx, const char *process);
/* Notes a replica's clean stop, which makes the syncer's word outlast a boot. It waits only briefly for a disk. */
void syncer_finish(struct context *ctx);
