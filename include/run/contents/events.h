/* events.h - keeps scheduled events running on the primary alone, as core/config/events.h decides. All functions work on ctx->sql. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Has the next monitor of a writable primary resume the events and the scheduler. */
void events_await_resume(const struct context *ctx);
/* Stops the scheduler. Events that are running go on. */
[[nodiscard]] int events_stop(struct context *ctx, struct error *err);
/* Waits for a second if an event has changed in the current one, so that all events can be noted afterwards. */
void events_await_second(struct context *ctx);
/* Notes each event's status, and whether the scheduler runs, in systole.event of a primary that is about to be adopted. */
[[nodiscard]] int events_note_outside(struct context *ctx, bool scheduler, struct error *err);
/* Stops the scheduler of an old primary, and disables its events as replication would, so that a restart runs none. Nothing is logged. */
[[nodiscard]] int events_suspend_outside(struct context *ctx, struct error *err);
/* Gives the events and the scheduler of an old primary their noted status again. The server must be writable. */
[[nodiscard]] int events_resume_outside(struct context *ctx, struct error *err);
/* Resumes the events of a new primary, and from then on notes what the user changes. Returns -1 with a sentence for the administrator
 * where an event does not run as it should. The connection may be another one afterwards, or closed. */
[[nodiscard]] int events_tend(struct context *ctx, const struct facts *facts, struct error *err);
