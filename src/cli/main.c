/* systole - shows and explains the databases of a cluster, moves the role of the primary, and does what only a person may decide. */
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/adopt/adopt.h"
#include "cli/commands/accounts.h"
#include "cli/commands/backup.h"
#include "cli/commands/check.h"
#include "cli/commands/command.h"
#include "cli/commands/drill.h"
#include "cli/commands/explain.h"
#include "cli/commands/give_up.h"
#include "cli/commands/history.h"
#include "cli/commands/rebuild.h"
#include "cli/commands/status.h"
#include "cli/commands/switchover.h"
#include "cli/help.h"
#include "cli/query/gather.h"
#include "cli/query/offline.h"
#include "cli/setup/setup.h"
#include "cli/upkeep/certificates.h"
#include "cli/upkeep/nodes.h"
#include "cli/upkeep/passwords.h"
#include "cli/upkeep/restart.h"
#include "cli/view/metrics.h"
#include "cli/view/overview.h"
#include "config.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/sql.h"

static int move(const struct request *request, struct overview *overview)
{
	struct database *database = chosen(request, overview);
	return database ? switchover(database, request->to) : 2;
}

/* The node may have been removed from the cluster. */
static int decide(const struct request *request, struct overview *overview,
		  int (*act)(const struct overview *, struct database *, const char *, bool))
{
	struct database *database = request->node ? chosen(request, overview) : NULL;
	if (!request->node)
		fputs("Which node? systole --help\n", stderr);
	return database ? act(overview, database, request->node, request->yes) : 2;
}

static int give(const struct request *request, struct overview *overview)
{
	return decide(request, overview, give_up);
}

static int fill(const struct request *request, struct overview *overview)
{
	return decide(request, overview, rebuild);
}

/* For what is between a database and a file. */
static struct database *filed(const struct request *request, struct overview *overview)
{
	if (!request->node)
		fputs("Which file? - is standard output, or input. systole --help\n", stderr);
	return request->node ? chosen(request, overview) : NULL;
}

static int save(const struct request *request, struct overview *overview)
{
	struct database *database = filed(request, overview);
	return database ? backup(database, request->node, request->rate) : 2;
}

static int bring_back(const struct request *request, struct overview *overview)
{
	const struct database *database = filed(request, overview);
	return database ? restore(database, request->node) : 2;
}

static int measure(const struct request *request, struct overview *overview)
{
	_cleanup_free_ char *text = metrics_text(overview, request->database);
	struct error err;
	if (!request->node || str_equal(request->node, "-"))
		return fputs(text, stdout) < 0;
	if (file_deliver(request->node, text, &err) == 0)
		return 0;
	fprintf(stderr, "%s was not written: %s\n", request->node, err.sentence);
	return 1;
}

static const struct command commands[] = {
    {"status", "[--json] [--watch]", "who is the primary, how safe that is, and what is wrong with whom", status},
    {"why", "[NODE]", "why a node is not the primary, and whether it could be", why},
    {"may-stop", "NODE", "whether a node can be switched off now; the exit status is 1 when not", may_stop},
    {"history", "[--json]", "every change of the primary: why, and how long nobody could write", history},
    {"switchover", "[--to NODE]", "moves the role of the primary, waits for the end, and leaves no constraint behind", move},
    {"drill", "[--node] [--yes]", "crashes the primary's server, or its node, and measures the failover", drill_command},
    {"check", "[--json] [FILE]", "what must be mended, before the first start or later, and how; FILE: a CIB that is yet to be pushed",
     check},
    {"give-up", "NODE [--yes]", "a destroyed node took writes alone: the others go on without those, once you have agreed", give},
    {"explain", "[LINE]", "what this node would do now, why, and which facts decide that; LINE: of a trace, or - to read it",
     explain_command},
    {"rebuild", "NODE [--yes]", "has a node that has diverged filled again; what only it has is set aside", fill},
    {"accounts", "[--yes]", "on the primary: gives Systole's accounts their grants, and the passwords of the credentials file", accounts},
    {"restart", "[--set NAME=VALUE]", "restarts all servers, one at a time; --run COMMAND --ssh: runs that on each node meanwhile",
     restart_command},
    {"passwords", "--ssh", "gives Systole's accounts new passwords, on all nodes", passwords},
    {"certificates", "--ssh", "makes or renews the TLS certificates of the servers, and has the nodes verify them", certificates},
    {"add", "NODE --ssh", "adds a machine to the cluster, or replaces a destroyed one of that name", add_command},
    {"remove", "NODE", "takes a node out of the cluster; its data stay on it", remove_command},
    {"backup", "FILE [--rate MB]", "a copy of the data, on a replica that is in sync; FILE -: standard output; MB: per second", save},
    {"metrics", "[FILE]", "the states of all nodes, as Prometheus reads them from a text file", measure},
    {"setup", "[--apply [--ssh]]", "asks what it must know, and prints the commands that configure the cluster, or runs them", NULL},
    {"adopt", "--user NAME [HOST]", "after setup --adopt: the nodes follow the old primary; --finish [--lost]: one takes over; --back",
     adopt_command},
    {"restore", "FILE", "puts a backup into this node's empty data directory, while the database runs nowhere", bring_back},
};
static const size_t command_count = ARRAY_LENGTH(commands);

static const struct command *command_find(const char *name)
{
	for (size_t i = 0; i < command_count; i++)
		if (str_equal(commands[i].name, name))
			return &commands[i];
	return NULL;
}

static int run(const struct command *command, const struct request *request)
{
	struct overview overview = {0};
	struct error err = {0};
	/* These look by themselves, also where Pacemaker does not run. */
	if (command->run != check && command->run != explain_command && gather(request->database, &overview, &err)) {
		fprintf(stderr, "%s\n", err.sentence);
		if (command->run == measure)
			(void)measure(request, NULL);
		else if (err.code != OCF_ERR_ARGS)
			offline_print();
		return 2;
	}
	int rc = command->run(request, &overview);
	overview_clear(&overview);
	return rc;
}

#define WATCH_MS 2000

/* Until it is interrupted. A terminal shows the latest only, all of it at once. */
static void watch(const struct command *command, const struct request *request)
{
	static char whole[1 << 16];
	setvbuf(stdout, whole, _IOFBF, sizeof(whole));
	for (;;) {
		if (isatty(STDOUT_FILENO))
			fputs("\033[H\033[2J", stdout);
		(void)run(command, request);
		fflush(stdout);
		clock_pause_ms(WATCH_MS);
	}
}

/* With the client library that the agent would load here, too. */
static int version_print(void)
{
	struct error err = {0};
	_cleanup_free_ char *library = sql_load(&err) ? NULL : sql_library();
	printf("systole %s\n%s\n", PACKAGE_VERSION, library ? library : err.sentence);
	return library ? 0 : 1;
}

static bool option_take(struct request *request, int letter)
{
	const struct {
		int letter;
		bool *flag;
		const char **value;
	} options[] = {
	    {'j', &request->json, NULL}, {'y', &request->yes, NULL},	  {'n', &request->whole_node, NULL}, {'D', &request->dry_run, NULL},
	    {'S', &request->ssh, NULL},	 {'d', NULL, &request->database}, {'t', NULL, &request->to},	     {'r', NULL, &request->rate},
	    {'R', NULL, &request->run},	 {'s', NULL, &request->set},	  {'F', &request->finish, NULL},     {'B', &request->back, NULL},
	    {'L', &request->lost, NULL}, {'U', NULL, &request->user},
	};
	if ((letter == 's' && request->set) || (letter == 'R' && request->run)) {
		fputs("Give --set and --run once each: --set 'a=1 b=2'\n", stderr);
		return false;
	}
	for (size_t i = 0; i < ARRAY_LENGTH(options); i++) {
		if (options[i].letter != letter)
			continue;
		if (options[i].flag)
			*options[i].flag = true;
		else
			*options[i].value = optarg;
		return true;
	}
	return false;
}

int main(int argc, char **argv)
{
	static const struct option known[] = {
	    {"finish", no_argument, NULL, 'F'},
	    {"back", no_argument, NULL, 'B'},
	    {"lost", no_argument, NULL, 'L'},
	    {"user", required_argument, NULL, 'U'},
	    {"json", no_argument, NULL, 'j'},
	    {"database", required_argument, NULL, 'd'},
	    {"to", required_argument, NULL, 't'},
	    {"rate", required_argument, NULL, 'r'},
	    {"help", no_argument, NULL, 'h'},
	    {"generate", required_argument, NULL, 'g'},
	    {"yes", no_argument, NULL, 'y'},
	    {"node", no_argument, NULL, 'n'},
	    {"dry-run", no_argument, NULL, 'D'},
	    {"ssh", no_argument, NULL, 'S'},
	    {"run", required_argument, NULL, 'R'},
	    {"set", required_argument, NULL, 's'},
	    {"watch", no_argument, NULL, 'w'},
	    {"version", no_argument, NULL, 'v'},
	    {NULL, 0, NULL, 0},
	};
	struct request request = {0};
	bool watched = false;
	int letter;
	prctl(PR_SET_DUMPABLE, 0); /* it reads passwords */
	if (argc > 1 && str_equal(argv[1], "setup")) /* it has options of its own */
		exit(setup(argc - 1, argv + 1));
	while ((letter = getopt_long(argc, argv, "jd:t:hw", known, NULL)) != -1) {
		if (letter == 'h' || letter == 'g')
			exit(help_print(commands, command_count, letter == 'g' ? optarg : "", stdout));
		if (letter == 'v')
			exit(version_print());
		if (letter == 'w')
			watched = true;
		else if (!option_take(&request, letter))
			exit(2);
	}
	const struct command *command = command_find(optind < argc ? argv[optind] : "status");
	request.node = optind + 1 < argc ? argv[optind + 1] : NULL;
	if (!command || !command->run || optind + 2 < argc) {
		(void)help_print(commands, command_count, "", stderr);
		exit(2);
	}
	/* Another command would do what it was to show. */
	if (request.dry_run && !str_in_list("adopt restart passwords certificates add remove", command->name)) {
		fprintf(stderr, "systole %s has no --dry-run\n", command->name);
		exit(2);
	}
	if (geteuid() != 0) {
		fputs("systole reads Pacemaker's configuration and the credentials: run it as root\n", stderr);
		exit(2);
	}
	if (watched && command->run == status)
		watch(command, &request);
	exit(run(command, &request));
}
