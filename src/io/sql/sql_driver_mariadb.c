/* The calls of sql_driver.h with MariaDB Connector/C. */
#include "sql_driver.h"

#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#include "io/clock.h"

#ifdef MARIADB_BASE_VERSION

/* The call that is under way. The library passes no data of ours to tls_wait(). */
static thread_local struct call {
	uint64_t deadline_ms;
	bool late;
} call;

/* Waits for the socket where the library's TLS code does not return to us. Returns 0 at the deadline of the current call. */
static int tls_wait(my_socket fd, my_bool reads, int)
{
	struct pollfd poll_fd = {.fd = fd, .events = reads ? POLLIN : POLLOUT};

	for (uint64_t left = clock_left_ms(call.deadline_ms); left; left = clock_left_ms(call.deadline_ms))
		if (poll(&poll_fd, 1, left > 3600000 ? 3600000 : (int)left) > 0)
			return 1;
	call.late = true;
	return 0;
}

/* Keeps TLS from blocking in read() or write(). O_NONBLOCK would not do, because the library clears it just before the handshake. */
static void socket_timeouts_set(MYSQL *mysql)
{
	const struct timeval least = {.tv_usec = 1};

	(void)setsockopt(mysql_get_socket(mysql), SOL_SOCKET, SO_RCVTIMEO, &least, sizeof(least));
	(void)setsockopt(mysql_get_socket(mysql), SOL_SOCKET, SO_SNDTIMEO, &least, sizeof(least));
}

/* What the library waits for, as it says itself; at the deadline it is told so and fails with an error of its own. */
static int await(MYSQL *mysql, int wanted, const struct budget *budget, bool *late)
{
	struct pollfd poll_fd = {.fd = mysql_get_socket(mysql)};
	uint64_t left = clock_left_ms(budget->deadline_ms);
	int happened = 0;

	if (wanted & MYSQL_WAIT_READ)
		poll_fd.events |= POLLIN;
	if (wanted & MYSQL_WAIT_WRITE)
		poll_fd.events |= POLLOUT;
	if (wanted & MYSQL_WAIT_EXCEPT)
		poll_fd.events |= POLLPRI;
	if (left > 0 && poll(&poll_fd, 1, left > 3600000 ? 3600000 : (int)left) > 0) {
		if (poll_fd.revents & (POLLIN | POLLHUP | POLLERR))
			happened |= MYSQL_WAIT_READ;
		if (poll_fd.revents & (POLLOUT | POLLHUP | POLLERR))
			happened |= MYSQL_WAIT_WRITE;
		if (poll_fd.revents & POLLPRI)
			happened |= MYSQL_WAIT_EXCEPT;
		return happened & wanted;
	}
	if (clock_left_ms(budget->deadline_ms) > 0)
		return 0;
	if (*late) /* its TLS code ignores the timeout, and asks again */
		shutdown(poll_fd.fd, SHUT_RDWR);
	*late = true;
	return MYSQL_WAIT_TIMEOUT;
}

bool drive_connect(MYSQL *mysql, const struct sql_target *to, const char *host, bool *ret_connected, const struct budget *budget)
{
	MYSQL *connected = nullptr;
	call = (struct call){.deadline_ms = budget->deadline_ms};
	int wanted =
	    mysql_real_connect_start(&connected, mysql, host, to->user, to->password ? to->password : "", nullptr, to->port, to->socket, 0);

	while (wanted) {
		socket_timeouts_set(mysql);
		wanted = mysql_real_connect_cont(&connected, mysql, await(mysql, wanted, budget, &call.late));
	}
	if (connected)
		socket_timeouts_set(mysql);
	*ret_connected = connected;
	return connected || !call.late;
}

bool drive_query(MYSQL *mysql, const char *statement, bool *ret_accepted, const struct budget *budget)
{
	call = (struct call){.deadline_ms = budget->deadline_ms};
	int failed = 1, wanted = mysql_real_query_start(&failed, mysql, statement, strlen(statement));

	while (wanted)
		wanted = mysql_real_query_cont(&failed, mysql, await(mysql, wanted, budget, &call.late));
	*ret_accepted = failed == 0;
	return failed == 0 || !call.late;
}

bool drive_send(struct sql *sql, const char *statement, bool *ret_sent, const struct budget *budget)
{
	call = (struct call){.deadline_ms = budget->deadline_ms};
	int failed = 1, wanted = mysql_send_query_start(&failed, sql->mysql, statement, strlen(statement));

	while (wanted)
		wanted = mysql_send_query_cont(&failed, sql->mysql, await(sql->mysql, wanted, budget, &call.late));
	*ret_sent = failed == 0;
	return failed == 0 || !call.late;
}

bool drive_receive(struct sql *sql, bool *ret_accepted, const struct budget *budget)
{
	call = (struct call){.deadline_ms = budget->deadline_ms};
	my_bool failed = 1;
	int wanted = mysql_read_query_result_start(&failed, sql->mysql);

	while (wanted)
		wanted = mysql_read_query_result_cont(&failed, sql->mysql, await(sql->mysql, wanted, budget, &call.late));
	*ret_accepted = failed == 0;
	return failed == 0 || !call.late;
}

bool drive_fetch(MYSQL *mysql, MYSQL_RES *result, MYSQL_ROW *ret_row, const struct budget *budget)
{
	call = (struct call){.deadline_ms = budget->deadline_ms};
	int wanted = mysql_fetch_row_start(ret_row, result);

	while (wanted)
		wanted = mysql_fetch_row_cont(ret_row, result, await(mysql, wanted, budget, &call.late));
	return *ret_row || !call.late;
}

int socket_of(MYSQL *mysql)
{
	return (int)mysql_get_socket(mysql);
}

#if MARIADB_PACKAGE_VERSION_ID >= 30300
#define SCRAMBLED_LOGINS "mysql_native_password,client_ed25519,parsec"

/* The server chooses the login plugin, and the library would load any: mysql_clear_password and dialog send the password as it is. */
void logins_restrict(MYSQL *mysql, bool refuses_sha2)
{
	mysql_optionsv(mysql, MARIADB_OPT_RESTRICTED_AUTH,
		       refuses_sha2 ? SCRAMBLED_LOGINS : SCRAMBLED_LOGINS ",caching_sha2_password,sha256_password");
}
#else
#define AUTHENTICATION_PLUGIN 2 /* the type; its header is not always installed whole */

/* Before 3.3 the library has no such list. It loads the allowed plugins now, and finds no others later. */
void logins_restrict(MYSQL *mysql, bool refuses_sha2)
{
	(void)mysql_client_find_plugin(mysql, "client_ed25519", AUTHENTICATION_PLUGIN);
	if (!refuses_sha2) {
		(void)mysql_client_find_plugin(mysql, "caching_sha2_password", AUTHENTICATION_PLUGIN);
		(void)mysql_client_find_plugin(mysql, "sha256_password", AUTHENTICATION_PLUGIN);
	}
	mysql_options(mysql, MYSQL_PLUGIN_DIR, "/nonexistent");
}
#endif

void set_driver_options(MYSQL *mysql, bool tls, bool verify)
{
	my_bool on = 1, off = 0;

	mysql_options(mysql, MYSQL_OPT_NONBLOCK, 0);
	mysql_optionsv(mysql, MARIADB_OPT_IO_WAIT, tls_wait);
	mysql_options(mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, verify ? &on : &off);
	if (tls)
		mysql_options(mysql, MYSQL_OPT_SSL_ENFORCE, &on);
#ifdef BUNDLED_CLIENT
	/* MySQL's caching_sha2_password is a plugin of this library. */
	mysql_options(mysql, MYSQL_PLUGIN_DIR, BUNDLED_CLIENT);
#endif
}

#endif
