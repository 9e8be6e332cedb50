/* old_events.h - hands the scheduled events of the old primary over to the cluster, and back. All functions do nothing unless the resource has
 * manage_events. */
#pragma once

#include "base/error.h"
#include "run/node/context.h"

/* Records which events run, for the node that is promoted. Does nothing without manage_events, or on a read-only server, whose events may
 * be suspended. */
[[nodiscard]] int old_events_record(struct context *link, struct error *err);
/* Suspends the enabled events of a read-only server, also for its next start, and leaves it read-only. With `kill`, it then kills those
 * that still run, and all clients' sessions. Does nothing without manage_events, or if no event is enabled. */
[[nodiscard]] int old_events_suspend(struct context *link, bool kill, struct error *err);
/* Gives a writable server's events their recorded status, if manage_events is on and either was_read_only or no event is enabled. */
[[nodiscard]] int old_events_resume(struct context *link, bool was_read_only, struct error *err);
