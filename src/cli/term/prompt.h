/* prompt.h - sentences and questions for the person at the terminal. */
#ifndef SYSTOLE_CLI_TERM_PROMPT_H
#define SYSTOLE_CLI_TERM_PROMPT_H

#include <stdbool.h>

void line_print(const char *text);

bool prompt_confirm(bool yes);

#endif
