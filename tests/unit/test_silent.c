/* What tells a KILL, a rewritten history and a missing grant. */
#include <stdlib.h>

#include "base/str.h"
#include "core/dialect/dialect_grants.h"
#include "core/facts/generation.h"
#include "plugin/statement.h"
#include "unit.h"

TEST(a_kill_is_told_as_clients_send_it)
{
	static const struct {
		const char *text;
		enum kill_kind kind;
		const char *rest;
	} cases[] = {
	    {"KILL QUERY 7", KILL_PLAIN, "QUERY 7"},
	    {" /* a */ # b\n-- c\n\tkill/**/7", KILL_PLAIN, "7"},
	    {"KILL /*!50000 QUERY */ 7", KILL_PLAIN, "/*!50000 QUERY */ 7"},
	    {"KILL USER softly", KILL_PLAIN, "USER softly"},
	    {"KILL /*M!100000 SOFT */ 7", KILL_HARD, nullptr},
	    {"KILL hard 7", KILL_HARD, nullptr},
	    {"KILL SOFT 7; KILL 8", KILL_HARD, nullptr},
	    {"KILL soft QUERY 7", KILL_HARMLESS, nullptr},
	    {"killer: LOOP", KILL_HARMLESS, nullptr},
	    {"SELECT 'KILL 7'", KILL_HARMLESS, nullptr},
	    {"/* KILL 7", KILL_HARMLESS, nullptr},
	    {"", KILL_HARMLESS, nullptr},
	};
	for (size_t i = 0; i < countof(cases); i++) {
		const char *rest = nullptr;
		assert_int_equal(kill_read(cases[i].text, strlen(cases[i].text), &rest), cases[i].kind);
		if (cases[i].rest)
			assert_string_equal(rest, cases[i].rest);
	}
}

static char *random_text(unsigned int *seed, const char *const *parts, size_t count)
{
	struct strbuf text = {0};
	for (int n = rand_r(seed) % 9; n >= 0; n--)
		strbuf_add(&text, parts[(size_t)rand_r(seed) % count]);
	return strbuf_take(&text);
}

/* A server that goes on behind a rewritten statement would read past its end. */
TEST(a_random_statement_is_read_within_its_bounds_and_rewritten_only_when_it_is_one)
{
	static const char *const parts[] = {"KILL", "KILL ", "SOFT", "/*", "*/", "/*!", "/*M!", "-- ", "#", "\n", ";", "7", " ", "\xff"};
	unsigned int seed = 1, plain = 0;
	for (int i = 0; i < 100000; i++) {
		_cleanup_free_ char *text = random_text(&seed, parts, countof(parts));
		size_t length = strlen(text);
		_cleanup_free_ char *bare = memcpy(mem_alloc(length), text, length);
		const char *rest = nullptr;
		if (kill_read(bare, length, &rest) != KILL_PLAIN)
			continue;
		assert_true(rest >= bare + strlen("KILL") && rest <= bare + length && !strchr(text + (rest - bare), ';'));
		plain++;
	}
	assert_true(plain > 1000);
}

#define OWN "00000001-0000-0000-0000-000000000000"
#define OTHER "00000002-0000-0000-0000-000000000000"

static enum rewrite since(enum gtid_flavour flavour, const char *before, const char *now)
{
	struct facts facts;
	struct error err;
	_cleanup_gtid_ struct gtid_set *set = gtid_set_parse(flavour, before);
	_cleanup_free_ char *line = str_printf("server.server_id=1 server.uuid=" OWN " server.has_source=no %s", now);
	assert_int_equal(facts_parse(line, flavour, &facts, &err), 0);
	enum rewrite rewrite = rewrite_since(set, &facts.server);
	facts_clear(&facts);
	return rewrite;
}

TEST(a_history_is_rewritten_by_a_reset_or_a_dump_and_by_no_upkeep)
{
	const enum gtid_flavour mysql = GTID_FLAVOUR_MYSQL, mariadb = GTID_FLAVOUR_MARIADB;
	assert_int_equal(since(mysql, OWN ":1-9", "server.executed=" OWN ":1-3"), REWRITE_BACK);
	assert_int_equal(since(mysql, OWN ":1-9," OTHER ":1", "server.executed=" OWN ":1-30"), REWRITE_BACK);
	assert_int_equal(since(mysql, OWN ":1-9", "server.executed=" OWN ":1-9," OTHER ":1-5 server.purged=" OTHER ":1-5"), REWRITE_AHEAD);
	assert_int_equal(
	    since(mysql, OWN ":1-9," OTHER ":1", "server.executed=" OWN ":1-20," OTHER ":1 server.purged=" OWN ":1-15," OTHER ":1"),
	    REWRITE_NONE);
	assert_int_equal(since(mysql, OWN ":1-9", "server.state=up"), REWRITE_UNKNOWN);
	assert_int_equal(since(mariadb, "0-1-90,0-2-50", "server.executed=0-1-3,0-2-50"), REWRITE_BACK);
	assert_int_equal(since(mariadb, "0-1-90,10-1-500,7-9-3", "server.executed=0-1-90"), REWRITE_NONE);
}

TEST(grants_count_when_they_are_on_everything)
{
	const char *const wanted[] = {"CREATE USER u", "GRANT REPLICATION SLAVE, SELECT, RELOAD /*!80011 , X */ ON *.* TO u",
				      "GRANT INSERT ON a.* TO u", nullptr};
	char *shown[] = {(char *)"GRANT REPLICATION SLAVE ADMIN,RELOAD ON *.* TO `u`@`%`", (char *)"GRANT SELECT ON `a`.* TO `u`@`%`",
			 nullptr, (char *)"GRANT ALL PRIVILEGES ON *.* TO `role`"};
	_cleanup_free_ char *missing = grants_missing(wanted, shown, 3);
	assert_string_equal(missing, "REPLICATION SLAVE, SELECT");
	assert_null(grants_missing(wanted, shown, 4));
}

TEST(a_random_grant_lacks_nothing_of_itself)
{
	static const char *const parts[] = {"GRANT ", "GRANT", " ON *.* TO ", "SELECT", ",", " ", " /*", "\xff"};
	unsigned int seed = 1;
	for (int i = 0; i < 100000; i++) {
		_cleanup_free_ char *text = random_text(&seed, parts, countof(parts));
		assert_null(grants_missing((const char *const[]){text, nullptr}, &text, 1));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_kill_is_told_as_clients_send_it),
	    cmocka_unit_test(a_random_statement_is_read_within_its_bounds_and_rewritten_only_when_it_is_one),
	    cmocka_unit_test(a_history_is_rewritten_by_a_reset_or_a_dump_and_by_no_upkeep),
	    cmocka_unit_test(grants_count_when_they_are_on_everything),
	    cmocka_unit_test(a_random_grant_lacks_nothing_of_itself),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
