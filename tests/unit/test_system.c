/* What is found out about the system around the server, in a made-up root: units, AppArmor, SELinux, the sandbox; and what old kernels are asked. */
#include "unit.h"

#include <grp.h>
#include <netinet/in.h>
#include <pwd.h>
#include <sys/socket.h>

#include "../../src/io/proc/proc_diag.h"
#include "core/config/config.h"
#include "core/config/options.h"
#include "io/files.h"
#include "io/spare.h"
#include "run/system/confinement.h"
#include "run/system/engine_files.h"
#include "run/system/sandbox.h"
#include "run/system/units.h"

#define SHIPPED "/lib/systemd/system/"
#define LOCAL "/etc/systemd/system/"
#define MASK "systemctl mask --now "

static char root[64];
static struct config config;
static const char *option_lines;

static char *path_made(const char *name)
{
	char *path = str_printf("%s%s", root, name);
	_cleanup_free_ char *dir = str_ndup(path, (size_t)(strrchr(path, '/') - path));
	assert_int_equal(dir_make(dir, 0755, getuid(), getgid(), nullptr), 0);
	return path;
}

static void put(const char *name, const char *text)
{
	_cleanup_free_ char *path = path_made(name);
	assert_int_equal(file_write(path, text, 0644, nullptr), 0);
}

static void link_put(const char *name, const char *target)
{
	_cleanup_free_ char *path = path_made(name);
	assert_int_equal(symlink(target, path), 0);
}

static int root_make(void **)
{
	snprintf(root, sizeof(root), "/tmp/systole-system-XXXXXX");
	config = (struct config){.datadir = (char *)"/var/lib/mysql", .config = (char *)"/etc/mysql/my.cnf", .port = 3306};
	option_lines = "";
	assert_non_null(mkdtemp(root));
	put(SHIPPED "mariadb.service", "[Service]\nExecStart=/bin/sh -c \"set -f; \\\n exec /usr/sbin/mariadbd $OPTIONS\"\n");
	put(SHIPPED "mariadb@.service", "[Service]\nExecStart=/usr/sbin/mariadbd $INSTANCE\n");
	put(SHIPPED "mariadb.socket", "[Socket]\nListenStream=3306\n");
	put(SHIPPED "extra.socket", "[Socket]\nService=mariadb.service\n");
	put(SHIPPED "mysqld_exporter.service",
	    "[Service]\n#ExecStart=/usr/sbin/mysqld\nExecStart=/usr/bin/mysqld_exporter --in=/run/mysqld\n");
	link_put(SHIPPED "mysql.service", "mariadb.service");
	return 0;
}

static int root_remove(void **)
{
	return tree_remove("/tmp", basename(root), nullptr);
}

static void assert_units(const char *wanted, bool wanted_enabled)
{
	bool enabled;
	_cleanup_free_ char *remedy = units_remedy_by_options(root, &config, option_lines, &enabled);
	assert_string_equal(remedy ? remedy : "", wanted);
	assert_int_equal(enabled, wanted_enabled);
}

TEST(a_socket_starts_the_server_of_a_disabled_service_until_it_is_masked)
{
	assert_units(MASK "mariadb mysql extra.socket mariadb.socket", false);
	link_put(LOCAL "sockets.target.wants/mariadb.socket", "../../../.." SHIPPED "mariadb.socket");
	assert_units(MASK "mariadb mysql extra.socket mariadb.socket", true);
	link_put(LOCAL "mariadb.service", "/dev/null");
	assert_units(MASK "mysql extra.socket mariadb.socket", true);
	link_put(LOCAL "mariadb.socket", "/dev/null");
	link_put(LOCAL "extra.socket", "/dev/null");
	link_put(LOCAL "mysql.service", "/dev/null");
	assert_units("", false);
}

TEST(units_of_other_servers_are_left_alone_and_a_local_one_is_disabled)
{
	config.datadir = (char *)"/srv/db";
	config.port = 3307;
	put(LOCAL "reports.service", "ExecStart=/usr/sbin/mysqld --defaults-file=/etc/mysql/my.cnf --datadir=/srv/reports\n");
	link_put(LOCAL "multi-user.target.wants/reports.service", "../reports.service");
	put(LOCAL "shop.service", "ExecStart=/opt/bin/mysqld_safe --datadir=/srv/db\r\n");
	assert_units("", false);
	link_put(LOCAL "multi-user.target.wants/shop.service", "../shop.service");
	assert_units("systemctl disable --now shop", true);
}

TEST(the_unit_of_suse_is_masked)
{
	put(SHIPPED "mariadb.service", "[Service]\nExecStartPre=/usr/libexec/mysql/mysql-systemd-helper  install\n"
				       "ExecStart=/usr/libexec/mysql/mysql-systemd-helper     start\n");
	assert_units(MASK "mariadb mysql extra.socket mariadb.socket", false);
}

TEST(the_unit_is_masked_whose_option_file_has_moved_data_and_port)
{
	config.datadir = (char *)"/srv/db";
	config.port = 3307;
	option_lines = "datadir = /srv/db2\n";
	assert_units("", false);
	option_lines = "datadir = \"/srv/db/\"  # moved\r\nport = 3307\r\n";
	assert_units(MASK "mariadb mysql extra.socket mariadb.socket", false);
}

TEST(a_random_unit_is_named_only_with_the_server_in_it)
{
	static const char *const parts[] = {"ExecStart=", "\n", "\\", "\r", " ", "/mysqld", "--datadir=", "\"", "=", "#"};
	unsigned int seed = 1227, named = 0;
	for (int round = 0; round < 1000; round++) {
		_cleanup_strbuf_ struct strbuf text = {0};
		for (int n = 1 + rand_r(&seed) % 12; n; n--)
			strbuf_add(&text, parts[(size_t)rand_r(&seed) % countof(parts)]);
		put(SHIPPED "mariadb.service", text.text);
		_cleanup_free_ char *remedy = units_remedy_by_options(root, &config, option_lines, nullptr);
		assert_true(!remedy || (strstr(text.text, "ExecStart=") && strstr(text.text, "/mysqld")));
		named += remedy != nullptr;
	}
	assert_true(named > 0);
}

TEST(an_enforced_profile_is_named_until_it_has_the_rules)
{
	assert_null(confinement_apparmor_remedy(root, "/opt/sbin/mysqld"));
	put("/sys/kernel/security/apparmor/profiles", "/opt/sbin/mysqld (enforce)\nmariadbd (complain)\n");
	assert_null(confinement_apparmor_remedy(root, "/opt/sbin/mariadbd"));
	_cleanup_free_ char *remedy = confinement_apparmor_remedy(root, "/opt/sbin/mysqld");
	assert_non_null(strstr(remedy, ">> /etc/apparmor.d/local/opt.sbin.mysqld && apparmor_parser -r /etc/apparmor.d/opt.sbin.mysqld"));
	put("/etc/apparmor.d/local/opt.sbin.mysqld", "include if exists \"" SYSTOLE_DATADIR "/apparmor\"\n");
	assert_null(confinement_apparmor_remedy(root, "/opt/sbin/mysqld"));
}

TEST(a_comment_is_no_include_and_the_new_line_is_joined_to_no_other)
{
	put("/sys/kernel/security/apparmor/profiles", "/opt/sbin/mysqld (enforce)\n");
	put("/etc/apparmor.d/local/opt.sbin.mysqld", "# include if exists \"" SYSTOLE_DATADIR "/apparmor\"");
	_cleanup_free_ char *remedy = confinement_apparmor_remedy(root, "/opt/sbin/mysqld");
	assert_true(str_starts(remedy, "echo >> /etc/apparmor.d/local/opt.sbin.mysqld && echo 'include if exists"));
	put("/etc/apparmor.d/local/opt.sbin.mysqld", "/srv/** r,\n  #include \"" SYSTOLE_DATADIR "/apparmor\"");
	assert_null(confinement_apparmor_remedy(root, "/opt/sbin/mysqld"));
}

TEST(a_profile_with_a_short_name_is_found_in_either_file)
{
	put("/sys/kernel/security/apparmor/profiles", "mariadbd (enforce)\n");
	_cleanup_free_ char *by_path = confinement_apparmor_remedy(root, "/opt/sbin/mariadbd");
	assert_non_null(strstr(by_path, "-r /etc/apparmor.d/opt.sbin.mariadbd"));
	put("/etc/apparmor.d/mariadbd", "profile mariadbd /opt/sbin/mariadbd {}\n");
	_cleanup_free_ char *by_name = confinement_apparmor_remedy(root, "/opt/sbin/mariadbd");
	assert_non_null(strstr(by_name, ">> /etc/apparmor.d/local/mariadbd && apparmor_parser -r /etc/apparmor.d/mariadbd"));
}

TEST(a_profile_that_does_not_read_its_local_file_is_named)
{
	put("/sys/kernel/security/apparmor/profiles", "mariadbd (enforce)\n");
	assert_null(confinement_apparmor_obstacle(root, "/opt/sbin/mariadbd"));
	put("/etc/apparmor.d/mariadbd", "profile mariadbd /opt/sbin/mariadbd {\n  # include <local/mariadbd>\n}\n");
	_cleanup_free_ char *obstacle = confinement_apparmor_obstacle(root, "/opt/sbin/mariadbd");
	assert_string_equal(obstacle, "first put the line `include if exists <local/mariadbd>` between the braces of /etc/apparmor.d/mariadbd");
	put("/etc/apparmor.d/mariadbd", "profile mariadbd /opt/sbin/mariadbd {\n  #include <local/mariadbd>\n}\n");
	assert_null(confinement_apparmor_obstacle(root, "/opt/sbin/mariadbd"));
}

TEST(selinux_counts_when_it_enforces)
{
	put("/sys/fs/selinux/enforce", "0");
	assert_false(confinement_selinux_enforces(root));
	put("/sys/fs/selinux/enforce", "1");
	assert_true(confinement_selinux_enforces(root));
}

TEST(the_sandbox_leaves_out_what_the_server_needs)
{
	_cleanup_(user_options_clear) struct user_options options = {0};
	config.datadir = (char *)"/usr/local/mysql/data";
	user_options_parse("--ssl-key=/etc/key --tmpdir=/home/tmp --log-bin=/rootless/bin", &options);
	const struct sandbox plan = sandbox_plan(&config, &options, (char *[]){nullptr});
	assert_string_equal(plan.read_only[0], "/boot");
	assert_string_equal(plan.read_only[1], "/etc");
	assert_string_equal(plan.hidden[0], "/root");
}

static bool hides_home(const char *said, const char *option_file)
{
	_cleanup_(user_options_clear) struct user_options options = {0};
	user_options_parse(said, &options);
	return str_equal(sandbox_plan(&config, &options, (char *[]){(char *)option_file, nullptr}).hidden[0], "/home");
}

TEST(the_sandbox_finds_paths_in_lists_and_in_the_data_directory)
{
	_cleanup_free_ char *data = str_printf("%s/data", root), *link = str_printf("%s/shop/old.MYD", data);
	config.datadir = data;
	put("/data/shop/near.isl", "/srv/tables/shop/near.ibd");
	assert_true(hides_home("--tmpdir=/tmp:/homeless", nullptr));
	assert_false(hides_home("--tmpdir=/tmp:/home/tmp", nullptr));
	assert_false(hides_home("--innodb-directories=/srv;/home/tables", nullptr));
	assert_false(hides_home("--file-key-management-filekey=FILE:/home/key", nullptr));
	assert_false(hides_home("", "/home/dba/included.cnf"));
	assert_int_equal(symlink("/home", link), 0);
	assert_false(hides_home("", nullptr));
	assert_int_equal(unlink(link), 0);
	put("/data/mysqld-auto.cnf", "{\"slow_query_log_file\": {\"Value\": \"/home/logs/slow\"}}");
	assert_false(hides_home("", nullptr));
	put("/data/mysqld-auto.cnf", "{}");
	put("/data/shop/far.isl", "/home/tables/shop/far.ibd");
	assert_false(hides_home("", nullptr));
	config.datadir = nullptr;
}

TEST(what_a_connection_has_sent_is_known_without_its_socket)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
	socklen_t size = sizeof(address);
	char bytes[1000] = "";
	int listener = socket(AF_INET, SOCK_STREAM, 0), sender = socket(AF_INET, SOCK_STREAM, 0);
	assert_false(bind(listener, &address, size) || listen(listener, 1) || getsockname(listener, &address, &size) ||
		     connect(sender, &address, size));
	int receiver = accept(listener, nullptr, nullptr);
	uint64_t before = diag_sent(ntohs(address.sin_port));
	assert_int_equal(write(sender, bytes, sizeof(bytes)), sizeof(bytes));
	assert_true(read(receiver, bytes, sizeof(bytes)) > 0 && write(receiver, "", 1) == 1 && read(sender, bytes, 1) == 1);
	assert_int_equal(diag_sent(ntohs(address.sin_port)) - before, sizeof(bytes));
	close(receiver);
	close(sender);
	close(listener);
}

TEST(half_of_the_available_memory_can_be_spared_and_none_that_is_unknown)
{
	assert_int_equal(spare_measure_below(root).memory_bytes, 0);
	put("/proc/meminfo", "MemTotal:        8192 kB\nMemFree:  1024 kB\nMemAvailable:    4096 kB\n");
	put("/proc/self/cgroup", "0::/a\n");
	put("/sys/fs/cgroup/a/memory.max", "max\n");
	put("/sys/fs/cgroup/a/cpu.max", "max 100000\n");
	assert_int_equal(spare_measure_below(root).memory_bytes, 2 << 20);
	assert_true(spare_measure_below(root).processors >= spare_measure().processors);
}

TEST(the_limits_of_a_control_group_above_count_too)
{
	put("/proc/meminfo", "MemAvailable:    4096 kB\n");
	put("/proc/self/cgroup", "0::/a/b\n");
	put("/sys/fs/cgroup/a/b/memory.max", "9000\n");
	put("/sys/fs/cgroup/a/memory.max", "5000\n");
	put("/sys/fs/cgroup/a/memory.stat", "anon_thp 7\nanon 1000\nfile 4000\n");
	put("/sys/fs/cgroup/cpu.max", "50000 100000\n");
	assert_int_equal(spare_measure_below(root).memory_bytes, 2000);
	assert_int_equal(spare_measure_below(root).processors, 1);
}

TEST(control_groups_of_version_1_limit_what_can_be_spared)
{
	put("/proc/meminfo", "MemAvailable:    4096 kB\n");
	put("/proc/self/cgroup", "5:memory:/a\n4:cpu,cpuacct:/b\n1:name=systemd:/\n");
	put("/sys/fs/cgroup/memory/a/memory.limit_in_bytes", "5000\n");
	put("/sys/fs/cgroup/memory/a/memory.stat", "rss 1\ntotal_rss 3000\n");
	put("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n");
	put("/sys/fs/cgroup/cpu/b/cpu.cfs_quota_us", "100000\n");
	put("/sys/fs/cgroup/cpu/b/cpu.cfs_period_us", "100000\n");
	assert_int_equal(spare_measure_below(root).memory_bytes, 1000);
	assert_int_equal(spare_measure_below(root).processors, 1);
}

/* Returns the option that puts engine files elsewhere, and the arguments for a copy. */
static const char *engine_files_said(const char *printed, enum engine_files which)
{
	static char said[512];
	_cleanup_(user_options_clear) struct user_options options = {0};
	_cleanup_(names_clear) struct names arguments = {0};
	user_options_parse(printed, &options);
	const char *elsewhere = engine_files_elsewhere(&config, &options);
	snprintf(said, sizeof(said), "%s:", elsewhere ? elsewhere : "");
	engine_files_arguments(&config, &options, which, &arguments);
	for (size_t i = 0; i < arguments.count; i++)
		snprintf(said + strlen(said), sizeof(said) - strlen(said), " %s", arguments.items[i]);
	return said;
}

TEST(engine_files_outside_of_the_data_directory_are_found_and_no_copy_uses_them)
{
	static const struct {
		const char *printed, *inside, *all;
	} cases[] = {
	    {"--log-bin=/logs/bin --innodb-data-file-path=ibdata1:12M", ":", ":"},
	    {"--innodb-data-home-dir=/var/lib/mysql/", ": --loose-innodb_data_home_dir=./", ": --loose-innodb_data_home_dir=./"},
	    {"--innodb-undo-directory=/a --innodb-undo-directory=undo", ": --loose-innodb_undo_directory=./",
	     ": --loose-innodb_undo_directory=./"},
	    {"--innodb_undo_directory=/var/lib/mysql2",
	     "innodb_undo_directory:", "innodb_undo_directory: --loose-innodb_undo_directory=./"},
	    {"--aria-log-dir-path=../logs", "aria_log_dir_path:", "aria_log_dir_path: --loose-aria_log_dir_path=./"},
	    {"--innodb-data-file-path=/var/lib/mysql/a:1M;/disk/b:1M:autoextend",
	     "innodb_data_file_path:", "innodb_data_file_path: --innodb_data_file_path=a:1M;b:1M:autoextend"},
	};
	for (size_t i = 0; i < countof(cases); i++) {
		assert_string_equal(engine_files_said(cases[i].printed, ENGINE_FILES_INSIDE), cases[i].inside);
		assert_string_equal(engine_files_said(cases[i].printed, ENGINE_FILES_ALL), cases[i].all);
	}
}

TEST(engine_files_move_to_the_subdirectories_that_the_options_name)
{
	static const char *const files[][2] = {{"one", "innodb"},	{"two", "innodb"},	{"ib_logfile0", "logs/redo"},
					       {"undo001", "innodb"},	{"undo_002", "innodb"}, {"aria_log_control", "."},
					       {"ib_buffer_pool", "."}, {"undone", "."}};
	_cleanup_(user_options_clear) struct user_options options = {0};
	_cleanup_free_ char *copy = str_printf("%s/copy", root), *link = str_printf("%s/link", root),
			    *printed =
				str_printf("--innodb-data-home-dir=%s/data/innodb/ --innodb-data-file-path=one:1M;two:1M "
					   "--innodb-log-group-home-dir=./logs/redo --innodb-undo-directory=innodb --aria-log-dir-path=/a",
					   root);
	put("/data/tables", "");
	link_put("/link", "data");
	config = (struct config){.datadir = link, .user = getpwuid(getuid())->pw_name, .group = getgrgid(getgid())->gr_name};
	user_options_parse(printed, &options);
	for (size_t i = 0; i < countof(files); i++) {
		_cleanup_free_ char *name = str_printf("/copy/%s", files[i][0]);
		put(name, "");
	}
	assert_int_equal(engine_files_place(&config, &options, copy, nullptr), 0);
	assert_int_equal(engine_files_place(&config, &options, copy, nullptr), 0);
	for (size_t i = 0; i < countof(files); i++) {
		_cleanup_free_ char *path = str_printf("%s/%s/%s", copy, files[i][1], files[i][0]);
		assert_int_equal(path_exists(path), PRESENCE_YES);
	}
	put("/data/innodb/one", "");
	put("/data/logs/t.frm", "");
	put("/data/shop/t.txt", "");
	assert_true(engine_files_own_directory(&config, &options, "innodb"));
	assert_false(engine_files_own_directory(&config, &options, "logs") || engine_files_own_directory(&config, &options, "shop"));
	put("/copy/one", "another");
	assert_int_equal(engine_files_place(&config, &options, copy, nullptr), -1);
}

static bool is_there(const char *name)
{
	_cleanup_free_ char *path = str_printf("%s%s", root, name);
	return path_exists(path) == PRESENCE_YES;
}

TEST(placing_goes_on_after_a_subdirectory_has_reached_the_data_directory)
{
	_cleanup_(user_options_clear) struct user_options options = {0};
	_cleanup_free_ char *copy = str_printf("%s/copy", root), *data = str_printf("%s/data", root);
	config = (struct config){.datadir = data, .user = getpwuid(getuid())->pw_name, .group = getgrgid(getgid())->gr_name};
	user_options_parse("--innodb-data-home-dir=innodb --innodb-undo-directory=undo", &options);
	put("/data/innodb/ibdata1", "");
	put("/copy/undo001/table.frm", "");
	assert_int_equal(engine_files_place(&config, &options, copy, nullptr), 0);
	assert_false(is_there("/copy/innodb"));
	assert_true(is_there("/copy/undo") && is_there("/copy/undo001/table.frm"));
}

TEST(the_copy_of_a_former_data_directory_gets_its_engine_files_at_the_top)
{
	_cleanup_(user_options_clear) struct user_options options = {0};
	_cleanup_free_ char *copy = str_printf("%s/copy", root);
	config = (struct config){.datadir = (char *)"/var/lib/mysql"};
	user_options_parse("--innodb-data-home-dir=innodb --innodb-log-group-home-dir=logs/redo --aria-log-dir-path=aria", &options);
	put("/copy/innodb/ibdata1", "");
	put("/copy/logs/redo/ib_logfile0", "");
	assert_int_equal(engine_files_gather(&config, &options, copy, nullptr), 0);
	assert_true(is_there("/copy/ibdata1") && is_there("/copy/ib_logfile0"));
}

#define IN_ROOT(test) cmocka_unit_test_setup_teardown(test, root_make, root_remove)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    IN_ROOT(a_socket_starts_the_server_of_a_disabled_service_until_it_is_masked),
	    IN_ROOT(units_of_other_servers_are_left_alone_and_a_local_one_is_disabled),
	    IN_ROOT(the_unit_of_suse_is_masked),
	    IN_ROOT(the_unit_is_masked_whose_option_file_has_moved_data_and_port),
	    IN_ROOT(a_random_unit_is_named_only_with_the_server_in_it),
	    IN_ROOT(an_enforced_profile_is_named_until_it_has_the_rules),
	    IN_ROOT(a_comment_is_no_include_and_the_new_line_is_joined_to_no_other),
	    IN_ROOT(a_profile_with_a_short_name_is_found_in_either_file),
	    IN_ROOT(a_profile_that_does_not_read_its_local_file_is_named),
	    IN_ROOT(selinux_counts_when_it_enforces),
	    IN_ROOT(the_sandbox_leaves_out_what_the_server_needs),
	    IN_ROOT(the_sandbox_finds_paths_in_lists_and_in_the_data_directory),
	    IN_ROOT(half_of_the_available_memory_can_be_spared_and_none_that_is_unknown),
	    IN_ROOT(the_limits_of_a_control_group_above_count_too),
	    IN_ROOT(control_groups_of_version_1_limit_what_can_be_spared),
	    IN_ROOT(engine_files_outside_of_the_data_directory_are_found_and_no_copy_uses_them),
	    IN_ROOT(engine_files_move_to_the_subdirectories_that_the_options_name),
	    IN_ROOT(placing_goes_on_after_a_subdirectory_has_reached_the_data_directory),
	    IN_ROOT(the_copy_of_a_former_data_directory_gets_its_engine_files_at_the_top),
	    cmocka_unit_test(what_a_connection_has_sent_is_known_without_its_socket),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
