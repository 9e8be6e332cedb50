/* fold.h - a sentence in lines that fit on a screen. Pure. */
#ifndef SYSTOLE_CLI_TERM_FOLD_H
#define SYSTOLE_CLI_TERM_FOLD_H

#define SCREEN_WIDTH 80

/* The later lines are indented. A word that is longer than a line stays whole, and so does all from a newline on. The caller frees. */
char *text_fold(const char *text);
/* A command of systole at the end of the sentence gets a line of its own. The caller frees. */
char *text_split_command(const char *text);

#endif
