/* explain_words.h - explains a decision of the resource agent, for `systole explain`. Pure. */
#pragma once

#include "base/error.h"
#include "core/action/decision.h"
#include "core/facts/facts.h"

/* Explains the decision in a trace line, or in a case of tests/golden, as explain_facts() does. Returns NULL with an error if the text
 * is neither. The caller frees. */
char *explain_text(const char *text, struct error *err);
/* Returns a text with the verdict of a decision, its reason, and the facts that decided it. It finds those by deciding again without
 * each fact. The caller frees. */
char *explain_facts(const struct decision *decision, const struct facts *facts);
