/* dialect_text.h - the text on both sides of the table of dialects: a server's version is read, and a statement is filled in. */
#pragma once

#include <stddef.h>

#include "base/str.h"
#include "core/dialect/dialect.h"

/* From mysql_get_server_info() or `mysqld --version`: "9.7.0", "8.0.36-0ubuntu", "10.11.19-MariaDB-0+deb12u1", "5.5.5-10.5.1-MariaDB",
 * "/usr/sbin/mysqld  Ver 9.7.0 for Linux on x86_64 ((Debian))". False when no version is there. */
bool server_version_parse(const char *text, struct server_version *ret);
/* The statement with its arguments. quote() returns 'text' escaped for the connection. NULL when an argument is missing. Caller frees. */
char *statement_render(const char *text, const struct statement_arg *args, size_t count, char *(*quote)(void *context, const char *text),
		       void *context);
/* Returns a name in backquotes. The caller frees. */
char *name_quoted(const char *name);
/* Appends bytes as a string literal behind `introducer`, such as _binary. It has no NUL byte and no line end, and is for a session with a
 * UTF-8 character set and without NO_BACKSLASH_ESCAPES. */
void string_literal_add(struct strbuf *out, const char *introducer, const char *bytes, size_t length);
/* Returns a statement that the server ends after limit_ms, if it only reads. MySQL has no limit for SHOW. The caller frees. */
char *statement_limited(const struct dialect *dialect, const char *text, uint64_t limit_ms);
/* Returns a running statement's text without the prefix by which MariaDB limits it. */
const char *statement_unlimited(const char *text);
