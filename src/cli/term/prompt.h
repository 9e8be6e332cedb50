/* prompt.h - sentences and questions for the person at the terminal. */
#ifndef SYSTOLE_CLI_TERM_PROMPT_H
#define SYSTOLE_CLI_TERM_PROMPT_H

#include <stdbool.h>

/* Prints a message on standard output, wrapped to the screen's width. */
void line_print(const char *text);

/* Asks the user to type yes, and tells whether they did. With `yes` it returns true without asking. Without a terminal it refuses. */
bool prompt_confirm(bool yes);

#endif
