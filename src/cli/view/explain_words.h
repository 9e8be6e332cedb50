/* explain_words.h - a decision in words. Pure. */
#ifndef SYSTOLE_CLI_VIEW_EXPLAIN_WORDS_H
#define SYSTOLE_CLI_VIEW_EXPLAIN_WORDS_H

#include "base/error.h"
#include "core/action/decision.h"
#include "core/facts/facts.h"

/* Pure. text: a line of a trace, or a case of tests/golden. The decision is made anew, and once more without each of its facts: those that
 * change it mattered. The caller frees; NULL: it is neither. */
char *explain_text(const char *text, struct error *err);
/* The same of facts that are at hand. */
char *explain_facts(const struct decision *decision, const struct facts *facts);

#endif
