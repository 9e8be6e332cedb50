#include "setup_nodes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/str.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"

enum {
	COMMAND_MS = 300000, /* a cluster is made, and waited for */
	KNOWN_MS = 60000,    /* pcsd has just been started */
	SECRET_BYTES = 16,
};

/* Before any node is changed. */
static const char look[] =
    "conf=/etc/corosync/corosync.conf\n"
    "if [ -e $conf ] && { [ \"$(grep -c 'ring0_addr:' $conf)\" != 1 ] || ! grep -q 'ring0_addr: *127' $conf; }; then\n"
    "	echo 'it is a node of a cluster already' >&2; exit 1\n"
    "fi\n"
    "command -v pcs > /dev/null || { echo 'pcs is not installed there' >&2; exit 1; }\n";
static const char prepare[] = "for service in mariadb mysql mysqld; do\n"
			      "	if systemctl list-unit-files $service.service 2> /dev/null | grep -q $service; then\n"
			      "		systemctl disable --now $service < /dev/null\n"
			      "	fi\n"
			      "done\n"
			      "if [ -e $conf ]; then pcs cluster destroy < /dev/null; fi\n"
			      "echo \"hacluster:$secret\" | chpasswd\n"
			      "chage --expiredate -1 hacluster\n" /* newer packages make it as expired, and pcsd refuses it */
			      "systemctl enable --now pcsd < /dev/null\n";

/* What is read from a file that has no name. */
static int input_open(const char *text, struct error *err)
{
	int fd = memfd_create("input", MFD_CLOEXEC);
	size_t length = strlen(text);
	if (fd >= 0 && write(fd, text, length) == (ssize_t)length && lseek(fd, 0, SEEK_SET) == 0)
		return fd;
	if (fd >= 0)
		close(fd);
	return error_set(err, OCF_ERR_GENERIC, "there is no memory for the input of a command");
}

int program_run(char *const *argv, const char *input, bool loud, struct error *err)
{
	_cleanup_free_ char *out = NULL, *said = NULL;
	int status = 0, fd = -1;
	if (input) {
		fd = input_open(input, err);
		if (fd < 0)
			return -1;
	}
	const struct proc_helper helper = {.argv = argv, .input = fd};
	int rc = proc_help(&helper, clock_now_ms() + COMMAND_MS, &status, &out, &said, err);
	if (fd >= 0)
		close(fd);
	if (rc)
		return -1;
	bool well = WIFEXITED(status) && WEXITSTATUS(status) == 0;
	if (loud) {
		fputs(out, stdout);
		fputs(said, stderr);
	}
	if (well)
		return 0;
	return error_set(err, OCF_ERR_GENERIC, "%.400s%.400s", loud ? "this command has failed" : said, loud ? "" : out);
}

/* A script for sh, on this node or over ssh as root. */
static int node_run(const char *node, const char *script, struct error *err)
{
	char own[256] = "";
	const char *agent = getenv("SSH_AUTH_SOCK");
	(void)gethostname(own, sizeof(own) - 1);
	bool here = str_equal(node, own);
	_cleanup_free_ char *keys = str_printf("SSH_AUTH_SOCK=%s", agent ? agent : ""), *to = str_printf("root@%s", node);
	char *const over[] = {
	    (char *)"/usr/bin/env", (char *)"HOME=/root",	 keys, (char *)"ssh", (char *)"-o", (char *)"BatchMode=yes",
	    (char *)"-o",	    (char *)"ConnectTimeout=10", to,   (char *)"sh",  NULL};
	char *const local[] = {(char *)"/usr/bin/env", (char *)"HOME=/root", (char *)"sh", NULL};
	return program_run(here ? local : over, script, false, err) ? error_wrap(err, "%s%s", here ? "" : "ssh ", node) : 0;
}

static int each_node(const struct setup *setup, const char *script, struct error *err)
{
	for (size_t i = 0; i < setup->nodes.count; i++)
		if (node_run(setup->nodes.items[i], script, err))
			return -1;
	return 0;
}

/* pcs asks for the password. */
static int nodes_meet(const struct setup *setup, const char *secret, struct error *err)
{
	static const char *const words[] = {"/usr/bin/env", "HOME=/root", "/usr/sbin/pcs", "host", "auth", "-u", "hacluster"};
	_cleanup_free_ const char **argv = mem_alloc((ARRAY_LENGTH(words) + setup->nodes.count + 1) * sizeof(*argv));
	uint64_t end_ms = clock_now_ms() + KNOWN_MS;
	int rc;
	memcpy(argv, words, sizeof(words));
	for (size_t i = 0; i < setup->nodes.count; i++)
		argv[ARRAY_LENGTH(words) + i] = setup->nodes.items[i];
	char *input = str_printf("%s\n", secret);
	while ((rc = program_run((char *const *)argv, input, false, err)) != 0 && clock_now_ms() < end_ms)
		clock_pause_ms(1000);
	explicit_bzero(input, strlen(input));
	free(input);
	return rc ? error_wrap(err, "pcs host auth") : 0;
}

char *secret_make(void)
{
	unsigned char bytes[SECRET_BYTES];
	struct strbuf text = {0};
	if (getrandom(bytes, sizeof(bytes), 0) != (ssize_t)sizeof(bytes))
		abort();
	for (size_t i = 0; i < sizeof(bytes); i++)
		strbuf_addf(&text, "%02x", bytes[i]);
	explicit_bzero(bytes, sizeof(bytes));
	return strbuf_take(&text);
}

static void wipe(char *text)
{
	if (text)
		explicit_bzero(text, strlen(text));
	free(text);
}

int nodes_prepare(const struct setup *setup, const char *credentials, bool bare, struct error *err)
{
	static const char end[] = "END-OF-CREDENTIALS";
	char *text = NULL;
	if (file_read_secret(credentials, 1 << 16, &text, err))
		return -1;
	if (!text || strstr(text, end) || strchr(credentials, '\'')) {
		wipe(text);
		return error_set(err, OCF_ERR_ARGS, "%s cannot be brought to the other nodes", credentials);
	}
	printf("All nodes get %s%s.\n", credentials,
	       bare ? "; the system's own service of the database is disabled there, and pcsd started" : "");
	fflush(stdout);
	const char *line = text[strlen(text) - 1] == '\n' ? "" : "\n";
	char *secret = secret_make(),
	     *compare =
		 str_printf("file='%s'\nif grep -qs '^password *= *[^ ]' \"$file\" && ! cmp -s - \"$file\" <<'%s'\n%s%s%s\nthen\n"
			    "	echo \"its $file has other passwords: bring that one here, or remove it there\" >&2; exit 1\nfi\n%s",
			    credentials, end, text, line, end, bare ? look : ""),
	     *script = str_printf("set -e\numask 077\nfile='%s'\nsecret=%s\nmkdir -p \"${file%%/*}\"\ncat > \"$file.new\" <<'%s'\n%s%s%s\n"
				  "mv \"$file.new\" \"$file\"\nconf=/etc/corosync/corosync.conf\n%s",
				  credentials, secret, end, text, line, end, bare ? prepare : "");
	int rc = each_node(setup, compare, err);
	if (rc == 0)
		rc = each_node(setup, script, err);
	if (rc == 0 && bare)
		rc = nodes_meet(setup, secret, err);
	wipe(script);
	wipe(compare);
	wipe(secret);
	wipe(text);
	return rc;
}
