/* Deadlines hold under TLS, too. The stand-in for a server falls silent, and closes much later, which would give another error. */
#include <arpa/inet.h>
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "io/clock.h"
#include "io/sql_module.h"
#include "unit.h"

enum {
	DEADLINE_MS = 1000,
	SILENCE_MS = 20000,
};

/* Returns the module that is linked in, in place of the installed one. */
const struct sql_module *sql_module_load(struct error *)
{
	return &systole_sql_module;
}

static gnutls_certificate_credentials_t credentials_make(void)
{
	gnutls_certificate_credentials_t credentials;
	gnutls_x509_privkey_t key;
	gnutls_x509_crt_t certificate;
	gnutls_x509_privkey_init(&key);
	gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA, 256, 0);
	gnutls_x509_crt_init(&certificate);
	gnutls_x509_crt_set_key(certificate, key);
	gnutls_x509_crt_set_dn(certificate, "CN=node1", nullptr);
	gnutls_x509_crt_set_serial(certificate, "\1", 1);
	gnutls_x509_crt_set_activation_time(certificate, 1);
	gnutls_x509_crt_set_expiration_time(certificate, -1);
	gnutls_x509_crt_sign2(certificate, certificate, key, GNUTLS_DIG_SHA256, 0);
	gnutls_certificate_allocate_credentials(&credentials);
	gnutls_certificate_set_x509_key(credentials, &certificate, 1, key);
	return credentials;
}

static void login_accept(int fd)
{
	static const char ok[] = "\7\0\0\3\0\0\0\2\0\0";
	char request[36], login[4096];
	gnutls_session_t session;
	gnutls_init(&session, GNUTLS_SERVER);
	gnutls_set_default_priority(session);
	gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, credentials_make());
	gnutls_transport_set_int(session, fd);
	if (recv(fd, request, sizeof(request), MSG_WAITALL) <= 0 || gnutls_handshake(session))
		_exit(1);
	gnutls_record_recv(session, login, sizeof(login));
	gnutls_record_send(session, ok, sizeof(ok));
}

/* Starts the stand-in, which says nothing after its greeting or after the login, and fills in how to reach it. */
static pid_t server_start(bool logs_in, struct sql_target *target)
{
	static const char greeting[] = "\112\0\0\0\n8.0.33\0\1\0\0\0abcdefgh\0\1\212!\2\0\10\0\25\0\0\0\0\0\0\0\0\0\0ijklmnopqrst\0"
				       "caching_sha2_password";
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t size = sizeof(address);
	int listener = socket(AF_INET, SOCK_STREAM, 0);
	assert_int_equal(bind(listener, (struct sockaddr *)&address, size), 0);
	assert_int_equal(listen(listener, 1), 0);
	assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &size), 0);
	*target = (struct sql_target){.host = "127.0.0.1", .port = ntohs(address.sin_port), .user = "mon", .tls_required = true};
	pid_t pid = fork();
	assert_true(pid >= 0);
	if (pid == 0) {
		int fd = accept(listener, nullptr, nullptr);
		(void)send(fd, greeting, sizeof(greeting), 0);
		if (logs_in)
			login_accept(fd);
		clock_pause_ms(SILENCE_MS);
		_exit(0);
	}
	close(listener);
	return pid;
}

static void expect_late(pid_t server, enum sql_outcome outcome, const struct error *err)
{
	int status = 0;
	kill(server, SIGKILL);
	waitpid(server, &status, 0);
	assert_true(WIFSIGNALED(status));
	assert_int_equal(outcome, SQL_UNKNOWN);
	assert_non_null(strstr(err->sentence, "did not answer within"));
}

static void a_handshake_ends_at_its_deadline(void **)
{
	struct sql_target target;
	struct error err = {0};
	struct sql *sql = nullptr;
	pid_t server = server_start(false, &target);
	expect_late(server, sql_open(&target, clock_now_ms() + DEADLINE_MS, &sql, &err), &err);
}

static void a_statement_ends_at_its_deadline(void **)
{
	struct sql_target target;
	struct error err = {0};
	struct sql *sql = nullptr;
	pid_t server = server_start(true, &target);
	assert_int_equal(sql_open(&target, clock_now_ms() + SILENCE_MS, &sql, &err), SQL_OK);
	enum sql_outcome outcome = sql_run(sql, "DO 0", clock_now_ms() + DEADLINE_MS, &err);
	sql_close(sql);
	expect_late(server, outcome, &err);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_handshake_ends_at_its_deadline),
	    cmocka_unit_test(a_statement_ends_at_its_deadline),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
