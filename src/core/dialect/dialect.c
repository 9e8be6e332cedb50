#include "core/dialect/dialect.h"

#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/dialect/dialect_adopt.h"
#include "core/dialect/dialect_archive.h"
#include "core/dialect/dialect_events.h"

/* Without those that are nobody's client: replication's own threads, the event scheduler, and we. */
#define SESSIONS_WITH(columns, others)                                                                                     \
	"SELECT id AS id, command <> 'Sleep' OR trx_id IS NOT NULL AS busy, time AS seconds" columns                       \
	" FROM information_schema.processlist LEFT JOIN information_schema.innodb_trx ON trx_mysql_thread_id = id " others \
	"WHERE id <> CONNECTION_ID() AND user NOT IN ('system user', 'event_scheduler', '') "                              \
	"AND command NOT IN ('Binlog Dump', 'Binlog Dump GTID', 'Daemon', 'Slave_worker', 'Slave_IO', 'Slave_SQL')"
#define SESSIONS SESSIONS_WITH("", "")

#define ROW_WAITERS                                       \
	SESSIONS_WITH(", user AS user, host AS host", "") \
	" AND trx_state = 'LOCK WAIT' AND NOT EXISTS (SELECT 1 FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%')"

/* Who holds a lock this server does not say: any client may. */
#define HOLDERS                                                                                                                   \
	SESSIONS_WITH(", user AS user, host AS host, awaited AS awaited",                                                         \
		      "JOIN (SELECT IF(trx_state = 'LOCK WAIT', '" AWAITS_A_ROW "', state) AS awaited FROM "                      \
		      "information_schema.processlist LEFT JOIN information_schema.innodb_trx ON trx_mysql_thread_id = id WHERE " \
		      "user = 'system user' AND (trx_state = 'LOCK WAIT' OR state LIKE 'Waiting for% lock' OR "                   \
		      "state = 'Waiting for table flush') LIMIT 1) AS applier ")                                                  \
	" AND command <> 'Connect'"

/* Of metadata locks, which the global read lock is one of, and of row locks. */
#define MYSQL_HOLDER                                                                                                               \
	"SELECT h.processlist_id AS id, h.processlist_user AS user, h.processlist_host AS host, h.processlist_command <> 'Sleep' " \
	"AS busy, h.processlist_time AS seconds, a.processlist_state AS awaited FROM performance_schema.threads AS a "
#define MYSQL_HOLDERS                                                                                                                     \
	MYSQL_HOLDER "JOIN performance_schema.metadata_locks AS wanted ON wanted.owner_thread_id = a.thread_id AND "                      \
		     "wanted.lock_status = 'PENDING' JOIN performance_schema.metadata_locks AS held ON held.lock_status = 'GRANTED' AND " \
		     "held.object_type = wanted.object_type AND held.object_schema <=> wanted.object_schema AND held.object_name <=> "    \
		     "wanted.object_name JOIN performance_schema.threads AS h ON h.thread_id = held.owner_thread_id WHERE " MYSQL_APPLIER \
		     " UNION " MYSQL_HOLDER "JOIN performance_schema.data_lock_waits ON requesting_thread_id = a.thread_id JOIN "         \
		     "performance_schema.threads AS h ON h.thread_id = blocking_thread_id WHERE " MYSQL_APPLIER
#define MYSQL_LOCKERS                                                                                                                   \
	"SELECT processlist_id AS id, processlist_user AS user, processlist_host AS host, processlist_command <> 'Sleep' AS busy, "     \
	"processlist_time AS seconds FROM performance_schema.threads WHERE processlist_id <> CONNECTION_ID() AND thread_id IN (SELECT " \
	"owner_thread_id FROM performance_schema.metadata_locks WHERE object_type IN ('GLOBAL', 'COMMIT') AND lock_status = 'GRANTED' " \
	"AND lock_duration = 'EXPLICIT')"
/* A worker that applies a statement shows the name of the user who gave it. */
#define MYSQL_APPLIER                                                                                            \
	"a.name REGEXP '^thread/sql/(replica|slave)_' AND h.name NOT REGEXP '^thread/sql/(replica|slave)_' AND " \
	"h.processlist_user NOT IN ('system user', 'event_scheduler', '') AND h.processlist_id <> CONNECTION_ID()"

/* What no client's write waits for in vain on a server that is well: its commit, a lock that stands before all commits, room on the disk. A server
 * ends those who wait for a lock as soon as their clients have gone, and others come: each may wait for a moment only. `lasts` is less than
 * one write of a slow disk, or monitors would often see nobody wait there. */
#define AWAITS(command, lasts, state)                                                                   \
	"(" command " IN ('Query', 'Execute') AND ((" state " LIKE '%commit%' AND " lasts ") OR " state \
	" IN ('Waiting for global read lock', 'Waiting for backup lock', 'Waiting for someone to free space')))"
#define DUMPS "command IN ('Binlog Dump', 'Binlog Dump GTID')"
#define WATCH(lasts)                                                                                                                   \
	"SELECT id AS id, user AS user, host AS host, IF(" DUMPS ", NULL, state) AS awaited, time AS seconds FROM information_schema." \
	"processlist WHERE " DUMPS " OR " AWAITS("command", lasts, "state")
/* Whose such a lock is, this server does not say: one that waits for none, and has done nothing new since the others began to wait. */
#define LOCKERS                                                                                                                         \
	"SELECT id AS id, user AS user, host AS host, command <> 'Sleep' AS busy, time AS seconds FROM information_schema.processlist " \
	"WHERE "                                                                                                                        \
	"id <> CONNECTION_ID() AND command IN ('Sleep', 'Query', 'Execute') AND time >= {seconds:raw} AND NOT " AWAITS(                 \
	    "command", "time >= 1", "IFNULL(state, '')")

/* #mysql50#: how MariaDB shows a directory that is no schema, such as lost+found. */
#define OWN_SCHEMAS "('mysql', 'information_schema', 'performance_schema', 'sys', 'systole') AND schema_name NOT LIKE '#mysql50#%'"

/* Held by a node that asks this server's node for a copy; it needs no privilege, and is gone with the session. */
#define COPY_LOCK "'systole-copy'"

/* What the agent's statements mean, whatever the global settings are that a new session begins with, and init_connect. No privilege is needed
 * for any of them. A time in a list of sessions is the host's. */
#define SESSION                                                                                                                          \
	"SET NAMES utf8mb4, autocommit = 1, sql_mode = 'STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION', time_zone = 'SYSTEM', "             \
	"lock_wait_timeout = 1, wait_timeout = 28800, sql_select_limit = 18446744073709551615, sql_big_selects = 1, sql_safe_updates = " \
	"0, "

/* What an option file may not contradict, and somebody may have set since. By the names that all versions know: a peer may be of another one. */
#define LAWS                                                                                                               \
	"@@GLOBAL.sync_binlog AS sync_binlog, @@GLOBAL.innodb_flush_log_at_trx_commit AS innodb_flush_log_at_trx_commit, " \
	"@@GLOBAL.slave_exec_mode AS slave_exec_mode, @@GLOBAL.slave_skip_errors AS slave_skip_errors, "                   \
	"IF(@@GLOBAL.skip_networking, '" NO_NETWORK "', @@GLOBAL.bind_address) AS bind_address, "

/* How many there are. And what has gone on for seconds and would be undone, or keeps others waiting: large transactions, schema changes, locks. */
#define SESSION_STATEMENTS                                                                                                                 \
	[STATEMENT_ROW_WAITERS] = ROW_WAITERS,                                                                                             \
	[STATEMENT_CONNECTIONS] = "SELECT @@GLOBAL.max_connections AS most, COUNT(*) AS taken FROM information_schema.processlist",        \
	[STATEMENT_OBSTACLE] =                                                                                                             \
	    "SELECT CONCAT('session ', id, what, ', for ', seconds, ' s') AS obstacle FROM (SELECT trx_mysql_thread_id AS id, "            \
	    "TIMESTAMPDIFF(SECOND, trx_started, NOW()) AS seconds, 5 AS enough, "                                                          \
	    "CONCAT(' has an open transaction (changed rows: ', trx_rows_modified, ')') AS what FROM information_schema.innodb_trx WHERE " \
	    "trx_mysql_thread_id > 0 AND trx_rows_modified > 0 UNION ALL SELECT id, time, 5, CONCAT(' is in the middle of ', "             \
	    "UPPER(SUBSTRING_INDEX(info, ' ', 1))) FROM information_schema.processlist WHERE command = 'Query' AND info REGEXP "           \
	    "'^(alter|create|drop|rename|truncate|optimize|repair|load) ' UNION ALL SELECT id, time, 1, CONCAT(': ', state) FROM "         \
	    "information_schema.processlist WHERE command = 'Query' AND state LIKE 'Waiting for% lock') AS found WHERE seconds >= enough " \
	    "ORDER BY seconds DESC LIMIT 1"

/* The next events go into a new file. LOCAL: not written to the binary log itself. */
#define ROTATE_STATEMENT [STATEMENT_ROTATE_BINLOG] = "FLUSH LOCAL BINARY LOGS"

#define MARK_INSERT "INSERT INTO systole.mark (epoch, node, reason) "
#define MARK_VALUES "VALUES ({epoch:raw}, {node}, {reason})"

#define DRILL_STATEMENTS                                                                                               \
	[STATEMENT_DRILL_TABLE] =                                                                                      \
	    "CREATE TABLE IF NOT EXISTS systole.drill (drill BIGINT UNSIGNED NOT NULL, number INT UNSIGNED NOT NULL, " \
	    "PRIMARY KEY (drill, number)) ENGINE=InnoDB",                                                              \
	[STATEMENT_DRILL_GRANT] = "GRANT INSERT, DELETE ON systole.drill TO {user}@'%'",                               \
	[STATEMENT_DRILL_FORGET] = "DELETE FROM systole.drill WHERE drill > 0",                                        \
	[STATEMENT_DRILL_PROBE] = "INSERT INTO systole.drill VALUES ({drill:raw}, {number:raw})",                      \
	[STATEMENT_DRILL_PROBES] = "SELECT number AS number FROM systole.drill WHERE drill = {drill:raw} ORDER BY number"

/* The table of marks, the same everywhere. Its schema is named after us and holds nothing of anybody else's. */
#define MARK_STATEMENTS                                                                                                          \
	[STATEMENT_DATA_EPOCH] = "SELECT MAX(epoch) AS epoch FROM systole.mark", [STATEMENT_MARK] = MARK_INSERT MARK_VALUES,     \
	[STATEMENT_MARK_SCHEMA] = "CREATE DATABASE IF NOT EXISTS systole",                                                       \
	[STATEMENT_MARK_TABLE] = "CREATE TABLE IF NOT EXISTS systole.mark (id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT, epoch "   \
				 "BIGINT UNSIGNED NOT NULL, node VARCHAR(255) NOT NULL, reason VARCHAR(255) NOT NULL, at "       \
				 "TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY (id), KEY (epoch)) ENGINE=InnoDB",   \
	[STATEMENT_MARKS] = "SELECT epoch AS epoch, node AS node, reason AS reason, UNIX_TIMESTAMP(at) AS at FROM systole.mark " \
			    "ORDER BY id DESC LIMIT 5000",                                                                       \
	[STATEMENT_IDENTITY] = "SELECT (SELECT reason FROM systole.mark WHERE epoch = 0 ORDER BY id DESC LIMIT 1) AS written, "  \
			       "(SELECT LEFT(SHA2(CONCAT_WS(' ', epoch, node, UNIX_TIMESTAMP(at)), 256), 16) FROM systole.mark " \
			       "ORDER BY id LIMIT 1) AS derived",                                                                \
	DRILL_STATEMENTS

/* What keeps a server from purging its binary logs; the lists of their files, and of those of its relay log. kept_s: 0 is for ever. */
#define EXPIRY_STATEMENTS(variable, kept_s)                                                                                      \
	[STATEMENT_BINLOG_EXPIRY] =                                                                                              \
	    "SELECT @@GLOBAL." variable                                                                                          \
	    " AS expiry, @@GLOBAL.log_bin_index AS list, @@GLOBAL.relay_log_index AS relay_list, @@GLOBAL.datadir AS directory", \
	[STATEMENT_SET_BINLOG_EXPIRY] = "SET GLOBAL " variable " = {value:raw}",                                                 \
	[STATEMENT_PURGE_BINLOGS] =                                                                                              \
	    "PURGE BINARY LOGS BEFORE IF(" kept_s " > 0, NOW() - INTERVAL (" kept_s ") SECOND, FROM_UNIXTIME(86400))"
#define KEPT_DAYS "@@GLOBAL.expire_logs_days * 86400"
#define KEPT_SECONDS "@@GLOBAL.binlog_expire_logs_seconds"

/* How long a group of commits waits for others before it is written. unlimited: a count that does not end that sooner. */
#define GROUP_STATEMENTS(delay, count, unlimited)                                                          \
	[STATEMENT_GROUP_WAIT] = "SELECT @@GLOBAL." delay " AS delay, @@GLOBAL." count " AS count",        \
	[STATEMENT_SET_GROUP_WAIT] = "SET GLOBAL " delay " = {delay:raw}, GLOBAL " count " = {count:raw}", \
	[STATEMENT_SLOW_COMMITS] = "SET GLOBAL " delay " = {delay:raw}, GLOBAL " count " = " unlimited

/* How a copy of files is asked for. The session is asked all the time; one whose node has died would be there for hours. */
#define COPY_STATEMENTS                                                                                                 \
	[STATEMENT_COPY_SESSION] = "SET SESSION wait_timeout = 10",                                                     \
	[STATEMENT_COPY_LOCK] = "SELECT GET_LOCK(" COPY_LOCK ", 0) AND GET_LOCK({attempt}, 0) AS taken",                \
	[STATEMENT_COPY_HOLDERS] =                                                                                      \
	    "SELECT id AS id, user AS user FROM information_schema.processlist WHERE id = IS_USED_LOCK(" COPY_LOCK ")", \
	[STATEMENT_COPY_ORDER] = "SELECT IS_USED_LOCK({attempt}) AS lives",                                             \
	[STATEMENT_TURN] = "SELECT GET_LOCK('systole-turn', 0) AS taken"

/* What a copy would lose: tables, by name. The server's own tables of logs are each node's, and what stands in memory or elsewhere is no part of
 * the data. */
#define LOST_TABLES(what) "GROUP_CONCAT(" what " ORDER BY 1 SEPARATOR ', ') AS lost"
#define MYSQL_CLONE_LOSES                                                                                                                 \
	"SELECT " LOST_TABLES(                                                                                                            \
	    "IF(table_schema = 'mysql' AND table_name IN ('general_log', 'slow_log'), NULL, CONCAT(table_schema, '.', table_name, ' (', " \
	    "engine, ')'))") " FROM information_schema.tables WHERE engine NOT IN ('InnoDB', 'MEMORY', 'BLACKHOLE', 'FEDERATED', "        \
			     "'MRG_MYISAM', 'PERFORMANCE_SCHEMA')"
/* CLONE brings them; with files their place here would be that of older ones. */
#define MYSQL_FILES_LOSE                                                                                        \
	"SELECT " LOST_TABLES("file_name") " FROM information_schema.files WHERE file_type = 'TABLESPACE' AND " \
					   "file_name LIKE '/%' AND tablespace_name <> 'innodb_system'"
/* Keeps MariaDB from opening MEMORY tables for create_options: the first opening after a restart writes a GTID, which would be errant on the
 * donor and in its copy. Only a condition on the names is evaluated before a table is opened. */
#define TABLE_KEY "HEX(CONCAT(table_schema, '/', table_name, '/'))"
#define AND_NOT_IN_MEMORY                                                                                                         \
	" AND NOT FIND_IN_SET(" TABLE_KEY ", (SELECT IFNULL(GROUP_CONCAT(" TABLE_KEY "), '') FROM information_schema.tables WHERE " \
	"engine = 'MEMORY' AND table_schema <> 'information_schema'))"
/* InnoDB's are taken in from there, see copy_make(). */
#define MARIADB_FILES_LOSE                                                                                                               \
	"SELECT " LOST_TABLES(                                                                                                           \
	    "CONCAT(table_schema, '.', table_name, ' (Aria with a DATA DIRECTORY)')") " FROM "                                           \
										      "information_schema.tables WHERE engine = 'Aria' " \
										      "AND create_options LIKE '%DIRECTORY=%'"
/* Of versions that are told apart by their transactions the history cannot be dumped at all. */
#define MARIADB_DUMP_LOSES                                                                                                     \
	"SELECT " LOST_TABLES("CONCAT(table_schema, '.', table_name, IF(create_options LIKE '%DIRECTORY=%', ' (DATA "          \
			      "DIRECTORY)', ' (history)'))") " "                                                               \
							     "FROM information_schema.tables AS t WHERE (create_options LIKE " \
							     "'%DIRECTORY=%' OR (table_type = 'SYSTEM VERSIONED' AND "         \
							     "({history:raw} = 0 OR EXISTS (SELECT 1 FROM "                    \
							     "information_schema.columns AS c WHERE c.table_schema = "         \
							     "t.table_schema AND "                                             \
							     "c.table_name = t.table_name AND c.generation_expression = 'ROW " \
							     "START' AND c.data_type = 'bigint'))))"

/* A view shows no columns when it is invalid, or calls a function that this account may not execute. */
#define DUMP_STATEMENTS                                                                                                               \
	[STATEMENT_DUMP_UNREADABLE] =                                                                                                 \
	    "SELECT GROUP_CONCAT(table_schema, '.', table_name ORDER BY table_schema, table_name SEPARATOR ', ') AS lost FROM "       \
	    "information_schema.views WHERE table_schema <> 'sys' AND (table_schema, table_name) NOT IN (SELECT table_schema, "       \
	    "table_name FROM information_schema.columns WHERE table_schema <> 'sys')",                                                \
	[STATEMENT_XA_PREPARED] = "XA RECOVER",                                                                                       \
	[STATEMENT_XA_ENDED] = "SHOW GLOBAL STATUS WHERE variable_name IN ('Com_xa_commit', 'Com_xa_rollback')",                      \
	[STATEMENT_SCHEMAS_MADE] = "SHOW GLOBAL STATUS LIKE 'Com\\_create\\_db'"

#define MASTER_TLS "MASTER_SSL = {tls:raw}, MASTER_SSL_CA = {ca}, MASTER_SSL_VERIFY_SERVER_CERT = {verify:raw}"

/* By InnoDB's statistics, for which no table is opened and no privilege on it is needed. */
#define KEYLESS                                                                                                      \
	"SELECT GROUP_CONCAT(database_name, '.', table_name ORDER BY stat_value DESC SEPARATOR ', ') AS found FROM " \
	"mysql.innodb_index_stats WHERE index_name = 'GEN_CLUST_INDEX' AND stat_name = 'n_diff_pfx01' AND stat_value >= 10000"
/* MySQL would take all channels, or refuse. */
#define OURS " FOR CHANNEL ''"
#define KEEP_ACCOUNT "ALTER USER {user}@{host} ACCOUNT UNLOCK PASSWORD EXPIRE NEVER"
#define PLUGIN_MISSING(name) \
	"NOT EXISTS (SELECT 1 FROM information_schema.plugins WHERE plugin_name = '" name "' AND plugin_status = 'ACTIVE')"

/* The columns of STATEMENT_REPLICA_STATUS, and what else rows have in common. */
#define MYSQL_57_COLUMNS                                                                                                              \
	.receiver_running = "Slave_IO_Running", .applier_running = "Slave_SQL_Running", .receiver_errno = "Last_IO_Errno",            \
	.receiver_error = "Last_IO_Error", .applier_errno = "Last_SQL_Errno", .applier_error = "Last_SQL_Error",                      \
	.source_host = "Master_Host", .source_port = "Master_Port", .received = "Retrieved_Gtid_Set", .lag = "Seconds_Behind_Master", \
	.delay = "SQL_Delay", .auto_position = "Auto_Position", .channel = "Channel_Name"

#define MYSQL_80_COLUMNS                                                                                                              \
	.receiver_running = "Replica_IO_Running", .applier_running = "Replica_SQL_Running", .receiver_errno = "Last_IO_Errno",        \
	.receiver_error = "Last_IO_Error", .applier_errno = "Last_SQL_Errno", .applier_error = "Last_SQL_Error",                      \
	.source_host = "Source_Host", .source_port = "Source_Port", .received = "Retrieved_Gtid_Set", .lag = "Seconds_Behind_Source", \
	.delay = "SQL_Delay", .auto_position = "Auto_Position", .channel = "Channel_Name", .has_clone = true, .says_source = true

#define MARIADB_COLUMNS                                                                                                         \
	.receiver_running = "Slave_IO_Running", .applier_running = "Slave_SQL_Running", .receiver_errno = "Last_IO_Errno",      \
	.receiver_error = "Last_IO_Error", .applier_errno = "Last_SQL_Errno", .applier_error = "Last_SQL_Error",                \
	.source_host = "Master_Host", .source_port = "Master_Port", .received = "Gtid_IO_Pos", .lag = "Seconds_Behind_Master",  \
	.delay = "SQL_Delay", .auto_position = "Using_Gtid", .relay_file = "Relay_Log_File", .relay_position = "Relay_Log_Pos", \
	.channel = "Connection_name", .waits_for_one = true

/* MySQL 5.7.8 to 8.0.25: all of this is still valid in every 8.0, where the new words came one by one (8.0.22 SHOW REPLICA STATUS,
 * 8.0.23 CHANGE REPLICATION SOURCE, 8.0.26 the semi-sync plugins' names). */
static const struct dialect mysql_57 = {
    .name = "mysql-5.7",
    .from = {GTID_FLAVOUR_MYSQL, 5, 7, 8}, /* brought super_read_only */
    .statements =
	{
	    [STATEMENT_SESSION] = SESSION "tx_isolation = 'REPEATABLE-READ', tx_read_only = 0, max_execution_time = 0",
	    [STATEMENT_OBSERVE] =
		"SELECT @@GLOBAL.read_only AS read_only, @@GLOBAL.super_read_only AS super_read_only, @@GLOBAL.server_id AS server_id, "
		"@@GLOBAL.server_uuid AS server_uuid, @@GLOBAL.gtid_executed AS executed, @@GLOBAL.gtid_purged AS purged, "
		"@@GLOBAL.gtid_mode AS gtid_mode, @@GLOBAL.event_scheduler AS scheduler, " LAWS "@@GLOBAL.binlog_error_action AS binlog_error_action, IS_USED_LOCK(" COPY_LOCK
		") AS copy_wanted",
	    [STATEMENT_SEMISYNC] =
		"SELECT @@GLOBAL.rpl_semi_sync_master_enabled AS source_enabled, @@GLOBAL.rpl_semi_sync_slave_enabled AS replica_enabled, "
		"@@GLOBAL.rpl_semi_sync_master_wait_for_slave_count AS wait_count, @@GLOBAL.rpl_semi_sync_master_wait_point AS wait_point, "
		"@@GLOBAL.rpl_semi_sync_master_wait_no_slave AS wait_without, @@GLOBAL.rpl_semi_sync_master_timeout AS timeout",
	    [STATEMENT_SEMISYNC_STATUS] = "SHOW GLOBAL STATUS LIKE 'Rpl\\_semi\\_sync\\_%'",
	    [STATEMENT_COMMITTING] = "SELECT LENGTH(@@GLOBAL.gtid_owned) > 0 AS committing",
	    [STATEMENT_REPLICA_STATUS] = "SHOW SLAVE STATUS",
	    [STATEMENT_USER_DATA] =
		"SELECT schema_name AS name FROM information_schema.schemata WHERE schema_name NOT IN " OWN_SCHEMAS " LIMIT 1",
	    [STATEMENT_ACCOUNT_EXISTS] = "SELECT 1 AS found FROM mysql.user WHERE user = {user} LIMIT 1",
	    [STATEMENT_ANONYMOUS] = "SELECT host AS host FROM mysql.user WHERE user = '' AND host NOT IN ('localhost', '%') LIMIT 1",
	    [STATEMENT_SESSIONS] = SESSIONS,
	    [STATEMENT_HOLDERS] = HOLDERS,
	    [STATEMENT_DUMPS] = "SELECT id AS id, user AS user, host AS host FROM information_schema.processlist WHERE " DUMPS,
	    [STATEMENT_WATCH] = WATCH("time >= 1"),
	    [STATEMENT_LOCKERS] = LOCKERS,
	    [STATEMENT_KILL_SESSION] = "KILL {id:raw}",
	    [STATEMENT_SESSION_LIST] = "SHOW PROCESSLIST",
	    [STATEMENT_ENGINE] = "SHOW ENGINE INNODB STATUS",
	    [STATEMENT_CLOSE_WRITES] = "SET GLOBAL super_read_only = ON", /* sets read_only too */
	    [STATEMENT_OPEN_WRITES] = "SET GLOBAL read_only = OFF",	  /* clears both */
	    [STATEMENT_AGENT_WRITES] = "SET GLOBAL super_read_only = OFF",
	    [STATEMENT_NO_BINLOG] = "SET SESSION sql_log_bin = 0",
	    [STATEMENT_SEMISYNC_REPLICA] = "SET GLOBAL rpl_semi_sync_slave_enabled = {on:raw}",
	    [STATEMENT_SEMISYNC_WAIT] = "SET GLOBAL rpl_semi_sync_master_timeout = {timeout:raw}",
	    [STATEMENT_SEMISYNC_COUNT] = "SET GLOBAL rpl_semi_sync_master_wait_for_slave_count = {k:raw}",
	    [STATEMENT_SEMISYNC_POINT] =
		"SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC, GLOBAL rpl_semi_sync_master_wait_no_slave = ON",
	    [STATEMENT_SEMISYNC_SOURCE_ON] = "SET GLOBAL rpl_semi_sync_master_enabled = ON",
	    [STATEMENT_SEMISYNC_SOURCE_OFF] = "SET GLOBAL rpl_semi_sync_master_enabled = OFF",
	    [STATEMENT_SET_SOURCE] =
		"CHANGE MASTER TO MASTER_HOST = {host}, MASTER_PORT = {port:raw}, MASTER_USER = {user}, MASTER_PASSWORD = {password}, "
		"MASTER_AUTO_POSITION = 1, " MASTER_TLS ", MASTER_CONNECT_RETRY = 1, MASTER_RETRY_COUNT = 0, "
		"MASTER_HEARTBEAT_PERIOD = 2, MASTER_DELAY = {delay:raw}" OURS,
	    [STATEMENT_MOVE_SOURCE] = "CHANGE MASTER TO MASTER_HOST = {host}, MASTER_PORT = {port:raw}",
	    [STATEMENT_RESUME_REPLICATION] = "START SLAVE",
	    [STATEMENT_START_REPLICATION] = "START SLAVE" OURS,
	    [STATEMENT_STOP_RECEIVER] = "STOP SLAVE IO_THREAD",
	    [STATEMENT_START_APPLIER] = "START SLAVE SQL_THREAD" OURS,
	    [STATEMENT_CLOSE_GAPS] = "START SLAVE SQL_THREAD UNTIL SQL_AFTER_MTS_GAPS" OURS,
	    [STATEMENT_STOP_APPLIER] = "STOP SLAVE SQL_THREAD",
	    [STATEMENT_STOP_REPLICATION] = "STOP SLAVE",
	    [STATEMENT_APPLIER] = "SELECT processlist_id AS id FROM performance_schema.threads WHERE name IN ('thread/sql/slave_sql', "
				  "'thread/sql/replica_sql')",
	    [STATEMENT_FORGET_SOURCE] = "RESET SLAVE ALL" OURS,
	    [STATEMENT_RESET_BINLOG] = "RESET MASTER",
	    /* Of a server without binary logs. By it MySQL also knows from where it replicates. */
	    [STATEMENT_SET_BINLOG_STATE] = "SET GLOBAL gtid_purged = {set}",
	    [STATEMENT_DATA_SIZE] = "SELECT SUM(file_size) AS bytes FROM information_schema.innodb_sys_tablespaces",
	    [STATEMENT_FILES_LOSE] = MYSQL_FILES_LOSE,
	    [STATEMENT_DUMP_LOSES] = MYSQL_CLONE_LOSES " AND table_schema NOT IN ('mysql', 'information_schema')",
	    [STATEMENT_DUMP_LOCK] = "FLUSH TABLES WITH READ LOCK",
	    [STATEMENT_DUMP_UNLOCK] = "UNLOCK TABLES",
	    DUMP_STATEMENTS,
	    [STATEMENT_NOTE_POSITION] =
		"SELECT CONCAT('-\\t0\\t', REPLACE(@@GLOBAL.gtid_executed, '\\n', ''), '\\n') INTO DUMPFILE {file};\nSHUTDOWN;\n",
	    [STATEMENT_SECURE_ROOT] = "ALTER USER 'root'@'localhost' IDENTIFIED WITH auth_socket",
	    [STATEMENT_SET_VARIABLE] = "SET GLOBAL {name:raw} = {value:raw}",
	    /* MySQL 9.7 waits ten seconds for connected replicas when it shuts down, and they come back within one when they are cut. */
	    [STATEMENT_TURN_AWAY] = "SET GLOBAL offline_mode = ON",
	    EXPIRY_STATEMENTS("expire_logs_days", KEPT_DAYS),
	    GROUP_STATEMENTS("binlog_group_commit_sync_delay", "binlog_group_commit_sync_no_delay_count", "0"),
	    COPY_STATEMENTS,
	    ROTATE_STATEMENT,
	    MARK_STATEMENTS,
	    [STATEMENT_BY_ROWS] = "DO 0",
	    [STATEMENT_NOTE] = MARK_INSERT MARK_VALUES, /* super_read_only refuses it */
	    SESSION_STATEMENTS,
	    ADOPT_MYSQL_57,
	    EVENTS_MYSQL_57,
	    ARCHIVE_MYSQL_57,
	    [STATEMENT_STOP_CHANNELS] = "STOP SLAVE",
	    [STATEMENT_LOADERS] =
		"SELECT processlist_id AS id, processlist_user AS user FROM performance_schema.variables_by_thread JOIN "
		"performance_schema.threads USING (thread_id) WHERE variable_name = 'sql_log_bin' AND variable_value = 'OFF' AND "
		"processlist_command IN ('Query', 'Execute', 'Sleep') AND (processlist_command <> 'Sleep' OR processlist_time < 300)",
	    [STATEMENT_KEYLESS] = KEYLESS,
	    [STATEMENT_GRANTS] = "SHOW GRANTS",
	    [STATEMENT_ACCOUNTS_LAPSING] =
		"SELECT user AS user, host AS host FROM mysql.user WHERE user IN ({one}, {two}, {three}) AND user NOT IN ('', 'root') AND "
		"(account_locked = 'Y' OR IFNULL(password_lifetime, @@GLOBAL.default_password_lifetime) > 0)",
	    [STATEMENT_ACCOUNT_KEEP] = KEEP_ACCOUNT,
	    [STATEMENT_ACCOUNT_PASSWORD] = "ALTER USER {user}@{host} IDENTIFIED BY {password}",
	},
    MYSQL_57_COLUMNS,
    .expiry = "expire_logs_days",
    .expiry_unit_s = 86400,
};

/* Binary logs expire by the second, and after 30 days where nothing is said. */
static const struct dialect mysql_8011 = {
    .name = "mysql-8.0.11",
    .from = {GTID_FLAVOUR_MYSQL, 8, 0, 11},
    .base = &mysql_57,
    .statements =
	{
	    [STATEMENT_SESSION] = SESSION "transaction_isolation = 'REPEATABLE-READ', transaction_read_only = 0, max_execution_time = 0",
	    [STATEMENT_DATA_SIZE] = "SELECT SUM(file_size) AS bytes FROM information_schema.innodb_tablespaces",
	    [STATEMENT_HOLDERS] = MYSQL_HOLDERS,
	    [STATEMENT_LOCKERS] = MYSQL_LOCKERS,
	    ADOPT_MYSQL_8011,
	    [STATEMENT_APPLYING] = "SELECT COUNT(*) AS applying FROM performance_schema.replication_applier_status_by_worker WHERE "
				   "applying_transaction <> ''",
	    [STATEMENT_SWAP_GROUP_WAIT] = "SET GLOBAL binlog_group_commit_sync_delay = IF(@@GLOBAL.binlog_group_commit_sync_delay = "
					  "{value:raw}, {delay:raw}, @@GLOBAL.binlog_group_commit_sync_delay)",
	    /* GET_MASTER_PUBLIC_KEY: accounts have caching_sha2_password, which without TLS asks for it. */
	    [STATEMENT_SET_SOURCE] =
		"CHANGE MASTER TO MASTER_HOST = {host}, MASTER_PORT = {port:raw}, MASTER_USER = {user}, MASTER_PASSWORD = {password}, "
		"MASTER_AUTO_POSITION = 1, " MASTER_TLS ", GET_MASTER_PUBLIC_KEY = 1, MASTER_CONNECT_RETRY = 1, "
		"MASTER_RETRY_COUNT = 0, MASTER_HEARTBEAT_PERIOD = 2, MASTER_DELAY = {delay:raw}" OURS,
	    [STATEMENT_RELOAD_TLS] = "ALTER INSTANCE RELOAD TLS", /* refused before 8.0.16 */
	    EXPIRY_STATEMENTS("binlog_expire_logs_seconds", KEPT_SECONDS),
	},
    MYSQL_57_COLUMNS,
    .expiry = "binlog_expire_logs_seconds",
    .expiry_unit_s = 1,
    .expiry_default_s = 2592000,
};

/* What belongs to the receiver alone, and may be set while the applier runs. */
#define MYSQL_80_RECEIVER                                                                                       \
	"CHANGE REPLICATION SOURCE TO SOURCE_HOST = {host}, SOURCE_PORT = {port:raw}, SOURCE_SSL = {tls:raw}, " \
	"SOURCE_SSL_CA = {ca}, SOURCE_SSL_VERIFY_SERVER_CERT = {verify:raw}, "                                  \
	"GET_SOURCE_PUBLIC_KEY = 1, SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 0, SOURCE_HEARTBEAT_PERIOD = 2"

/* Milliseconds are in the statement's own row, where the administrator has not switched those off. */
#define MYSQL_LASTS                                                                                                                \
	"(t.processlist_time >= 1 OR EXISTS (SELECT 1 FROM performance_schema.events_statements_current AS s WHERE s.thread_id = " \
	"t.thread_id AND s.end_event_id IS NULL AND s.timer_wait >= 150000000000))"
#define MYSQL_IS_DUMP "t.processlist_command IN ('Binlog Dump', 'Binlog Dump GTID')"
#define MYSQL_DUMPS(columns)                                                                                                 \
	"SELECT t.processlist_id AS id, t.processlist_user AS user, t.processlist_host AS host, (SELECT COUNT(*) FROM "      \
	"performance_schema.user_variables_by_thread AS v WHERE v.thread_id = t.thread_id AND v.variable_name IN "           \
	"('rpl_semi_sync_replica', 'rpl_semi_sync_slave')) AS acknowledges" columns " FROM performance_schema.threads AS t " \
	"WHERE "

static const struct dialect mysql_80 = {
    .name = "mysql-8.0",
    .from = {GTID_FLAVOUR_MYSQL, 8, 0, 26},
    .base = &mysql_8011,
    .statements =
	{
	    [STATEMENT_SEMISYNC] = "SELECT @@GLOBAL.rpl_semi_sync_source_enabled AS source_enabled, @@GLOBAL.rpl_semi_sync_replica_enabled "
				   "AS replica_enabled, "
				   "@@GLOBAL.rpl_semi_sync_source_wait_for_replica_count AS wait_count, "
				   "@@GLOBAL.rpl_semi_sync_source_wait_point AS wait_point, "
				   "@@GLOBAL.rpl_semi_sync_source_wait_no_replica AS wait_without, "
				   "@@GLOBAL.rpl_semi_sync_source_timeout AS timeout",
	    [STATEMENT_REPLICA_STATUS] = "SHOW REPLICA STATUS",
	    [STATEMENT_SESSIONS] =
		"SELECT processlist_id AS id, processlist_command <> 'Sleep' OR trx_id IS NOT NULL AS busy, processlist_time AS seconds "
		"FROM performance_schema.threads "
		"LEFT JOIN information_schema.innodb_trx ON trx_mysql_thread_id = processlist_id WHERE type = 'FOREGROUND' AND "
		"processlist_id <> CONNECTION_ID() AND processlist_user IS NOT NULL AND processlist_command NOT IN ('Binlog Dump', 'Binlog "
		"Dump GTID', 'Daemon') AND SUBSTRING_INDEX(name, '_', 1) NOT IN ('thread/sql/replica', 'thread/sql/slave')",
	    /* A replica that will acknowledge says so in a variable of its session. */
	    [STATEMENT_DUMPS] = MYSQL_DUMPS("") MYSQL_IS_DUMP,
	    [STATEMENT_WATCH] = MYSQL_DUMPS(", IF(" MYSQL_IS_DUMP ", NULL, t.processlist_state) AS awaited, t.processlist_time AS seconds")
		MYSQL_IS_DUMP " OR " AWAITS("t.processlist_command", MYSQL_LASTS, "t.processlist_state"),
	    [STATEMENT_SEMISYNC_REPLICA] = "SET GLOBAL rpl_semi_sync_replica_enabled = {on:raw}",
	    [STATEMENT_SEMISYNC_WAIT] = "SET GLOBAL rpl_semi_sync_source_timeout = {timeout:raw}",
	    [STATEMENT_SEMISYNC_COUNT] = "SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = {k:raw}",
	    [STATEMENT_SEMISYNC_POINT] =
		"SET GLOBAL rpl_semi_sync_source_wait_point = AFTER_SYNC, GLOBAL rpl_semi_sync_source_wait_no_replica = ON",
	    [STATEMENT_SEMISYNC_SOURCE_ON] = "SET GLOBAL rpl_semi_sync_source_enabled = ON",
	    [STATEMENT_SEMISYNC_SOURCE_OFF] = "SET GLOBAL rpl_semi_sync_source_enabled = OFF",
	    /* The account is given at START, so nothing of it is kept in the server's tables; GET_SOURCE_PUBLIC_KEY serves caching_sha2
		 * without TLS. RETRY_COUNT 0 is for ever. */
	    [STATEMENT_SET_SOURCE] = MYSQL_80_RECEIVER ", SOURCE_AUTO_POSITION = 1, SOURCE_DELAY = {delay:raw}" OURS,
	    [STATEMENT_SET_RECEIVER] = MYSQL_80_RECEIVER OURS,
	    [STATEMENT_START_RECEIVER] = "START REPLICA IO_THREAD USER = {user} PASSWORD = {password}" OURS,
	    [STATEMENT_MOVE_SOURCE] = "CHANGE REPLICATION SOURCE TO SOURCE_HOST = {host}, SOURCE_PORT = {port:raw}",
	    [STATEMENT_RESUME_REPLICATION] = "START REPLICA",
	    [STATEMENT_START_REPLICATION] = "START REPLICA USER = {user} PASSWORD = {password}" OURS,
	    [STATEMENT_STOP_RECEIVER] = "STOP REPLICA IO_THREAD",
	    [STATEMENT_START_APPLIER] = "START REPLICA SQL_THREAD" OURS,
	    [STATEMENT_CLOSE_GAPS] = "START REPLICA SQL_THREAD UNTIL SQL_AFTER_MTS_GAPS" OURS,
	    [STATEMENT_STOP_APPLIER] = "STOP REPLICA SQL_THREAD",
	    [STATEMENT_STOP_REPLICATION] = "STOP REPLICA",
	    [STATEMENT_FORGET_SOURCE] = "RESET REPLICA ALL" OURS,
	    [STATEMENT_CLONE_DONOR] = "SET GLOBAL clone_valid_donor_list = {donor}",
	    /* Each is for one of the two sides, of which only this one is asked. */
	    [STATEMENT_CLONE_RATE] = "SET GLOBAL clone_max_data_bandwidth = {rate:raw}, GLOBAL clone_max_network_bandwidth = {rate:raw}",
	    [STATEMENT_CLONE] = "CLONE INSTANCE FROM {user}@{host}:{port:raw} IDENTIFIED BY {password} {tls:raw}",
	    [STATEMENT_CLONE_BESIDE] =
		"CLONE INSTANCE FROM {user}@{host}:{port:raw} IDENTIFIED BY {password} DATA DIRECTORY = {directory} {tls:raw}",
	    [STATEMENT_CLONE_LOSES] = MYSQL_CLONE_LOSES,
	    [STATEMENT_CLONE_PROGRESS] =
		"SELECT FLOOR(100 * SUM(data) / GREATEST(SUM(estimate), 1)) AS percent FROM performance_schema.clone_progress",
	    ADOPT_MYSQL_80,
	    EVENTS_MYSQL_80,
	    ARCHIVE_MYSQL_80,
	    [STATEMENT_STOP_CHANNELS] = "STOP REPLICA",
	    [STATEMENT_CLONE_MISSING] = "SELECT IF(" PLUGIN_MISSING("clone") ", 'mysql_clone.so', NULL) AS found",
	},
    MYSQL_80_COLUMNS,
    .expiry = "binlog_expire_logs_seconds",
    .expiry_unit_s = 1,
    .expiry_default_s = 2592000,
};

/* A switch of its own for the expiry. */
static const struct dialect mysql_8029 = {
    .name = "mysql-8.0.29",
    .from = {GTID_FLAVOUR_MYSQL, 8, 0, 29},
    .base = &mysql_80,
    .statements =
	{
	    EXPIRY_STATEMENTS("binlog_expire_logs_auto_purge", KEPT_SECONDS),
	},
    MYSQL_80_COLUMNS,
    .expiry = "binlog_expire_logs_auto_purge",
    .expiry_default_s = 2592000,
};

/* 8.4 removed RESET MASTER (8.2 had brought the new words). */
static const struct dialect mysql_84 = {
    .name = "mysql-8.4",
    .from = {GTID_FLAVOUR_MYSQL, 8, 2, 0},
    .base = &mysql_8029,
    .statements =
	{
	    [STATEMENT_RESET_BINLOG] = "RESET BINARY LOGS AND GTIDS",
	    ADOPT_MYSQL_84,
	    EVENTS_MYSQL_84,
	},
    MYSQL_80_COLUMNS,
    .expiry = "binlog_expire_logs_auto_purge",
    .expiry_default_s = 2592000,
};

/* MariaDB 10.5 to 11.x. Semi-sync is built in; its wait point is AFTER_COMMIT unless set. */
static const struct dialect mariadb_105 = {
    .name = "mariadb-10.5",
    .from = {GTID_FLAVOUR_MARIADB, 10, 5, 9}, /* brought REPLICA MONITOR */
    .statements =
	{
	    [STATEMENT_SESSION] = SESSION "tx_isolation = 'REPEATABLE-READ', tx_read_only = 0, max_statement_time = 0",
	    /* MySQL logs its own words in the place of a password. */
	    [STATEMENT_UNLOGGED] = "SET SESSION sql_log_off = 1, slow_query_log = 0",
	    [STATEMENT_OBSERVE] =
		"SELECT @@GLOBAL.read_only AS read_only, @@GLOBAL.read_only AS super_read_only, @@GLOBAL.server_id AS server_id, "
		"@@GLOBAL.server_id AS server_uuid, CONCAT_WS(',', NULLIF(@@GLOBAL.gtid_binlog_state, ''), NULLIF(@@GLOBAL.gtid_slave_pos, "
		"'')) AS executed, "
		"'' AS purged, @@GLOBAL.gtid_domain_id AS domain, @@GLOBAL.event_scheduler AS scheduler, " LAWS
		"@@GLOBAL.replicate_events_marked_for_skip AS replicate_events_marked_for_skip, IS_USED_LOCK(" COPY_LOCK ") AS copy_wanted",
	    [STATEMENT_SEMISYNC] =
		"SELECT @@GLOBAL.rpl_semi_sync_master_enabled AS source_enabled, @@GLOBAL.rpl_semi_sync_slave_enabled AS replica_enabled, "
		"1 AS wait_count, @@GLOBAL.rpl_semi_sync_master_wait_point AS wait_point, "
		"@@GLOBAL.rpl_semi_sync_master_wait_no_slave AS wait_without, @@GLOBAL.rpl_semi_sync_master_timeout AS timeout",
	    [STATEMENT_SEMISYNC_STATUS] = "SHOW GLOBAL STATUS LIKE 'Rpl\\_semi\\_sync\\_%'",
	    [STATEMENT_LOGGED] = "SHOW GLOBAL STATUS LIKE 'Binlog\\_bytes\\_written'",
	    [STATEMENT_REPLICA_STATUS] = "SHOW ALL SLAVES STATUS",
	    [STATEMENT_USER_DATA] =
		"SELECT schema_name AS name FROM information_schema.schemata WHERE schema_name NOT IN " OWN_SCHEMAS " LIMIT 1",
	    [STATEMENT_ACCOUNT_EXISTS] = "SELECT 1 AS found FROM mysql.global_priv WHERE User = {user} LIMIT 1",
	    [STATEMENT_ANONYMOUS] =
		"SELECT Host AS host FROM mysql.global_priv WHERE User = '' AND Host NOT IN ('localhost', '%', '') LIMIT 1",
	    [STATEMENT_SESSIONS] = SESSIONS,
	    [STATEMENT_HOLDERS] = HOLDERS,
	    [STATEMENT_DUMPS] = "SELECT id AS id, user AS user, host AS host FROM information_schema.processlist WHERE " DUMPS,
	    [STATEMENT_WATCH] = WATCH("time_ms >= 150"),
	    [STATEMENT_LOCKERS] = LOCKERS,
	    /* HARD is MariaDB's default word for KILL, by which a session that waits for an acknowledgement would commit. */
	    [STATEMENT_KILL_SESSION] = "KILL SOFT {id:raw}",
	    [STATEMENT_SESSION_LIST] = "SHOW PROCESSLIST",
	    [STATEMENT_ENGINE] = "SHOW ENGINE INNODB STATUS",
	    [STATEMENT_CLOSE_WRITES] = "SET GLOBAL read_only = ON",
	    [STATEMENT_OPEN_WRITES] = "SET GLOBAL read_only = OFF",
	    [STATEMENT_AGENT_WRITES] = "DO 0", /* READ_ONLY ADMIN passes read_only */
	    [STATEMENT_NO_BINLOG] = "SET SESSION sql_log_bin = 0",
	    [STATEMENT_SEMISYNC_REPLICA] = "SET GLOBAL rpl_semi_sync_slave_enabled = {on:raw}",
	    [STATEMENT_SEMISYNC_WAIT] = "SET GLOBAL rpl_semi_sync_master_timeout = {timeout:raw}",
	    [STATEMENT_SEMISYNC_POINT] =
		"SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC, GLOBAL rpl_semi_sync_master_wait_no_slave = ON",
	    [STATEMENT_SEMISYNC_SOURCE_ON] = "SET GLOBAL rpl_semi_sync_master_enabled = ON",
	    [STATEMENT_SEMISYNC_SOURCE_OFF] = "SET GLOBAL rpl_semi_sync_master_enabled = OFF",
	    [STATEMENT_SET_SOURCE] =
		"CHANGE MASTER TO MASTER_HOST = {host}, MASTER_PORT = {port:raw}, MASTER_USER = {user}, MASTER_PASSWORD = {password}, "
		"MASTER_USE_GTID = slave_pos, " MASTER_TLS ", MASTER_CONNECT_RETRY = 1, MASTER_HEARTBEAT_PERIOD = 2, "
		"MASTER_DELAY = {delay:raw}",
	    [STATEMENT_RELOAD_TLS] = "FLUSH LOCAL SSL",
	    [STATEMENT_MOVE_SOURCE] = "CHANGE MASTER TO MASTER_HOST = {host}, MASTER_PORT = {port:raw}, MASTER_USE_GTID = slave_pos",
	    [STATEMENT_RESUME_REPLICATION] = "START SLAVE",
	    [STATEMENT_START_REPLICATION] = "START SLAVE",
	    [STATEMENT_STOP_RECEIVER] = "STOP SLAVE IO_THREAD",
	    [STATEMENT_STOP_APPLIER] = "STOP SLAVE SQL_THREAD",
	    [STATEMENT_START_APPLIER] = "START SLAVE SQL_THREAD",
	    [STATEMENT_RELAY_LIST] = "SELECT @@relay_log_index AS list, @@datadir AS directory",
	    /* By GTID, the first thread that starts drops the relay log. The next SET_SOURCE goes back to it.
	     * Several appliers compare the names of the source's log, and crash when there is none (10.11.19): so it gets one, of no file. */
	    [STATEMENT_RELAY_POSITION] = "CHANGE MASTER TO MASTER_USE_GTID = no, MASTER_LOG_FILE = 'received.000000', MASTER_LOG_POS = 4, "
					 "RELAY_LOG_FILE = {file}, RELAY_LOG_POS = {position:raw}",
	    [STATEMENT_STOP_REPLICATION] = "STOP SLAVE",
	    [STATEMENT_FORGET_SOURCE] = "RESET SLAVE ALL",
	    [STATEMENT_SET_POSITION] = "SET GLOBAL gtid_slave_pos = {set}",
	    [STATEMENT_COMMITTED] = "SELECT CONCAT_WS(',', NULLIF(@@GLOBAL.gtid_binlog_state, ''), NULLIF(@@GLOBAL.gtid_slave_pos, '')) "
				    "AS counted, @@GLOBAL.gtid_current_pos AS committed",
	    [STATEMENT_POSITION] = "SELECT @@GLOBAL.gtid_slave_pos AS position",
	    [STATEMENT_RESET_BINLOG] = "RESET MASTER",
	    [STATEMENT_DATA_SIZE] = "SELECT SUM(FILE_SIZE) AS bytes FROM information_schema.innodb_sys_tablespaces",
	    [STATEMENT_SET_BINLOG_STATE] = "SET GLOBAL gtid_binlog_state = {set}",
	    [STATEMENT_SET_VARIABLE] = "SET GLOBAL {name:raw} = {value:raw}",
	    [STATEMENT_FILES_LOSE] = MARIADB_FILES_LOSE AND_NOT_IN_MEMORY,
	    [STATEMENT_DUMP_LOSES] = MARIADB_DUMP_LOSES AND_NOT_IN_MEMORY,
	    DUMP_STATEMENTS,
	    [STATEMENT_PASSWORD_HASH] = "SELECT PASSWORD({password}) AS hash",
	    [STATEMENT_PASSWORD_POLICY] = "SELECT @@GLOBAL.strict_password_validation AS strict",
	    [STATEMENT_SET_PASSWORD_POLICY] = "SET GLOBAL strict_password_validation = {strict:raw}",
	    EXPIRY_STATEMENTS("expire_logs_days", KEPT_DAYS),
	    GROUP_STATEMENTS("binlog_commit_wait_usec", "binlog_commit_wait_count", "1000000"),
	    [STATEMENT_GATE_SESSION] = "SET SESSION wait_timeout = 2",
	    [STATEMENT_WAITS_CUT] = "SELECT variable_value AS waits FROM information_schema.global_status WHERE variable_name = "
				    "'BINLOG_GROUP_COMMIT_TRIGGER_LOCK_WAIT' AND GET_LOCK('systole-gate', 0)",
	    [STATEMENT_GATE_POST] = "LOCK TABLES systole.mark WRITE CONCURRENT",
	    [STATEMENT_GATE_SHUT] = "SET STATEMENT max_statement_time = {seconds:raw} FOR /* Systole slows writes: max_backlog */ "
				    "FLUSH TABLES WITH READ LOCK",
	    [STATEMENT_GATE_UNPOST] = "UNLOCK TABLES",
	    COPY_STATEMENTS,
	    [STATEMENT_COPY_WAITERS] = "SELECT COUNT(*) AS waiters FROM information_schema.processlist "
				       "WHERE state = 'Waiting for backup lock' AND time_ms >= {ms:raw}",
	    ROTATE_STATEMENT,
	    MARK_STATEMENTS,
	    /* READ_ONLY ADMIN passes read_only; and a replica that got the statement itself would look at its own. */
	    [STATEMENT_BY_ROWS] = "SET SESSION binlog_format = ROW",
	    [STATEMENT_NOTE] = MARK_INSERT "SELECT {epoch:raw}, {node}, {reason} FROM DUAL WHERE "
					   "CONCAT(@@GLOBAL.read_only) IN ('0', 'OFF')",
	    SESSION_STATEMENTS,
	    ADOPT_MARIADB,
	    EVENTS_MARIADB,
	    ARCHIVE_MARIADB,
	    [STATEMENT_STOP_CHANNELS] = "STOP ALL SLAVES",
	    [STATEMENT_SKIP_NUMBERS] = "SET SESSION gtid_seq_no = {number:raw}",
	    /* Earlier transactions wait for its lock on that table, whether it has the lock or is next in line. */
	    [STATEMENT_TANGLED] = "SELECT id AS id FROM information_schema.processlist WHERE command = 'Slave_worker' AND state IN ("
				  "'Waiting for prior transaction to commit', 'Waiting for table metadata lock') AND info LIKE "
				  "'%gtid_slave_pos%'",
	    [STATEMENT_KEYLESS] = KEYLESS,
	    [STATEMENT_UNGUARDED] = "SELECT IF(" PLUGIN_MISSING("systole_kill") ", @@GLOBAL.plugin_dir, NULL) AS found",
	    [STATEMENT_PASS_READ_ONLY] = MARIADB_REMOTE_WRITERS,
	    [STATEMENT_GRANTS] = "SHOW GRANTS",
	    [STATEMENT_ACCOUNTS_LAPSING] =
		"SELECT User AS user, Host AS host FROM mysql.global_priv WHERE User IN ({one}, {two}, {three}) AND User NOT IN ('', "
		"'root') AND (JSON_VALUE(Priv, '$.account_locked') IN ('1', 'true') OR IFNULL(NULLIF(JSON_VALUE(Priv, "
		"'$.password_lifetime'), '-1'), @@GLOBAL.default_password_lifetime) > 0)",
	    [STATEMENT_ACCOUNT_KEEP] = KEEP_ACCOUNT,
	    [STATEMENT_ACCOUNT_PASSWORD] = "ALTER USER {user}@{host} IDENTIFIED BY PASSWORD {hash}",
	    [STATEMENT_ADMITTED] = "DO 0",
	},
    MARIADB_COLUMNS,
    .expiry = "expire_logs_days",
    .expiry_unit_s = 86400,
};

/* Binary logs expire by the second; days, also parts of one, are another name for it. */
static const struct dialect mariadb_106 = {
    .name = "mariadb-10.6",
    .from = {GTID_FLAVOUR_MARIADB, 10, 6, 0},
    .base = &mariadb_105,
    .statements =
	{
	    EXPIRY_STATEMENTS("binlog_expire_logs_seconds", KEPT_SECONDS),
	},
    MARIADB_COLUMNS,
    .expiry = "binlog_expire_logs_seconds",
    .expiry_unit_s = 1,
};

/* The old names of transactions' variables are there, too, and are to go. */
static const struct dialect mariadb_114 = {
    .name = "mariadb-11.4",
    .from = {GTID_FLAVOUR_MARIADB, 11, 4, 0},
    .base = &mariadb_106,
    .statements =
	{
	    [STATEMENT_SESSION] = SESSION "transaction_isolation = 'REPEATABLE-READ', transaction_read_only = 0, max_statement_time = 0, "
					  "default_master_connection = ''", /* global from 13.0 on */
	},
    MARIADB_COLUMNS,
    .expiry = "binlog_expire_logs_seconds",
    .expiry_unit_s = 1,
    .purges_for_replicas = true,
};

/* Newest first: the first row that a version reaches is its own. */
static const struct dialect *const dialects[] = {&mysql_84, &mysql_8029,  &mysql_80,	&mysql_8011,
						 &mysql_57, &mariadb_114, &mariadb_106, &mariadb_105};

static bool version_reaches(const struct server_version *v, const struct server_version *from)
{
	if (v->flavour != from->flavour)
		return false;
	if (v->major != from->major)
		return v->major > from->major;
	if (v->minor != from->minor)
		return v->minor > from->minor;
	return v->patch >= from->patch;
}

const struct dialect *dialect_for(const struct server_version *version)
{
	for (size_t i = 0; i < ARRAY_LENGTH(dialects); i++)
		if (version_reaches(version, &dialects[i]->from))
			return dialects[i];
	return NULL;
}

const char *dialect_statement(const struct dialect *dialect, enum statement statement)
{
	for (; dialect; dialect = dialect->base)
		if (dialect->statements[statement])
			return dialect->statements[statement];
	return NULL;
}
