#include "cli/commands/check.h"

#include <libsmartcols.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/parse.h"
#include "cli/check/check_address.h"
#include "cli/check/check_alerts.h"
#include "cli/check/check_network.h"
#include "cli/check/check_nodes.h"
#include "cli/check/check_site.h"
#include "cli/check/check_upgrade.h"
#include "cli/commands/history.h"
#include "cli/job/local_node.h"
#include "cli/job/lock.h"
#include "cli/job/remote.h"
#include "cli/job/signals.h"
#include "cli/query/gather.h"
#include "cli/rules/rules.h"
#include "cli/setup/forecast.h"
#include "cli/term/fold.h"
#include "cli/view/judge.h"
#include "cli/view/notes.h"
#include "cli/view/safety.h"
#include "cli/view/summary.h"
#include "core/config/options.h"
#include "core/dialect/dialect.h"
#include "core/dialect/dialect_grants.h"
#include "core/report/history.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "io/files_environment.h"
#include "io/sql.h"
#include "run/hook/hook.h"
#include "run/node/context.h"
#include "run/node/room.h"
#include "run/provision/provision.h"
#include "run/server/origins.h"
#include "run/server/preflight.h"
#include "run/system/confinement.h"
#include "run/system/corosync.h"
#include "run/system/units.h"
#include "run/traffic/filter.h"

enum {
	CONNECTIONS_MS = 2000, /* to all the others together */
	STEP_S = 10,	       /* only a disk or a daemon that hangs takes so long */
	CIB_MAX = 64 << 20,
	NEW_DATA = 256 << 20, /* bytes of a new data directory, at least */
};

/* As Pacemaker has stored it here, where it does not run. */
#define STORED_CIB "/var/lib/pacemaker/cib/cib.xml"
/* As README has it: where there is no resource yet. */
#define CREDENTIALS "/etc/systole/credentials"

/* --- What comes of it --- */

struct report {
	struct libscols_table *table; /* for programs; NULL: people read it */
	size_t passed, problems, unseen;
	uint64_t fenced_ms; /* see forecast_make() */
	bool grants_seen;   /* of the replication account of the database at hand */
};

/* Ends the program unless the next step begins in time. The whole check has no limit: it grows with the nodes, the databases and the load. */
static void step_begin(void)
{
	signals_time_limit(STEP_S, "Not checked: the rest, because a disk or a daemon hangs on this node");
}

static struct libscols_table *table_new(void)
{
	static const char *const keys[] = {"result", "database", "check", "present", "right", "why", "command", "reason"};
	struct libscols_table *table = scols_new_table();
	if (!table)
		abort();
	scols_table_enable_json(table, true);
	scols_table_set_name(table, "findings");
	for (size_t i = 0; i < ARRAY_LENGTH(keys); i++)
		scols_table_new_column(table, keys[i], 0, 0);
	return table;
}

static void row_add(struct libscols_table *table, const char *result, const struct finding *finding)
{
	const char *const data[] = {result,	    finding->where, finding->what,    finding->present,
				    finding->right, finding->why,   finding->command, reason_id(finding->reason)};
	struct libscols_line *line = scols_table_new_line(table, NULL);
	for (size_t i = 0; line && i < ARRAY_LENGTH(data); i++)
		scols_line_set_data(line, i, data[i] ? data[i] : "");
}

#define WAY_TO "way to " /* a name that programs know from the JSON */

/* Returns the name of a check as people read it. The caller frees. */
static char *heading_of(const char *what)
{
	return str_starts(what, WAY_TO) ? str_printf("connection to %s", what + strlen(WAY_TO)) : str_dup(what);
}

static void labelled_show(const char *label, const struct finding *finding)
{
	_cleanup_free_ char *heading = heading_of(finding->what);
	_cleanup_free_ char *sentence =
				str_printf("%s%s%s%s: %s%s%s%s%s", label, OR_EMPTY(finding->where), finding->where ? ", " : "", heading,
					   finding->present, finding->right ? ". Expected: " : "", finding->right ? finding->right : "",
					   finding->right ? ", " : "", finding->right ? finding->why : ""),
			    *folded = text_fold(sentence);
	puts(folded);
	if (finding->command)
		printf("    %s\n", finding->command);
}

void finding_show(const struct finding *finding)
{
	labelled_show("", finding);
}

/* Prints a finding. A note that asks for a change gets a label, because it is not counted as a problem. */
static void finding_print(struct report *report, const char *result, const struct finding *finding)
{
	if (report->table)
		row_add(report->table, result, finding);
	else
		labelled_show(str_equal(result, "note") && (finding->right || finding->command) ? "Advice only: " : "", finding);
}

static void advice_report(void *data, const struct finding *finding)
{
	finding_print(data, "note", finding);
}

static void problem_report(void *data, const struct finding *finding)
{
	struct report *report = data;
	report->problems += !finding->advice;
	finding_print(report, finding->advice ? "note" : "problem", finding);
}

/* Reports an error's sentence as a problem of that check. */
static void error_report(struct report *report, const struct database *database, const char *what, const struct error *err)
{
	problem_report(
	    report, &(struct finding){.what = what, .where = database->name, .present = err->sentence, .reason = (enum reason)err->reason});
}

static void unseen(struct report *report, const char *what, const char *why)
{
	_cleanup_free_ char *heading = heading_of(what), *sentence = str_printf("Not checked: %s: %s", heading, why),
			    *folded = text_fold(sentence);
	report->unseen++;
	if (report->table)
		row_add(report->table, "not checked", &(struct finding){.what = what, .present = why});
	else
		puts(folded);
}

static void result(struct report *report, const struct database *database, const char *what, bool right, const struct error *err)
{
	if (right)
		report->passed++;
	else
		error_report(report, database, what, err);
}

/* --- This node --- */

static void supervisor_check(struct report *report, const struct database *database, struct context *ctx)
{
	struct error err;
	if (context_find_server(ctx, &err)) {
		unseen(report, "second supervisor", err.sentence);
		return;
	}
	bool enabled;
	_cleanup_free_ char *options = origins_lines(&ctx->config), *service = units_remedy_by_options("", &ctx->config, options, &enabled);
	const struct finding finding = {.what = "second supervisor",
					.where = database->name,
					.present = ctx->stranger ? "a server that this resource did not start is using the data directory"
						   : enabled	 ? "systemd starts the system's own server at the next boot"
								 : "`systemctl start` can start the system's own server",
					.right = "none",
					.why = "because both resources would start and stop the same server",
					.command = ctx->stranger ? ctx->stranger : service};
	if (ctx->stranger || enabled)
		problem_report(report, &finding);
	else if (service)
		finding_print(report, "note", &finding);
	else
		report->passed++;
}

static void note_report(struct report *report, const struct database *database, const char *what, const char *sentence)
{
	finding_print(report, "note", &(struct finding){.what = what, .where = database->name, .present = sentence});
}

static void confinement_check(struct report *report, const struct database *database, const struct context *ctx)
{
	_cleanup_free_ char *remedy = confinement_apparmor_remedy("", ctx->config.binary),
			    *denied = remedy ? NULL : confinement_apparmor_denied(&ctx->config);
	if (denied) {
		_cleanup_free_ char *present = str_printf("the server's profile denies %s. To allow it, see " CONFINEMENT_GUIDE, denied);
		problem_report(report, &(struct finding){.what = "AppArmor", .where = database->name, .present = present});
	}
	if (remedy) {
		_cleanup_free_ char *obstacle = confinement_apparmor_obstacle("", ctx->config.binary),
				    *present = str_printf("the server's profile is enforced, and does not allow Systole's files%s%s",
							  obstacle ? ": " : "", obstacle ? obstacle : "");
		problem_report(report, &(struct finding){.what = "AppArmor", .where = database->name, .present = present, .command = remedy});
	}
	if (confinement_selinux_enforces(""))
		note_report(report, database, "SELinux", "it is enforcing, which is untested: see \"AppArmor and SELinux\" in the guide");
}

/* Returns the bytes of data that a server says it has, or 0 if it does not answer. */
static uint64_t data_size(struct context *ctx, struct sql *sql)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	uint64_t bytes = 0;
	if (sql && ctx->dialect && context_query(ctx, sql, STATEMENT_DATA_SIZE, &rows, &(struct error){0}, NULL) == SQL_OK)
		(void)parse_u64(OR_EMPTY(sql_value(&rows, 0, "bytes")), 0, UINT64_MAX / 4, &bytes);
	return bytes;
}

static void grants_check(struct report *report, const struct database *database, struct context *ctx, struct sql *sql, const char *user,
			 const char *const *grants)
{
	_cleanup_free_ char *lacks = context_lacks(ctx, sql, grants), *present = str_printf("%s lacks %s", user, lacks ? lacks : "");
	if (lacks)
		problem_report(report, &(struct finding){.what = "grants",
							 .where = database->name,
							 .present = present,
							 .command = "systole accounts     # on the primary",
							 .reason = REASON_GRANTS_MISSING});
}

/* Reports what on this node's server would matter at a failover: a missing plugin, large tables without a key, accounts that can write
 * on a replica, and missing grants. */
static void contents_check(struct report *report, const struct database *database, struct context *ctx)
{
	_cleanup_free_ char
	    *directory = context_found(ctx, ctx->sql, STATEMENT_UNGUARDED),
	    *tables = context_found(ctx, ctx->sql, STATEMENT_KEYLESS), *accounts = context_found(ctx, ctx->sql, STATEMENT_PASS_READ_ONLY),
	    *command = str_printf(
		"restart the server here, with systole_kill.so in %s. If its error log says \"API version\", upgrade Systole first",
		directory ? directory : "");
	if (directory && ctx->config.durability != DURABILITY_ASYNC)
		problem_report(report,
			       &(struct finding){.what = "plugin systole_kill",
						 .where = database->name,
						 .present = "it is not loaded: a client's KILL can release a commit that no replica has",
						 .command = command,
						 .reason = REASON_PLUGIN_MISSING});
	/* Programs take each row of the JSON for a finding, and a cluster that has had none must get none. */
	if (ctx->dialect && ctx->dialect->hides_prepared_kill && ctx->config.durability != DURABILITY_ASYNC && !report->table)
		finding_print(report, "note",
			      &(struct finding){
				  .what = "MariaDB 10.5",
				  .where = database->name,
				  .present = "a KILL that was prepared earlier can release a commit that no replica has, and a failover "
					     "can then lose it. A primary that crashes with unacknowledged commits is rebuilt in full",
				  .right = "MariaDB 10.6 or newer",
				  .why = "and until then KILL SOFT in prepared statements"});
	if (tables)
		finding_print(report, "note",
			      &(struct finding){.what = "large tables without a key",
						.where = database->name,
						.present = tables,
						.right = "a primary key",
						.why = "or a failover waits while replicas search for each changed row"});
	if (accounts)
		finding_print(report, "note",
			      &(struct finding){.what = "accounts that can write on a replica",
						.where = database->name,
						.present = accounts,
						.right = "no application account, and none left from an adoption",
						.why = "or a switchover may leave errant transactions, and cost a rebuild",
						.command = "REVOKE READ_ONLY ADMIN, SUPER ON *.* FROM ACCOUNT_OR_ROLE"});
	if (ctx->credentials.administration.user)
		grants_check(report, database, ctx, ctx->sql, ctx->credentials.administration.user,
			     dialect_administration_grants(ctx->dialect));
}

/* --- From here to the others --- */

/* Returns whether the node's agent says that its server runs with data. */
static bool is_up(const struct node_view *node)
{
	return node->published.role == ROLE_PRIMARY ||
	       (node->published.data == TRI_YES && (node->published.role == ROLE_REPLICA || node->published.role == ROLE_LEAF));
}

/* Reports whether the replication account can connect to the node's server, and raises *bytes to its data size. A busy server passes; a
 * denied login or a closed port passes while the server is not up. The first connection also checks the account's grants. */
static void connection_check(struct report *report, const struct database *database, struct context *ctx, const struct node_view *node,
			     uint64_t *bytes)
{
	struct peer_facts peer = {.name = node->name,
				  .address = node->published.address ? node->published.address : node->name,
				  .port = node->published.address ? node->published.port : ctx->config.port};
	_cleanup_free_ char *what = str_printf(WAY_TO "%s", node->name);
	struct sql *sql = NULL;
	struct error err = {0};
	step_begin();
	switch (context_connect_peer(ctx, &peer, clock_now_ms() + ctx->answer_ms, &sql, &err)) {
	case SQL_OK:
		report->passed++;
		/* All have the same accounts. */
		if (ctx->dialect && !report->grants_seen)
			grants_check(report, database, ctx, sql, ctx->credentials.replication.user,
				     dialect_replication_grants(ctx->dialect));
		report->grants_seen = true;
		uint64_t its = data_size(ctx, sql);
		*bytes = its > *bytes ? its : *bytes;
		sql_close(sql);
		return;
	case SQL_DENIED:
	case SQL_UNREACHABLE: /* the machine has answered */
		result(report, database, what, !is_up(node), &err);
		return;
	case SQL_BUSY:
	case SQL_REFUSED:
		report->passed++;
		return;
	case SQL_UNKNOWN:
		break;
	}
	if (node->online)
		error_report(report, database, what, &err);
	else
		unseen(report, what, err.sentence);
}

static void versions_check(struct report *report, const struct database *database)
{
	struct strbuf all = {0};
	uint64_t first = 0;
	bool same = true;
	for (size_t i = 0; i < database->count; i++) {
		const struct node_view *node = &database->nodes[i];
		unsigned long long series = node->published.series;
		if (!node->published.series)
			continue;
		strbuf_addf(&all, "%s%s %llu.%llu", first ? ", " : "", node->name, series / 100, series % 100);
		first = first ? first : node->published.series;
		same = same && node->published.series == first;
	}
	_cleanup_free_ char *present = strbuf_take(&all);
	if (!same)
		problem_report(report,
			       &(struct finding){.what = "versions of the servers",
						 .where = database->name,
						 .present = present,
						 .right = "the same",
						 .why = "because an older server may fail to replicate from a newer one: upgrade it soon"});
	report->passed += first && same;
}

static void troubles_report(struct report *report, const struct database *database)
{
	for (size_t i = 0; i < database->count; i++) {
		_cleanup_free_ char *what = str_printf("%s says", database->nodes[i].name),
				    *trouble = agent_text_shorten(database->nodes[i].trouble, database->nodes[i].name);
		const struct finding finding = {
		    .what = what, .where = database->name, .present = trouble, .reason = node_reason(&database->nodes[i])};
		if (str_empty(trouble))
			report->passed += database->nodes[i].published.role != ROLE_UNKNOWN;
		else if (reason_severity(database->nodes[i].trouble_id) == SEVERITY_PROBLEM ||
			 database->nodes[i].trouble_id == REASON_REPLICATION_DENIED)
			problem_report(report, &finding);
		else
			finding_print(report, "note", &finding);
		if (database->nodes[i].note)
			note_report(report, database, what, database->nodes[i].note);
	}
}

static void site_finding(void *data, enum site_result outcome, const struct finding *finding)
{
	struct report *report = data;
	step_begin();
	switch (outcome) {
	case SITE_UNSEEN:
		unseen(report, finding->what, finding->present);
		break;
	case SITE_PASSED:
		report->passed++;
		break;
	case SITE_NOTE:
		finding_print(report, "note", finding);
		break;
	case SITE_PROBLEM:
		problem_report(report, finding);
		break;
	}
}

static void servers_check(struct report *report, const struct database *database, struct context *ctx)
{
	uint64_t bytes = 0;
	struct error err = {0};
	step_begin();
	if (!ctx->credentials.replication.user) /* validation has stopped before it came to them */
		(void)context_read_credentials(ctx, &err);
	ctx->answer_ms = CONNECTIONS_MS / (database->count ? database->count : 1);
	if (ctx->server.pid && context_connect(ctx, clock_now_ms() + ctx->answer_ms, &err) == SQL_DENIED)
		error_report(report, database, "account", &err);
	else
		bytes = data_size(ctx, ctx->sql);
	if (ctx->sql)
		contents_check(report, database, ctx);
	if (ctx->sql && report->fenced_ms == PHASE_UNKNOWN)
		report->fenced_ms = history_fencing(ctx, ctx->sql);
	report->grants_seen = false;
	for (size_t i = 0; i < database->count && ctx->credentials.replication.user; i++)
		if (!str_equal(database->nodes[i].name, ctx->config.instance.node) && !node_is_witness(&database->nodes[i]))
			connection_check(report, database, ctx, &database->nodes[i], &bytes);
	if (ctx->sql)
		site_check(ctx, database, site_finding, report);
	result(report, database, "disk space",
	       space_check(ctx->config.datadir, bytes ? bytes : NEW_DATA, bytes ? "a copy of the data" : "a new data directory", &err) == 0,
	       &err);
}

static void node_check(struct report *report, const struct database *database)
{
	struct context ctx;
	struct error err = {0};
	char **env = environment_make(database);
	step_begin();
	if (context_open(&ctx, env, &err)) {
		error_report(report, database, "parameters", &err);
	} else if (witness_is_here(database)) {
		result(report, database, "disk space", room_check(ctx.state_dir, &err) == 0, &err);
		context_close(&ctx);
	} else {
		/* The agent's own validate-all. */
		result(report, database, "this node", server_foresee(&ctx, &err) == 0, &err);
		step_begin();
		supervisor_check(report, database, &ctx);
		confinement_check(report, database, &ctx);
		if (site_environment_audit(&err))
			error_report(report, database, "environment", &err);
		if (ctx.config.on_role_change)
			result(report, database, "on_role_change", hook_check(&ctx.config, &err) == 0, &err);
		if (ctx.dialect && provision_foresee(&ctx, &err))
			error_report(report, database, "provisioning", &err);
		if (path_exists(ctx.config.datadir) == PRESENCE_YES)
			servers_check(report, database, &ctx);
		node_advise(&(struct adviser){database, advice_report, report}, &ctx);
		context_close(&ctx);
	}
	argv_free(env);
}

/* --- The whole --- */

static char *file_take(const char *path, struct overview *overview, struct error *err)
{
	char *cib = NULL;
	if (file_read(path, CIB_MAX, &cib, err))
		return NULL;
	if (!cib)
		error_set(err, OCF_ERR_ARGS, "%s is not there", path);
	else if (overview_read(cib, overview, err))
		str_set(&cib, NULL);
	return cib;
}

/* Returns the CIB, to be freed, or NULL, and fills the overview. If Pacemaker is silent, it reports that and reads the stored file. */
static char *cib_take(struct report *report, struct overview *overview, struct error *err)
{
	if (overview_gather(NULL, overview, err) == 0)
		return str_dup(overview->cib);
	unseen(report, "what the other nodes say", err->sentence);
	return file_take(STORED_CIB, overview, err);
}

/* Returns a view of the overview with only the databases that the request selects. Its contents stay the overview's. */
static struct overview databases_select(const struct request *request, const struct overview *overview)
{
	struct overview chosen = *overview;
	for (size_t i = 0; request->database && i < overview->count; i++)
		if (request_selects(request, &overview->databases[i])) {
			chosen.databases = &overview->databases[i];
			chosen.count = 1;
			return chosen;
		}
	chosen.count = request->database ? 0 : overview->count;
	return chosen;
}

/* Prints the primary's database identity, if known and not for JSON. People compare it with the one in a refusal. */
static void identity_print(const struct report *report, const struct database *database)
{
	const struct node_view *primary = database_primary(database);
	if (!report->table && primary && primary->published.identity.database)
		printf("The identity of %s is " IDENTITY_FORMAT ".\n", database->name,
		       (unsigned long long)primary->published.identity.database);
}

static void databases_check(struct report *report, const struct overview *chosen)
{
	char *parameters[] = {(char *)"OCF_RESOURCE_INSTANCE=db", (char *)"OCF_RESKEY_credentials=" CREDENTIALS, NULL};
	for (size_t i = 0; i < chosen->count; i++) {
		step_begin();
		if (chosen->cib)
			positions_gather(&chosen->databases[i]);
		node_check(report, &chosen->databases[i]);
		step_begin();
		versions_check(report, &chosen->databases[i]);
		troubles_report(report, &chosen->databases[i]);
		identity_print(report, &chosen->databases[i]);
		if (!chosen->cib)
			continue;
		safety_check(chosen, &chosen->databases[i], problem_report, report);
		network_check(&chosen->databases[i], problem_report, report);
		cluster_advise(&(struct adviser){&chosen->databases[i], advice_report, report}, chosen);
		sending_advise(&(struct adviser){&chosen->databases[i], advice_report, report}, chosen);
		/* A cluster that has had no finding must get no row in the JSON, where programs take each row for one. */
		if (!report->table)
			recipients_advise(&(struct adviser){&chosen->databases[i], advice_report, report}, chosen);
		_cleanup_free_ char *unrouted = why_not_routed_here(chosen, &chosen->databases[i]);
		if (unrouted)
			note_report(report, &chosen->databases[i], "virtual IP", unrouted);
	}
	if (chosen->count)
		return;
	unseen(report, "resource", "none of type ocf:systole:mysql is known, so this node is checked with the default parameters");
	node_check(report, &(struct database){.parameters = parameters, .instances = 2});
}

/* Prints how long a failover would pause writes. The JSON leaves it out, because programs take each row for a finding. */
static void forecast_print(const struct report *report, const struct overview *overview, const struct rules_texts *texts)
{
	_cleanup_(forecast_clear) struct forecast forecast = forecast_make(overview, texts, corosync_totem(), report->fenced_ms);
	_cleanup_free_ char *text = forecast_text(&forecast);
	const struct database *database = overview->databases;
	fputs(text, stdout);
	if (database_primary(database) && !database_failures_tolerated(overview, database))
		puts("But the cluster cannot survive the loss of a node now. `systole` says why.");
	if (overview->cib && database->count && database->nodes[0].fencing == FENCING_OFF && filter_check(true, &(struct error){0}))
		puts("A primary that loses quorum is killed here. With nftables and the kernel's\n"
		     "modules sch_ingress and cls_bpf it would only suspend its clients.");
}

static int report_end(const struct report *report)
{
	if (report->table)
		scols_print_table(report->table);
	else
		printf("%zu check%s passed, %zu problem%s%s\n", report->passed, report->passed == 1 ? "" : "s", report->problems,
		       report->problems == 1 ? "" : "s", report->unseen ? "; not all could be checked" : "");
	scols_unref_table(report->table);
	return report->problems ? 1 : report->unseen ? 2 : 0;
}

static int local_check(const struct request *request, struct overview *overview)
{
	struct report report = {.table = request->json ? table_new() : NULL, .fenced_ms = PHASE_UNKNOWN};
	struct error err = {0};
	_cleanup_free_ char *corosync = NULL, *holder = request->file ? NULL : lock_holder();
	step_begin();
	_cleanup_free_ char *cib = request->file ? file_take(request->file, overview, &err) : cib_take(&report, overview, &err);
	const struct overview chosen = databases_select(request, overview);
	if ((request->file && !cib) || (request->database && !chosen.count)) {
		fprintf(stderr, "%s\n", cib ? "There is no such resource of type ocf:systole:mysql." : err.sentence);
		return 2;
	}
	step_begin();
	if (!cib)
		unseen(&report, "configuration of the cluster", err.sentence);
	if (file_read(COROSYNC_CONF, COROSYNC_CONF_MAX, &corosync, &err))
		unseen(&report, "corosync.conf", err.sentence);
	const struct rules_texts texts = {
	    .command_runs = holder, .corosync = corosync, .pcs = path_exists("/usr/sbin/pcs") == PRESENCE_YES};
	if (cib)
		report.passed += rules_check(&texts, &chosen, problem_report, &report);
	fflush(stdout); /* whatever hangs from here on */
	databases_check(&report, &chosen);
	if (chosen.count)
		second_link_advise(chosen.databases, corosync, advice_report, &report);
	cluster_close();
	if (!report.table && cib && corosync && chosen.count && chosen.databases[0].instances > 1)
		forecast_print(&report, &chosen, &texts);
	if (!report.table && chosen.count && chosen.databases[0].count > 1 && !witness_is_here(chosen.databases))
		puts(CHECKED_FROM_HERE " Run `systole check` on each node.");
	return report_end(&report);
}

/* Prints the command that the program's profile needs on this machine, if any. Setup asks each node for it. */
static int apparmor_remedy_print(const char *binary)
{
	_cleanup_free_ char *remedy = confinement_apparmor_remedy("", binary);
	if (remedy)
		puts(remedy);
	return 0;
}

int check_command(const struct request *request)
{
	_cleanup_(overview_clear) struct overview overview = {0};
	if (request->apparmor)
		return apparmor_remedy_print(request->apparmor);
	if (request->options_only)
		return option_files_check(request);
	return request->ssh && !request->file ? nodes_check(request) : local_check(request, &overview);
}
