/* dialect_private.h - the rows of the dialect table, and the statements that MySQL and MariaDB have in common. */
#pragma once

#include "core/dialect/dialect.h"
#include "core/dialect/dialect_mark.h"

extern const struct dialect dialect_mysql_57, dialect_mysql_8011, dialect_mysql_80, dialect_mysql_8029, dialect_mysql_84;
extern const struct dialect dialect_mariadb_105, dialect_mariadb_106, dialect_mariadb_114;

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
		      "user = 'system user' AND (trx_state = 'LOCK WAIT' OR state REGEXP " LOCK_STATES ") LIMIT 1) AS applier ")  \
	" AND command <> 'Connect'"
#define LOCK_STATES "'^(Waiting.* lock|Waiting for table flush|User lock)$'"

#define ROW_QUEUE "SHOW STATUS LIKE 'Innodb_row_lock_current_waits'"
#define ROW_BLOCKERS(ids)                                                                                                         \
	"SELECT trx_mysql_thread_id AS id, 1 AS strong FROM information_schema.innodb_trx WHERE trx_lock_structs > 0 AND trx_id " \
	"IN (" ids ")"
#define WRITE_COUNTS                                                                                                          \
	"SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_insert', 'Com_insert_select', 'Com_replace', 'Com_replace_select', " \
	"'Com_update', 'Com_update_multi', 'Com_delete', 'Com_delete_multi', 'Com_rollback', 'Handler_rollback', 'Binlog_cache_use')"
#define PROBE(executed, read_only) \
	"SELECT @@GLOBAL.server_id AS server_id, " executed " AS executed, IF(@@GLOBAL." read_only ", '" read_only "', NULL) AS barring"

/* What no client's write waits for in vain on a server that is well: its commit, a lock that stands before all commits, room on the disk. A server
 * ends those who wait for a lock as soon as their clients have gone, and others come: each may wait for a moment only. `lasts` is less than
 * one write of a slow disk, or monitors would often see nobody wait there. */
#define AWAITS(command, lasts, state)                                                                   \
	"(" command " IN ('Query', 'Execute') AND ((" state " LIKE '%commit%' AND " lasts ") OR " state \
	" IN ('Waiting for global read lock', 'Waiting for backup lock', 'Waiting for someone to free space')))"
#define DUMPS "command IN ('Binlog Dump', 'Binlog Dump GTID')"
#define LASTS(command, seconds, state) \
	"(" command " IN ('Query', 'Execute', 'Bulk_execute', 'Prepare') AND (" seconds " >= 1 OR " state " LIKE 'User %' OR " \
	state " LIKE 'Waiting% lock' OR " state " = 'Waiting for table flush'))"
#define WATCH(lasts)                                                                                                        \
	"SELECT id AS id, user AS user, host AS host, IF(" DUMPS ", NULL, IF(" AWAITS("command", lasts, "state")            \
	", state, '')) AS awaited, time AS seconds FROM information_schema.processlist WHERE " DUMPS " OR "                 \
	AWAITS("command", lasts, "state") " OR " LASTS("command", "time", "state")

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
	"@@GLOBAL.sync_binlog = 1 AND @@GLOBAL.innodb_flush_log_at_trx_commit IN (1, 3) AS syncs_commits, "                \
	"@@GLOBAL.sync_relay_log = 1 AS syncs_each_event, "                                                                \
	"@@GLOBAL.slave_exec_mode AS slave_exec_mode, @@GLOBAL.slave_skip_errors AS slave_skip_errors, "                   \
	"IF(@@GLOBAL.skip_networking, '" NO_NETWORK "', @@GLOBAL.bind_address) AS bind_address, "

/* How many there are. And what has gone on for seconds and would be undone, or keeps others waiting: large transactions, schema changes, locks. */
#define SESSION_STATEMENTS                                                                                                                 \
	[STATEMENT_ROW_WAITERS] = ROW_WAITERS,                                                                                             \
	[STATEMENT_TRANSACTIONS] = "SELECT trx_mysql_thread_id AS id, TIMESTAMPDIFF(SECOND, trx_started, NOW()) AS seconds, "              \
	    "trx_state = 'LOCK WAIT' AS waits, trx_rows_modified AS changes FROM information_schema.innodb_trx",                           \
	[STATEMENT_ROW_BLOCKERS] = ROW_BLOCKERS("SELECT blocking_trx_id FROM information_schema.innodb_lock_waits"),                       \
	[STATEMENT_CLIENT_STATES] =                                                                                                        \
	    "SELECT SUBSTRING_INDEX(host, ':', -1) AS port, command <> 'Sleep' OR trx_id IS NOT NULL AS busy, " DUMPS " AS reader, "       \
	    "GREATEST(time, IFNULL(TIMESTAMPDIFF(SECOND, trx_started, NOW()), 0)) AS seconds FROM information_schema.processlist "         \
	    "LEFT JOIN information_schema.innodb_trx ON trx_mysql_thread_id = id",                                                         \
	[STATEMENT_APPLIED_NOW] = "SELECT LEFT(info, 1000) AS found FROM information_schema.processlist WHERE user = 'system user' AND "   \
				  "info IS NOT NULL ORDER BY state LIKE 'Waiting%', time DESC LIMIT 1",                                    \
	[STATEMENT_CONNECTIONS] = "SELECT @@GLOBAL.max_connections AS most, COUNT(*) AS taken FROM information_schema.processlist "        \
				  "WHERE user NOT IN ('system user', 'event_scheduler')",                                                  \
	[STATEMENT_ARRIVALS] = "SHOW GLOBAL STATUS LIKE 'Connections'",                                                                    \
	[STATEMENT_OBSTACLE] =                                                                                                             \
	    "SELECT CONCAT('session ', id, what, ', for ', seconds, ' s') AS obstacle FROM (SELECT trx_mysql_thread_id AS id, "            \
	    "TIMESTAMPDIFF(SECOND, trx_started, NOW()) AS seconds, 5 AS enough, "                                                          \
	    "CONCAT(' has an open transaction (changed rows: ', trx_rows_modified, ')') AS what FROM information_schema.innodb_trx WHERE " \
	    "trx_mysql_thread_id > 0 AND trx_rows_modified > 0 UNION ALL SELECT id, time, 5, CONCAT(' is in the middle of ', "             \
	    "UPPER(SUBSTRING_INDEX(info, ' ', 1))) FROM information_schema.processlist WHERE command = 'Query' AND info REGEXP "           \
	    "'^(alter|create|drop|rename|truncate|optimize|repair|load) ' UNION ALL SELECT id, time, 1, CONCAT(': ', state) FROM "         \
	    "information_schema.processlist WHERE command = 'Query' AND state LIKE 'Waiting for% lock' AND IFNULL(info, '') NOT LIKE '" \
	    COMPARE_MARK "%') AS found WHERE seconds >= enough ORDER BY seconds DESC LIMIT 1"

/* The next events go into a new file. LOCAL: not written to the binary log itself. */
#define OTHER_SESSIONS                                                                                                \
	"SELECT id AS id, user AS user, command AS command, time AS seconds, state AS state, LEFT(info, 64) AS info " \
	"FROM information_schema.processlist WHERE id <> CONNECTION_ID()"
#define ROTATE_STATEMENT [STATEMENT_ROTATE_BINLOG] = "FLUSH LOCAL BINARY LOGS"

#define MARK_INSERT "INSERT INTO systole.mark (epoch, node, reason) "
#define MARK_VALUES "VALUES ({epoch:raw}, {node}, {reason})"

#define DRILL_STATEMENTS                                                                                               \
	[STATEMENT_DRILL_TABLE] =                                                                                      \
	    "CREATE TABLE IF NOT EXISTS systole.drill (drill BIGINT UNSIGNED NOT NULL, number INT UNSIGNED NOT NULL, " \
	    "PRIMARY KEY (drill, number)) ENGINE=InnoDB",                                                              \
	[STATEMENT_DRILL_GRANT] = "GRANT INSERT, DELETE ON systole.drill TO {user}@'%'",                               \
	[STATEMENT_DRILL_FORGET] = "DELETE FROM systole.drill WHERE drill > 0",                                        \
	[STATEMENT_DRILL_WAIT] = "SELECT SLEEP(600) AS systole_drill",                                                 \
	[STATEMENT_DRILL_WAITER] = "SELECT SUBSTRING_INDEX(host, ':', -1) AS found FROM information_schema.processlist " \
				   "WHERE info LIKE 'SELECT SLEEP% systole_drill' ORDER BY id DESC",                   \
	[STATEMENT_DRILL_PROBE] = "INSERT INTO systole.drill VALUES ({drill:raw}, {number:raw})",                      \
	[STATEMENT_DRILL_PROBES] = "SELECT number AS number FROM systole.drill WHERE drill = {drill:raw} ORDER BY number"

/* The table of marks, the same everywhere. Its schema is named after us and holds nothing of anybody else's. */
#define MARK_STATEMENTS                                                                                                          \
	[STATEMENT_DATA_EPOCH] = "SELECT MAX(epoch) AS epoch FROM systole.mark", [STATEMENT_MARK] = MARK_INSERT MARK_VALUES,     \
	[STATEMENT_MARK_PROMOTION] = MARK_INSERT MARK_VALUES ", ({epoch:raw}, {node}, {second})",                                \
	[STATEMENT_MARKERS] = "SELECT id AS id, epoch AS epoch, reason AS reason, UNIX_TIMESTAMP(at) AS at FROM systole.mark "   \
			      "ORDER BY id DESC LIMIT 1000",                                                                     \
	[STATEMENT_SEE_WAITING] = "SET TRANSACTION ISOLATION LEVEL READ UNCOMMITTED",                                            \
	[STATEMENT_MARK_SCHEMA] = "CREATE DATABASE IF NOT EXISTS systole",                                                       \
	[STATEMENT_MARK_TABLE] = "CREATE TABLE IF NOT EXISTS systole.mark (id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT, epoch "   \
				 "BIGINT UNSIGNED NOT NULL, node VARCHAR(255) NOT NULL, reason VARCHAR(255) NOT NULL, at "       \
				 "TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY (id), KEY (epoch)) ENGINE=InnoDB",   \
	[STATEMENT_MARKS] = "SELECT epoch AS epoch, node AS node, reason AS reason, UNIX_TIMESTAMP(at) AS at FROM systole.mark " \
			    "ORDER BY id DESC LIMIT 100000",                                                                     \
	[STATEMENT_RELAY_EVENTS] = "SHOW RELAYLOG EVENTS IN {file} FROM {position:raw} LIMIT {count:raw}",                       \
	[STATEMENT_LOG_FROM] = "SHOW BINLOG EVENTS IN {file} FROM {position:raw} LIMIT 100",                                     \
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
#define COPY_STATEMENTS                                                                                                                    \
	[STATEMENT_COPY_SESSION] = "SET SESSION wait_timeout = 10",                                                                        \
	[STATEMENT_COPY_LOCK] = "SELECT GET_LOCK(" COPY_LOCK ", 0) AND GET_LOCK({attempt}, 0) AS taken",                                   \
	[STATEMENT_COPY_HOLDERS] =                                                                                                         \
	    "SELECT id AS id, user AS user FROM information_schema.processlist WHERE id = IS_USED_LOCK(" COPY_LOCK ")",                    \
	[STATEMENT_COPY_ORDER] = "SELECT IS_USED_LOCK({attempt}) AS lives",                                                                \
	[STATEMENT_STANDBY_LOCK] = "SELECT GET_LOCK('systole-standby', 0) AS taken",                                                       \
	[STATEMENT_STANDBY_HOLDER] = "SELECT user AS user FROM information_schema.processlist WHERE id = IS_USED_LOCK('systole-standby')", \
	[STATEMENT_PAGES_SESSION] = "SET SESSION wait_timeout = 28800",                                                                    \
	[STATEMENT_LOCK_TAKE] = "SELECT GET_LOCK({name}, 0) AS taken, CONNECTION_ID() AS session",                                         \
	[STATEMENT_PAGES_ASKED] = "SELECT IS_USED_LOCK({name}) = IS_USED_LOCK('" PAGES_LOCK "') AS asked",                                 \
	[STATEMENT_SYSTEM_FILES] = "SELECT @@GLOBAL.innodb_data_file_path AS found",                                                       \
	[STATEMENT_TURN] = "SELECT GET_LOCK('systole-turn', 0) AS taken"

/* What a copy would lose: tables, by name. The server's own tables of logs are each node's, and what stands in memory or elsewhere is no part of
 * the data. */
#define LOST_TABLES(what) "GROUP_CONCAT(" what " ORDER BY 1 SEPARATOR ', ') AS lost"
/* A view shows no columns when it is invalid, or calls a function that this account may not execute. */
#define DUMP_STATEMENTS                                                                                                         \
	[STATEMENT_DUMP_UNREADABLE] =                                                                                           \
	    "SELECT GROUP_CONCAT(table_schema, '.', table_name ORDER BY table_schema, table_name SEPARATOR ', ') AS lost FROM " \
	    "information_schema.views WHERE table_schema <> 'sys' AND (table_schema, table_name) NOT IN (SELECT table_schema, " \
	    "table_name FROM information_schema.columns WHERE table_schema <> 'sys')",                                          \
	[STATEMENT_XA_PREPARED] = "XA RECOVER",                                                                                 \
	[STATEMENT_XA_ENDED] = "SHOW GLOBAL STATUS WHERE variable_name IN ('Com_xa_commit', 'Com_xa_rollback')"

#define MASTER_TLS                                                                                     \
	"MASTER_SSL = {tls:raw}, MASTER_SSL_CA = {ca}, MASTER_SSL_VERIFY_SERVER_CERT = {verify:raw}, " \
	"MASTER_SSL_CERT = {client}, MASTER_SSL_KEY = {client}"

/* By InnoDB's statistics, for which no table is opened and no privilege on it is needed. */
#define KEYLESS                                                                                                      \
	"SELECT GROUP_CONCAT(database_name, '.', table_name ORDER BY stat_value DESC SEPARATOR ', ') AS found FROM " \
	"mysql.innodb_index_stats WHERE index_name = 'GEN_CLUST_INDEX' AND stat_name = 'n_diff_pfx01' AND stat_value >= 10000"
#define KEEP_ACCOUNT "ALTER USER {user}@{host} ACCOUNT UNLOCK PASSWORD EXPIRE NEVER"
#define PLUGIN_MISSING(name) \
	"NOT EXISTS (SELECT 1 FROM information_schema.plugins WHERE plugin_name = '" name "' AND plugin_status = 'ACTIVE')"
/* A server keeps the plugin that it has loaded over an upgrade of Systole. An older one prevents less, so it counts as missing. */
#define UNGUARDED                                                                                                                 \
	"SELECT IF(COUNT(*), NULL, @@GLOBAL.plugin_dir) AS found FROM information_schema.plugins WHERE plugin_status = 'ACTIVE' " \
	"AND plugin_name IN ('systole_kill', 'systole_mysql') AND plugin_version + 0 >= 2"
