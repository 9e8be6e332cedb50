/* What is left of a server's error when the values of rows are taken out. */
#include "base/server_error.h"
#include "base/str.h"
#include "unit.h"

#define ROW_EVENT "Could not execute Write_rows_v1 event on table shop.orders; "
#define ON_QUERY "' on query. Default database: 'shop'. Query: '"

TEST(an_error_keeps_its_cause_and_its_table_and_no_value)
{
	static const char *const cases[][2] = {
	    {"error 1062: " ROW_EVENT "Duplicate entry 'ann' for key 'PRIMARY', Error_code: 1062; handler error HA_ERR_FOUND_DUPP_KEY",
	     "error 1062: " ROW_EVENT "Duplicate entry"},
	    {"error 1032: " ROW_EVENT "Can't find record in 'orders', Error_code: 1032; Incorrect value: 'ann', Error_code: 1292",
	     "error 1032: " ROW_EVENT "Can't find record in 'orders'"},
	    {"error 1526: " ROW_EVENT "Table has no partition for value 4711, Error_code: 1526",
	     "error 1526: " ROW_EVENT "Table has no partition for value"},
	    {"error 1366: Error 'Incorrect string value: 'ann' for column 'c' at row 1" ON_QUERY "INSERT INTO orders VALUES ('ann')'",
	     "error 1366: Incorrect string value in INSERT INTO orders"},
	    {"error 1146: Error 'Table 'shop.gone' doesn't exist" ON_QUERY "update gone set c = 'ann''",
	     "error 1146: Table 'shop.gone' doesn't exist in update gone"},
	    {"error 1396: Error 'Operation CREATE USER failed for 'app'@'%'" ON_QUERY "CREATE USER app IDENTIFIED BY 'secret''",
	     "error 1396: Operation CREATE USER failed for 'app'@'%' in CREATE USER app IDENTIFIED BY"},
	    {"error 1644: Error 'ann has no credit" ON_QUERY "/* for ann */ DELETE FROM orders'", "error 1644: SIGNAL of a routine or trigger"},
	    {"Worker 1 failed executing transaction 'a:5' at source log b.000001, end_log_pos 9; " ROW_EVENT "Duplicate entry 'ann'",
	     "Worker 1 failed executing transaction 'a:5' at source log b.000001, end_log_pos 9; " ROW_EVENT "Duplicate entry"},
	    {"ERROR 1062 (23000) at line 7: Duplicate entry 'ann\nsmith' for key 'PRIMARY'", "ERROR 1062 (23000) at line 7: Duplicate entry"},
	    {"error 1397: Error 'XAER_NOTA: Unknown XID" ON_QUERY "XA COMMIT X'01''", "error 1397: XAER_NOTA: Unknown XID in XA COMMIT X"},
	    {"error 1590: The incident LOST_EVENTS occurred on the master", "error 1590: The incident LOST_EVENTS occurred on the master"},
	    {"error 1146: Error 'Table 'a.b' doesn't exist" ON_QUERY "DELETE FROM`b2`WHERE\tid BETWEEN 4711 AND 4712'",
	     "error 1146: Table 'a.b' doesn't exist in DELETE FROM`b2`WHERE\tid BETWEEN"},
	    {"ERROR 5001 (45000) at line 7: ann has no credit", "ERROR 5001 (45000) at line 7: SIGNAL of a routine or trigger"},
	    {"Foreign key constraint for table 'orders', record 'ann' would lead to a duplicate entry",
	     "Foreign key constraint for table 'orders', record"},
	    {"Duplicate entry '/home/ann' for key 'PRIMARY'", "Duplicate entry"},
	    {"Longitude 190.5 is out of range in function st_geomfromtext", "Longitude"},
	    {"InnoDB: Record in index `k` of table `a`.`b` was not found on update: TUPLE (info_bits=0, 2 fields): {[3]ann(0x616E6E)}",
	     "InnoDB: Record in index `k` of table `a`.`b` was not found on update: TUPLE"},
	    {"Event Scheduler: [root@localhost][shop.nightly] ann has no credit", "Event Scheduler"},
	    {"'ann' is no customer", ""},
	    {"", ""},
	};
	for (size_t i = 0; i < countof(cases); i++) {
		_cleanup_free_ char *shown = server_error_without_values(cases[i][0]);
		assert_string_equal(shown, cases[i][1]);
	}
}

TEST(an_error_that_has_only_names_stays_whole)
{
	static const char *const errors[] = {
	    "SELECT command denied to user 'systole_repl'@'10.0.0.2' for table 'orders'",
	    "User 'systole' has exceeded the 'max_user_connections' resource (current value: 1)",
	    "Can't open shared library '/usr/lib/mysql/plugin/systole_kill.so' (errno: 2, cannot open shared object file)",
	    "Plugin 'clone' is not loaded",
	    "File './bin.index' not found (Errcode: 13 \"Permission denied\")",
	    "Got error 28 \"No space left on device\" from storage engine Aria",
	    "unknown variable 'x=1'",
	    "SSL error: Unable to get certificate from '/etc/systole-tls/cert.pem'",
	    "Fatal error: Illegal or unknown default time zone 'Europe/Berlin'",
	    "Clone Donor Error: 3634 : Too many concurrent clone operations. Maximum allowed - 1.",
	};
	for (size_t i = 0; i < countof(errors); i++) {
		_cleanup_free_ char *shown = server_message_without_values(1105, errors[i]);
		assert_string_equal(shown, errors[i]);
	}
}

TEST(no_value_is_left_whatever_it_contains_and_wherever_the_error_is_cut_off)
{
	static const char *const pieces[] = {"zq7", "'", "\"", "; ", ": ", "\n", "Table '", " on query", ", Error_code: 1146", "'t ", "("};
	static const char *const before[] = {"error 1062: " ROW_EVENT "Duplicate entry '", "error 1292: Error 'Truncated incorrect value: '",
					     "error 1146: Error 'Table 'a.b' doesn't exist" ON_QUERY "INSERT INTO b VALUES ('",
					     "ERROR 1064 (42000) at line 3: You have an error near '"};
	uint32_t state = 116;
	for (unsigned int round = 0; round < 20000; round++) {
		_cleanup_strbuf_ struct strbuf error = {0};
		strbuf_add(&error, before[round % countof(before)]);
		for (unsigned int i = 0; i < 8; i++) {
			state = state * 1664525 + 1013904223;
			strbuf_add(&error, pieces[(state >> 16) % countof(pieces)]);
		}
		_cleanup_free_ char *cut = str_ndup(error.text, round % 3 ? error.length : (state >> 8) % error.length);
		_cleanup_free_ char *shown = server_error_without_values(cut);
		assert_null(strstr(shown, "zq7"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_error_keeps_its_cause_and_its_table_and_no_value),
	    cmocka_unit_test(an_error_that_has_only_names_stays_whole),
	    cmocka_unit_test(no_value_is_left_whatever_it_contains_and_wherever_the_error_is_cut_off),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
