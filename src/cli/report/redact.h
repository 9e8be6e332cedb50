/* redact.h - removes secrets, statements and the values of rows from messages and logs. Pure.
 *
 * Servers quote values without escaping them, and messages get truncated, so the end of a value cannot be found. A line is therefore
 * hidden from the first place where one may begin. */
#pragma once

#include "core/setup/setup.h"

#define HIDDEN "[hidden]"

struct redactor {
	struct words secrets; /* hidden wherever they stand */
	struct words names;   /* of nodes and resources, which may stand in quotes */
};
void redactor_clear(struct redactor *redactor);

/* Each of these returns the redacted text, to be freed. */
typedef char *redact_function(const struct redactor *redactor, const char *text);

/* Hides the known secrets, and nothing else. */
char *redact_secrets(const struct redactor *redactor, const char *text);
/* Redacts messages of Systole, Pacemaker or the system, one a line. */
char *redact_lines(const struct redactor *redactor, const char *text);
/* Redacts a screen of `systole`, on which a message may go on in indented lines. */
char *redact_screen(const struct redactor *redactor, const char *text);
/* Redacts a log of such messages. Lines that begin with neither a time nor a level are only counted. */
char *redact_cluster_log(const struct redactor *redactor, const char *text);
/* Redacts the error log of a server. Lines that are neither the beginning of an entry nor part of a stack trace are only counted. */
char *redact_server_log(const struct redactor *redactor, const char *text);
