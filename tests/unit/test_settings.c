/* Which options and variables of two servers count as different. */
#include "unit.h"

#include "base/str.h"
#include "cli/query/settings.h"

static void assert_differences(const struct settings *source, const struct settings *target, const char *wanted)
{
	_cleanup_(differences_clear) struct differences found = settings_compare(source, target);
	_cleanup_strbuf_ struct strbuf all = {0};
	for (size_t i = 0; i < found.count; i++) {
		_cleanup_free_ char *text = difference_text(&found.items[i], "a", "b");
		strbuf_addf(&all, "%s%s", i ? "; " : "", text);
	}
	assert_string_equal(all.text ? all.text : "", wanted);
}

TEST(options_differ_by_their_meaning_and_not_by_their_spelling)
{
	static const struct {
		const char *source, *target, *wanted;
	} rows[] = {
	    {"mysqld would have been started with:\n--max-allowed-packet=64M \n", "--loose_MAX_allowed_packet=67108864", ""},
	    {"--skip-name-resolve --tmpdir=/tmp/", "--tmpdir=/tmp --skip_name_resolve=on", ""},
	    {"--max_connections=151 --max_connections=400", "--max_connections=151", "max_connections: 400 on a, 151 on b"},
	    {"--sql_mode=", "--wait_timeout=5", "sql_mode: '' on a, not set on b; wait_timeout: not set on a, 5 on b"},
	    {"--tmpdir=/Tmp", "--tmpdir=/tmp", "tmpdir: /Tmp on a, /tmp on b"},
	    {"--plugin-load-add=x --plugin-load-add=y", "--plugin-load-add=y", "plugin_load_add: x on a, not set on b"},
	    {"--server-id=1 --read_only --log-bin --bind-address=10.0.0.1 --gtid-mode=ON", "--server-id=2 --skip-log-bin", ""},
	    {"--auto_increment_increment=2 --auto_increment_offset=1", "--auto_increment_increment=2 --auto_increment_offset=2", ""},
	    {"--expire_logs_days=3", "--expire_logs_days=10", "expire_logs_days: 3 on a, 10 on b"},
	    {"--hashicorp-key-management-token=s3", "", "hashicorp_key_management_token: (hidden) on a, not set on b"},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_(settings_clear) struct settings source = {0}, target = {0};
		settings_add_options(&source, rows[i].source);
		settings_add_options(&target, rows[i].target);
		assert_differences(&source, &target, rows[i].wanted);
	}
}

TEST(a_copied_line_keeps_a_bare_option_and_quotes_a_value)
{
	_cleanup_(settings_clear) struct settings settings = {0};
	settings_add_options(&settings, "--skip-host-cache --loose-init_connect=SET @a = \"#1\" --port=3307");
	assert_int_equal(settings.count, 3);
	assert_string_equal(settings.items[0].line, "loose-skip-host-cache\n");
	assert_string_equal(settings.items[1].line, "loose-init_connect=\"SET @a = \\\"#1\\\"\"\n");
	assert_string_equal(settings.items[2].line, "port=\"3307\"\n");
}

TEST(variables_of_a_role_a_machine_or_one_version_are_not_compared)
{
	static const char *const rows[][3] = {
	    {"read_only", "OFF", "ON"},	      {"hostname", "a", "b"},
	    {"gtid_executed", "x:1", "x:2"},  {"event_scheduler", "ON", "OFF"},
	    {"time_zone", "+02:00", nullptr}, {"optimizer_switch", "mrr=on,semijoin=on", "mrr=off,semijoin=on,new=on"}};
	_cleanup_(settings_clear) struct settings source = {0}, target = {0};
	for (size_t i = 0; i < countof(rows); i++) {
		settings_add_variable(&source, rows[i][0], rows[i][1]);
		settings_add_variable(&target, rows[i][0], rows[i][2]);
	}
	settings_add_variable(&source, "query_cache_size", "0");
	assert_differences(&source, &target, "time_zone: +02:00 on a, '' on b; optimizer_switch mrr: on on a, off on b");
	settings_remove(&source, "optimizer_switch");
	settings_remove(&source, "time");
	assert_differences(&source, &target, "time_zone: +02:00 on a, '' on b");
}

TEST(a_scheduler_that_cannot_be_started_is_a_difference)
{
	_cleanup_(settings_clear) struct settings source = {0}, target = {0};
	settings_add_variable(&source, "event_scheduler", "OFF");
	settings_add_variable(&target, "event_scheduler", "DISABLED");
	assert_differences(&source, &target, "event_scheduler: available on a, DISABLED on b");
}

struct zones {
	const char *own, *own_effect, *system, *system_effect;
};

static struct settings in_zones(const struct zones *zones)
{
	struct settings settings = {0};
	settings_add_variable(&settings, "time_zone", zones->own);
	settings_add_variable(&settings, "system_time_zone", zones->system);
	settings_add_zones(&settings, zones->own_effect, zones->system_effect);
	return settings;
}

TEST(time_zones_differ_by_their_effect_and_not_by_their_name)
{
	static const struct {
		struct zones source, target;
		const char *wanted;
		bool noticed;
	} rows[] = {
	    {{"SYSTEM", "0", "UTC", "0"}, {"SYSTEM", "9", "JST", "9"}, "system_time_zone: UTC on a, JST on b", true},
	    {{"SYSTEM", "0", "UTC", "0"}, {"+00:00", "0", "GMT", "0"}, "", false},
	    {{"SYSTEM", "1", "CET", "1"}, {"SYSTEM", "1", "CEST", "1"}, "", false},
	    {{"SYSTEM", "0", "UTC", "0"}, {"+09:00", "9", "UTC", "0"}, "time_zone: SYSTEM on a, +09:00 on b", true},
	    {{"SYSTEM", "0", "UTC", "0"}, {"+00:00", "0", "JST", "9"}, "system_time_zone: UTC on a, JST on b", true},
	    {{"+00:00", "0", "UTC", "0"}, {"+00:00", "0", "JST", "9"}, "system_time_zone: UTC on a, JST on b", false},
	    {{"SYSTEM", "6", "CST", "6"},
	     {"SYSTEM", "8", "CST", "8"},
	     "system_time_zone: CST on a, CST on b (with other offsets from UTC on some days)",
	     true},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_(settings_clear) struct settings source = in_zones(&rows[i].source), target = in_zones(&rows[i].target);
		_cleanup_(differences_clear) struct differences found = settings_compare(&source, &target);
		assert_differences(&source, &target, rows[i].wanted);
		assert_int_equal(found.count && difference_affects_clients(found.items), rows[i].noticed);
	}
}

TEST(a_variable_with_an_effect_is_compared_though_its_name_looks_like_a_path_or_a_version)
{
	static const char *const noticed[] = {"tls_version",
					      "have_ssl",
					      "ft_stopword_file",
					      "slave_type_conversions",
					      "replica_type_conversions",
					      "slave_run_triggers_for_rbr"};
	static const char *const ignored[] = {"version", "innodb_version", "have_openssl", "general_log_file", "slave_parallel_threads"};
	_cleanup_(settings_clear) struct settings source = {0}, target = {0};
	for (size_t i = 0; i < countof(noticed) + countof(ignored); i++) {
		const char *name = i < countof(noticed) ? noticed[i] : ignored[i - countof(noticed)];
		settings_add_variable(&source, name, "one");
		settings_add_variable(&target, name, "other");
	}
	_cleanup_(differences_clear) struct differences found = settings_compare(&source, &target);
	assert_int_equal(found.count, countof(noticed));
	for (size_t i = 0; i < found.count; i++)
		assert_true(str_equal(found.items[i].source->name, noticed[i]) && difference_affects_clients(&found.items[i]));
}

TEST(a_missing_plugin_is_a_difference_and_an_old_name_of_a_character_set_is_none)
{
	_cleanup_(settings_clear) struct settings source = {0}, target = {0};
	settings_add_variable(&source, "collation_server", "utf8_general_ci");
	settings_add_variable(&target, "collation_server", "utf8mb3_general_ci");
	settings_add_plugin(&source, "InnoDB");
	settings_add_plugin(&target, "InnoDB");
	settings_add_plugin(&source, "ARCHIVE");
	settings_add_plugin(&target, "auth_socket");
	settings_add_plugin(&target, "sha256_password");
	assert_differences(&source, &target,
			   "plugin ARCHIVE: active on a, not set on b; plugin sha256_password: not set on a, active on b");
}

TEST(what_applications_notice_is_told_from_tuning)
{
	static const char *const noticed[] = {"foreign_key_checks", "sql_safe_updates", "auto_increment_increment",
					      "sql_select_limit",   "max_join_size",	"innodb_lock_wait_timeout",
					      "tx_read_only",	    "event_scheduler"};
	static const char *const tuning[] = {"innodb_buffer_pool_size", "sort_buffer_size", "sql_log_off", "long_query_time"};
	for (size_t i = 0; i < countof(noticed); i++)
		if (!setting_affects_clients(noticed[i]))
			fail_msg("%s", noticed[i]);
	for (size_t i = 0; i < countof(tuning); i++)
		assert_false(setting_affects_clients(tuning[i]));
}

TEST(random_options_equal_themselves_and_differ_from_none)
{
	static const char *const parts[] = {" --", "--", "=",  " ",  "loose-", "skip-", "port", "plugin-load-add",
					    "1",   "/",	 "\"", "\\", "\n",     "\xff"};
	unsigned int seed = 1229;
	size_t seen = 0;
	for (int round = 0; round < 3000; round++) {
		_cleanup_(settings_clear) struct settings once = {0}, twice = {0}, none = {0};
		_cleanup_strbuf_ struct strbuf text = {0};
		for (int n = 1 + rand_r(&seed) % 16; n; n--)
			strbuf_add(&text, parts[(size_t)rand_r(&seed) % countof(parts)]);
		settings_add_options(&once, text.text);
		settings_add_options(&twice, text.text);
		settings_add_options(&twice, text.text);
		assert_differences(&once, &twice, "");
		_cleanup_(differences_clear) struct differences all = settings_compare(&twice, &none);
		assert_int_equal(all.count, once.count);
		seen += all.count;
	}
	assert_true(seen > 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(options_differ_by_their_meaning_and_not_by_their_spelling),
	    cmocka_unit_test(a_copied_line_keeps_a_bare_option_and_quotes_a_value),
	    cmocka_unit_test(variables_of_a_role_a_machine_or_one_version_are_not_compared),
	    cmocka_unit_test(a_scheduler_that_cannot_be_started_is_a_difference),
	    cmocka_unit_test(time_zones_differ_by_their_effect_and_not_by_their_name),
	    cmocka_unit_test(a_variable_with_an_effect_is_compared_though_its_name_looks_like_a_path_or_a_version),
	    cmocka_unit_test(a_missing_plugin_is_a_difference_and_an_old_name_of_a_character_set_is_none),
	    cmocka_unit_test(what_applications_notice_is_told_from_tuning),
	    cmocka_unit_test(random_options_equal_themselves_and_differ_from_none),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
