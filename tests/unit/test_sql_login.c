/* A server chooses how its client logs in. The stand-in here asks for the password in each way that would reveal it. */
#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <mysql.h>

#include "base/str.h"
#include "io/clock.h"
#include "io/sql_module.h"
#include "unit.h"

#define PASSWORD "open-sesame"
#define NATIVE "mysql_native_password"
#define SCRAMBLE "abcdefghijklmnopqrst"
#define DEADLINE_MS 20000

/* What the stand-in has got, as its exit status. */
enum heard {
	HEARD_NOTHING = 0,
	HEARD_OTHER, /* an answer to its request, without the password */
	HEARD_PASSWORD,
};

struct request {
	const char *greets_with;
	const char *switches_to, *data; /* NULL: it only listens to the first answer */
	bool wants_full;		/* then it says, as caching_sha2_password does, that it has forgotten the account */
};

/* Returns the module that is linked in, in place of the installed one. */
const struct sql_module *sql_module_load(struct error *)
{
	return &systole_sql_module;
}

static void packet_send(int fd, uint8_t sequence, const char *head, size_t head_size, const char *first, const char *second)
{
	_cleanup_strbuf_ struct strbuf body = {0};
	strbuf_addn(&body, head, head_size);
	if (first)
		strbuf_addn(&body, first, strlen(first) + 1);
	if (second)
		strbuf_addn(&body, second, strlen(second) + 1);
	const uint8_t header[] = {(uint8_t)body.length, 0, 0, sequence};
	(void)send(fd, header, sizeof(header), MSG_NOSIGNAL);
	(void)send(fd, body.text, body.length, MSG_NOSIGNAL);
}

static enum heard packet_hear(int fd)
{
	uint8_t header[4];
	char body[UINT16_MAX];
	if (recv(fd, header, sizeof(header), MSG_WAITALL) != sizeof(header))
		return HEARD_NOTHING;
	ssize_t size = recv(fd, body, header[0] + 256u * header[1], MSG_WAITALL);
	if (size <= 0)
		return HEARD_NOTHING;
	return memmem(body, (size_t)size, PASSWORD, strlen(PASSWORD)) ? HEARD_PASSWORD : HEARD_OTHER;
}

static enum heard stand_in_run(int fd, const struct request *request)
{
	static const char greeting[] = "\n8.0.33\0\1\0\0\0abcdefgh\0\1\202!\2\0\10\0\25\0\0\0\0\0\0\0\0\0\0ijklmnopqrst";
	packet_send(fd, 0, greeting, sizeof(greeting), request->greets_with, nullptr);
	enum heard heard = packet_hear(fd);
	if (heard != HEARD_OTHER || !request->switches_to)
		return heard;
	packet_send(fd, 2, "\376", 1, request->switches_to, request->data);
	heard = packet_hear(fd);
	if (heard != HEARD_OTHER || !request->wants_full)
		return heard;
	packet_send(fd, 4, "\1\4", 2, nullptr, nullptr);
	return packet_hear(fd);
}

/* Tries to log in to the stand-in, and returns what that has got last. */
static enum heard login_try(struct request request, bool refuses_sha2, struct error *err)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t size = sizeof(address);
	struct sql *sql = nullptr;
	int status = 0, listener = socket(AF_INET, SOCK_STREAM, 0);
	assert_int_equal(bind(listener, (struct sockaddr *)&address, size), 0);
	assert_int_equal(listen(listener, 1), 0);
	assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &size), 0);
	pid_t pid = fork();
	assert_true(pid >= 0);
	if (pid == 0)
		_exit((int)stand_in_run(accept(listener, nullptr, nullptr), &request));
	close(listener);
	const struct sql_target target = {
	    .host = "127.0.0.1", .port = ntohs(address.sin_port), .user = "repl", .password = PASSWORD, .refuses_sha2 = refuses_sha2};
	assert_int_not_equal(sql_open(&target, clock_now_ms() + DEADLINE_MS, &sql, err), SQL_OK);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_true(WIFEXITED(status));
	return (enum heard)WEXITSTATUS(status);
}

TEST(a_server_that_asks_for_the_password_in_clear_gets_no_answer)
{
	struct error err = {0};
	assert_int_equal(login_try((struct request){NATIVE, "dialog", "\5Password: ", false}, false, &err), HEARD_NOTHING);
	assert_int_equal(login_try((struct request){NATIVE, "mysql_clear_password", "", false}, false, &err), HEARD_NOTHING);
#if !defined(MARIADB_BASE_VERSION) || MARIADB_PACKAGE_VERSION_ID >= 30300 /* an older Connector/C may only report the lost connection */
	assert_non_null(strstr(err.sentence, "could reveal the password"));
#endif
}

TEST(a_greeting_that_names_such_a_login_gets_no_password)
{
	assert_int_not_equal(login_try((struct request){.greets_with = "mysql_clear_password"}, false, nullptr), HEARD_PASSWORD);
	assert_int_not_equal(login_try((struct request){.greets_with = "dialog"}, false, nullptr), HEARD_PASSWORD);
}

/* The client's last answer would be its request for the server's key, with which it then encrypts the password. */
TEST(only_a_client_of_mysql_goes_through_the_long_form_of_sha2)
{
	const struct request request = {NATIVE, "caching_sha2_password", SCRAMBLE, true};
	assert_int_equal(login_try((struct request){NATIVE, "caching_sha2_password", SCRAMBLE, false}, false, nullptr), HEARD_OTHER);
	assert_int_equal(login_try(request, true, nullptr), HEARD_NOTHING);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_server_that_asks_for_the_password_in_clear_gets_no_answer),
	    cmocka_unit_test(a_greeting_that_names_such_a_login_gets_no_password),
	    cmocka_unit_test(only_a_client_of_mysql_goes_through_the_long_form_of_sha2),
	};
	setenv("LIBMYSQL_ENABLE_CLEARTEXT_PLUGIN", "1", 1); /* as in the shell of an administrator who uses LDAP */
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
