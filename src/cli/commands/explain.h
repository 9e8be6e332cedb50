/* explain.h - a decision that was made, or would be made now, in words. */
#ifndef SYSTOLE_CLI_EXPLAIN_H
#define SYSTOLE_CLI_EXPLAIN_H

#include "cli/commands/command.h"
#include "core/action/decision.h"

/* Pure. text: a line of a trace, or a case of tests/golden. The decision is made anew, and once more without each of its facts: those that
 * change it mattered. The caller frees; NULL: it is neither. */
char *explain_text(const char *text, struct error *err);
/* The same of facts that are at hand. */
char *explain_facts(const struct decision *decision, const struct facts *facts);

int explain_command(const struct request *request, struct overview *overview);

#endif
