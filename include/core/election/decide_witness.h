/* decide_witness.h - what a witness does in every action: it promises epochs, and shows the newest record. Pure. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

#define STATE_WITNESS "witness"

/* Decides the next step of a witness. decide_keep() has stored the newest record before. A detached worker goes on for as long as a
 * database node may need an answer at once. */
struct verdict decide_witness(const struct config *config, const struct facts *facts);
/* Tells whether the primary has lost its replica, and is about to ask the witness to confirm that. */
bool witness_is_needed_soon(const struct config *config, const struct facts *facts);
