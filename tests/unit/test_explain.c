#include "cli/commands/explain_words.h"
#include "core/action/decision.h"
#include "core/binlog/gtid.h"
#include "core/facts/facts.h"
#include "unit.h"

static void assert_explained(const char *text, const char *expected)
{
	struct error err = {0};
	_cleanup_free_ char *said = explain_text(text, &err);

	if (!str_equal(said, expected))
		fail_msg("it says:\n%s\nnot:\n%s", said ? said : err.sentence, expected);
}

static void assert_refused(const char *text, const char *why)
{
	struct error err = {0};

	assert_null(explain_text(text, &err));
	if (!strstr(err.sentence, why))
		fail_msg("it says: %s", err.sentence);
}

#define FACTS                                                                                                                           \
	"server.state=up server.writable=yes server.executed=0-1-20 server.source_on=yes server.wait_count=1 server.waiting_known=yes " \
	"local_role=primary promised=4 primary_epoch=4 worker=no quorum=yes moment_over=yes peers_known=yes node2.role=replica"

TEST(a_line_of_a_trace_says_its_step_its_reason_and_what_mattered)
{
	assert_explained(
	    "2026-12-22 03:07:01.123 trace(): trace: done: commits wait | monitor mariadb interval=5000 durability=majority | " FACTS,
	    "monitor on node1: the primary is running, but degraded.\n"
	    "Why: commits are blocked: 0 of 1 semi-sync replicas are connected. If no replica\n"
	    "  can be repaired: systole run-alone\n"
	    "The facts that decided it:\n"
	    "  server state: up\n  server writable: yes\n  server source on: yes\n  server wait count: 1\n  server waiting known: yes\n"
	    "  local role: primary\n  primary epoch: 4\n  quorum: yes\n  peers known: yes\n");
}

TEST(a_golden_case_can_be_pasted)
{
	assert_explained(
	    "# A title.\nround mariadb notify_promote=node2\n\tserver.state=up\n\tlocal_role=primary server.writable=yes\n=> done\n",
	    "round on node1: all is well.\nWhy: has no report: its server is not up\nNo single fact has decided this.\n");
}

TEST(what_is_no_such_line_is_refused_with_what_is_wanted)
{
	assert_refused("", "such as \"monitor mariadb\"");
	assert_refused("hello", "such as \"monitor mariadb\"");
	assert_refused("hello world", "\"world\"");
	assert_refused("done:  | server.state=up", "such as \"monitor mariadb\"");
	assert_refused("x | dance mariadb | server.state=up", "there is no decision \"dance\"");
	assert_refused("x | monitor mariadb | server.state=sideways", "server.state=sideways");
	assert_refused("x | monitor mariadb durability=much | server.state=up", "durability");
}

TEST(a_configuration_is_written_as_it_is_read)
{
	static const char text[] = "round mysql node=node3 clone_max=5 notify_promote=node2 durability=async";
	struct decision decision;
	struct error err;
	struct facts facts = {.server.executed = gtid_set_parse(GTID_FLAVOUR_MYSQL, "")};

	assert_int_equal(decision_parse(text, &decision, &err), 0);
	_cleanup_free_ char *again = decision_format(decision.decide, &decision.config, decision.env, &facts);
	assert_string_equal(again, text);
	assert_int_equal(decision.config.instance.clone_max, 5);
	decision_clear(&decision);
	facts_clear(&facts);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_line_of_a_trace_says_its_step_its_reason_and_what_mattered),
	    cmocka_unit_test(a_golden_case_can_be_pasted),
	    cmocka_unit_test(what_is_no_such_line_is_refused_with_what_is_wanted),
	    cmocka_unit_test(a_configuration_is_written_as_it_is_read),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
