/* decide_demote.h - demotion in the safe order: close writes, see that they are closed, cut the sessions that have something under way,
 * and only then touch semi-sync. The idle ones wait for nothing: a monitor cuts them once the address has moved, or the next promotion, for
 * whoever is cut before connects to this server once more. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* The end of an action that has changed the server's role: the others are to see it. */
struct verdict decide_published(const struct config *config, const struct facts *facts);
/* Of a server that is closed: the sessions that its demotion has left for later. STEP_NONE: there are none, or commits may wait. */
struct verdict decide_sessions_left(const struct facts *facts);
