#include "cli/adopt/machine.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/statvfs.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/query/gather.h"
#include "cli/setup/setup_nodes.h"
#include "cli/upkeep/job.h"
#include "cli/view/overview.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/setup/adopt.h"
#include "core/setup/setup.h"
#include "core/setup/setup_words.h"
#include "run/node/context.h"
#include "run/server/preflight.h"

/* A server's working directory is its data directory. */
#define FUNCTIONS                                                                                                       \
	"named() { grep -lsx \"$1\" /proc/[0-9]*/comm | cut -d / -f 3; }\n"                                             \
	"servers() { for p in $(named 'mysqld\\|mariadbd'); do [ /proc/$p/cwd -ef \"$datadir\" ] && echo $p; done; }\n" \
	"held() { ip -o address show to \"$address\"; }\n"

/* The server's user can write the PID file, so the program that it leads to is not run as root. */
static const char look[] = FUNCTIONS
    "[ -z \"$address\" ] || { found=$(held) || exit 1; [ -z \"$found\" ] || echo address=1; }\n"
    "command -v arping > /dev/null && echo arping=1\n"
    "[ -z \"$(named keepalived)\" ] || echo keepalived=1\n"
    "[ -z \"$(servers)\" ] || echo serves=1\n"
    "echo manager=$(grep -hsx 'masterha_manage\\|orchestrator\\|xenon\\|mmm_agentd\\|replication-man' /proc/[0-9]*/comm | head -n 1)\n"
    "echo \"schemas=$(find -L \"$datadir\" -mindepth 1 -maxdepth 1 -type d -printf '%f\\n' 2> /dev/null |\n"
    "	grep -vx 'mysql\\|sys\\|performance_schema\\|lost+found\\|[#.].*' | head -n 10 | paste -s -d ' ')\"\n"
    "pid=$(head -n 1 \"$pid_file\" 2> /dev/null | tr -cd 0-9)\n"
    "if [ -n \"$pid\" ] && [ -e /proc/$pid/status ]; then\n"
    "	id_of() { sed -n \"s/^$1:[^0-9]*\\([0-9]*\\).*/\\1/p\" /proc/$pid/status; }\n"
    "	file=$(tr '\\0' '\\n' < /proc/$pid/cmdline | grep -m 1 '^--defaults-')\n"
    "	program=$(readlink /proc/$pid/exe | sed 's/ (deleted)$//')\n"
    "	{ setpriv --reuid=$(id_of Uid) --regid=$(id_of Gid) --clear-groups \"$program\" ${file:+\"$file\"} --print-defaults < /dev/null\n"
    "	  cat /proc/$pid/cmdline; } 2> /dev/null | tr ' \\0' '\\n\\n' | grep -i '^--\\(skip[-_]\\)\\?read[-_]only' | tail -n 1 |\n"
    "		grep -qix -e '--read.only\\(=on\\|=1\\|=true\\)\\?' && echo closed=1\n"
    "fi\n"
    "[ -z \"$database\" ] || systole adopt --node --database \"$database\" < /dev/null 2> /dev/null ||\n"
    "	echo 'problem=this version of Systole is not installed there, or its Pacemaker does not answer'\n"
    "echo complete=1\n";

/* Keepalived would put it back. With the first address of a network Linux removes the others, unless it is told to keep them. */
static const char take[] =
    FUNCTIONS "keepalived=$(named keepalived)\n"
	      "if [ -n \"$keepalived\" ]; then\n"
	      "	{ [ -d /run/systemd/system ] && systemctl is-active --quiet keepalived && systemctl disable --no-reload keepalived &&\n"
	      "		systemctl stop --no-block keepalived; } < /dev/null || kill $keepalived\n"
	      "	for try in $(seq 150); do [ -n \"$(held)\" ] && [ -n \"$(named keepalived)\" ] || break; sleep 0.02; done\n"
	      "fi\n"
	      "held | while read -r _ link _ given _; do\n"
	      "	echo 1 > \"/proc/sys/net/ipv4/conf/$link/promote_secondaries\"\n"
	      "	ip address delete \"$given\" dev \"$link\"\n"
	      "done\n"
	      "found=$(held) && [ -z \"$found\" ] || { echo \"$address is still there\" >&2; exit 1; }\n";

static const char give[] = FUNCTIONS "[ -z \"$(held)\" ] || exit 0\n"
				     "set -- $(ip -o route show match \"$address\" | grep -v ' via \\|^default' | tail -n 1)\n"
				     "[ \"$2\" = dev ] || { echo \"it is in no network with $address\" >&2; exit 1; }\n"
				     "ip address add \"$address/${prefix:-${1#*/}}\" dev \"$3\" || exit 1\n"
				     "arping -q -U -c 2 -I \"$3\" \"$address\" < /dev/null > /dev/null 2>&1 || :\n";

/* mysqld_safe, too, ends when its server has shut down. */
static const char stop[] = FUNCTIONS
    "running=$(servers) end=$(($(date +%s) + 60 * minutes))\n"
    "[ -z \"$running\" ] || kill $running\n"
    "for p in $running; do while [ -e /proc/$p/cwd ]; do\n"
    "	[ $(date +%s) -lt $end ] || { echo \"the server is still shutting down after $minutes minutes: see its error log\" >&2; exit 1; }\n"
    "	sleep 0.2\n"
    "done; done\n"
    "[ -z \"$(servers)\" ] || { echo 'something has started the server again: end that' >&2; exit 1; }\n";
#define STOP_MINUTES "15"

void machine_look(const struct job *job, const struct config *config, const char *address, struct adopt_server *server)
{
	_cleanup_strbuf_ struct strbuf script = {0};
	_cleanup_free_ char *said = NULL;
	struct error err = {.sentence = "its answer is not complete"};
	if (!job->request->ssh && !node_is_here(server->name))
		return;
	script_variable_add(&script, "address", address);
	script_variable_add(&script, "datadir", config->datadir);
	script_variable_add(&script, "pid_file", server->pid_file);
	script_variable_add(&script, "database", server->is_node && server->waits ? job->database->name : NULL);
	strbuf_add(&script, look);
	if (node_run(server->name, script.text, &said, &err) || !adopt_machine_parse(said, &server->machine))
		server->machine = (struct adopt_machine){.seen = TRI_NO, .error = str_dup(err.sentence)};
}

int machine_tell(const struct database *database)
{
	struct context ctx;
	struct error err = {0};
	struct statvfs disk;
	_cleanup_free_ char *version = NULL;
	char **env = environment_make(database);
	if (context_open(&ctx, env, &err) || server_foresee(&ctx, &err) ||
	    pacemaker_run((char *const[]){ctx.config.binary, (char *)"--no-defaults", (char *)"--version", NULL}, JOB_SOON_MS, &version,
			  &err))
		printf("problem=%s\n", err.sentence);
	else
		printf("server_id=%llu\nfree=%llu\nversion=%s\n", (unsigned long long)ctx.server_id,
		       statvfs(ctx.config.datadir, &disk) ? 0 : (unsigned long long)disk.f_bavail * disk.f_frsize, version);
	context_close(&ctx);
	environment_clear(env);
	return 0;
}

static int address_run(const char *host, const char *address, const char *prefix, const char *text, struct error *err)
{
	_cleanup_strbuf_ struct strbuf script = {0};
	script_variable_add(&script, "address", address);
	script_variable_add(&script, "prefix", prefix);
	strbuf_add(&script, text);
	return node_run(host, script.text, NULL, err);
}

int machine_take_address(const struct adopt_server *server, const char *address, struct error *err)
{
	return address_run(server->name, address, NULL, take, err);
}

int machine_give_address(const struct adopt_server *server, const char *address, const char *prefix, struct error *err)
{
	return address_run(server->name, address, prefix, give, err);
}

int machine_stop_server(const struct config *config, const char *node, struct error *err)
{
	_cleanup_strbuf_ struct strbuf script = {0};
	_cleanup_free_ char *datadir = str_printf("datadir=%s", config->datadir), *options = str_printf("config=%s", config->config),
			    *port = str_printf("port=%llu", (unsigned long long)config->port);
	char *parameters[] = {datadir, options, port};
	_cleanup_free_ char *mask = setup_mask_command(&(struct setup){.parameters = {parameters, ARRAY_LENGTH(parameters)}});
	script_variable_add(&script, "datadir", config->datadir);
	script_variable_add(&script, "minutes", STOP_MINUTES);
	strbuf_addf(&script, "%s --apply < /dev/null || exit 1\n%s", mask, stop);
	return node_run_long(node, script.text, err);
}
