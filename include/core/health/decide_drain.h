/* decide_drain.h - between an election and the first write stands what the candidate has received and not applied: what holds that up, how long it will take, and
 * whether another node would be there sooner. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* A candidate has yet to apply something that it has received, which goes on by itself: what holds that up is cut. */
struct verdict decide_drain(const struct facts *facts);
/* Returns the step that waits for the applier, with a message that says what is left. */
struct verdict drain_wait(const struct facts *facts);
/* Returns the first words of a statement, such as "ALTER TABLE shop.orders", and never a value. NULL: it has none. The caller frees. */
char *statement_beginning(const char *text);
/* Returns a message that names the long transaction which this replica is applying, or NULL. The caller frees. */
char *failover_delay_text(const struct facts *facts);
/* The cut alone. STEP_NONE: the applier waits for no client. */
struct verdict decide_held_up(const struct server_facts *server);
/* What it has received will not be applied within a round. */
bool server_needs_long(const struct server_facts *server);
/* Tells whether its applier has ended no transaction for a while. */
bool server_stands_still(const struct server_facts *server);
/* Another node that holds all that this candidate holds, and will have applied it so much sooner that a second election pays; NULL: none. */
const struct peer_facts *facts_ready_sooner(const struct config *config, const struct facts *facts);
