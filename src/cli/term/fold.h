/* fold.h - a sentence in lines that fit on a screen. Pure. */
#ifndef SYSTOLE_CLI_TERM_FOLD_H
#define SYSTOLE_CLI_TERM_FOLD_H

#define SCREEN_WIDTH 80

/* The later lines are indented. A word that is longer than a line stays whole. The caller frees. */
char *text_fold(const char *text);

#endif
