/* server_error.h - takes the values of rows out of a server's error, so that it can go into crm_mon, logs and mail.
 *
 * Servers quote values without escaping them, so the end of a value cannot be found. An error is cut where the first one may begin. */
#pragma once

#include <stddef.h>

/* Returns an error with its number, its cause, and its table or the beginning of its statement. It may begin with an applier's
 * "error 1062: ", or a client's "ERROR 1062 (23000) at line 7: ", or be a message of the error log. The caller frees. */
char *server_error_without_values(const char *error);
/* Does the same for the message with which a server has refused a statement. The result lacks the number. */
char *server_message_without_values(unsigned int number, const char *message);
/* Returns the length of a statement's beginning that names its table, and has no values yet. */
size_t statement_head_length(const char *statement);
