/* durability.h - what the parameter durability means in a cluster, and when a primary may run without replicas. The agent and the command
 * both ask here. Pure. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"

/* The command with which a person lets the primary run without replicas under durability=majority. */
#define RUN_ALONE_COMMAND "systole run-alone"

/* Returns the parameter if it is set. Otherwise returns MAJORITY for three or more voting database nodes, and ADAPTIVE for fewer. */
enum durability durability_in_force(const struct config *config, const struct facts *facts);
/* Returns the waiver of the newest epoch record. */
enum waiver durability_waiver(const struct facts *facts);
/* Returns the waiver for the first record of this node's promotion. */
enum waiver durability_waiver_at_promotion(const struct config *config, const struct facts *facts);
/* Tells whether a primary with this waiver goes on by rule 8 when its replicas are missing. */
bool durability_allows_alone(const struct config *config, const struct facts *facts, enum waiver waiver);
/* Tells whether the present primary's commits wait for as long as its replicas are missing. */
bool durability_insists(const struct config *config, const struct facts *facts);
