/* systole - shows and explains the databases of a cluster, moves the role of the primary, and does what only a person may decide. */
#include <getopt.h>
#include <libsmartcols.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#include "cli/commands/backup.h"
#include "base/str.h"
#include "cli/commands/check.h"
#include "cli/commands/command.h"
#include "config.h"
#include "cli/view/refusals.h"
#include "cli/commands/explain.h"
#include "cli/term/fold.h"
#include "cli/query/gather.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/sql.h"
#include "cli/view/metrics.h"
#include "cli/view/notes.h"
#include "cli/query/offline.h"
#include "cli/setup/setup.h"
#include "cli/commands/switchover.h"

#define NO_RESOURCE "This cluster has no resource of type ocf:systole:mysql. To make one:\n    systole setup\n"

enum column {
	COLUMN_DATABASE,
	COLUMN_NODE,
	COLUMN_ROLE,
	COLUMN_STATE,
	COLUMN_BEHIND,
	COLUMN_SINCE,
	COLUMN_PROMOTION,
	COLUMN_TROUBLE,
	COLUMN_COUNT
};

/* For people only the columns with a heading; for programs all. */
static const struct {
	const char *heading, *key;
	int flags;
} columns[] = {
    [COLUMN_DATABASE] = {NULL, "database", 0},
    [COLUMN_NODE] = {"NODE", "node", 0},
    [COLUMN_ROLE] = {"ROLE", "role", 0},
    [COLUMN_STATE] = {"STATE", "state", 0},
    [COLUMN_BEHIND] = {"BEHIND", "behind", SCOLS_FL_RIGHT},
    [COLUMN_SINCE] = {"SINCE", "since", SCOLS_FL_RIGHT},
    [COLUMN_PROMOTION] = {"MAY BE PROMOTED", "may_be_promoted", SCOLS_FL_WRAP},
    [COLUMN_TROUBLE] = {NULL, "trouble", 0},
};

static struct libscols_table *table_new(bool json)
{
	struct libscols_table *table = scols_new_table();
	if (!table)
		abort();
	scols_table_enable_json(table, json);
	scols_table_set_name(table, "nodes");
	for (size_t i = 0; i < COLUMN_COUNT; i++)
		if (json || columns[i].heading)
			scols_table_new_column(table, json ? columns[i].key : columns[i].heading, 0, columns[i].flags);
	return table;
}

/* Transactions of the primary that it has not applied. The caller frees. */
static char *behind_text(const struct node_view *primary, const struct node_view *node)
{
	if (!primary || node == primary || !primary->said.position || !node->said.position)
		return str_dup(node == primary ? "-" : "?");
	return str_printf("%llu", (unsigned long long)gtid_set_missing_count(primary->said.position, node->said.position));
}

static void row_add(struct libscols_table *table, bool json, const struct database *database, const struct node_view *node, int64_t now)
{
	const struct node_view *primary = database_primary(database);
	_cleanup_free_ char *state = node_state(node), *behind = behind_text(primary, node), *since = age_text(node->since, now),
			    *unfit = node_unfit(node),
			    *promotion = unfit ? str_printf("no: %s", unfit) : str_dup(node == primary ? "-" : "yes");
	/* People read the reasons below the table. */
	if (!json) {
		state[strcspn(state, ":")] = '\0';
		promotion[strcspn(promotion, ":")] = '\0';
	}
	const char *const data[] = {database->name, node->name, node_role(node), state, behind, since, promotion, node->trouble};
	struct libscols_line *line = scols_table_new_line(table, NULL);
	for (size_t i = 0, at = 0; line && i < COLUMN_COUNT; i++)
		if (json || columns[i].heading)
			scols_line_set_data(line, at++, data[i] ? data[i] : "");
}

static void line_print(const char *text)
{
	_cleanup_free_ char *folded = text_fold(text);
	puts(folded);
}

static void notes_print(const struct database *database, const struct node_view *only, bool why)
{
	struct notes notes = notes_take(database, only);
	if (notes.count && !why)
		puts(""); /* below a table */
	for (size_t i = 0; i < notes.count; i++) {
		const struct note *note = &notes.items[i];
		_cleanup_free_ char *text =
		    str_printf("%s%s: %s", note->nodes, why && note->unfit ? " cannot be promoted" : "", note->text);
		line_print(text);
		if (note->advice)
			printf("    %s\n", note->advice);
	}
	notes_clear(&notes);
}

static void now_show(void *data, const struct finding *finding)
{
	const char **before = data;
	if (!finding->now)
		return;
	fputs(*before, stdout);
	*before = "";
	finding_show(finding);
}

/* What keeps everybody from taking over. */
static void configuration_show(const struct overview *overview, const char *before)
{
	const struct rules_texts texts = {.cib = overview->cib, .pcs = path_exists("/usr/sbin/pcs") == PRESENCE_YES};
	(void)rules_check(&texts, overview, now_show, &before);
}

static int status(const struct request *request, struct overview *overview)
{
	int64_t now = time(NULL);
	bool served = overview->count > 0;
	if (!served)
		fputs(NO_RESOURCE, stderr);
	struct libscols_table *table = request->json ? table_new(true) : NULL;
	for (size_t i = 0; i < overview->count; i++) {
		struct database *database = &overview->databases[i];
		if (request->database && !str_equal(database->name, request->database) && !str_equal(database->clone, request->database))
			continue;
		gather_positions(database);
		served = served && database_primary(database);
		_cleanup_free_ char *sentence = database_sentence(overview, database, now), *copies = database_copies(database);
		struct libscols_table *own = table ? table : table_new(false);
		for (size_t n = 0; n < database->count; n++)
			row_add(own, request->json, database, &database->nodes[n], now);
		if (table)
			continue;
		fputs(i ? "\n" : "", stdout);
		line_print(sentence);
		if (copies)
			line_print(copies);
		puts("");
		scols_print_table(own);
		scols_unref_table(own);
		notes_print(database, NULL, false);
	}
	if (!table)
		configuration_show(overview, "\n");
	if (table) {
		scols_print_table(table);
		scols_unref_table(table);
	}
	return served ? 0 : 1;
}

/* Of a node of which nothing is wrong. */
static void why_print(const struct database *database, const struct node_view *node, int64_t now)
{
	const struct node_view *primary = database_primary(database);
	_cleanup_free_ char *unfit = node_unfit(node), *age = primary ? age_text(primary->since, now) : NULL,
			    *since = primary && primary->since ? str_printf(" since %s", age) : str_dup("");
	if (node == primary)
		printf("%s is the primary%s.\n", node->name, since);
	else if (!unfit && primary)
		printf("%s can be promoted, and is not because %s is the primary%s.\n", node->name, primary->name, since);
	else if (!unfit)
		printf("%s can be promoted, and waits for Pacemaker to do so.\n", node->name);
}

/* For commands about one database. */
static struct database *chosen(const struct request *request, struct overview *overview)
{
	struct database *found = NULL;
	for (size_t i = 0; i < overview->count; i++) {
		struct database *database = &overview->databases[i];
		if (request->database && !str_equal(database->name, request->database) && !str_equal(database->clone, request->database))
			continue;
		if (found) {
			fputs("There are several databases: name one with --database.\n", stderr);
			return NULL;
		}
		found = database;
	}
	if (!found)
		fputs(NO_RESOURCE, stderr);
	return found;
}

static const struct node_view *named(const struct database *database, const char *name)
{
	const struct node_view *node = database_node(database, name);
	if (!node)
		fprintf(stderr, "There is no node %s in this cluster.\n", name);
	return node;
}

static int why(const struct request *request, struct overview *overview)
{
	struct database *database = chosen(request, overview);
	const struct node_view *one = database && request->node ? named(database, request->node) : NULL;
	int64_t now = time(NULL);
	if (!database || (request->node && !one))
		return 2;
	if (!one && !database_primary(database)) {
		_cleanup_free_ char *sentence = database_sentence(overview, database, now);
		line_print(sentence);
	}
	for (size_t i = 0; i < database->count; i++)
		if (!one || one == &database->nodes[i])
			why_print(database, &database->nodes[i], now);
	notes_print(database, one, true);
	if (one && one->online && one->said.role != ROLE_UNKNOWN && one->said.role != ROLE_RECOVERING && one->result) {
		_cleanup_free_ char *ago = age_text(one->result_at, now), *result = text_of_agent(one->result, one->name),
				    *text = str_printf("%s ago: %s", ago, result);
		line_print(text);
	}
	configuration_show(overview, "");
	return 0;
}

static int may_stop(const struct request *request, struct overview *overview)
{
	struct database *database = chosen(request, overview);
	const struct node_view *node = database && request->node ? named(database, request->node) : NULL;
	if (!request->node)
		fputs("Which node? systole may-stop NODE\n", stderr);
	if (!node)
		return 2;
	enum tri may;
	_cleanup_free_ char *sentence = node_may_stop(overview, database, node, &may);
	puts(sentence);
	return may == TRI_YES ? 0 : may == TRI_NO ? 1 : 2;
}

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
	const struct database *database = filed(request, overview);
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

const struct command commands[] = {
    {"status", "[--json] [--watch]", "who is the primary, how safe that is, and what is wrong with whom", status},
    {"why", "[NODE]", "why a node is not the primary, and whether it could be", why},
    {"may-stop", "NODE", "whether a node can be switched off now; the exit status is 1 when not", may_stop},
    {"history", "[--json]", "every change of the primary: why, and how long nobody could write", history},
    {"switchover", "[--to NODE]", "moves the role of the primary, waits for the end, and leaves no constraint behind", move},
    {"check", "[--json] [FILE]", "what must be mended, before the first start or later, and how; FILE: a CIB that is yet to be pushed",
     check},
    {"give-up", "NODE [--yes]", "a destroyed node took writes alone: the others go on without those, once you have agreed", give},
    {"explain", "[LINE]", "what this node would do now, why, and which facts decide that; LINE: of a trace, or - to read it",
     explain_command},
    {"rebuild", "NODE [--yes]", "has a node that has diverged filled again; what only it has is set aside", fill},
    {"backup", "FILE [--rate MB]", "a copy of the data, on a replica that is in sync; FILE -: standard output; MB: per second", save},
    {"metrics", "[FILE]", "the states of all nodes, as Prometheus reads them from a text file", measure},
    {"setup", "[--apply [--ssh]]", "asks what it must know, and prints the commands that configure the cluster, or runs them", NULL},
    {"restore", "FILE", "puts a backup into this node's empty data directory, while the database runs nowhere", bring_back},
};
const size_t command_count = ARRAY_LENGTH(commands);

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
		if (err.code != OCF_ERR_ARGS)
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

int main(int argc, char **argv)
{
	static const struct option known[] = {
	    {"json", no_argument, NULL, 'j'},
	    {"database", required_argument, NULL, 'd'},
	    {"to", required_argument, NULL, 't'},
	    {"rate", required_argument, NULL, 'r'},
	    {"help", no_argument, NULL, 'h'},
	    {"generate", required_argument, NULL, 'g'},
	    {"yes", no_argument, NULL, 'y'},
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
			exit(help_print(letter == 'g' ? optarg : "", stdout));
		if (letter == 'v')
			exit(version_print());
		if (letter == 'j')
			request.json = true;
		else if (letter == 'w')
			watched = true;
		else if (letter == 'y')
			request.yes = true;
		else if (letter == 'd')
			request.database = optarg;
		else if (letter == 't')
			request.to = optarg;
		else if (letter == 'r')
			request.rate = optarg;
		else
			exit(2);
	}
	const struct command *command = command_find(optind < argc ? argv[optind] : "status");
	request.node = optind + 1 < argc ? argv[optind + 1] : NULL;
	if (!command || !command->run || optind + 2 < argc) {
		(void)help_print("", stderr);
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
