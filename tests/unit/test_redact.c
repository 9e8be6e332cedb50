/* What `systole report` hides, and what it keeps. Each secret and each value here contains MARK. */
#include <stdio.h>

#include "cli/report/redact.h"
#include "cli/report/redact_config.h"
#include "cli/term/fold.h"
#include "core/setup/setup_words.h"
#include "unit.h"

#define MARK "zq7"
#define MARIADB "2026-12-30 18:00:01 12 "
#define MYSQL "2026-12-30T18:00:01.123456Z 12 "
#define PACEMAKER "Dec 30 18:00:01.123 node2 pacemaker-controld  [77] (log_executor_event) \tnotice: "

static unsigned int seed = 71;

static size_t any(size_t count)
{
	return (size_t)rand_r(&seed) % count;
}

/* Returns a value as rows have them, with quotes, line ends, and pieces of what surrounds it in messages. The caller frees. */
static char *value_make(bool lines)
{
	static const char *const pieces[] = {"'",
					     "\"",
					     " ",
					     "' for key 'PRIMARY'",
					     "'s ",
					     "db'",
					     "reboot' ",
					     "\\",
					     ": ",
					     "; ",
					     ", ",
					     "(",
					     ")",
					     "]",
					     "#",
					     "  ",
					     " * ",
					     "é",
					     "=",
					     "error 2003: Can't connect to ",
					     "\t",
					     "%s",
					     "<",
					     "&",
					     "cannot connect to the server at ",
					     "Slave I/O",
					     "\n",
					     "\r\n",
					     "\n    ",
					     "\n2026-12-30 "};
	struct strbuf out = {0};
	for (size_t count = 1 + any(8); count--;)
		strbuf_addf(&out, "%s%s", any(2) ? pieces[any(countof(pieces) - (lines ? 0 : 4))] : "", any(3) ? MARK : "");
	return strbuf_take(&out);
}

/* Returns the form with a new value for each @. The caller frees. */
static char *form_fill(const char *form, bool lines)
{
	struct strbuf out = {0};
	for (; *form; form++) {
		_cleanup_free_ char *value = *form == '@' ? value_make(lines) : str_ndup(form, 1);
		strbuf_add(&out, value);
	}
	return strbuf_take(&out);
}

static void assert_clean(redact_function *redact, const char *text)
{
	struct redactor redactor = {0};
	words_add(&redactor.names, "db node1");
	_cleanup_free_ char *shown = redact(&redactor, text);
	if (strstr(shown, MARK))
		fail_msg("of:\n%s\nthis is left:\n%s", text, shown);
	redactor_clear(&redactor);
}

static void assert_gives(redact_function *redact, const char *text, const char *wanted)
{
	struct redactor redactor = {0};
	words_add(&redactor.names, "db node1");
	_cleanup_free_ char *shown = redact(&redactor, text);
	assert_string_equal(shown, wanted ? wanted : text);
	redactor_clear(&redactor);
}

/* Errors of an applier or a client. The last ones are the texts of a SIGNAL. */
static const char *const errors[] = {
    "Could not execute Write_rows_v1 event on table site.t; Duplicate entry '@' for key 'PRIMARY', Error_code: 1062; handler error",
    "Could not execute Write_rows event on table site.t; Table has no partition for value @, Error_code: 1526",
    "Error 'Duplicate entry '@' for key 'PRIMARY'' on query. Default database: 'site'. Query: 'INSERT INTO t VALUES ('@')'",
    "Worker 1 failed executing transaction 'a:5' at source log b.000002, end_log_pos 9; Error '@' on query. Query: '@'",
    "Duplicate entry '@' for key 'PRIMARY' Error_code: 1062",
    "Incorrect integer value: '@' for column `site`.`t`.`id` at row 1",
    "Table has no partition for value @",
    "card " MARK " is blocked: @",
    MARK "@",
};

TEST(no_value_in_a_servers_log_is_left)
{
	static const char *const before_error[] = {MARIADB "[ERROR] Slave SQL: ",
						   MARIADB "[Warning] Slave: ",
						   MARIADB "[ERROR] mariadbd: ",
						   MYSQL "[ERROR] [MY-010584] [Repl] Replica SQL for channel '': ",
						   MYSQL "[Warning] [MY-010584] [Repl] Replica: ",
						   MYSQL "[ERROR] [MY-013129] [Server] /usr/sbin/mysqld: ",
						   MARIADB "[ERROR] Event Scheduler: [root][site.tick] ",
						   MYSQL "[ERROR] [MY-010045] [Server] Event Scheduler: [root][site.tick] ",
						   MARIADB "[Warning] Aborted connection 5 to db: 'site' user: 'a' host: 'b' (",
						   MARIADB "[Warning] Sort aborted, host: a, user: b, query: "};
	static const char *const entries[] = {
	    MARIADB "[Warning] Unsafe statement written to the binary log using statement format. Statement: insert into t values (@)",
	    MARIADB "[ERROR] InnoDB: Record in index `a` of table `site`.`t` was not found on update: TUPLE (info_bits=0): {[4]@} at: @",
	    MYSQL "[ERROR] [MY-012869] [InnoDB] Record in index `a` of table `site`.`t` was not found on update: TUPLE (info_bits=0): @",
	    MYSQL "[Note] [MY-012469] [InnoDB] TRANSACTION 5, ACTIVE 1 sec\nMySQL thread id 9 updating\nUPDATE t SET a = @\n 0: len 4; hex "
		  "7a; asc @;;",
	    MYSQL "[Note] [MY-010454] [Server] A temporary password is generated for root: @",
	    MARIADB "[Warning] Access denied for user '@'",
	    "261230 18:00:01 [ERROR] mysqld got signal 11 ;\nQuery (0x7f00): SELECT @\nConnection ID (thread ID): 7",
	    "@"};
	for (int round = 0; round < 20000; round++) {
		_cleanup_free_ char *form = round % 2 ? str_dup(entries[any(countof(entries))])
						      : str_printf("%s%s", before_error[any(countof(before_error))],
								   errors[any(countof(errors))]),
				    *text = form_fill(form, true);
		text[any(4) ? strlen(text) : any(strlen(text) + 1)] = '\0';
		assert_clean(redact_server_log, text + (round % 8 == 0 && strchr(text, '\n') ? strcspn(text, "\n") : 0));
	}
}

TEST(no_value_in_a_message_is_left_however_it_is_truncated_or_folded)
{
	static const char *const before_error[] = {"broken: replication stopped: error 1062: ",
						   "node1: transactions from node2 do not fit this node's data: error 1644: ",
						   "provisioning failed: mariadb failed with status 1: ERROR 1062 (23000) at line 7: ",
						   "provisioning failed: /usr/bin/mysql failed with status 1: ",
						   "the server at /run/s refused the statement: ",
						   "db_monitor_2000[5] error output [ WARNING: error 13117: ",
						   "on_role_change (primary) failed: exit status 22: ",
						   "on_role_change (replica) failed: killed after 30 s: ",
						   "other_start_0[5] error output [ ",
						   "Transition 2 aborted by fence-x doing create unheard_of=",
						   "notice: Setting board[node1]: (unset) -> ",
						   "fence_ipmilan[5] stderr: [ "};
	for (int round = 0; round < 20000; round++) {
		_cleanup_free_ char *form = str_printf("%.*s %s%s", (int)any(70),
						       "a node, and words that move the fold to every place in the message that follows",
						       before_error[any(countof(before_error))], errors[any(countof(errors))]),
				    *message = form_fill(form, false);
		message[any(4) ? strlen(message) : any(strlen(message) + 1)] = '\0';
		_cleanup_free_ char *folded = text_fold(message), *logged = str_printf(PACEMAKER "%s\n", message);
		assert_clean(redact_lines, message);
		assert_clean(redact_screen, folded);
		assert_clean(redact_cluster_log, logged);
	}
}

TEST(what_explains_a_fault_is_kept)
{
	assert_gives(redact_server_log,
		     MARIADB "[Note] InnoDB: Buffer pool(s) load completed at 261230 18:00:01\n" MARIADB
			     "[ERROR] Slave I/O: error reconnecting to master 'repl@node1:3306' - retry-time: 1\n" MYSQL
			     "[System] [MY-010116] [Server] /usr/sbin/mysqld (mysqld 8.0.40) starting as process 7\n"
			     "/usr/sbin/mariadbd(handle_fatal_signal+0x409)[0x55d4e2]\n",
		     nullptr);
	assert_gives(
	    redact_server_log,
	    MARIADB
	    "[ERROR] Slave SQL: Could not execute Write_rows_v1 event on table site.t; Duplicate entry 'a', Error_code: 1062; x\nb\nc\n",
	    MARIADB
	    "[ERROR] Slave SQL: Could not execute Write_rows_v1 event on table site.t [hidden] Error_code: 1062\n[2 lines hidden]\n");
	assert_gives(redact_server_log, MARIADB "[ERROR] InnoDB: File './ibdata1' is corrupted\n", nullptr);
	assert_gives(redact_cluster_log, "Dec  3 18:00:01 info: db_start_0[5] error output [ INFO: started ]\n", nullptr);
	assert_gives(redact_lines, "notice: Setting db-state[node1]: replica -> primary\naborted by x doing modify master-db=10\n",
		     nullptr);
	assert_gives(redact_lines, "Operation 'reboot' targeting node1 by node2: OK\nthis node's server can't start\n", nullptr);
	assert_gives(redact_screen,
		     "NODE  ROLE\nnode1 primary\n\nnode2: not connected to the primary: error 2003: error connecting to master\n  "
		     "'repl@node1:3306'\n"
		     "    systole check\n",
		     nullptr);
	assert_gives(redact_screen, "node2: broken: error\n  1062: Duplicate entry 'a\n  b'\n    systole rebuild node2\n",
		     "node2: broken: error 1062: Duplicate entry [hidden]\n    systole rebuild node2\n");
}

TEST(an_option_file_keeps_its_settings_and_no_secret)
{
	assert_gives(
	    redact_settings,
	    "# password=a\n[client]\nuser=b\n\n[mysqld]\nkey_buffer_size=8M # c\nskip-name-resolve\noptimizer_switch='mrr=on,x=off'\n"
	    "init_connect='SET a=1'\n!includedir /etc/mysql/conf.d/\nPassw0rd\n",
	    "[client]\nuser = [hidden]\n[mysqld]\nkey_buffer_size = 8M\nskip-name-resolve\noptimizer_switch = mrr=on,x=off\n"
	    "init_connect = [hidden]\n!includedir /etc/mysql/conf.d/\n[hidden]\n");
	assert_gives(redact_settings, "totem {\n    token: 1000\n}\n", "totem {\n    token = 1000\n}\n");
	static const char *const forms[] = {"[client]\npassword=@",
					    "[mysqldump]\r\n  p = \"@\"\r",
					    "[mysqld]\nloose-report-password\t=\t'@' # @",
					    "wsrep_sst_auth=root:@",
					    "file_key_management_filekey = @",
					    "hashicorp-key-management-token=@",
					    "authentication_ldap_simple_bind_root_pwd=@",
					    "# @\n; @",
					    "init_connect=\"SET a = '@'\"",
					    "plugin_url=https://a/" MARK,
					    "connection=Uid=a;Pwd=@",
					    "totem {\n\tkey: @\n}",
					    "PASSWORD=@"};
	for (int round = 0; round < 20000; round++) {
		_cleanup_free_ char *text = form_fill(forms[any(countof(forms))], false);
		assert_clean(redact_settings, text);
	}
}

#define PAIR(name, value) "<nvpair id='p' name='" name "' value='" value "'/>"
#define SET(kind, pairs) "<" kind " id='s'>" pairs "</" kind ">"

static const char cib[] =
    "<!-- @ --><cib><configuration><nodes><node id='1' uname='node1'>" SET("instance_attributes", PAIR("standby", "on") PAIR("board", "@")) "</node></nodes><resources><!-- @ --><primitive id='fence' class='stonith' description='@'>" SET(
	"instance_attributes",
	PAIR("ip", "10.0.1.1") PAIR("password", "@") PAIR("login", "@")
	    PAIR("unheard_of", "@") PAIR(
		"pcmk_host_list",
		"a b")) "<operations><op id='o' interval='60s'>" SET("instance_attributes",
								     PAIR(
									 "x",
									 "@")) "</op></operations></primitive>"
									       "<template id='t'>" SET("instance_attributes", PAIR("x", "@")) "</template><primitive id='db' provider='systole'>" SET(
										   "instance_attributes",
										   PAIR("archive", "s3:backups/db") PAIR(
										       "archive", ":s3,secret_access_key=@:b")
										       PAIR("credentials", "/etc/systole/credentials") PAIR(
											   "additional_parameters",
											   "--a=1 --report-password=@")) "</primitive></"
															 "resources><"
															 "alerts><alert "
															 "id='a'>" SET(
															     "ins"
															     "tan"
															     "ce_"
															     "att"
															     "rib"
															     "ute"
															     "s",
															     PAIR(
																 "x",
																 "@")) "<re"
																       "cip"
																       "ien"
																       "t "
																       "id="
																       "'r'"
																       " va"
																       "lue"
																       "='@"
																       "'/"
																       "></"
																       "ale"
																       "rt>"
																       "</"
																       "ale"
																       "rts"
																       ">"
																       "</"
																       "con"
																       "fig"
																       "ura"
																       "tio"
																       "n><"
																       "sta"
																       "tus"
																       "><"
																       "nod"
																       "e_"
																       "sta"
																       "te>"
																       "<tr"
																       "ans"
																       "ien"
																       "t_"
																       "att"
																       "rib"
																       "ute"
																       "s"
																       ">" SET(
																	   "instance_attributes",
																	   PAIR(
																	       "db-state",
																	       "primary, alone")) "</transient_attributes><lrm_rsc_op op-digest='@' op-secure-digest='@' exit-reason='broken: error 1062: Duplicate entry &apos;@'/>"
																				  "<![CDATA[@]]></node_state></status></cib>";

/* Returns the CIB with a new value for each @. The caller frees. */
static char *cib_fill(void)
{
	struct strbuf out = {0};
	for (const char *at = cib; *at; at++) {
		_cleanup_free_ char *value = *at == '@' ? value_make(true) : nullptr;
		for (const char *c = value; c && *c; c++)
			strbuf_addf(&out, strchr("<&'\"\n]", *c) ? "&#%d;" : "%c", *c);
		strbuf_addn(&out, at, !value);
	}
	return strbuf_take(&out);
}

TEST(a_cib_keeps_its_configuration_and_no_secret)
{
	static const char *const kept[] = {"\"10.0.1.1\"",
					   "\"a b\"",
					   "\"on\"",
					   "\"60s\"",
					   "\"s3:backups/db\"",
					   "\"/etc/systole/credentials\"",
					   "\"primary, alone\"",
					   "error 1062: Duplicate entry [hidden]"};
	for (int round = 0; round < 300; round++) {
		_cleanup_free_ char *text = cib_fill(), *shown = redact_cib(&(struct redactor){0}, text);
		assert_clean(redact_cib, text);
		for (size_t i = 0; i < countof(kept); i++)
			if (!strstr(shown, kept[i]))
				fail_msg("%s is not in:\n%s", kept[i], shown);
		text[any(strlen(text))] = '\0';
		assert_clean(redact_cib, text);
	}
}

TEST(a_known_secret_is_hidden_wherever_it_stands)
{
	struct redactor redactor = {0};
	redactor_learn_settings(&redactor,
				"[replication]\nuser=repl\npassword = one#" MARK "\n[s3]\nsecret_access_key = \"/two" MARK "\"\r\n");
	redactor_learn_cib(&redactor, "<cib>" PAIR("passwd", "three" MARK "&apos;x") PAIR("auth", "true") "</cib>");
	_cleanup_free_ char *shown = redact_lines(&redactor, "repl, true, -pone#" MARK ", a/two" MARK ", -P three" MARK "'x y");
	assert_string_equal(shown, "repl, true, -p[hidden], a[hidden], -P [hidden] [hidden]\n");
	redactor_clear(&redactor);
}

TEST(any_bytes_are_redacted_without_a_crash)
{
	static redact_function *const all[] = {redact_lines,	  redact_screen,   redact_cluster_log,
					       redact_server_log, redact_settings, redact_cib};
	static const char *const texts[] = {MYSQL "[ERROR] [MY-010584] [Repl] Replica: Can't 'db' errno 5\n/a(b)[0x1]", cib,
					    PACEMAKER "mysql failed with status 1: ERROR 1062 (1): a\n  'not running'",
					    "[a]\n!include b\npass='c' #\nd {"};
	for (int round = 0; round < 20000; round++) {
		struct redactor redactor = {0};
		_cleanup_free_ char *text = str_dup(texts[any(countof(texts))]);
		for (size_t changes = any(6), length = strlen(text); changes--;)
			text[any(length)] = any(2) ? (char)any(256) : "'\"\n =[]:"[any(8)];
		redactor_learn_settings(&redactor, text);
		redactor_learn_cib(&redactor, text);
		_cleanup_free_ char *shown = all[any(countof(all))](&redactor, text);
		assert_true(strlen(shown) < 20 * strlen(text) + 50);
		redactor_clear(&redactor);
	}
}

TEST(signals_and_limits_are_kept)
{
	assert_gives(redact_lines, "notice: Caught 'Terminated' signal\nnotice: Caught 'Child exited' signal\n", nullptr);
	assert_gives(redact_server_log,
		     MARIADB "[Warning] Could not increase number of max_open_files to more than 1024 (request: 32184)\n" MYSQL
			     "[Warning] [MY-010142] [Server] Changed limits: table_open_cache: 431 (requested 4000)\n",
		     nullptr);
	assert_clean(redact_server_log, MARIADB "[ERROR] Slave SQL: Changed limits: " MARK);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(no_value_in_a_servers_log_is_left),
	    cmocka_unit_test(no_value_in_a_message_is_left_however_it_is_truncated_or_folded),
	    cmocka_unit_test(what_explains_a_fault_is_kept),
	    cmocka_unit_test(an_option_file_keeps_its_settings_and_no_secret),
	    cmocka_unit_test(a_cib_keeps_its_configuration_and_no_secret),
	    cmocka_unit_test(a_known_secret_is_hidden_wherever_it_stands),
	    cmocka_unit_test(any_bytes_are_redacted_without_a_crash),
	    cmocka_unit_test(signals_and_limits_are_kept),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
