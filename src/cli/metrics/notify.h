/* notify.h - tells the alert agent's recipients of changes of the primary, and of troubles that have begun or are over. It writes nothing
 * to the CIB, so it cannot hold up an election. Without a recipient it does nothing. */
#pragma once

#include "cli/job/request.h"
#include "core/report/history.h"

/* Waits for the end of another look on this node, because the timer and the agent both begin some. Returns a descriptor that keeps the
 * next one waiting, or -1 if the other one goes on. Call it before the overview is gathered. */
int notifications_lock(void);

/* Looks once at the databases that the request selects. The overview has been measured, or is NULL if Pacemaker does not answer.
 * `histories` has one for each of its databases. Returns -1 after it has printed why a message was not sent. The next call tries that again,
 * here or on another node. */
int troubles_notify(const struct request *request, const struct overview *overview, const struct history *histories);
