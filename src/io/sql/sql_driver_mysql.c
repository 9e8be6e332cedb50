/* The calls of sql_driver.h with libmysqlclient. */
#include "sql_driver.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "base/str.h"
#include "io/clock.h"

#ifndef MARIADB_BASE_VERSION

/* -1 as long as the library has not said: it fills the descriptor in only when the connection stands. */
int socket_of(MYSQL *mysql)
{
	return mysql->net.vio && mysql->net.fd > 2 ? (int)mysql->net.fd : -1;
}

/* The library does not say what it waits for. It is an answer nearly always; for the rest we look again, less and less often. */
static bool await(MYSQL *mysql, const struct budget *budget, unsigned int *turn)
{
	uint64_t left = clock_left_ms(budget->deadline_ms);
	struct pollfd poll_fd = {.fd = socket_of(mysql), .events = POLLIN};
	uint64_t patience = *turn < 4 ? (uint64_t)1 << *turn : 20;

	if (left == 0)
		return false;
	if (poll_fd.fd < 0)
		patience = 1;
	/* Something is there and yet it waits, again and again: it waits for something else. */
	if (poll(&poll_fd, 1, (int)(left < patience ? left : patience)) > 0 && *turn > 100)
		clock_pause_ms(1);
	++*turn;
	return true;
}

bool drive_connect(MYSQL *mysql, const struct sql_target *to, const char *host, bool *ret_connected, const struct budget *budget)
{
	enum net_async_status status;
	unsigned int turn = 0;

	for (;;) {
		status = mysql_real_connect_nonblocking(mysql, host, to->user, to->password ? to->password : "", nullptr, to->port,
							to->socket, 0);
		if (status != NET_ASYNC_NOT_READY)
			break;
		if (!await(mysql, budget, &turn))
			return false;
	}
	*ret_connected = status == NET_ASYNC_COMPLETE;
	return true;
}

bool drive_query(MYSQL *mysql, const char *statement, bool *ret_accepted, const struct budget *budget)
{
	enum net_async_status status;
	unsigned int turn = 0;

	while ((status = mysql_real_query_nonblocking(mysql, statement, strlen(statement))) == NET_ASYNC_NOT_READY)
		if (!await(mysql, budget, &turn))
			return false;
	*ret_accepted = status == NET_ASYNC_COMPLETE;
	return true;
}

/* This library has no call that only reads an answer without blocking. So the query is begun here, which sends what the socket takes, and
 * drive_receive() goes on with it. */
bool drive_send(struct sql *sql, const char *statement, bool *ret_sent, const struct budget *)
{
	str_set(&sql->under_way, statement);
	enum net_async_status status = mysql_real_query_nonblocking(sql->mysql, sql->under_way, strlen(statement));
	if (status != NET_ASYNC_NOT_READY)
		str_set(&sql->under_way, nullptr);
	sql->accepted = status == NET_ASYNC_COMPLETE;
	*ret_sent = true;
	return true;
}

bool drive_receive(struct sql *sql, bool *ret_accepted, const struct budget *budget)
{
	if (sql->under_way && !drive_query(sql->mysql, sql->under_way, &sql->accepted, budget))
		return false;
	str_set(&sql->under_way, nullptr);
	*ret_accepted = sql->accepted;
	return true;
}

/* Puts back an error that the server has sent in place of a row, such as a timeout. The library's non-blocking call replaces it by
 * "Commands out of sync", which would pass for a broken connection. The packet is still in the library's buffer: a mark, two bytes of the
 * number, '#', five of SQLSTATE, and the message. */
static void row_error_restore(MYSQL *mysql)
{
	enum {
		OUT_OF_SYNC = 2014,
		ERROR_MARK = 0xff,
		MESSAGE_AT = 9
	};
	NET *net = &mysql->net;
	if (net->last_errno != OUT_OF_SYNC || socket_of(mysql) < 0 || !net->read_pos || net->buff_end - net->read_pos <= MESSAGE_AT)
		return;
	const unsigned char *packet = net->read_pos;
	if (packet[0] != ERROR_MARK || packet[3] != '#')
		return;
	net->last_errno = packet[1] + 256u * packet[2];
	size_t length = strnlen((const char *)packet + MESSAGE_AT, (size_t)(net->buff_end - packet) - MESSAGE_AT);
	snprintf(net->last_error, sizeof(net->last_error), "%.*s", (int)length, (const char *)packet + MESSAGE_AT);
}

bool drive_fetch(MYSQL *mysql, MYSQL_RES *result, MYSQL_ROW *ret_row, const struct budget *budget)
{
	unsigned int turn = 0;

	while (mysql_fetch_row_nonblocking(result, ret_row) == NET_ASYNC_NOT_READY)
		if (!await(mysql, budget, &turn))
			return false;
	row_error_restore(mysql);
	return true;
}

/* This library refuses mysql_clear_password unless it is enabled, and connects without blocking only by its own plugins. Without TLS,
 * caching_sha2_password needs the server's key whenever the server has forgotten the account (error 2061). */
void logins_restrict(MYSQL *mysql, bool refuses_sha2)
{
	bool fetches_key = !refuses_sha2;

	mysql_options(mysql, MYSQL_OPT_GET_SERVER_PUBLIC_KEY, &fetches_key);
}

void set_driver_options(MYSQL *mysql, bool tls, bool verify)
{
	unsigned int mode = verify ? SSL_MODE_VERIFY_IDENTITY : tls ? SSL_MODE_REQUIRED : SSL_MODE_DISABLED;

	mysql_options(mysql, MYSQL_OPT_SSL_MODE, &mode);
	/* utf8mb4 is compiled in. The library would read, from this directory, the index of all that is not: half a millisecond a connection. */
	mysql_options(mysql, MYSQL_SET_CHARSET_DIR, SYSTOLE_MODULEDIR);
}

#endif
