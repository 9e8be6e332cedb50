/* gather.h - asks Pacemaker, the nodes and their servers for an overview. Changes nothing. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "cli/query/servers.h"
#include "cli/view/overview.h"

/* Returns the state that a word of db-state, which may be NULL, stands for. */
enum node_state node_state_parse(const char *word);
/* Sets each node's state from the word that overview_read() has stored. */
void overview_states_parse(struct overview *overview);
/* Builds the overview of all databases from the CIB, Corosync's votes and the private attributes that come within a second. Fails if
 * Pacemaker does not answer, or if `only` is given and names no database or clone; in that case *ret is still filled. */
[[nodiscard]] int overview_gather(const char *only, struct overview *ret, struct error *err);
/* Asks Corosync whether Pacemaker's view is current, and sets overview->outdated if it is not. */
void overview_confirm(struct overview *overview);
/* Gathers a new overview into *ret, which the caller always clears, and returns the same database in it, or NULL on failure. */
struct database *database_gather_again(const struct database *database, struct overview *ret);
/* Asks the servers for their GTID positions and how they are, and corrects the nodes' states by the answers: see evidence.h. */
void positions_gather(struct database *database);
