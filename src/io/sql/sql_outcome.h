/* sql_outcome.h - what the numbers of the server and of its client libraries mean. Pure. */
#pragma once

#include "io/sql.h"

/* message: the library keeps the system's error only inside its text: "Can't connect to ... '/run/x.sock' (111)". */
enum sql_outcome sql_outcome_of_connect(unsigned int number, const char *message);
/* SQL_REFUSED: the server answered, and the connection can be used on. SQL_UNKNOWN: the connection is gone. */
enum sql_outcome sql_outcome_of_statement(unsigned int number);
/* Returns the message as a sentence may have it: without the values of rows, and without the statement that a syntax error quotes,
 * which may carry a password. The caller frees. */
char *sql_message_shown(unsigned int number, const char *message);
