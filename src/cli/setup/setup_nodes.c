#include "cli/setup/setup_nodes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "core/config/config.h"
#include "core/setup/setup.h"
#include "core/setup/setup_answers.h"
#include "core/setup/setup_words.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"
#include "run/server/origins.h"
#include "run/system/units.h"

enum {
	COMMAND_MS = 300000, /* a cluster is made, and waited for */
	TYPED_MS = 86400000,
	KNOWN_MS = 60000,    /* pcsd has just been started */
	SECRET_LENGTH = 32,
};

static const char prepare[] = "if [ -e $conf ]; then pcs cluster destroy < /dev/null; fi\n"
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

static int program_ask(char *const *argv, const char *input, bool loud, uint64_t limit_ms, char **ret_output, struct error *err)
{
	_cleanup_free_ char *out = NULL, *said = NULL;
	int status = 0, fd = -1;
	if (input) {
		fd = input_open(input, err);
		if (fd < 0)
			return -1;
	}
	const struct proc_helper helper = {.argv = argv, .input = fd};
	int rc = proc_help(&helper, clock_now_ms() + limit_ms, &status, &out, &said, err);
	if (fd >= 0)
		close(fd);
	if (rc)
		return -1;
	bool well = WIFEXITED(status) && WEXITSTATUS(status) == 0;
	if (loud) {
		fputs(out, stdout);
		fputs(said, stderr);
	}
	if (well && ret_output)
		*ret_output = str_dup(out);
	if (well)
		return 0;
	return error_set(err, OCF_ERR_GENERIC, "%.400s%.400s", loud ? "this command has failed" : said, loud ? "" : out);
}

int program_run(char *const *argv, const char *input, bool loud, struct error *err)
{
	return program_ask(argv, input, loud, COMMAND_MS, NULL, err);
}

static int script_run(const char *node, const char *script, bool typed, char **ret_output, struct error *err)
{
	const char *agent = getenv("SSH_AUTH_SOCK");
	bool here = node_is_here(node);
	_cleanup_free_ char *keys = str_printf("SSH_AUTH_SOCK=%s", agent ? agent : ""), *to = str_printf("root@%s", node);
	char *const over[] = {
	    (char *)"/usr/bin/env", (char *)"HOME=/root",	 keys, (char *)"ssh", (char *)"-o", (char *)"BatchMode=yes",
	    (char *)"-o",	    (char *)"ConnectTimeout=10", to,   (char *)"sh",  NULL};
	char *const local[] = {(char *)"/usr/bin/env", (char *)"HOME=/root", (char *)"sh", NULL};
	return program_ask(here ? local : over, script, typed, typed ? TYPED_MS : COMMAND_MS, ret_output, err)
		   ? error_wrap(err, "%s%s", here ? "" : "ssh ", node)
		   : 0;
}

int node_run(const char *node, const char *script, char **ret_output, struct error *err)
{
	return script_run(node, script, false, ret_output, err);
}

int node_run_long(const char *node, const char *script, struct error *err)
{
	return script_run(node, script, true, NULL, err);
}

static int each_node(const struct setup *setup, const char *script, struct error *err)
{
	for (size_t i = 0; i < setup->nodes.count; i++)
		if (node_run(setup->nodes.items[i], script, NULL, err))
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
	static const char *const classes[] = {"ABCDEFGHIJKLMNOPQRSTUVWXYZ", "0123456789", "abcdefghijklmnopqrstuvwxyz", "+-._"};
	uint32_t numbers[SECRET_LENGTH];
	char *text = mem_alloc(SECRET_LENGTH + 1);
	if (getrandom(numbers, sizeof(numbers), 0) != (ssize_t)sizeof(numbers))
		abort();
	for (size_t i = 0; i < SECRET_LENGTH; i++) {
		const char *class = classes[i % ARRAY_LENGTH(classes)];
		text[i] = class[numbers[i] % strlen(class)];
	}
	explicit_bzero(numbers, sizeof(numbers));
	return text;
}

void secret_free(char **text)
{
	if (*text)
		explicit_bzero(*text, strlen(*text));
	str_set(text, NULL);
}

static void wipe(char *text)
{
	if (text)
		explicit_bzero(text, strlen(text));
	free(text);
}

int node_put(const char *node, const char *path, const char *text, struct error *err)
{
	_cleanup_free_ char *file = word_quoted(path);
	/* printf is the shell's own: the text is in no command line. */
	char *quoted = word_quoted(text),
	     *script =
		 str_printf("set -e\numask 077\nfile=%s\nmkdir -p \"${file%%/*}\"\nprintf %%s %s > \"$file.new\"\nsync \"$file.new\"\n"
			    "mv \"$file.new\" \"$file\"\nsync \"${file%%/*}\"\n",
			    file, quoted);
	int rc = node_run(node, script, NULL, err);
	wipe(script);
	wipe(quoted);
	return rc;
}

int nodes_prepare(const struct setup *setup, const char *credentials, bool bare, struct error *err)
{
	static const char end[] = "END-OF-CREDENTIALS";
	char *text = NULL;
	if (file_read_secret(credentials, 1 << 16, &text, err))
		return -1;
	if (!text || strstr(text, end) || strchr(credentials, '\'')) {
		wipe(text);
		return error_set(err, OCF_ERR_ARGS, "%s cannot be copied to the other nodes", credentials);
	}
	const char *line = text[strlen(text) - 1] == '\n' ? "" : "\n";
	char *secret = secret_make(),
	     *compare = str_printf("file='%s'\nif grep -qs '^password *= *[^ ]' \"$file\" && ! cmp -s - \"$file\" <<'%s'\n%s%s%s\nthen\n"
				   "	echo \"its $file has other passwords: bring that one here, or remove it there\" >&2; exit 1\nfi\n",
				   credentials, end, text, line, end),
	     *script = str_printf("set -e\numask 077\nfile='%s'\nsecret=%s\nmkdir -p \"${file%%/*}\"\ncat > \"$file.new\" <<'%s'\n%s%s%s\n"
				  "mv \"$file.new\" \"$file\"\nconf=/etc/corosync/corosync.conf\n%s",
				  credentials, secret, end, text, line, end, bare ? prepare : "");
	int rc = each_node(setup, compare, err);
	if (rc == 0) {
		printf("Copying %s to %s%s ...\n", credentials, setup->nodes.count > 1 ? "all nodes" : setup->nodes.items[0],
		       !bare			? ""
		       : setup->nodes.count > 1 ? ", and preparing them for pcs"
						: ", and preparing it for pcs");
		fflush(stdout);
		rc = each_node(setup, script, err);
	}
	if (rc == 0 && bare)
		rc = nodes_meet(setup, secret, err);
	wipe(script);
	wipe(compare);
	wipe(secret);
	wipe(text);
	return rc;
}

int nodes_mask(const struct setup *setup, bool ssh, struct error *err)
{
	_cleanup_free_ char *command = setup_mask_command(setup), *script = str_printf("%s --apply", command);
	for (size_t i = 0; i < setup->nodes.count; i++) {
		const char *node = setup->nodes.items[i];
		_cleanup_free_ char *done = NULL;
		if (!ssh && !node_is_here(node))
			printf("On %s, unless it was done there: %s\n", node, script);
		else if (node_run(node, script, &done, err))
			return -1;
		if (!str_empty(done))
			printf("%s: %s", node, done);
	}
	return 0;
}

int units_mask(const struct setup *setup, bool apply, struct error *err)
{
	_cleanup_(config_clear) struct config config = {0};
	if (setup_config(setup, &config, err))
		return -1;
	_cleanup_free_ char *options = origins_lines(&config), *remedy = units_remedy_by_options("", &config, options, NULL);
	if (remedy)
		puts(remedy);
	return remedy && apply ? program_run((char *const[]){(char *)"/bin/sh", NULL}, remedy, false, err) : 0;
}
