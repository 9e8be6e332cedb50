/* kill_text.h - whether a statement is a KILL, and of which kind. Pure; the text is a client's, and has no NUL at its end. */
#ifndef SYSTOLE_PLUGIN_KILL_TEXT_H
#define SYSTOLE_PLUGIN_KILL_TEXT_H

#include <stddef.h>

enum kill_kind {
	KILL_HARMLESS, /* another statement, or KILL SOFT */
	KILL_PLAIN,    /* SOFT may be put in before *ret_rest */
	KILL_HARD,     /* it says so, or cannot be rewritten: other statements may follow it */
};

enum kill_kind kill_read(const char *text, size_t length, const char **ret_rest);

#endif
