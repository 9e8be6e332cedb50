/* dialect_archive.h - the statements of the dialect table for the archive, and for the scratch server that applies it. */
#ifndef SYSTOLE_CORE_DIALECT_DIALECT_ARCHIVE_H
#define SYSTOLE_CORE_DIALECT_DIALECT_ARCHIVE_H

#define ARCHIVE_COMMON                                                                                                                   \
	[STATEMENT_REPLAY_ENTER] = "DROP USER IF EXISTS {user}@'localhost';\nCREATE USER {user}@'localhost' IDENTIFIED BY {password};\n" \
				   "GRANT ALL ON *.* TO {user}@'localhost' WITH GRANT OPTION;\n",                                        \
	[STATEMENT_REPLAY_LEAVE] = "DROP USER {user}@'localhost'",                                                                       \
	[STATEMENT_REPLAY_TABLES] =                                                                                                      \
	    "SELECT CONCAT('`', REPLACE(table_schema, '`', '``'), '`.`', REPLACE(table_name, '`', '``'), '`') AS name "                  \
	    "FROM information_schema.tables WHERE table_type NOT LIKE '%VIEW' AND table_schema NOT IN ('information_schema', "           \
	    "'performance_schema') "                                                                                                     \
	    "AND IFNULL(engine, '') NOT IN ('FEDERATED', 'CONNECT', 'SPIDER')",                                                          \
	[STATEMENT_REPLAY_IDLE] = "SELECT IF(SUM(state LIKE '%has read all relay log%' OR state LIKE 'Waiting for an event from%' OR "   \
				  "state LIKE 'Waiting for work from%') = COUNT(*) AND MAX(state LIKE '%has read all relay log%'), 1, "  \
				  "NULL) AS found FROM information_schema.processlist WHERE user = 'system user'",                       \
	[STATEMENT_REPLAY_CHECK] = "CHECK TABLE {table:raw}"

/* No receiver is ever started: the host is named only because the applier needs a source. */
#define ARCHIVE_MYSQL_57                                                                                                       \
	ARCHIVE_COMMON,                                                                                                        \
	    [STATEMENT_REPLAY_SOURCE] =                                                                                        \
		"CHANGE MASTER TO MASTER_HOST = 'archive.invalid', RELAY_LOG_FILE = {file}, RELAY_LOG_POS = 4 FOR CHANNEL ''", \
	    [STATEMENT_REPLAY_ERROR] =                                                                                         \
		"SELECT MAX(NULLIF(last_error_message, '')) AS found FROM performance_schema.replication_applier_status_by_worker"

#define ARCHIVE_MYSQL_80            \
	[STATEMENT_REPLAY_SOURCE] = \
	    "CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'archive.invalid', RELAY_LOG_FILE = {file}, RELAY_LOG_POS = 4 FOR CHANNEL ''"

/* Binlog_snapshot_position advances when a commit has been acknowledged, and is in the engine. */
#define ARCHIVE_MARIADB                                                                                                                    \
	ARCHIVE_COMMON, [STATEMENT_ARCHIVE_COMMITTED] = "SHOW STATUS LIKE 'Binlog\\_snapshot\\_%'",                                        \
			[STATEMENT_REPLAY_SOURCE] =                                                                                        \
			    "CHANGE MASTER TO MASTER_HOST = 'archive.invalid', MASTER_USE_GTID = no, MASTER_LOG_FILE = 'archive.000000', " \
			    "MASTER_LOG_POS = 4, RELAY_LOG_FILE = {file}, RELAY_LOG_POS = 4"

#endif
