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
#include "cli/restore/backups.h"
#include "cli/restore/find.h"
#include "cli/restore/listing.h"
#include "cli/restore/restore.h"
#include "cli/setup/setup.h"
#include "cli/setup/site_options.h"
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
		fputs("Which node? Give its name. See: systole --help\n", stderr);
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

#define EXITS_ACTION "0: done. 1: refused, declined or failed."
/* clang-format off */
#define OPTION_JSON {"--json", "Print JSON."}
#define OPTION_YES {"--yes", "Do not ask for confirmation. Required without a terminal."}
#define OPTIONS_PLAN OPTION_YES, {"--dry-run", "Only show the plan."}
#define OPTION_FROM {"--from DIRECTORY", "Read this archive, such as a copy, instead of the one that the parameter names."}
#define OPTION_HISTORY {"--history N", "Use this history of the archive. The default is the newest that has what you ask for."}
#define OPTION_SETTINGS {"--settings CHOICE", "If a node's option files differ from the database's: copy the settings to it, or keep them different."}
#define OPTION_SSH {"--ssh", "Log in on the other nodes as root, with ssh keys."}

/* The help, the manual page, the completion and doc/reference/commands.md are made from these rows. */
static const struct command commands[] = {
    {"status", "[--json] [--watch]", "show the primary, the replicas and any problems", status,
	.more = "This is the default command. Each problem comes with the command that helps. BEHIND is the replication lag in transactions.",
	.options = {OPTION_JSON, {"--watch", "Refresh every two seconds."}},
	.exits = "0: every database has a primary. 1: one has none, or there is no database.",
	.example = "systole status --watch", .page = "reference/states.md"},
    {"why", "[NODE]", "explain why a node is not the primary, and whether it could be", why,
	.more = "Without NODE, it explains all nodes.",
	.exits = "0: answered.",
	.example = "systole why node3", .page = "runbooks/no-primary.md"},
    {"may-stop", "NODE", "say whether a node can be switched off now", may_stop,
	.more = "Yes means that the other nodes keep quorum and writes go on. For the primary, the answer is no.",
	.exits = "0: yes. 1: no. 2: not known.",
	.example = "systole may-stop node3 && pcs node standby node3", .page = "how-to/maintenance.md"},
    {"check", "[--json] [FILE]", "find configuration mistakes, and forecast the failover time", check,
	.more = "It checks the cluster's configuration, this node, and the connections to the other nodes, so run it on each node. "
		"FILE is a CIB that you have not pushed yet.",
	.options = {OPTION_JSON},
	.exits = "0: no problems. 1: something must be fixed. 2: something could not be checked.",
	.example = "systole check", .page = "how-to/configure-cluster.md"},
    {"history", "[--json]", "list every failover and switchover, with its write downtime", history,
	.options = {OPTION_JSON},
	.exits = "0: listed. 2: no server answers.",
	.example = "systole history", .page = "reference/states.md"},
    {"explain", "[LINE]", "show what this node's next monitor would decide, and why", explain_command,
	.more = "With LINE, it explains that line of a trace instead. If LINE is -, it is read from standard input.",
	.exits = "0: explained. 2: the line or the facts could not be read.",
	.example = "systole explain", .page = "runbooks/index.md"},
    {"metrics", "[FILE]", "write the state of all nodes for Prometheus", measure,
	.more = "Without FILE, or with -, it writes to standard output.",
	.exits = "0: written. 1: FILE could not be written. 2: Pacemaker does not answer, and only systole_up was written.",
	.example = "systole metrics /var/lib/prometheus/node-exporter/systole.prom", .page = "how-to/monitoring.md"},
    {"backup", "[FILE] [--rate MB] [--scheduled | --verify | --take-over]", "take a backup while clients write, or verify one", backup_command,
	.more = "The data comes from a replica that is in sync, if there is one. If FILE is -, it goes to standard output. Without FILE, "
		"it goes into the archive, from which backups beyond backups_kept are then removed.",
	.options = {{"--rate MB", "Copy at most this many megabytes a second."},
		    {"--scheduled", "For a timer on all nodes: back up each database that has an archive, if this node is the best source."},
		    {"--verify", "Take no backup. Restore FILE, or the newest backup and the archive, in TMPDIR or /var/tmp, and check all tables."},
		    {"--take-over", "First make this cluster the owner of the archive, after the cluster that wrote it was destroyed."},
		    OPTION_FROM, OPTION_YES},
	.exits = "0: the backup is complete, or verified. 1: it is not.",
	.example = "systole backup --rate 50 /backup/monday", .page = "how-to/backup-restore.md"},
    {"backups", "[--json]", "list the backups, and the times that can be restored", backups_command,
	.options = {OPTION_JSON, OPTION_FROM},
	.exits = "0: listed. 1: the archive has no usable backup, or cannot be read.",
	.example = "systole backups", .page = "how-to/point-in-time-restore.md"},
    {"find", "[TABLE] [--around TIME]", "find a DROP or TRUNCATE in the archive, with its GTID", find_command,
	.more = "It shows the last one of TABLE, or of any table. Write TABLE with or without its schema.",
	.options = {{"--around TIME", "Show the transactions just before and after this time."}, OPTION_HISTORY, OPTION_FROM},
	.exits = "0: found. 1: nothing was found, or the archive cannot be read.",
	.example = "systole find shop.orders", .page = "runbooks/dropped-table.md"},

    {"setup", "[--apply [--ssh]] [OPTION]...", "create the cluster, or print the commands that would", NULL, .changes = true,
	.more = "It asks for each required answer that is not given as an option.",
	.options = {{"--apply", "Run the commands. Without this, they are only printed."},
		    {"--ssh", "With --apply: prepare the other nodes, copy the credentials file, and make TLS certificates."},
		    {"--nodes NAMES", "The nodes, separated by blanks. Needed only if there is no cluster yet."},
		    {"--fencing ANSWER", "none, watchdog, or a fencing agent with its options."},
		    {"--without-fencing", "Use no fencing, even though the cluster has other resources."},
		    {"--address ADDRESS", "The virtual IP, such as 10.0.0.50/24, optionally followed by the interface. Or none."},
		    {"--timing NAME", "How soon a silent node is declared dead: default, fast or patient."},
		    {"--parameters LIST", "Further parameters of the resource, as NAME=VALUE, separated by blanks."},
		    {"--adopt HOST", "Prepare to adopt the database that runs on HOST. No server is stopped or started."},
		    {"--crmsh", "Use crmsh. The default is pcs, if it is installed."},
		    {"--mask-units", "Only stop and mask this node's own database service."},
		    {"--save-data RESOURCE", "With --apply: only move this machine's data and state aside. systole add runs this on a used machine."},
		    OPTION_SETTINGS,
		    {"--yes", "Stop running servers that have data without asking."}},
	.exits = "0: done, or printed. 1: refused or failed. 2: an answer is invalid.",
	.example = "systole setup --apply --ssh --nodes \"node1 node2 node3\" --fencing none --address 10.0.0.50/24",
	.page = "how-to/install.md"},
    {"adopt", "--user NAME [--finish [--lost] | --back [HOST]]", "migrate a running database into the cluster", adopt_command,
	.changes = true,
	.more = "Run it after systole setup --adopt. First the nodes replicate from the old primary. Then --finish switches over. "
		"Before setup, systole adopt HOST --user NAME --dry-run lists the obstacles on the old primary.",
	.options = {{"--user NAME", "An account with all privileges on the old primary. Its password is asked for, or read from standard input."},
		    {"--finish", "Switch over from the old primary to a node."},
		    {"--lost", "With --finish: the old primary is down. What it had not sent is lost."},
		    {"--back", "Give the writes and the address back to the old primary, HOST."}, OPTION_SETTINGS, OPTION_SSH, OPTIONS_PLAN},
	.exits = EXITS_ACTION,
	.example = "systole adopt --user adopt --ssh --finish", .page = "how-to/migrate.md"},
    {"switchover", "[--to NODE]", "make another node the primary", move, .changes = true,
	.more = "It waits until the switchover is done, prints the write downtime, and leaves no constraint behind.",
	.options = {{"--to NODE", "The new primary. The default is the replica with the least lag."}},
	.exits = "0: the node is the primary. 1: refused or failed.",
	.example = "systole switchover --to node2", .page = "how-to/switchover.md"},
    {"drill", "[--node] [--yes]", "crash the primary on purpose, and measure the failover", drill_command, .changes = true,
	.more = "This is a real failover: clients lose their connections.",
	.options = {{"--node", "Also take the primary's node out of the cluster. Run this on another node."}, OPTION_YES},
	.exits = "0: nothing was lost, and all nodes are in sync again. 1: refused, declined or failed.",
	.example = "systole drill --node", .page = "how-to/failover-time.md"},
    {"restart", "[--set LIST] [--run COMMAND --ssh]", "restart all servers, one at a time", restart_command, .changes = true,
	.more = "Writes pause once, for a switchover.",
	.options = {{"--set LIST", "Restart with these parameters, as NAME=VALUE, separated by blanks."},
		    {"--run COMMAND", "Run COMMAND on each node while its server is down. Needs --ssh."}, OPTION_SSH, OPTIONS_PLAN},
	.exits = EXITS_ACTION,
	.example = "systole restart --set sandbox=true", .page = "how-to/restarts.md"},
    {"add", "NODE --ssh", "add a node, or replace a destroyed one of that name", add_command, .changes = true,
	.more = "The node is always provisioned. Data and state that the machine has from earlier use are saved first.",
	.options = {OPTION_SETTINGS, OPTION_SSH, OPTIONS_PLAN},
	.exits = EXITS_ACTION,
	.example = "systole add node4 --ssh", .page = "how-to/add-remove-nodes.md"},
    {"remove", "NODE", "remove a node from the cluster", remove_command, .changes = true,
	.more = "The node keeps its data.",
	.options = {OPTIONS_PLAN},
	.exits = EXITS_ACTION,
	.example = "systole remove node4", .page = "how-to/add-remove-nodes.md"},
    {"rebuild", "NODE [--yes]", "replace a diverged replica's data with a fresh copy", fill, .changes = true,
	.more = "The node's errant transactions are saved first.",
	.options = {OPTION_YES},
	.exits = "0: the node is in sync. 1: refused, declined or failed.",
	.example = "systole rebuild node3", .page = "how-to/rebuild-replica.md"},
    {"give-up", "NODE [--yes]", "accept the loss of a dead primary's unreplicated writes", give, .changes = true,
	.more = "A replica can then be promoted. The command first shows what would be lost.",
	.options = {OPTION_YES},
	.exits = "0: another node is the primary. 1: refused, declined or failed.",
	.example = "systole give-up node1", .page = "runbooks/primary-destroyed.md"},
    {"restore", "FILE | --until TIME | --before GTID | --latest [--to DIRECTORY | --cluster]", "restore a backup, or go back to a point in time",
	restore_command, .changes = true,
	.more = "If FILE is -, it is read from standard input. Without --to or --cluster, the data goes into this node's empty data "
		"directory, and the database must be stopped on this node.",
	.options = {{"--until TIME", "From the archive, up to but not including this second: '2026-12-28 14:32:07', 14:32, or '10 minutes ago'."},
		    {"--before GTID", "From the archive, up to but not including this transaction."},
		    {"--latest", "From the archive, to its end."},
		    {"--to DIRECTORY", "Start a second, read-only server on the data, in this new directory. The cluster is not touched."},
		    {"--cluster", "Replace the data of all nodes. Their old data is kept. Needs --ssh."},
		    {"--empty", "Restore nothing. Move this node's data aside, where it is kept."},
		    OPTION_HISTORY, OPTION_FROM, OPTION_SSH, OPTIONS_PLAN},
	.exits = "0: restored. 1: refused, declined or failed.",
	.example = "systole restore --until '10 minutes ago' --to /var/tmp/restored", .page = "how-to/point-in-time-restore.md"},
    {"accounts", "[--yes]", "repair Systole's database accounts", accounts, .changes = true,
	.more = "Run it on the primary. It creates missing accounts, restores their grants, and sets the passwords of the credentials file.",
	.options = {OPTION_YES},
	.exits = EXITS_ACTION,
	.example = "systole accounts", .page = "how-to/passwords.md"},
    {"passwords", "--ssh", "give Systole's accounts new passwords on all nodes", passwords, .changes = true,
	.options = {OPTION_SSH, OPTIONS_PLAN},
	.exits = EXITS_ACTION,
	.example = "systole passwords --ssh", .page = "how-to/passwords.md"},
    {"certificates", "--ssh", "make or renew TLS certificates, and switch verification on", certificates, .changes = true,
	.options = {OPTION_SSH, OPTIONS_PLAN},
	.exits = EXITS_ACTION,
	.example = "systole certificates --ssh", .page = "how-to/tls.md"},
};
/* clang-format on */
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
	if (command->run == adopt_command && adopt_is_preview(request))
		return adopt_preview(request);
	/* These look by themselves, also where Pacemaker does not run. */
	if (command->run != check && command->run != explain_command && overview_gather(request->database, &overview, &err)) {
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
	    {'j', &request->json, NULL},      {'y', &request->yes, NULL},    {'n', &request->whole_node, NULL},
	    {'D', &request->dry_run, NULL},   {'S', &request->ssh, NULL},    {'d', NULL, &request->database},
	    {'t', NULL, &request->to},	      {'r', NULL, &request->rate},   {'R', NULL, &request->run},
	    {'s', NULL, &request->set},	      {'F', &request->finish, NULL}, {'B', &request->back, NULL},
	    {'L', &request->lost, NULL},      {'U', NULL, &request->user},   {'u', NULL, &request->until},
	    {'b', NULL, &request->before},    {'a', NULL, &request->around}, {'H', NULL, &request->history},
	    {'f', NULL, &request->from},      {'l', &request->latest, NULL}, {'c', &request->cluster, NULL},
	    {'e', &request->empty, NULL},     {'V', &request->verify, NULL}, {'T', &request->scheduled, NULL},
	    {'O', &request->take_over, NULL},
	};
	if (letter == 'G')
		return settings_choice_parse(optarg, &request->settings);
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
	    {"settings", required_argument, NULL, 'G'},
	    {"watch", no_argument, NULL, 'w'},
	    {"version", no_argument, NULL, 'v'},
	    {"until", required_argument, NULL, 'u'},
	    {"before", required_argument, NULL, 'b'},
	    {"around", required_argument, NULL, 'a'},
	    {"history", required_argument, NULL, 'H'},
	    {"from", required_argument, NULL, 'f'},
	    {"latest", no_argument, NULL, 'l'},
	    {"cluster", no_argument, NULL, 'c'},
	    {"empty", no_argument, NULL, 'e'},
	    {"verify", no_argument, NULL, 'V'},
	    {"take-over", no_argument, NULL, 'O'},
	    {"scheduled", no_argument, NULL, 'T'},
	    {NULL, 0, NULL, 0},
	};
	struct request request = {0};
	bool watched = false, helped = false;
	int letter;
	prctl(PR_SET_DUMPABLE, 0);		     /* it reads passwords */
	if (argc > 1 && str_equal(argv[1], "setup")) /* it has options of its own */
		exit(setup(argc - 1, argv + 1));
	while ((letter = getopt_long(argc, argv, "jd:t:hw", known, NULL)) != -1) {
		if (letter == 'g')
			exit(help_print(commands, command_count, optarg, stdout));
		if (letter == 'v')
			exit(version_print());
		if (letter == 'w')
			watched = true;
		else if (letter == 'h')
			helped = true;
		else if (!option_take(&request, letter))
			exit(2);
	}
	const struct command *command = command_find(optind < argc ? argv[optind] : "status");
	if (helped)
		exit(command && optind < argc ? help_command(command, stdout) : help_print(commands, command_count, "", stdout));
	request.node = optind + 1 < argc ? argv[optind + 1] : NULL;
	if (!command || !command->run || optind + 2 < argc) {
		(void)help_print(commands, command_count, "", stderr);
		exit(2);
	}
	/* Another command would do what it was to show. */
	if (request.dry_run && !command_has_option(command, "--dry-run")) {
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
