#include "core/config/config.h"
#include "core/config/param.h"
#include "ocf_names.h"
#include "unit.h"

#define USUAL                                                                                                    \
	"OCF_RESOURCE_INSTANCE=db:1", "OCF_RESKEY_CRM_meta_on_node=node1", "OCF_RESKEY_CRM_meta_on_node_uuid=2", \
	    "OCF_RESKEY_CRM_meta_clone_max=3", "OCF_RESKEY_CRM_meta_notify=true", "OCF_RESKEY_credentials=/etc/systole/c"

static struct config loaded(const char *const *env)
{
	struct config config;
	struct error err;

	if (config_load((char *const *)env, &config, &err))
		fail_msg("%s", err.sentence);
	return config;
}

static void assert_refused(const char *assignment, enum ocf_code code, const char *part)
{
	const char *env[] = {assignment, USUAL, nullptr};
	struct config config;
	struct error err;

	if (config_load((char *const *)env, &config, &err) == 0)
		fail_msg("taken: %s", assignment);
	if (err.code != code || !strstr(err.sentence, part))
		fail_msg("%s: %s %s", assignment, ocf_code_name(err.code), err.sentence);
}

TEST(followers_are_hosts_with_or_without_a_port)
{
	const char *env[] = {"OCF_RESKEY_followers= dr.example.com  10.0.1.7:3307 [fd00::7]:3308 [fd00::8]", nullptr};
	static const char *const hosts[] = {"dr.example.com", "10.0.1.7", "fd00::7", "fd00::8"};
	static const uint64_t ports[] = {3306, 3307, 3308, 3306};
	struct config config = loaded(env);

	assert_int_equal(config.followers.count, countof(hosts));
	for (size_t i = 0; i < countof(hosts); i++) {
		assert_string_equal(config.followers.items[i].host, hosts[i]);
		assert_int_equal(config.followers.items[i].port, ports[i]);
	}
	config_clear(&config);
}

TEST(the_other_site_is_one_host)
{
	const char *env[] = {"OCF_RESKEY_other_site=10.1.0.51:3307", nullptr};
	struct config config = loaded(env);

	assert_string_equal(config.other_site.host, "10.1.0.51");
	assert_int_equal(config.other_site.port, 3307);
	config_clear(&config);
	assert_null(config.other_site.host);
}

TEST(without_any_parameter_everything_has_its_default)
{
	const char *env[] = {nullptr};
	struct config config = loaded(env);

	assert_string_equal(config.datadir, "/var/lib/mysql");
	assert_string_equal(config.user, "mysql");
	assert_string_equal(config.socket, "/run/mysqld/mysqld.sock");
	assert_int_equal(config.port, 3306);
	assert_int_equal(config.durability, DURABILITY_UNSET);
	assert_true(config.power_safe);
	assert_int_equal(config.provision, PROVISION_AUTO);
	assert_int_equal(config.max_lag_ms, 60000);
	assert_int_equal(config.binlog_keep_ms, 604800000);
	assert_true(config.binlog_keep_size == 21474836480u);
	assert_false(config_keeps_binlogs(&config));
	assert_int_equal(config.tls, TLS_UNSET);
	assert_null(config.credentials);
	assert_null(config.replication_address);
	assert_string_equal(config.instance.resource, "default");
	assert_false(config.instance.clustered);
	assert_int_equal(config.instance.clone_max, 1);
	config_clear(&config);
}

TEST(the_parameters_of_a_cluster_are_read)
{
	const char *env[] = {USUAL,
			     "OCF_RESKEY_durability=async",
			     "OCF_RESKEY_power_safe=false",
			     "OCF_RESKEY_provision=manual",
			     "OCF_RESKEY_port=3307",
			     "OCF_RESKEY_max_lag=500ms",
			     "OCF_RESKEY_tls=on",
			     "OCF_RESKEY_datadir=",
			     "OCF_RESKEY_promoted_sysvars= innodb_io_capacity=2000 ;; sql_mode='STRICT_TRANS_TABLES,NO_ZERO_DATE' ;",
			     "OCF_RESKEY_CRM_meta_interval=5000",
			     "OCF_RESKEY_CRM_meta_timeout=20000",
			     "OCF_RESKEY_CRM_meta_notify_type=pre",
			     "OCF_RESKEY_CRM_meta_notify_operation=promote",
			     "OCF_RESKEY_CRM_meta_notify_promote_uname= node2 ",
			     "OCF_RESKEY_CRM_meta_notify_active_uname=node1 node2 node3",
			     nullptr};
	struct config config = loaded(env);

	assert_int_equal(config.durability, DURABILITY_ASYNC);
	assert_false(config.power_safe);
	assert_int_equal(config.provision, PROVISION_MANUAL);
	assert_int_equal(config.port, 3307);
	assert_int_equal(config.max_lag_ms, 500);
	assert_true(config.tls);
	assert_string_equal(config.datadir, "/var/lib/mysql");
	assert_int_equal(config.promoted_sysvars.count, 2);
	assert_string_equal(config.promoted_sysvars.items[0].name, "innodb_io_capacity");
	assert_string_equal(config.promoted_sysvars.items[0].value, "2000");
	assert_string_equal(config.promoted_sysvars.items[1].value, "'STRICT_TRANS_TABLES,NO_ZERO_DATE'");
	assert_string_equal(config.instance.resource, "db");
	assert_string_equal(config.instance.node, "node1");
	assert_int_equal(config.instance.node_id, 2);
	assert_int_equal(config.instance.clone_max, 3);
	assert_int_equal(config.instance.interval_ms, 5000);
	assert_string_equal(config.instance.notify_promote, "node2");
	config_clear(&config);
}

TEST(a_clone_max_that_is_too_large_is_not_one)
{
	const char *env[] = {"OCF_RESKEY_CRM_meta_clone_max=100", USUAL, nullptr};
	struct config config = loaded(env);

	assert_int_equal(config.instance.clone_max, 64);
	config_clear(&config);
}

TEST(two_nodes_to_promote_are_no_candidate)
{
	const char *env[] = {USUAL, "OCF_RESKEY_CRM_meta_notify_promote_uname=node2 node3", nullptr};
	struct config config = loaded(env);

	assert_null(config.instance.notify_promote);
	config_clear(&config);
}

/* Returns what a transition is to node1: "usual", "called off" by another node, or "surplus" if node1 has to call it off. */
static const char *transition_with(const char *most, const char *promoted, const char *demote, const char *promote)
{
	_cleanup_free_ char *a = str_printf("OCF_RESKEY_CRM_meta_promoted_max=%s", most),
			    *b = str_printf("OCF_RESKEY_CRM_meta_notify_promoted_uname=%s", promoted),
			    *c = str_printf("OCF_RESKEY_CRM_meta_notify_demote_uname=%s", demote),
			    *d = str_printf("OCF_RESKEY_CRM_meta_notify_promote_uname=%s", promote);
	const char *env[] = {USUAL, a, b, c, d, nullptr};
	_cleanup_(config_clear) struct config config = loaded(env);
	if (config.instance.notify_surplus)
		return "surplus";
	return config.instance.notify_too_many ? "called off" : "usual";
}

TEST(a_second_primary_is_called_off)
{
	assert_string_equal(transition_with("2", "node2", " ", "node1"), "surplus");
	assert_string_equal(transition_with("2", "node2", " ", "node3"), "called off");
	assert_string_equal(transition_with("2", "node2", "node2", "node3 node1"), "surplus");
	assert_string_equal(transition_with("2", "node2", "node2", " node1 node3 "), "called off");
	assert_string_equal(transition_with("2", "node2", "node2", "node1"), "usual");
	assert_string_equal(transition_with("2", " ", " ", "node1"), "usual");
	assert_string_equal(transition_with("2", "node2", " ", " "), "usual");
	assert_string_equal(transition_with("1", "node2", " ", "node1"), "usual");
}

static bool switchover_with(const char *type, const char *demote, const char *promote, const char *stop)
{
	const char *names[] = {"type", "demote_uname", "promote_uname", "stop_uname"}, *values[] = {type, demote, promote, stop};
	const char *env[16] = {USUAL, "OCF_RESKEY_CRM_meta_notify_operation=demote"};
	char assignments[4][128];
	size_t count = 0;

	while (env[count])
		count++;
	for (size_t i = 0; i < countof(names); i++) {
		snprintf(assignments[i], sizeof(assignments[i]), "OCF_RESKEY_CRM_meta_notify_%s=%s", names[i], values[i]);
		env[count++] = assignments[i];
	}
	struct config config = loaded(env);
	bool switchover = config.instance.notify_switchover;
	config_clear(&config);
	return switchover;
}

TEST(a_switchover_is_a_demotion_of_one_that_stays_and_a_promotion_of_another)
{
	assert_true(switchover_with("pre", "node2 ", "node1 ", " "));
	assert_true(switchover_with("pre", "node2 ", "node1 ", "node3 node22"));
	assert_false(switchover_with("pre", "node2 ", "node1 ", "node3 node2 "));
	assert_false(switchover_with("post", "node2 ", "node1 ", " "));
	assert_false(switchover_with("pre", "node2 ", "node2 ", " "));
	assert_false(switchover_with("pre", " ", "node1 ", " "));
	assert_false(switchover_with("pre", "node2 ", " ", " "));
	assert_false(switchover_with("pre", "node2 ", "node1 node3", " "));
}

TEST(a_wrong_value_is_refused_with_the_parameter_the_value_and_what_would_be_right)
{
	assert_refused("OCF_RESKEY_port=0", OCF_ERR_CONFIGURED, "parameter port: \"0\" is not valid: expected a port from 1 to 65535");
	assert_refused("OCF_RESKEY_port=65536", OCF_ERR_CONFIGURED, "port");
	assert_refused("OCF_RESKEY_port=3306 ", OCF_ERR_CONFIGURED, "port");
	assert_refused("OCF_RESKEY_datadir=var/lib/mysql", OCF_ERR_CONFIGURED, "an absolute path");
	assert_refused("OCF_RESKEY_datadir=/var/../etc", OCF_ERR_CONFIGURED, "datadir");
	assert_refused("OCF_RESKEY_durability=most", OCF_ERR_CONFIGURED, "expected one of: majority adaptive async");
	assert_refused("OCF_RESKEY_durability=majority async", OCF_ERR_CONFIGURED, "durability");
	assert_refused("OCF_RESKEY_durability=unknown", OCF_ERR_CONFIGURED, "durability");
	assert_refused("OCF_RESKEY_power_safe=sometimes", OCF_ERR_CONFIGURED, "true or false");
	assert_refused("OCF_RESKEY_provision=automatic", OCF_ERR_CONFIGURED, "auto manual");
	assert_refused("OCF_RESKEY_tls=maybe", OCF_ERR_CONFIGURED, "true or false");
	assert_refused("OCF_RESKEY_max_lag=soon", OCF_ERR_CONFIGURED, "a time such as");
	assert_refused("OCF_RESKEY_binlog_keep_size=20GB", OCF_ERR_CONFIGURED, "a size such as 500M or 20G");
	assert_refused("OCF_RESKEY_followers=a:99999", OCF_ERR_CONFIGURED, "HOST or HOST:PORT");
	assert_refused("OCF_RESKEY_followers=a b;c", OCF_ERR_CONFIGURED, "\"b;c\"");
	assert_refused("OCF_RESKEY_followers=[fe80::1", OCF_ERR_CONFIGURED, "HOST or HOST:PORT");
	assert_refused("OCF_RESKEY_followers=:3306", OCF_ERR_CONFIGURED, "HOST or HOST:PORT");
	assert_refused("OCF_RESKEY_other_site=a b", OCF_ERR_CONFIGURED, "HOST or HOST:PORT");
	assert_refused("OCF_RESKEY_other_site=10.1.0.51:0", OCF_ERR_CONFIGURED, "HOST or HOST:PORT");
	assert_refused("OCF_RESKEY_user=my\nsql", OCF_ERR_CONFIGURED, "control characters");
}

TEST(variables_are_checked_when_they_are_read)
{
	assert_refused("OCF_RESKEY_promoted_sysvars=max_connections", OCF_ERR_CONFIGURED, "write name=value");
	assert_refused("OCF_RESKEY_promoted_sysvars==1", OCF_ERR_CONFIGURED, "write name=value");
	assert_refused("OCF_RESKEY_promoted_sysvars=a b=1", OCF_ERR_CONFIGURED, "write name=value");
	assert_refused("OCF_RESKEY_promoted_sysvars=a=", OCF_ERR_CONFIGURED, "a number, a word, or text in single quotes");
	assert_refused("OCF_RESKEY_promoted_sysvars=a='b", OCF_ERR_CONFIGURED, "single quotes");
	assert_refused("OCF_RESKEY_promoted_sysvars=a='b'c'", OCF_ERR_CONFIGURED, "single quotes");
	assert_refused("OCF_RESKEY_promoted_sysvars=a='\\'", OCF_ERR_CONFIGURED, "single quotes");
	assert_refused("OCF_RESKEY_promoted_sysvars=a=1 -- x", OCF_ERR_CONFIGURED, "single quotes");
	assert_refused("OCF_RESKEY_promoted_sysvars=a=(SELECT 1)", OCF_ERR_CONFIGURED, "single quotes");
	assert_refused("OCF_RESKEY_unpromoted_sysvars=read_only=OFF", OCF_ERR_CONFIGURED, "managed by the resource agent");
	assert_refused("OCF_RESKEY_unpromoted_sysvars=max_connections=9;rpl_semi_sync_slave_enabled=0", OCF_ERR_CONFIGURED, "managed");
}

TEST(what_an_option_file_takes_is_taken)
{
	const char *env[] = {"OCF_RESKEY_durability=Majority", "OCF_RESKEY_provision=AUTO",
			     "OCF_RESKEY_promoted_sysvars=Sort-Buffer-Size = 1M; max_connections=9", nullptr};
	struct config config = loaded(env);

	assert_int_equal(config.durability, DURABILITY_MAJORITY);
	assert_int_equal(config.provision, PROVISION_AUTO);
	assert_string_equal(config.promoted_sysvars.items[0].name, "sort_buffer_size");
	assert_string_equal(config.promoted_sysvars.items[0].value, "1M");
	config_clear(&config);
}

TEST(what_runs_keeps_the_value_of_a_parameter_that_cannot_be_taken_any_more)
{
	const char *kept[] = {"OCF_RESKEY_durability=majority", "OCF_RESKEY_promoted_sysvars=a=1", "OCF_RESKEY_credentials=/c",
			      "OCF_RESKEY_max_lag=5s",		"OCF_RESKEY_followers=a b",	   nullptr};
	const char *env[] = {"OCF_RESKEY_durability=best",	"OCF_RESKEY_promoted_sysvars=b=2;read_only=1",
			     "OCF_RESKEY_max_lag=7s",		"OCF_RESKEY_port=33o6",
			     "OCF_RESKEY_followers=c d:x",	"OCF_RESKEY_CRM_meta_on_node=a",
			     "OCF_RESKEY_CRM_meta_clone_max=3", nullptr};
	struct config config;
	struct error err;

	assert_int_equal(config_load_over((char *const *)env, (char *const *)kept, nullptr, &config, &err), 0);
	assert_non_null(strstr(config.doubt, "parameter port: \"33o6\""));
	assert_int_equal(config.port, 3306);
	assert_int_equal(config.durability, DURABILITY_MAJORITY);
	assert_int_equal(config.max_lag_ms, 7000);
	assert_int_equal(config.promoted_sysvars.count, 1);
	assert_string_equal(config.promoted_sysvars.items[0].name, "a");
	assert_int_equal(config.followers.count, 2);
	assert_string_equal(config.followers.items[1].host, "b");
	assert_string_equal(config.credentials, "/c");
	config_clear(&config);
	assert_int_equal(config_load_over((char *const *)env, (char *const *)env, nullptr, &config, &err), -1);
}

TEST(where_no_server_starts_with_them_all_is_as_before_but_the_data_directory)
{
	const char *kept[] = {"OCF_RESKEY_config=/old.cnf", "OCF_RESKEY_config=/older.cnf", "OCF_RESKEY_datadir=/old",
			      "OCF_RESKEY_port=3307",	    "OCF_RESKEY_max_lag=5s",	    nullptr};
	const char *env[] = {"OCF_RESKEY_config=/new.cnf", "OCF_RESKEY_datadir=/new", "OCF_RESKEY_max_lag=7s", nullptr};
	struct config config;
	struct error err;

	assert_int_equal(config_load_over((char *const *)env, (char *const *)kept, "why", &config, &err), 0);
	assert_string_equal(config.doubt, "why");
	assert_true(config.overruled);
	assert_string_equal(config.config, "/old.cnf");
	assert_string_equal(config.datadir, "/new");
	assert_int_equal(config.port, 3307);
	assert_int_equal(config.max_lag_ms, 7000);
	config_clear(&config);
	assert_int_equal(config_load_over((char *const *)env, (char *const *)kept, nullptr, &config, &err), 0);
	assert_false(config.overruled);
	assert_string_equal(config.config, "/new.cnf");
	config_clear(&config);
}

TEST(values_that_are_taken_and_cannot_be_meant_are_told)
{
	static const struct {
		const char *given, *told;
	} rows[] = {
	    {"OCF_RESKEY_binlog_keep=7", "write 7d"},
	    {"OCF_RESKEY_binlog_keep=0", nullptr},
	    {"OCF_RESKEY_binlog_keep=7s", nullptr},
	    {"OCF_RESKEY_binlog_keep=604800", nullptr},
	    {"OCF_RESKEY_backups_kept_for=30", "30 s is less than a day"},
	    {"OCF_RESKEY_backups_kept_for=6M", "360 s is less than a day"},
	    {"OCF_RESKEY_backups_kept_for=6ms", "less than a day"},
	    {"OCF_RESKEY_backups_kept_for=24h", nullptr},
	    {"OCF_RESKEY_backups_kept_for=0", nullptr},
	    {"OCF_RESKEY_backup_max_age=48", "write 48h"},
	    {"OCF_RESKEY_backup_max_age=2h", nullptr},
	    {"OCF_RESKEY_max_lag=7", nullptr},
	    {"OCF_RESKEY_replication_address=db1:3306", "without the port"},
	    {"OCF_RESKEY_replication_address=[fd00::7]", "without the port and brackets"},
	    {"OCF_RESKEY_replication_address=fd00::7", nullptr},
	    {"OCF_RESKEY_replication_address=db1.example.com", nullptr},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		const char *env[] = {rows[i].given, nullptr};
		struct config config = loaded(env);
		assert_int_equal(config.doubt != nullptr, rows[i].told != nullptr);
		assert_true(!rows[i].told || strstr(config.doubt, rows[i].told));
		config_clear(&config);
	}
}

TEST(a_clone_needs_notifications_and_has_default_credentials)
{
	const char *silent[] = {"OCF_RESKEY_CRM_meta_on_node=a", "OCF_RESKEY_CRM_meta_clone_max=3", "OCF_RESKEY_credentials=/c", nullptr};
	const char *bare[] = {"OCF_RESKEY_CRM_meta_on_node=a", "OCF_RESKEY_CRM_meta_clone_max=3", "OCF_RESKEY_CRM_meta_notify=true",
			      nullptr};
	struct config config;
	struct error err;

	assert_int_equal(config_load((char *const *)silent, &config, &err), -1);
	assert_non_null(strstr(err.sentence, "notify=true"));
	config = loaded(bare);
	assert_string_equal(config.credentials, "/etc/systole/credentials");
	config_clear(&config);
}

TEST(the_name_of_a_resource_or_a_node_is_no_path)
{
	assert_refused("OCF_RESOURCE_INSTANCE=../db", OCF_ERR_ARGS, "not a resource name");
	assert_refused("OCF_RESOURCE_INSTANCE=.db", OCF_ERR_ARGS, "not a resource name");
	assert_refused("OCF_RESOURCE_INSTANCE=:1", OCF_ERR_ARGS, "not a resource name");
	assert_refused("OCF_RESKEY_CRM_meta_on_node=a b", OCF_ERR_ARGS, "not a node name");
	assert_refused("OCF_RESKEY_CRM_meta_on_node=a=b", OCF_ERR_ARGS, "not a node name");
}

/* What crm_resource 2.1.5 and 3.0 give: the clone's name where the clone was named. */
TEST(an_action_by_hand_is_one_of_the_primitive_on_a_node_that_is_yet_to_be_asked_for)
{
	const char *env[] = {"OCF_RESOURCE_INSTANCE=db-clone",	"OCF_RESKEY_CRM_meta_id=db",	     "OCF_RESKEY_CRM_meta_clone=0",
			     "OCF_RESKEY_CRM_meta_notify=true", "OCF_RESKEY_CRM_meta_timeout=20000", nullptr};
	struct config config = loaded(env);

	assert_string_equal(config.instance.resource, "db");
	assert_true(config.instance.by_hand);
	assert_false(config.instance.clustered);
	config_clear(&config);
	const char *ours[] = {USUAL, nullptr};
	config = loaded(ours);
	assert_false(config.instance.by_hand);
	config_clear(&config);
}

TEST(a_node_without_corosync_is_no_voter)
{
	const char *env[] = {"OCF_RESKEY_CRM_meta_on_node=far", "OCF_RESKEY_CRM_meta_on_node_uuid=far", "OCF_RESKEY_CRM_meta_clone_max=3",
			     "OCF_RESKEY_CRM_meta_notify=true", nullptr};
	struct config config = loaded(env);

	assert_true(config.instance.remote);
	assert_false(config.instance.clustered);
	config_clear(&config);
}

TEST(k_and_the_sets_that_a_promotion_needs_overlap)
{
	static const struct {
		uint64_t n, k, needed, k_of_one, needed_of_one, needed_async;
	} rows[] = {
	    {1, 0, 1, 0, 1, 1}, {2, 1, 1, 1, 1, 1}, {3, 1, 2, 1, 2, 2}, {4, 2, 3, 1, 3, 3}, {5, 2, 3, 1, 4, 3}, {7, 3, 4, 1, 6, 4},
	};

	for (size_t i = 0; i < countof(rows); i++) {
		struct config config = {.durability = DURABILITY_MAJORITY, .instance = {.clone_max = rows[i].n}};

		assert_int_equal(config_acknowledgers(&config, rows[i].n, false), rows[i].k);
		assert_int_equal(config_reports_needed(&config, rows[i].n, false), rows[i].needed);
		assert_int_equal(config_acknowledgers(&config, rows[i].n, true), rows[i].k_of_one);
		assert_int_equal(config_reports_needed(&config, rows[i].n, true), rows[i].needed_of_one);
		/* k + 1 nodes have what was acknowledged, so one of those that report has it. */
		assert_true(rows[i].k + 1 + rows[i].needed > rows[i].n);
		assert_true(rows[i].k_of_one + 1 + rows[i].needed_of_one > rows[i].n);
		/* Two elections of more than two voters have a voter in common. */
		assert_true(rows[i].n == 2 || 2 * rows[i].needed > rows[i].n);
		/* A primary that goes on alone says so; until then its commits wait for as many. */
		config.durability = DURABILITY_ADAPTIVE;
		assert_int_equal(config_acknowledgers(&config, rows[i].n, false), rows[i].k);
		assert_int_equal(config_reports_needed(&config, rows[i].n, true), rows[i].needed_of_one);
		config.durability = DURABILITY_ASYNC;
		assert_int_equal(config_acknowledgers(&config, rows[i].n, false), 0);
		assert_int_equal(config_reports_needed(&config, rows[i].n, false), rows[i].needed_async);
	}
}

TEST(every_parameter_is_described_and_its_default_is_valid)
{
	for (size_t i = 0; i < param_count; i++) {
		const struct param *param = &param_table[i];
		_cleanup_free_ char *assignment = str_printf("OCF_RESKEY_%s=%s", param->name, param->fallback);
		const char *env[] = {assignment, nullptr};
		struct config config = loaded(env);

		assert_false(str_empty(param->shortdesc) || str_empty(param->longdesc));
		assert_true((param->type == PARAM_CHOICE) == (param->choices != nullptr));
		config_clear(&config);
		for (size_t j = 0; j < i; j++)
			assert_string_not_equal(param->name, param_table[j].name);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(followers_are_hosts_with_or_without_a_port),
	    cmocka_unit_test(the_other_site_is_one_host),
	    cmocka_unit_test(without_any_parameter_everything_has_its_default),
	    cmocka_unit_test(the_parameters_of_a_cluster_are_read),
	    cmocka_unit_test(a_clone_max_that_is_too_large_is_not_one),
	    cmocka_unit_test(two_nodes_to_promote_are_no_candidate),
	    cmocka_unit_test(a_second_primary_is_called_off),
	    cmocka_unit_test(a_switchover_is_a_demotion_of_one_that_stays_and_a_promotion_of_another),
	    cmocka_unit_test(a_wrong_value_is_refused_with_the_parameter_the_value_and_what_would_be_right),
	    cmocka_unit_test(variables_are_checked_when_they_are_read),
	    cmocka_unit_test(what_an_option_file_takes_is_taken),
	    cmocka_unit_test(what_runs_keeps_the_value_of_a_parameter_that_cannot_be_taken_any_more),
	    cmocka_unit_test(where_no_server_starts_with_them_all_is_as_before_but_the_data_directory),
	    cmocka_unit_test(values_that_are_taken_and_cannot_be_meant_are_told),
	    cmocka_unit_test(a_clone_needs_notifications_and_has_default_credentials),
	    cmocka_unit_test(the_name_of_a_resource_or_a_node_is_no_path),
	    cmocka_unit_test(an_action_by_hand_is_one_of_the_primitive_on_a_node_that_is_yet_to_be_asked_for),
	    cmocka_unit_test(a_node_without_corosync_is_no_voter),
	    cmocka_unit_test(k_and_the_sets_that_a_promotion_needs_overlap),
	    cmocka_unit_test(every_parameter_is_described_and_its_default_is_valid),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
