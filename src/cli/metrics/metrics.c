#include "cli/metrics/metrics.h"

#include <string.h>

#include "base/list.h"
#include "base/parse.h"
#include "cli/compare/equality.h"
#include "cli/compare/objects.h"
#include "cli/kept/kept.h"
#include "cli/view/judge.h"
#include "cli/view/notes.h"
#include "cli/view/outage.h"
#include "cli/view/safety.h"
#include "cli/view/site.h"
#include "cli/view/summary.h"
#include "core/facts/reason.h"
#include "core/facts/verdict.h"

static const struct {
	const char *name, *help;
	bool of_node;
} metrics[] = {
    [METRIC_QUORUM] = {"systole_quorum", "Whether this node is in the majority of the cluster.", false},
    [METRIC_SPARE] = {"systole_spare_nodes", "How many more nodes the cluster can lose and still accept writes.", false},
    [METRIC_GUARANTEE] = {"systole_guarantee_in_force", "Whether each commit that the primary acknowledges is on a replica.", false},
    [METRIC_PRIMARY] = {"systole_primary", "Whether clients can write on the node.", true},
    [METRIC_PROMOTABLE] = {"systole_promotable", "Whether the node can take over, or is the primary.", true},
    [METRIC_TROUBLE] = {"systole_trouble", "Whether something is wrong with the node: systole says what.", true},
    [METRIC_STALLED] = {"systole_stalled", "Whether writes or connections stand still on the primary, or replication on a replica.", true},
    [METRIC_SLOWED] = {"systole_commits_slowed", "Whether commits are throttled because of replication lag.", true},
    [METRIC_CERTIFICATE] = {"systole_certificate_expiry_timestamp_seconds", "When the TLS certificate of the node expires.", true},
    [METRIC_ARCHIVE] = {"systole_archive_failing", "Whether the archive is behind, or the node cannot reach it.", true},
    [METRIC_BACKUP] = {"systole_backup_timestamp_seconds", "When the newest backup in the archive was complete; 0: there is none.", true},
    [METRIC_VERIFIED] = {"systole_verified_backup_timestamp_seconds", "When the newest verified backup was complete; 0: there is none.",
			 true},
    [METRIC_STATE] = {"systole_state", "1 for the state that the node is in.", true},
    [METRIC_REASON] = {"systole_reason", "1 for the id of what is wrong with the node, or of why it cannot be promoted.", true},
    [METRIC_VERSION] = {"systole_version_info", "1 for the version of Systole that the node runs.", true},
    [METRIC_LAG_SECONDS] = {"systole_replication_lag_seconds", "The age of the oldest transaction that the replica has not applied.", true},
    [METRIC_LAG_TRANSACTIONS] = {"systole_replication_lag_transactions", "How many transactions the replica has not applied.", true},
    [METRIC_DELAY] = {"systole_replication_delay_seconds", "The lag that a delayed replica is configured to have.", true},
    [METRIC_FAILOVERS] = {"systole_failovers_total", "How often another node has taken over from a primary that failed.", false},
    [METRIC_SWITCHOVERS] = {"systole_switchovers_total", "How often an administrator has moved the primary to another node.", false},
    [METRIC_STANDBY] = {"systole_standby_site", "Whether this cluster is the standby of another site, and so is to have no primary.",
			false},
    [METRIC_MISCONFIGURATIONS] = {"systole_configuration_problems", "How many settings of Pacemaker impair failover or clients now.",
				  false},
    [METRIC_KEPT] = {"systole_kept_data_bytes", "The size of the old data that the node keeps until a person has looked at it.", true},
    [METRIC_AWAITED] = {"systole_comparison_awaited_timestamp_seconds",
			"Since when a whole comparison or page check of some node is awaited.", false},
    [METRIC_EQUAL_AT] = {"systole_equal_timestamp_seconds",
			 "When the node was last shown to have the primary's rows; 0: never, or it differs.", true},
    [METRIC_DIFFERS] = {"systole_differs",
			"Whether a table, an account or another object of the node is proved to differ from the primary's.", true},
    [METRIC_TABLES_LEFT_OUT] = {"systole_tables_left_out", "How many tables the last whole comparison could not compare.", true},
    [METRIC_PAGES_CHECKED_AT] = {"systole_pages_checked_timestamp_seconds", "When the node last checked all its pages; 0: never.", true},
    [METRIC_DAMAGED] = {"systole_damaged", "Whether a page of the node is damaged.", true},
    [METRIC_FILES_LEFT_OUT] = {"systole_files_left_out", "How many files the node's last page check has skipped.", true},
};
static_assert(countof(metrics) == METRIC_COUNT, "every metric has a row");

static uint64_t delay_s(const struct overview *overview, const struct database *database, const struct node_view *node)
{
	_cleanup_free_ char *text = overview_find(overview, "string(//nodes/node[@uname='%s']//nvpair[@name='systole-%s-delay']/@value)",
						  node->name, database->name);
	uint64_t ms;
	return text && parse_duration_ms(text, &ms) ? ms / 1000 : 0;
}

/* Tells whether a metric has a sample. What is unknown, or does not apply, has none. */
static bool metric_is_known(enum metric metric, const struct database *database, const struct node_view *node)
{
	if (metric == METRIC_CERTIFICATE)
		return node->certified_until;
	if (metric == METRIC_ARCHIVE || metric == METRIC_BACKUP)
		return node->archiver_ok != TRI_UNKNOWN;
	if (metric == METRIC_VERIFIED)
		return node->archiver_ok != TRI_UNKNOWN && node->verified_at.known;
	if (metric == METRIC_LAG_SECONDS || metric == METRIC_LAG_TRANSACTIONS)
		return metric == METRIC_LAG_SECONDS ? node->lag_ms.known : node->lag_transactions.known;
	if (metric == METRIC_FAILOVERS || metric == METRIC_SWITCHOVERS)
		return metric == METRIC_FAILOVERS ? database->failovers.known : database->switchovers.known;
	if (metric == METRIC_AWAITED)
		return equality_awaited_since(database);
	if (metric >= METRIC_EQUAL_AT && metric <= METRIC_FILES_LEFT_OUT)
		return node->pages;
	return metric != METRIC_DELAY || node->delayed;
}

static uint64_t equality_value(enum metric metric, const struct database *database, const struct node_view *node)
{
	_cleanup_(node_equality_clear) struct node_equality equality = node_equality(database, node);
	const uint64_t values[METRIC_COUNT] = {[METRIC_EQUAL_AT] = equality.equal_at,
					       [METRIC_DIFFERS] = equality.differs || objects_differ(database, node),
					       [METRIC_TABLES_LEFT_OUT] = equality.tables_left_out,
					       [METRIC_PAGES_CHECKED_AT] = equality.pages.checked_s,
					       [METRIC_DAMAGED] = equality.pages.state == PAGES_DAMAGED,
					       [METRIC_FILES_LEFT_OUT] = equality.pages.skipped.count};
	return values[metric];
}

static uint64_t metric_value(enum metric metric, const struct overview *overview, const struct database *database,
			     const struct node_view *node)
{
	switch (metric) {
	case METRIC_QUORUM:
		return overview->quorum && !overview->outdated;
	case METRIC_SPARE:
		return database_failures_tolerated(overview, database);
	case METRIC_GUARANTEE:
		return database_is_guaranteed(database);
	case METRIC_PRIMARY:
		return database_primary(database) == node && database_is_served(overview, database);
	case METRIC_PROMOTABLE: {
		_cleanup_free_ char *unfit = why_not_promotable(database, node);
		return !unfit;
	}
	case METRIC_TROUBLE:
		return !str_empty(node->trouble) || node->failure;
	case METRIC_STALLED:
		return node->stall != nullptr;
	case METRIC_SLOWED:
		return !str_empty(node->throttled);
	case METRIC_CERTIFICATE:
		return node->certified_until;
	case METRIC_ARCHIVE:
		return node->archiver_ok == TRI_NO;
	case METRIC_BACKUP:
		return node->backup_at;
	case METRIC_VERIFIED:
		return node->verified_at.value;
	case METRIC_LAG_SECONDS:
		return node->lag_ms.value / 1000;
	case METRIC_LAG_TRANSACTIONS:
		return node->lag_transactions.value;
	case METRIC_DELAY:
		return delay_s(overview, database, node);
	case METRIC_FAILOVERS:
		return database->failovers.value;
	case METRIC_SWITCHOVERS:
		return database->switchovers.value;
	case METRIC_STANDBY:
		return database_is_standby(database);
	case METRIC_MISCONFIGURATIONS:
		return database->misconfigurations;
	case METRIC_KEPT:
		return kept_bytes(node);
	case METRIC_AWAITED:
		return equality_awaited_since(database);
	case METRIC_EQUAL_AT:
	case METRIC_DIFFERS:
	case METRIC_TABLES_LEFT_OUT:
	case METRIC_PAGES_CHECKED_AT:
	case METRIC_DAMAGED:
	case METRIC_FILES_LEFT_OUT:
		return equality_value(metric, database, node);
	case METRIC_STATE:
	case METRIC_REASON:
	case METRIC_VERSION:
	case METRIC_COUNT:
		break;
	}
	return 1;
}

struct measure metric_sample(enum metric metric, const struct overview *overview, const struct database *database,
			     const struct node_view *node)
{
	if (!metric_is_known(metric, database, node))
		return (struct measure){0};
	return (struct measure){true, metric_value(metric, overview, database, node)};
}

bool metric_has_reason(const struct node_view *node, enum reason reason)
{
	return node_reason(node) == reason || (reason == REASON_ACKNOWLEDGED_AND_LOST && node->lost_writes);
}

char *metric_state_label(const struct node_view *node)
{
	/* Rules know a primary by this label, and db-state follows a promotion only when Pacemaker's transition is over. */
	bool word_is_late = node->published.role == ROLE_PRIMARY && node_has_server(node) && !state_is_of_primary(node_state_now(node));
	if (word_is_late && !node_sighted_word(node))
		return str_dup(STATE_PRIMARY);
	bool word_holds = node->online && !node->failure && node->state != NODE_NO_WORD && !node_sighted_word(node);
	char *state = word_holds ? str_dup(node_word(node)) : node_state(node);
	size_t n = strcspn(state, ":0123456789");
	while (n && state[n - 1] == ' ')
		n--;
	state[n] = '\0';
	return state;
}

void metric_label_add(struct strbuf *out, const char *name, const char *value)
{
	strbuf_addf(out, "%s=\"", name);
	for (; *value; value++)
		strbuf_addf(out, "%s%c", *value == '"' || *value == '\\' ? "\\" : "", *value);
	strbuf_add(out, "\"");
}

void metric_series_begin(struct strbuf *out, const char *name, const struct overview *overview, const struct database *database,
			 const struct node_view *node)
{
	strbuf_addf(out, "%s{", name);
	metric_label_add(out, "cluster", overview->cluster);
	strbuf_add(out, ",");
	metric_label_add(out, "database", database->name);
	if (node) {
		strbuf_add(out, ",");
		metric_label_add(out, "node", node->name);
	}
}

static void sample_add(struct strbuf *out, enum metric metric, const struct overview *overview, const struct database *database,
		       const struct node_view *node, enum reason reason)
{
	if (metric == METRIC_REASON ? reason == REASON_NONE : !metric_is_known(metric, database, node))
		return;
	metric_series_begin(out, metrics[metric].name, overview, database, node);
	if (metric == METRIC_STATE) {
		_cleanup_free_ char *state = metric_state_label(node);
		strbuf_add(out, ",");
		metric_label_add(out, "state", state);
	}
	if (metric == METRIC_VERSION) {
		strbuf_add(out, ",");
		metric_label_add(out, "version", node->version ? node->version : "unknown");
	}
	if (reason)
		strbuf_addf(out, ",reason=\"%s\",severity=\"%s\"", reason_id(reason), severity_name(reason_severity(reason)));
	strbuf_addf(out, "} %llu\n", (unsigned long long)metric_value(metric, overview, database, node));
}

/* Adds a node's samples of a metric. No other reason hides lost writes. */
static void node_samples_add(struct strbuf *out, enum metric metric, const struct overview *overview, const struct database *database,
			     const struct node_view *node)
{
	enum reason reason = metric == METRIC_REASON ? node_reason(node) : REASON_NONE;
	sample_add(out, metric, overview, database, node, reason);
	if (metric == METRIC_REASON && node->lost_writes && reason != REASON_ACKNOWLEDGED_AND_LOST)
		sample_add(out, metric, overview, database, node, REASON_ACKNOWLEDGED_AND_LOST);
}

char *metrics_text(const struct overview *overview, const char *name)
{
	struct strbuf out = {0};
	strbuf_addf(&out, "# HELP systole_up Whether Pacemaker answers on this node.\n# TYPE systole_up gauge\nsystole_up %d\n",
		    overview != nullptr);
	for (enum metric metric = 0; overview && metric < METRIC_COUNT; metric++) {
		strbuf_addf(&out, "# HELP %s %s\n# TYPE %s %s\n", metrics[metric].name, metrics[metric].help, metrics[metric].name,
			    strstr(metrics[metric].name, "_total") ? "counter" : "gauge");
		array_each (database, overview->databases, overview->count) {
			if (!database_is_named(database, name))
				continue;
			if (!metrics[metric].of_node)
				sample_add(&out, metric, overview, database, nullptr, REASON_NONE);
			for (size_t n = 0; n < database->count && metrics[metric].of_node; n++)
				node_samples_add(&out, metric, overview, database, &database->nodes[n]);
		}
	}
	return strbuf_take(&out);
}
