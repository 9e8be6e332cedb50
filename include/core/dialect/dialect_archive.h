/* dialect_archive.h - the statements of the dialect table for the archive, and for the scratch server that applies it. */
#pragma once

#define OF_TABLE "table_schema = {schema} AND table_name = {name}"
#define FOREIGN_KEYS_DROP                                                                                        \
	"SELECT CONCAT('DROP ', constraint_type, ' ', '`', REPLACE(constraint_name, '`', '``'), '`') AS clause " \
	"FROM information_schema.table_constraints WHERE " OF_TABLE " AND constraint_type IN ('FOREIGN KEY'"

/* A prepared XA transaction keeps its locks. */
#define PERMITS "SET foreign_key_checks = 0, time_zone = '+00:00', sql_mode = 'ALLOW_INVALID_DATES', lock_wait_timeout = 60"

#define RESTORE_COMMON                                                                                                              \
	[STATEMENT_REPLAY_MEMORY] = "SELECT table_schema AS db, table_name AS name FROM information_schema.tables "                 \
				    "WHERE engine = 'MEMORY' AND table_schema <> 'information_schema'",                             \
	[STATEMENT_REPLAY_DEFINITIONS] =                                                                                            \
	    "SELECT * FROM (SELECT CAST(table_schema AS BINARY) AS db, CAST(table_name AS BINARY) AS name, "                        \
	    "CAST(view_definition AS BINARY) AS body FROM information_schema.views "                                                \
	    "UNION ALL SELECT routine_schema, routine_name, routine_definition FROM information_schema.routines "                   \
	    "UNION ALL SELECT event_object_schema, event_object_table, action_statement FROM information_schema.triggers) AS d "    \
	    "WHERE db <> 'sys' AND body IS NOT NULL",                                                                               \
	[STATEMENT_REPLAY_CASCADES] =                                                                                               \
	    "SELECT constraint_schema AS db, table_name AS name FROM information_schema.referential_constraints "                   \
	    "WHERE unique_constraint_schema = {schema} AND referenced_table_name = {name} "                                         \
	    "AND (delete_rule IN ('CASCADE', 'SET NULL') OR update_rule IN ('CASCADE', 'SET NULL'))",                               \
	[STATEMENT_REPLAY_DROP] = "DROP TABLE IF EXISTS {table:raw}",                                                               \
	[STATEMENT_REPLAY_EVENTS] = "SELECT event_schema AS db, event_name AS name "                                                \
				    "FROM information_schema.events WHERE status LIKE '%SIDE_DISABLED'",                            \
	[STATEMENT_TEMPORARY_TABLES] = "SHOW GLOBAL STATUS LIKE '%open_temp_tables'",                                               \
	[STATEMENT_TABLE_EXISTS] =                                                                                                  \
	    "SELECT COUNT(*) AS found, MAX(engine) AS engine, MAX(table_type) AS type FROM information_schema.tables "              \
	    "WHERE table_type <> 'VIEW' AND " OF_TABLE,                                                                             \
	[STATEMENT_TABLE_TRIGGERS] =                                                                                                \
	    "SELECT CONCAT_WS(' ', COUNT(*), GROUP_CONCAT(trigger_name SEPARATOR ', ')) AS found FROM information_schema.triggers " \
	    "WHERE event_object_schema = {schema} AND event_object_table = {name} AND event_manipulation <> 'DELETE'",              \
	[STATEMENT_TABLE_ALTER] = "ALTER TABLE {table:raw} {value:raw}",                                                            \
	[STATEMENT_TABLE_RENAME] = "RENAME TABLE {table:raw} TO {name:raw}",                                                        \
	[STATEMENT_SCHEMA_ENSURE] = "CREATE DATABASE IF NOT EXISTS {name:raw}"

#define OF_STORED_SCHEMAS "table_schema NOT IN ('information_schema', 'performance_schema')"

#define BATCHES_COMMON                                                                                                                   \
	[STATEMENT_REPLAY_SKIPPABLE] =                                                                                                   \
	    "SELECT table_schema AS db, table_name AS name FROM information_schema.tables WHERE "                                        \
	    "engine = 'InnoDB' AND table_type <> 'SEQUENCE' AND table_schema NOT IN ('mysql', 'sys', 'systole')",                        \
	[STATEMENT_REPLAY_REFERENCES] = "SELECT table_schema AS db, table_name AS name, referenced_table_schema AS parent_db, "          \
					"referenced_table_name AS parent FROM information_schema.key_column_usage "                      \
					"WHERE referenced_table_name IS NOT NULL AND ordinal_position = 1",                              \
	[STATEMENT_REPLAY_PLAIN] = "SELECT table_schema AS db, table_name AS name, engine = 'InnoDB' AND table_type = 'BASE TABLE' AND " \
				   "table_schema <> 'mysql' AS plain FROM information_schema.tables WHERE " OF_STORED_SCHEMAS,           \
	[STATEMENT_REPLAY_INDEXES] =                                                                                                     \
	    "SELECT table_schema AS db, table_name AS name, IF(index_name = 'PRIMARY', 'PRIMARY', index_type) AS kind "                  \
	    "FROM information_schema.statistics WHERE " OF_STORED_SCHEMAS                                                                \
	    " AND (seq_in_index = 1 AND (non_unique = 0 OR index_type <> 'BTREE') OR sub_part > 255)",                                   \
	[STATEMENT_REPLAY_COLUMNS] =                                                                                                     \
	    "SELECT table_schema AS db, table_name AS name, ordinal_position AS place, IF(extra LIKE '%VIRTUAL%', 'VIRTUAL', "           \
	    "IF(column_key = 'PRI', 'PRIMARY', 'AUTO_INCREMENT')) AS kind FROM information_schema.columns WHERE " OF_STORED_SCHEMAS      \
	    " AND (extra LIKE '%VIRTUAL%' OR extra LIKE '%auto_increment%' OR column_key = 'PRI')",                                      \
	[STATEMENT_REPLAY_UNUSUAL] = "SHOW GLOBAL VARIABLES WHERE (variable_name, value) NOT IN (('slave_exec_mode', 'STRICT'), "        \
				     "('slave_skip_errors', 'OFF'), ('slave_run_triggers_for_rbr', 'NO')) AND variable_name IN "         \
				     "('slave_exec_mode', 'slave_skip_errors', 'slave_run_triggers_for_rbr') OR "                        \
				     "(variable_name = 'slave_rows_search_algorithms' AND value NOT LIKE '%INDEX%')",                    \
	[STATEMENT_REPLAY_EMPTY] = "TRUNCATE TABLE {table:raw}",                                                                         \
	[STATEMENT_REPLAY_RECOVERS] = "SELECT 1 AS found FROM information_schema.tables WHERE table_schema = 'mysql' AND "               \
				      "table_name IN ('gtid_slave_pos', 'gtid_executed') AND engine = 'InnoDB' AND "                     \
				      "(SELECT COUNT(*) FROM information_schema.engines WHERE xa = 'YES') = 1",                          \
	[STATEMENT_REPLAY_SYNCING] = "SET GLOBAL innodb_flush_log_at_trx_commit = {value:raw}",                                          \
	[STATEMENT_REPLAY_FLUSH] = "FLUSH LOCAL {name:raw}"

#define ARCHIVE_COMMON                                                                                                             \
	RESTORE_COMMON, BATCHES_COMMON,                                                                                            \
	    [STATEMENT_REPLAY_ENTER] =                                                                                             \
		"DROP USER IF EXISTS {user}@'localhost';\nCREATE USER {user}@'localhost' IDENTIFIED BY {password};\n"              \
		"GRANT ALL ON *.* TO {user}@'localhost' WITH GRANT OPTION;\n",                                                     \
	    [STATEMENT_REPLAY_LEAVE] = "DROP USER {user}@'localhost'",                                                             \
	    [STATEMENT_REPLAY_TABLES] =                                                                                            \
		"SELECT CONCAT('`', REPLACE(table_schema, '`', '``'), '`.`', REPLACE(table_name, '`', '``'), '`') AS name "        \
		"FROM information_schema.tables WHERE table_type NOT LIKE '%VIEW' AND table_schema NOT IN ('information_schema', " \
		"'performance_schema') "                                                                                           \
		"AND IFNULL(engine, '') NOT IN ('FEDERATED', 'CONNECT', 'SPIDER')",                                                \
	    [STATEMENT_REPLAY_IDLE] =                                                                                              \
		"SELECT IF(SUM(state LIKE '%has read all relay log%' OR state LIKE 'Waiting for an event from%' OR "               \
		"state LIKE 'Waiting for work from%') = COUNT(*) AND MAX(state LIKE '%has read all relay log%'), 1, "              \
		"NULL) AS found FROM information_schema.processlist WHERE user = 'system user'",                                   \
	    [STATEMENT_REPLAY_CHECK] = "CHECK TABLE {table:raw}"

/* No receiver is ever started: the host is named only because the applier needs a source. */
#define ARCHIVE_MYSQL_57                                                                                                   \
	[STATEMENT_REPLAY_IGNORE] = "CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE = ({name})",                    \
	[STATEMENT_REPLAY_PERMIT] = PERMITS, [STATEMENT_TABLE_UNLINKING] = FOREIGN_KEYS_DROP ", 'CHECK')", ARCHIVE_COMMON, \
	[STATEMENT_REPLAY_SOURCE] =                                                                                        \
	    "CHANGE MASTER TO MASTER_HOST = 'archive.invalid', RELAY_LOG_FILE = {file}, RELAY_LOG_POS = 4 FOR CHANNEL ''", \
	[STATEMENT_REPLAY_ERROR] =                                                                                         \
	    "SELECT MAX(NULLIF(last_error_message, '')) AS found FROM performance_schema.replication_applier_status_by_worker"

#define ARCHIVE_MYSQL_80            \
	[STATEMENT_REPLAY_SOURCE] = \
	    "CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'archive.invalid', RELAY_LOG_FILE = {file}, RELAY_LOG_POS = 4 FOR CHANNEL ''"

/* Binlog_snapshot_position advances when a commit has been acknowledged, and is in the engine. */
#define ARCHIVE_MARIADB                                                                                                    \
	[STATEMENT_REPLAY_IGNORE] = "SET GLOBAL replicate_wild_ignore_table = {name}",                                     \
	[STATEMENT_REPLAY_MODE] = "SET GLOBAL slave_parallel_mode = {value}",                                              \
	[STATEMENT_REPLAY_PERMIT] = PERMITS ", system_versioning_alter_history = KEEP",                                    \
	[STATEMENT_TABLE_UNLINKING] = FOREIGN_KEYS_DROP ")",                                                               \
	ARCHIVE_COMMON, [STATEMENT_ARCHIVE_COMMITTED] = "SHOW STATUS LIKE 'Binlog\\_snapshot\\_%'",                        \
	[STATEMENT_REPLAY_SOURCE] =                                                                                        \
	    "CHANGE MASTER TO MASTER_HOST = 'archive.invalid', MASTER_USE_GTID = no, MASTER_LOG_FILE = 'archive.000000', " \
	    "MASTER_LOG_POS = 4, RELAY_LOG_FILE = {file}, RELAY_LOG_POS = 4"
