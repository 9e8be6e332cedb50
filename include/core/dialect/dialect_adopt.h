/* dialect_adopt.h - the rows of dialect.c for servers that Systole does not run, and which `systole adopt` looks at and takes over. */
#ifndef SYSTOLE_CORE_DIALECT_DIALECT_ADOPT_H
#define SYSTOLE_CORE_DIALECT_DIALECT_ADOPT_H

/* MHA's manager holds that lock while it watches a primary. */
#define ADOPT_OBSERVE(gtid_mode, replicates_itself)                                                                                      \
	"SELECT @@GLOBAL.log_bin AS log_bin, @@GLOBAL.log_slave_updates AS relays, " gtid_mode " AS gtid_mode, @@GLOBAL.datadir AS "     \
	"datadir, @@GLOBAL.pid_file AS pid_file, CASE WHEN IS_USED_LOCK('MHA_Master_High_Availability_Monitor') IS NOT NULL THEN 'MHA' " \
	"WHEN EXISTS (SELECT 1 FROM information_schema.processlist WHERE user LIKE 'orchestrator%') THEN 'orchestrator' "                \
	"WHEN " replicates_itself " END AS manager, (SELECT COUNT(*) FROM information_schema.events WHERE status = 'ENABLED' AND "       \
	"@@GLOBAL.event_scheduler = 'ON') AS events"

#define ADOPT_COMMON                                                                                                                    \
	[STATEMENT_ADOPT_TURN] = "SELECT GET_LOCK('systole-adopt', 2) AS taken", [STATEMENT_ADOPT_BINLOG] = "SHOW MASTER STATUS",       \
	[STATEMENT_ADOPT_WAITS] = "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('rpl_semi_sync_master_enabled', "                      \
				  "'rpl_semi_sync_source_enabled') AND Value = 'ON'",                                                   \
	[STATEMENT_ADOPT_LOSES] = "SELECT GROUP_CONCAT(table_schema, '.', table_name, ' (', engine, ')' ORDER BY 1 SEPARATOR ', ') AS " \
				  "lost FROM information_schema.tables WHERE table_schema NOT IN ('mysql', 'information_schema', "      \
				  "'performance_schema', 'sys') AND engine NOT IN ('InnoDB', 'MEMORY', 'BLACKHOLE', 'FEDERATED', "      \
				  "'MRG_MYISAM')"

#define ADOPT_MYSQL_57                                                                                                                    \
	ADOPT_COMMON, [STATEMENT_ADOPT_ANONYMOUS] = "SHOW GLOBAL STATUS LIKE 'Ongoing\\_anonymous\\_transaction\\_count'",                \
		      [STATEMENT_ADOPT_OBSERVE] =                                                                                         \
			  ADOPT_OBSERVE("@@GLOBAL.gtid_mode", "EXISTS (SELECT 1 FROM performance_schema.replication_group_members WHERE " \
							      "member_state = 'ONLINE') THEN 'Group Replication'")
#define ADOPT_MYSQL_8011 [STATEMENT_ADOPT_PERSIST] = "SET PERSIST {name:raw} = {value:raw}"
#define ADOPT_MYSQL_80                                                            \
	[STATEMENT_ADOPT_CLONE] = "INSTALL PLUGIN clone SONAME 'mysql_clone.so'", \
	[STATEMENT_ADOPT_ACCOUNT] = "CHANGE REPLICATION SOURCE TO SOURCE_USER = {user}, SOURCE_PASSWORD = {password} FOR CHANNEL ''"
#define ADOPT_MYSQL_84 [STATEMENT_ADOPT_BINLOG] = "SHOW BINARY LOG STATUS"

/* Accounts for other hosts but this session's, and local ones that have another session. Before 10.11 SUPER is enough to write. */
#define ADOPT_MARIADB                                                                                                                     \
	ADOPT_COMMON,                                                                                                                     \
	    [STATEMENT_ADOPT_OBSERVE] = ADOPT_OBSERVE("'ON'", "EXISTS (SELECT 1 FROM information_schema.global_variables WHERE "          \
							      "variable_name = 'WSREP_ON' AND variable_value = 'ON') THEN 'Galera'"),     \
	    [STATEMENT_ADOPT_PASSING] =                                                                                                   \
		"SELECT GROUP_CONCAT(DISTINCT grantee SEPARATOR ', ') AS found FROM information_schema.user_privileges WHERE "            \
		"(privilege_type = 'READ_ONLY ADMIN' OR (privilege_type = 'SUPER' AND VERSION() REGEXP '^10[.]([5-9]|10)[.]')) AND "      \
		"((SUBSTRING_INDEX(grantee, '@', -1) NOT IN (QUOTE('localhost'), QUOTE('127.0.0.1'), QUOTE('::1')) AND REPLACE(grantee, " \
		"'''', '') <> CURRENT_USER()) OR SUBSTRING_INDEX(grantee, '@', 1) IN (SELECT QUOTE(user) FROM "                           \
		"information_schema.processlist WHERE id <> CONNECTION_ID() AND command IN ('Sleep', 'Query', 'Execute', 'Prepare')))"

#endif
