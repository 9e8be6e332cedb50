/* statement.h - what kind a statement is, by its first words. Pure; the text is a client's, and has no NUL at its end. */
#pragma once

#include <stddef.h>

enum kill_kind {
	KILL_HARMLESS, /* another statement, or KILL SOFT */
	KILL_PLAIN,    /* SOFT may be put in before *ret_rest */
	KILL_HARD,     /* it says so, or cannot be rewritten: other statements may follow it */
};

enum kill_kind kill_read(const char *text, size_t length, const char **ret_rest);

/* Tells whether a statement looks after the server or its tables, as administrators do on a replica, and is no write of an application. */
bool statement_is_upkeep(const char *text, size_t length);
