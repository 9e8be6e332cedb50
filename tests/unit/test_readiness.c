/* What is read of links, votes, names and statements, to say whether a failover would work. */
#include "cli/check/check_network.h"
#include "core/health/decide_drain.h"
#include "core/health/links.h"
#include "core/health/totem.h"
#include "unit.h"

#define NODELIST "nodelist.node.0.name (str) = b\nnodelist.node.0.nodeid (u32) = 7\n"
#define PINGS "stats.knet.node7.link0.tx_ping_packets (u64) = "
#define PONGS "stats.knet.node7.link0.rx_pong_packets (u64) = "

TEST(a_link_is_named_when_it_is_bad_and_not_when_its_node_reboots)
{
	static const struct {
		unsigned int answered[5]; /* of 20 pings in each sample */
		bool flaps;
		const char *message;
	} rows[] = {
	    {{20, 19, 21, 19, 20}, true, ""},
	    {{20, 20, 20, 7, 9}, false, ""},
	    {{20, 7, 0, 0, 0}, false, ""},
	    {{20, 7, 0, 0, 0}, true, "Corosync's link 0 from a to b is down."},
	    {{20, 20, 14, 15, 13}, false, "Corosync's link 0 from a to b loses packets."},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		struct links links = {0};
		_cleanup_free_ char *message = nullptr;
		for (unsigned int n = 0, pongs = 0; n < 5; n++) {
			_cleanup_free_ char *text = str_printf(PINGS "%u\n" PONGS "%u\n", 20 * n + 20, pongs += rows[i].answered[n]);
			free(message);
			message = links_judge(&links, NODELIST, text, "a", rows[i].flaps);
		}
		assert_string_equal(message, rows[i].message);
	}
}

TEST(quorum_needs_a_node_with_too_many_votes)
{
	assert_false(quorum_needs_node("Total votes:  3\nQuorum:  2  \n   1   1 a (local)\n   2   1 b\n", "a"));
	assert_true(quorum_needs_node("Quorum provider: x\nTotal votes:  4\nQuorum:  3  \n   1   2 a (local)\n   2   1 ab\n", "a"));
	assert_false(quorum_needs_node("Total votes:  4\nQuorum:  3\n   1   2 a\n   2   1 ab\n", "ab"));
	assert_true(quorum_needs_node("Total votes:  2\nQuorum:  2\n   1   1   A,NV,NMW a\n   0   0   Qdevice (votes 1)\n", "a"));
	assert_false(quorum_needs_node(nullptr, "a"));
}

TEST(a_statement_is_named_without_its_values)
{
	static const char *const rows[][2] = {
	    {"/* it's DBeaver */\n alter\ttable `shop`.orders ADD x INT", "alter table `shop`.orders"},
	    {"CREATE USER 'a' IDENTIFIED BY 'secret'", "CREATE USER"},
	    {"SELECT f(4711)", "SELECT f"},
	    {"DO 4711", "DO"},
	    {"/* open", nullptr},
	    {nullptr, nullptr},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_free_ char *name = statement_beginning(rows[i][0]);
		assert_true(str_equal(name, rows[i][1]));
	}
}

TEST(a_name_counts_only_as_a_whole_word_outside_of_comments)
{
	assert_true(hosts_has_name("10.0.0.1\tdb1.example DB1# first\r\n", "db1"));
	assert_false(hosts_has_name("10.0.0.1 db1.example db10 # db1\n#10.0.0.2 db1", "db1"));
}

TEST(random_text_names_nothing_that_is_not_in_it)
{
	static const char *const parts[] = {NODELIST, PINGS, PONGS, "Total votes:", "Quorum:", "9999999999", "3", " ", "\n",
					    "/*",     "*/",  "#",   "'secret'",	    "\xff",    "w"};
	unsigned int seed = 1;
	struct links links = {0};
	for (int i = 0; i < 20000; i++) {
		_cleanup_strbuf_ struct strbuf text = {0};
		for (int n = rand_r(&seed) % 12; n > 0; n--)
			strbuf_add(&text, parts[(size_t)rand_r(&seed) % countof(parts)]);
		_cleanup_free_ char *statement = statement_beginning(text.text),
				    *message = links_judge(&links, text.text, text.text, "a", true);
		assert_false(statement && strstr(statement, "secret"));
		assert_true(!*message || str_starts(message, "Corosync's link 0 from a to "));
		assert_false(quorum_needs_node(text.text, "absent") || hosts_has_name(text.text, "absent"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_link_is_named_when_it_is_bad_and_not_when_its_node_reboots),
	    cmocka_unit_test(quorum_needs_a_node_with_too_many_votes),
	    cmocka_unit_test(a_statement_is_named_without_its_values),
	    cmocka_unit_test(a_name_counts_only_as_a_whole_word_outside_of_comments),
	    cmocka_unit_test(random_text_names_nothing_that_is_not_in_it),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
