/* fold.h - wraps messages for a terminal. Pure. */
#ifndef SYSTOLE_CLI_TERM_FOLD_H
#define SYSTOLE_CLI_TERM_FOLD_H

#define SCREEN_WIDTH 80

/* Wraps a text at SCREEN_WIDTH, and indents the continuation lines. A word longer than a line is not broken, and nothing after a
 * newline is wrapped. The caller frees. */
char *text_fold(const char *text);
/* Returns a copy of a message in which a systole command at its end has an indented line of its own. The caller frees. */
char *text_split_command(const char *text);

#endif
