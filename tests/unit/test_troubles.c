/* Which messages three nodes send that each look at the cluster twice a minute, and to whom. */
#include "cli/alert/recipients.h"
#include "cli/metrics/alert_text.h"
#include "cli/metrics/change_news.h"
#include "cli/metrics/changes.h"
#include "cli/metrics/trouble_message.h"
#include "core/setup/setup_words.h"
#include "lettered_cluster.h"

enum {
	NODES = 3,
	LOOK_S = 30
};

/* What a node keeps between two looks, and what it shares. */
static struct watcher {
	char *stored, *shared;
	enum look_kind kind;
	bool off, cannot_send;
	bool timer_stopped;   /* what it has shared stays */
	bool sees_no_primary; /* unlike the others */
	int clock_ahead_s;
} watchers[NODES];
static struct words sent;
static uint64_t now_s;
static bool command_runs;

static int reset(void **)
{
	for (size_t i = 0; i < NODES; i++) {
		free(watchers[i].stored);
		free(watchers[i].shared);
		watchers[i] = (struct watcher){.kind = LOOK_KIND_FULL};
	}
	words_clear(&sent);
	overview_clear(&overview);
	now_s = NOW;
	command_runs = false;
	return 0;
}

static void send_message(const struct watcher *watcher, struct troubles *troubles, const struct trouble_look *look, char *message)
{
	_cleanup_free_ char *text = message;
	if (watcher->cannot_send)
		return;
	words_add_one(&sent, text);
	troubles_sent(troubles, look->now_s);
}

/* Does what one run of `systole metrics --notify` does. */
static void watcher_look(size_t index)
{
	struct watcher *watcher = &watchers[index];
	_cleanup_(troubles_clear) struct troubles troubles = {0};
	const struct trouble_look look = {.kind = watcher->kind,
					  .overview = &overview,
					  .database = database,
					  .here = nodes[index].name,
					  .now_s = now_s + (uint64_t)watcher->clock_ahead_s,
					  .elapsed_ms = LOOK_S * 1000,
					  .command_runs = command_runs};
	troubles_parse(watcher->stored, &troubles);
	for (size_t i = 0; i < NODES && watcher->kind >= LOOK_KIND_WITNESS; i++)
		if (i != index && watchers[i].shared && !watchers[i].off)
			troubles_merge(watchers[i].shared, &troubles);
	overview.outdated = watcher->sees_no_primary;
	troubles_look(&troubles, &look);
	if (troubles_choose_begun(&troubles))
		send_message(watcher, &troubles, &look, message_of_begun(&troubles, &look));
	if (troubles_choose_over(&troubles))
		send_message(watcher, &troubles, &look, message_of_over(&troubles, &look));
	free(watcher->stored);
	free(watcher->shared);
	watcher->stored = troubles_format(&troubles);
	watcher->shared = troubles_share(&troubles);
}

static void seconds_pass(unsigned int seconds)
{
	for (uint64_t end_s = now_s + seconds; now_s < end_s; now_s += LOOK_S)
		for (size_t i = 0; i < NODES; i++)
			if (!watchers[i].off && !watchers[i].timer_stopped)
				watcher_look(i);
}

static void lasts(const char *kinds, unsigned int minutes)
{
	cluster_make(kinds);
	seconds_pass(minutes * 60);
}

/* Compares the subjects of all messages so far, without the names of database and cluster, and with "|" after each. */
static void assert_sent(const char *wanted)
{
	_cleanup_strbuf_ struct strbuf subjects = {0};
	strbuf_add(&subjects, "");
	for (size_t i = 0; i < sent.count; i++) {
		const char *subject = sent.items[i] + strlen("db of systole@n1: ");
		strbuf_addf(&subjects, "%.*s|", (int)strcspn(subject, "\n"), subject);
	}
	assert_string_equal(subjects.text, wanted);
}

static void assert_says(size_t message, const char *text)
{
	if (!strstr(sent.items[message], text))
		fail_msg("it lacks \"%s\": %s", text, sent.items[message]);
}

#define BROKEN "warning: no working replica on n3|"
#define BROKEN_OVER "resolved: no working replica on n3|"
#define OUTAGE "critical: clients cannot write (last primary n1)|"
#define UNSEEN "critical: clients cannot write (primary n1)|"
#define OUTAGE_OVER "resolved: clients cannot write (primary n1)|"
#define FULL "warning: a disk is nearly full on n3|"
#define FULL_OVER "resolved: a disk is nearly full on n3|"
#define SITE "critical: the standby site does not replicate (last primary n1)|"

TEST(a_healthy_cluster_and_short_troubles_send_nothing)
{
	lasts("PRR", 120);
	lasts("PRb", 4);
	lasts("PRR", 10);
	lasts("RRR", 1);
	lasts("RPR", 10);
	lasts("PR-", 4);
	lasts("PRR", 60);
	assert_sent("");
	assert_string_equal(watchers[0].stored, "");
}

TEST(a_broken_replica_sends_two_messages_whatever_follows_from_it)
{
	lasts("PRb", 6);
	assert_sent(BROKEN);
	assert_says(0, "n3 is not a working replica of db (broken). Run: systole why n3\n");
	assert_says(0, "Also: no further node may fail.\n");
	assert_says(0, "n3: error 1590\n    systole rebuild n3");
	assert_says(0, "/runbooks/replica-broken.md");
	nodes[2].lag_ms = (struct measure){true, 3600000};
	seconds_pass(3 * 86400);
	reports(&nodes[2], "provisioning: 10%", REASON_PROVISIONING, "copying");
	seconds_pass(7200);
	lasts("PRR", 4);
	assert_sent(BROKEN);
	lasts("PRR", 25 * 60);
	assert_sent(BROKEN BROKEN_OVER);
	for (size_t i = 0; i < NODES; i++)
		assert_string_equal(watchers[i].shared, "");
}

TEST(a_missing_primary_sends_two_messages_whatever_the_replicas_say)
{
	lasts("RRR", 2);
	assert_sent(OUTAGE);
	lasts("Rb-", 120);
	lasts("PRR", 60);
	assert_sent(OUTAGE OUTAGE_OVER);
}

/* db-state follows a promotion only after ten seconds. */
TEST(a_stall_of_a_new_primary_is_told_at_the_first_look)
{
	const char *const words[] = {"primary", "replica", "promoting", "starting", nullptr};
	for (size_t i = 0; i < countof(words); i++) {
		reset(nullptr);
		cluster_make("PRR");
		reports(&nodes[0], words[i], REASON_WRITES_LOCKED, "writes wait for a lock");
		str_set(&nodes[0].stall, nodes[0].trouble);
		watcher_look(0);
		assert_sent(UNSEEN);
	}
}

TEST(what_outlasts_an_outage_is_named_and_gets_its_own_end)
{
	lasts("RR-", 10);
	lasts("PR-", 6);
	assert_sent(OUTAGE OUTAGE_OVER);
	assert_says(1, "Not resolved yet: no working replica on n3.");
	lasts("PRR", 6);
	assert_sent(OUTAGE OUTAGE_OVER BROKEN_OVER);
}

TEST(a_trouble_that_flaps_sends_one_message_and_one_at_its_end)
{
	for (int i = 0; i < 50; i++) {
		lasts("PRb", 4);
		lasts("PRR", 1);
	}
	assert_sent(BROKEN);
	lasts("PRR", 60);
	lasts("PRb", 6);
	assert_sent(BROKEN BROKEN_OVER BROKEN);
}

TEST(a_trouble_that_one_node_sees_is_not_ended_by_the_others)
{
	watchers[1].sees_no_primary = true;
	lasts("PRR", 120);
	assert_sent(UNSEEN);
	watchers[1].sees_no_primary = false;
	lasts("PRR", 6);
	assert_sent(UNSEEN OUTAGE_OVER);
}

TEST(another_node_sends_what_one_cannot_and_ends_what_a_dead_one_has_told)
{
	watchers[0].cannot_send = true;
	watchers[1].clock_ahead_s = 7200;
	lasts("PRb", 6);
	assert_sent(BROKEN);
	assert_says(0, "As n2 sees it");
	watchers[1].off = true;
	lasts("PRR", 60);
	assert_sent(BROKEN BROKEN_OVER);
	watchers[1].off = false;
	lasts("PRR", 60);
	assert_int_equal(sent.count, 2);
}

TEST(a_node_that_has_rebooted_tells_nothing_again)
{
	lasts("PRb", 6);
	for (size_t i = 0; i < NODES; i++) {
		str_set(&watchers[i].stored, nullptr);
		str_set(&watchers[i].shared, nullptr);
		lasts("PRb", 20);
	}
	lasts("PRR", 6);
	assert_sent(BROKEN BROKEN_OVER);
}

TEST(certificates_that_expire_on_all_nodes_send_two_messages)
{
	cluster_make("PRR");
	for (size_t i = 0; i < NODES; i++) {
		nodes[i].certified_until = NOW + 10 * 86400;
		reports(&nodes[i], node_role(&nodes[i]), REASON_CERTIFICATE, "the TLS certificate expires in 9 days");
		seconds_pass(LOOK_S);
	}
	seconds_pass(3600);
	assert_says(0, "of n1 expires within 30 days. Run on any node: systole certificates --ssh");
	assert_says(0, "Also: the TLS certificate needs renewal on n3.");
	for (size_t i = 0; i < NODES; i++) {
		nodes[i].certified_until = NOW + 900 * 86400;
		reports(&nodes[i], node_role(&nodes[i]), REASON_NONE, nullptr);
		seconds_pass(120);
	}
	seconds_pass(3600);
	assert_sent("warning: the TLS certificate needs renewal on n1|resolved: the TLS certificate needs renewal on n1|");
}

TEST(a_trouble_that_cannot_be_seen_is_not_over)
{
	cluster_make("PRR");
	reports(&nodes[2], "replica", REASON_DISK_NEARLY_FULL, "5% are left");
	seconds_pass(360);
	assert_sent(FULL);
	lasts("PRb", 60);
	lasts("PR-", 60);
	assert_sent(FULL BROKEN);
	for (size_t i = 0; i < NODES; i++)
		watchers[i].kind = LOOK_KIND_NOTHING;
	lasts("PRR", 60);
	assert_sent(FULL BROKEN);
}

TEST(a_full_disk_heads_the_message_of_what_follows_from_it)
{
	cluster_make("PRR");
	reports(&nodes[2], "its disk is full", REASON_DISK_FAULT, "its disk is full");
	seconds_pass(3600);
	assert_says(0, "n3 is not a working replica of db (its disk is full)");
	assert_says(0, "/runbooks/disk-full.md");
	lasts("PRR", 60);
	reports(&nodes[0], "primary, its disk is full", REASON_DISK_FAULT, "its disk is full");
	seconds_pass(120);
	assert_sent("warning: a disk is full on n3|resolved: a disk is full on n3|critical: a disk is full on n1|");
}

TEST(a_full_disk_is_the_subject_also_if_the_server_has_died_of_it_or_does_not_use_it)
{
	cluster_make("PRd");
	str_set(&nodes[2].failure, "the disk of /var/lib/mysql is full: free some space. The server ended while it was starting: InnoDB");
	seconds_pass(3600);
	lasts("PRR", 60);
	reports(&nodes[1], "replica", REASON_DISK_FAULT, "the disk of /var/lib/systole is full: free some space");
	seconds_pass(3600);
	assert_sent("warning: a disk is full on n3|resolved: a disk is full on n3|warning: a disk is full on n2|");
}

TEST(a_disk_that_fills_up_under_a_broken_replica_gets_a_message_of_its_own)
{
	lasts("PRb", 20);
	reports(&nodes[2], "its disk is full", REASON_DISK_FAULT, "its disk is full");
	seconds_pass(3600);
	assert_sent(BROKEN "warning: a disk is full on n3|");
}

TEST(a_critical_trouble_heads_a_message_with_a_warning)
{
	_cleanup_(troubles_clear) struct troubles troubles = {0};
	cluster_make("PRb");
	str_set(&nodes[1].lost_writes, "acknowledged writes may be lost");
	const struct trouble_look look = {.kind = LOOK_KIND_FULL, .overview = &overview, .database = database, .here = "n1", .now_s = NOW};
	troubles_parse("replica,n3,,0,0,1,1000000,0", &troubles);
	troubles_look(&troubles, &look);
	assert_true(troubles_choose_begun(&troubles));
	words_take(&sent, message_of_begun(&troubles, &look));
	assert_sent("critical: acknowledged writes may be lost on n2|");
}

/* Sends what a node would that knows only what another has shared, and returns what it shares then. */
static char *changes_tell(const struct history *history, char *shared, uint64_t at_s)
{
	const struct trouble_look look = {.kind = LOOK_KIND_FULL, .overview = &overview, .database = database, .here = "n1", .now_s = at_s};
	struct told_change told = {0};
	told_change_merge(shared, &told);
	free(shared);
	told_change_assume(&told, at_s);
	for (const struct change *change; (change = change_due(history, &told, at_s)); told_change_advance(&told, change))
		words_take(&sent, message_of_change(change, &look));
	return told_change_format(&told);
}

static void change_add(struct history *history, uint64_t epoch, const char *node, const char *account, int64_t at)
{
	history_add(history, epoch, node, "promotion", at);
	if (account)
		history_add(history, epoch, node, account, at);
}

#define MOVED "notice: new primary n2 after a switchover from n1|"
#define LOST "warning: new primary n3 after a failover: n2 was lost|"

TEST(each_change_of_the_primary_is_told_once_whatever_the_clocks_say)
{
	_cleanup_(history_clear) struct history history = {0};
	cluster_make("PRR");
	change_add(&history, 1, "n1", "took by=Pacemaker: first start", NOW - 600);
	_cleanup_free_ char *shared = changes_tell(&history, nullptr, NOW);
	assert_sent("");
	change_add(&history, 2, "n2", "took from=n1 by=administrator: n1 went into standby", NOW + 50);
	change_add(&history, 3, "n3", "took noticed=2100 address=5 from=n2 by=Pacemaker: n2 was lost", NOW + 10);
	change_add(&history, 4, "n1", nullptr, NOW + 3600);
	for (int i = 0; i < 2; i++)
		shared = changes_tell(&history, shared, NOW + 3610);
	assert_sent(MOVED LOST);
	assert_says(1, "\ndb: n3 is the primary now: n2 was lost (decided by Pacemaker). Nobody could write for 2.10 s");
	for (int i = 0; i < 2; i++)
		shared = changes_tell(&history, shared, NOW + 3800);
	assert_sent(MOVED LOST "warning: new primary n1: the cause is not on record|");
}

TEST(a_new_database_of_the_same_name_is_told_of_although_its_epochs_are_lower)
{
	_cleanup_(history_clear) struct history history = {0};
	cluster_make("PRR");
	change_add(&history, 1, "n1", "took by=Pacemaker: first start", NOW);
	free(changes_tell(&history, str_dup("disk,n2,,1,5,0 change=9@1799990000"), NOW + 900));
	assert_sent("notice: new primary n1: first start|");
}

TEST(a_rolling_restart_may_take_its_time_but_not_for_ever)
{
	command_runs = true;
	lasts("PRd", 20);
	lasts("PdR", 10);
	lasts("RRR", 2);
	lasts("RPR", 20);
	assert_sent("");
	lasts("RRR", 4);
	assert_sent(OUTAGE);
}

TEST(a_node_without_pacemaker_says_so)
{
	watchers[0].off = watchers[1].off = true;
	watchers[2].kind = LOOK_KIND_NO_PACEMAKER;
	lasts("---", 60);
	assert_says(0, "Pacemaker is not running on n3.");
	watchers[2].kind = LOOK_KIND_FULL;
	lasts("PRR", 6);
	assert_sent("critical: Pacemaker does not answer on n3|resolved: Pacemaker does not answer on n3|");
}

TEST(a_witness_does_not_take_an_unknown_lag_for_a_broken_standby_site)
{
	watchers[0].off = watchers[1].off = true;
	watchers[2].kind = LOOK_KIND_WITNESS;
	lasts("SSW", 60);
	assert_sent("");
	watchers[0].off = false;
	lasts("SSW", 6);
	assert_sent(SITE);
}

TEST(a_trouble_that_only_some_nodes_can_see_is_not_over_however_long_it_lasts)
{
	watchers[2].kind = LOOK_KIND_WITNESS;
	lasts("SSW", 48 * 60);
	assert_sent(SITE);
}

TEST(a_node_whose_timer_has_stopped_keeps_no_trouble_open_for_ever)
{
	lasts("PRb", 6);
	watchers[1].timer_stopped = true;
	lasts("PRR", 5 * 60);
	assert_sent(BROKEN);
	lasts("PRR", 3 * 60);
	assert_sent(BROKEN BROKEN_OVER);
}

TEST(a_lasting_warning_does_not_keep_a_trouble_open_that_would_hide_it)
{
	cluster_make("PRR");
	for (int time = 0; time < 2; time++) {
		reports(&nodes[2], "replica", REASON_DISK_NEARLY_FULL, "5% are left");
		seconds_pass(3600);
		reports(&nodes[2], "replica", REASON_KILL_PLUGIN_MISSING, "a plugin is missing");
		seconds_pass(3600);
	}
	assert_sent(FULL FULL_OVER "warning: message kill-plugin-missing on n3|" FULL FULL_OVER);
}

TEST(a_backup_may_be_as_old_as_backup_max_age_allows)
{
	static const struct {
		const char *parameter;
		uint64_t hours;
		bool is_told;
	} rows[] = {{"", 28, false}, {"", 31, true}, {"8d", 7 * 24, false}, {"8d", 9 * 24, true}, {"0", 900, false}, {"2h", 3, true}};
	for (size_t i = 0; i < countof(rows); i++) {
		reset(nullptr);
		cluster_make("PRR");
		_cleanup_free_ char *parameter = str_printf("OCF_RESKEY_backup_max_age=%s", rows[i].parameter);
		char **others = database->parameters;
		database->parameters = (char *[]){parameter, nullptr};
		nodes[0].archiver_ok = TRI_YES;
		nodes[0].backup_at = NOW - rows[i].hours * 3600;
		seconds_pass(3600);
		database->parameters = others;
		assert_sent(rows[i].is_told ? "warning: there is no recent usable backup (primary n1)|" : "");
	}
}

TEST(an_adoption_is_no_outage)
{
	cluster_make("RRR");
	database->adopting = true;
	seconds_pass(3600);
	assert_sent("");
}

TEST(every_rule_has_a_trouble_and_a_sentence_with_a_command)
{
	cluster_make("PRR");
	for (const struct alert_rule *rule = alert_rules; rule->name; rule++) {
		const struct alert_subject subject = {&overview, database, rule->of_node ? nodes : nullptr, NOW};
		_cleanup_free_ char *summary = alert_summary(rule, &subject, "n2");
		assert_null(strchr(summary, '{'));
		assert_non_null(strstr(summary, ": syst"));
		assert_int_equal(rule->trouble == TROUBLE_NONE, str_in_list("SystoleSaysNothing FailoverHappened", rule->name));
		assert_int_equal(rule->holds != nullptr, rule->trouble > TROUBLE_PACEMAKER);
		assert_int_equal(alert_wait_ms(rule) > 0, rule->wait != nullptr);
	}
}

TEST(what_cannot_be_read_is_skipped)
{
	_cleanup_(troubles_clear) struct troubles troubles = {.looked_s = 7300};
	troubles_merge(", disk disk,n1 disk,n1,,1,5 disk,n1,,1,-5,1 later,n1,,1,5,1 ,n1,,1,5,1 disk,n2,,1,5,1,more change=3@5", &troubles);
	troubles_parse("\n\ndisk,n3,,1,5,1\n,,,,,,,\n", &troubles);
	_cleanup_free_ char *shared = troubles_share(&troubles);
	assert_string_equal(shared, "disk,n2,,1,5,7200");
}

#define ALERT(id, select, more) \
	"<alert id='" id "' path='" ALERT_AGENT "'>" select "<recipient id='r' value='" id "@example.com'/>" more "</alert>"
#define SELECT(name) "<select><select_attributes><attribute name='" name "'/></select_attributes></select>"
#define PAIR(kind, name, value) "<" kind "_attributes><nvpair name='" name "' value='" value "'/></" kind "_attributes>"

TEST(an_alert_gets_what_it_selects_and_without_a_selection_everything)
{
	/* clang-format off */
	static const char cib[] = "<cib><configuration><alerts>"
	    ALERT("changes", SELECT("db-change"), "")
	    ALERT("stalls", SELECT("db-stall"), "")
	    ALERT("other", SELECT("shop-trouble"), "")
	    ALERT("nodes", "<select><select_nodes/></select>", "")
	    ALERT("off", "", PAIR("meta", "enabled", "false"))
	    ALERT("all", "", "")
	    ALERT("troubles", SELECT("db-trouble"), PAIR("instance", "https_proxy", "a b"))
	    "<alert path='/bin/own'>" SELECT("db-stall") SELECT("db-change") "<recipient value='own@example.com'/></alert>"
	    "<alert path='/bin/own'>" SELECT("db-change") "<recipient value='x@example.com'/></alert>"
	    "<alert path='/bin/true'><recipient value='x@example.com'/></alert></alerts></configuration></cib>";
	/* clang-format on */
	_cleanup_strbuf_ struct strbuf found = {0};
	assert_int_equal(overview_read(cib, &overview, nullptr), 0);
	_cleanup_(recipients_clear) struct recipients recipients = recipients_read(&overview, "db");
	for (const struct recipient *one = recipients.items; one < recipients.items + recipients.count; one++)
		strbuf_addf(&found, "%s %d%d %s|", one->address, one->gets[NEWS_CHANGE], one->gets[NEWS_TROUBLE],
			    one->variables.count ? one->variables.items[0] : "-");
	assert_string_equal(found.text,
			    "changes@example.com 10 -|stalls@example.com 01 -|all@example.com 11 -|troubles@example.com 01 https_proxy=a b|"
			    "own@example.com 01 -|");
}

TEST(a_change_has_metrics_once_its_cause_is_known)
{
	_cleanup_(history_clear) struct history history = {0};
	cluster_make("PRR");
	history_add(&history, 6, "n2", "promotion", NOW);
	history_add(&history, 6, "n2", "took noticed=2100 elected=50 address=5 from=n1 by=Pacemaker: n1 was lost", NOW);
	history_add(&history, 7, "n3", "promotion", NOW + 100);
	_cleanup_free_ char *text = changes_metric_text(&overview, &history);
	assert_non_null(
	    strstr(text, "downtime_seconds{cluster=\"systole@n1\",database=\"db\",epoch=\"6\",kind=\"failover\",to=\"n2\"} 2.155\n"));
	assert_non_null(strstr(text, "to=\"n2\"} 1800000000\n"));
	assert_null(strstr(text, "n3"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup(a_healthy_cluster_and_short_troubles_send_nothing, reset),
	    cmocka_unit_test_setup(a_broken_replica_sends_two_messages_whatever_follows_from_it, reset),
	    cmocka_unit_test_setup(a_missing_primary_sends_two_messages_whatever_the_replicas_say, reset),
	    cmocka_unit_test_setup(a_stall_of_a_new_primary_is_told_at_the_first_look, reset),
	    cmocka_unit_test_setup(what_outlasts_an_outage_is_named_and_gets_its_own_end, reset),
	    cmocka_unit_test_setup(a_trouble_that_flaps_sends_one_message_and_one_at_its_end, reset),
	    cmocka_unit_test_setup(a_trouble_that_one_node_sees_is_not_ended_by_the_others, reset),
	    cmocka_unit_test_setup(another_node_sends_what_one_cannot_and_ends_what_a_dead_one_has_told, reset),
	    cmocka_unit_test_setup(a_node_that_has_rebooted_tells_nothing_again, reset),
	    cmocka_unit_test_setup(certificates_that_expire_on_all_nodes_send_two_messages, reset),
	    cmocka_unit_test_setup(a_trouble_that_cannot_be_seen_is_not_over, reset),
	    cmocka_unit_test_setup(a_full_disk_heads_the_message_of_what_follows_from_it, reset),
	    cmocka_unit_test_setup(a_full_disk_is_the_subject_also_if_the_server_has_died_of_it_or_does_not_use_it, reset),
	    cmocka_unit_test_setup(a_disk_that_fills_up_under_a_broken_replica_gets_a_message_of_its_own, reset),
	    cmocka_unit_test_setup(a_critical_trouble_heads_a_message_with_a_warning, reset),
	    cmocka_unit_test_setup(each_change_of_the_primary_is_told_once_whatever_the_clocks_say, reset),
	    cmocka_unit_test_setup(a_new_database_of_the_same_name_is_told_of_although_its_epochs_are_lower, reset),
	    cmocka_unit_test_setup(a_rolling_restart_may_take_its_time_but_not_for_ever, reset),
	    cmocka_unit_test_setup(a_node_without_pacemaker_says_so, reset),
	    cmocka_unit_test_setup(a_witness_does_not_take_an_unknown_lag_for_a_broken_standby_site, reset),
	    cmocka_unit_test_setup(a_trouble_that_only_some_nodes_can_see_is_not_over_however_long_it_lasts, reset),
	    cmocka_unit_test_setup(a_node_whose_timer_has_stopped_keeps_no_trouble_open_for_ever, reset),
	    cmocka_unit_test_setup(a_lasting_warning_does_not_keep_a_trouble_open_that_would_hide_it, reset),
	    cmocka_unit_test_setup(a_backup_may_be_as_old_as_backup_max_age_allows, reset),
	    cmocka_unit_test_setup(an_adoption_is_no_outage, reset),
	    cmocka_unit_test_setup(every_rule_has_a_trouble_and_a_sentence_with_a_command, reset),
	    cmocka_unit_test_setup(what_cannot_be_read_is_skipped, reset),
	    cmocka_unit_test_setup(an_alert_gets_what_it_selects_and_without_a_selection_everything, reset),
	    cmocka_unit_test_setup(a_change_has_metrics_once_its_cause_is_known, reset),
	};
	return cmocka_run_group_tests(tests, nullptr, reset);
}
