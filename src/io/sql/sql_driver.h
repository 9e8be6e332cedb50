/* sql_driver.h - the calls in which the two client libraries differ. The header <mysql.h> that is found decides which file has them. */
#pragma once

#include <stdint.h>

#include <mysql.h>

#include "io/sql.h"

#ifndef MARIADB_BASE_VERSION
#define LIBRARY "libmysqlclient"
#elif defined(BUNDLED_CLIENT)
#define LIBRARY "bundled MariaDB Connector/C"
#else
#define LIBRARY "MariaDB Connector/C"
#endif

struct sql {
	MYSQL *mysql;
	char *place; /* for sentences: a socket's path, or host:port */
	unsigned int refused;
	bool broken; /* something was left unread or unsent: nothing on this connection can be trusted any more */
	/* For libmysqlclient, between the two halves of a query: the statement while the library is not done with it, and else its verdict. */
	char *under_way;
	bool accepted;
};

struct budget {
	uint64_t started_ms, deadline_ms;
};

/* These calls do not block. The libraries' own timeouts are whole seconds, apply to each read anew, and MySQL's retries reads: a deadline
 * can only be kept from outside. Each returns false when the deadline passed first. */
bool drive_connect(MYSQL *mysql, const struct sql_target *to, const char *host, bool *ret_connected, const struct budget *budget);
bool drive_query(MYSQL *mysql, const char *statement, bool *ret_accepted, const struct budget *budget);
bool drive_send(struct sql *sql, const char *statement, bool *ret_sent, const struct budget *budget);
bool drive_receive(struct sql *sql, bool *ret_accepted, const struct budget *budget);
bool drive_fetch(MYSQL *mysql, MYSQL_RES *result, MYSQL_ROW *ret_row, const struct budget *budget);

/* Returns the connection's descriptor, or -1 if it has none yet. */
int socket_of(MYSQL *mysql);
/* Allows only logins that do not send the password in clear. */
void logins_restrict(MYSQL *mysql, bool refuses_sha2);
void set_driver_options(MYSQL *mysql, bool tls, bool verify);
