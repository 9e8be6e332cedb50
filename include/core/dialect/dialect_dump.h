/* dialect_dump.h - the statements of the dialect table by which rows are copied from one server to another. */
#pragma once

/* Text arrives as it is stored. The source waits for a target that loads slowly. */
#define ROWS_READER                                                                                                     \
	"SET character_set_results = NULL, time_zone = '+00:00', sql_quote_show_create = 1, net_write_timeout = 3600, " \
	"lock_wait_timeout = 3600, wait_timeout = 28800"
/* A table may hold rows that were written under a more lenient mode, or with its constraints switched off. */
#define ROWS_WRITER                                                                                                      \
	"SET time_zone = '{zone:raw}', sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', foreign_key_checks = 0, " \
	"sql_quote_show_create = 1"
/* Root's session on the primary begins with the global settings, and none of them is to end a statement. `own` are those that only one
 * server has. With the statement's text beside its rows, the binary log would need twice the room. */
#define ON_PRIMARY(own)                                                                                                            \
	"SET autocommit = 1, time_zone = '+00:00', sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', sql_safe_updates = 0, " \
	"sql_big_selects = 1, sql_select_limit = 18446744073709551615, " own ", "                                                  \
	"sql_log_bin = IF(CAST(@@GLOBAL.read_only AS CHAR) IN ('0', 'OFF'), 'ON', 'this node is not the primary')"

#define ROWS_COLUMNS(is_literal)                                                                                                      \
	"SELECT column_name AS name, data_type AS type, column_type AS definition, extra LIKE '%STORED GENERATED%' AS is_generated, " \
	"extra LIKE '%VIRTUAL GENERATED%' AS is_virtual, "                                                                            \
	"generation_expression AS expression, column_default IS NOT NULL AND " is_literal " AS has_default "                          \
	"FROM information_schema.columns WHERE table_schema = {schema} AND table_name = {name} "                                      \
	"ORDER BY ordinal_position"

/* The dump programs copy the rows of the schema mysql. Without BINARY, an application's schema MySQL would count as that one. */
#define OF_USERS \
	"BINARY table_schema NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys') AND table_schema NOT LIKE '#mysql50#%'"
/* These engines keep their rows elsewhere. */
#define WITH_ROWS                                                                                                                        \
	"FROM information_schema.tables WHERE " OF_USERS " AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND IFNULL(engine, '') " \
	"NOT IN ('MRG_MyISAM', 'FEDERATED', 'BLACKHOLE', 'CONNECT', 'OQGRAPH', 'SPHINX', 'SPIDER', 'S3')"
/* The LIMIT keeps the list a table of its own. As part of a subquery or a join, MySQL 5.7 may fill it without engines and types. */
#define COLUMNS_WITH_ROWS                                                                                                                \
	"FROM information_schema.columns JOIN (SELECT table_schema AS db, table_name AS name " WITH_ROWS " LIMIT 4294967295) AS listed " \
	"ON db = table_schema AND name = table_name"
/* A definition is printed in a character set of three bytes, in which an emoji is a question mark. */
#define MAY_HAVE_EMOJI_MEMBERS                                                                                                        \
	"data_type IN ('enum', 'set') AND column_type LIKE '%?%' AND character_set_name IN ('utf8mb4', 'utf16', 'utf16le', 'utf32', " \
	"'gb18030')"
/* The comment keeps the rows out of a query cache. By it, Systole also knows a dump when it names who holds a lock. */
#define ROWS_SELECT "SELECT /*!40001 SQL_NO_CACHE */ "

#define DUMP_ROWS_COMMON                                                                                                                   \
	[STATEMENT_ROWS_READ] =                                                                                                            \
	    ROWS_SELECT "{columns:raw} FROM {table:raw}", /* COUNT(*) would take Aria's own counter, which can be too low on a replica. */ \
	    [STATEMENT_ROWS_SUMS] = ROWS_SELECT "CONCAT_WS(' ', IFNULL(SUM(1), 0){columns:raw}) AS found FROM {table:raw}",                \
	[STATEMENT_ROWS_DEFAULTS] =                                                                                                        \
	    "SELECT {values:raw} FROM (SELECT {columns:raw} FROM (SELECT 1) AS one LEFT JOIN {table:raw} AS source "                       \
	    "ON FALSE LIMIT 1) AS blank",                                                                                                  \
	[STATEMENT_ROWS_INSERT] = "INSERT INTO {table:raw} ({columns:raw}) VALUES ",                                                       \
	[STATEMENT_ROWS_DELETE] = "DELETE FROM {table:raw} LIMIT {count:raw}",                                                             \
	[STATEMENT_ROWS_LENGTH] = "{value:raw} + IFNULL(LENGTH({name:raw}), 0)",                                                           \
	[STATEMENT_ROWS_FIRST_PIECE] = "SET {name:raw} = {value:raw}",                                                                     \
	[STATEMENT_ROWS_NEXT_PIECE] = "SET {name:raw} = CONCAT({name:raw}, {value:raw})",                                                  \
	[STATEMENT_ROWS_LIMITS] = "SELECT @@max_allowed_packet AS packet, @@GLOBAL.{name:raw} AS logged",                                  \
	[STATEMENT_ROWS_DEFINITION] = "SHOW CREATE TABLE {table:raw}", [STATEMENT_INDEX_DROP] = "DROP INDEX {name:raw}",                   \
	[STATEMENT_INDEX_ADD] = "ADD {value:raw}", [STATEMENT_INDEXES_GUARD] = "SET foreign_key_checks = 1",                               \
	[STATEMENT_INDEXES_IN_PLACE] = "ALTER TABLE {table:raw} {value:raw}, ALGORITHM = INPLACE",                                         \
	[STATEMENT_INDEXES_BY_COPY] = "ALTER TABLE {table:raw} {value:raw}, ALGORITHM = COPY",                                             \
	[STATEMENT_ROWS_KEYS] = "ALTER TABLE {table:raw} {value:raw} KEYS",                                                                \
	[STATEMENT_DUMP_TABLES] = "SELECT table_schema AS db, table_name AS name, engine AS engine, table_type AS type " WITH_ROWS         \
				  " ORDER BY engine = 'InnoDB', db, name",                                                                 \
	[STATEMENT_DUMP_SUSPECTS] =                                                                                                        \
	    "SELECT table_schema AS db, table_name AS name, column_name AS suspect, data_type AS type " COLUMNS_WITH_ROWS                  \
	    " WHERE (data_type = 'json' OR " MAY_HAVE_EMOJI_MEMBERS ") AND extra NOT LIKE '%VIRTUAL GENERATED%'",                          \
	[STATEMENT_DUMP_EMOJI] = ROWS_SELECT "1 AS found FROM {table:raw} WHERE LENGTH(CONVERT({name:raw} USING utf16)) > "                \
					     "2 * CHAR_LENGTH({name:raw}) LIMIT 1",                                                        \
	[STATEMENT_DUMP_DOUBTS] = "SELECT 1 AS found " WITH_ROWS " AND engine NOT IN ('InnoDB', 'MEMORY') UNION ALL SELECT 1 FROM "        \
				  "information_schema.columns WHERE " OF_USERS " AND " MAY_HAVE_EMOJI_MEMBERS " LIMIT 1",                  \
	[STATEMENT_DUMP_ROUNDS] = "SELECT GROUP_CONCAT(DISTINCT table_schema, '.', table_name SEPARATOR ', ') AS lost FROM "               \
				  "information_schema.columns WHERE table_schema = 'mysql' AND data_type = 'float' AND table_name NOT IN " \
				  "('server_cost', 'engine_cost', 'slave_master_info')",                                                   \
	[STATEMENT_DUMP_ALTERS] = "SELECT DISTINCT db, name " COLUMNS_WITH_ROWS                                                            \
				  " WHERE data_type IN ('float', 'json') OR column_type = 'year(2)' OR " MAY_HAVE_EMOJI_MEMBERS            \
				  " OR character_set_name NOT IN ('latin1', 'ascii', 'utf8', 'utf8mb3', 'utf8mb4') ORDER BY db, name",     \
	[STATEMENT_DUMP_IMPATIENT] = "SET wait_timeout = 10, lock_wait_timeout = 1",                                                       \
	[STATEMENT_DUMP_SNAPSHOT] = "START TRANSACTION WITH CONSISTENT SNAPSHOT", [STATEMENT_DUMP_SAVEPOINT] = "SAVEPOINT between_tables", \
	[STATEMENT_DUMP_RELEASE] = "ROLLBACK TO SAVEPOINT between_tables", [STATEMENT_DUMP_END] = "ROLLBACK",                              \
	[STATEMENT_DUMP_LOADER] = "SET sql_log_bin = 0, lock_wait_timeout = 86400, wait_timeout = 31536000",                               \
	[STATEMENT_DUMP_UNIQUE_CHECKS] = "SET unique_checks = {on:raw}", [STATEMENT_DUMP_HOLD] = "DO GET_LOCK('systole-rows', 0)",         \
	[STATEMENT_DUMP_PAUSE] = "\nDO GET_LOCK('systole-definitions', 0);\nDO GET_LOCK('systole-rows', 31536000);\n",                     \
	[STATEMENT_DUMP_PAUSED] = "SELECT IS_USED_LOCK('systole-definitions') AS found",                                                   \
	[STATEMENT_DUMP_RESUME] = "DO RELEASE_LOCK('systole-rows')", [STATEMENT_GET_VARIABLE] = "SELECT @@GLOBAL.{name:raw} AS found",     \
	[STATEMENT_SESSION_ID] = "SELECT CONNECTION_ID() AS found"

/* A binary value in a document prints as a string that begins with base64:type, and JSON_SEARCH finds only real strings. */
#define DUMP_ROWS_MYSQL                                                                                                          \
	DUMP_ROWS_COMMON, [STATEMENT_ROWS_READER] = ROWS_READER, [STATEMENT_ROWS_WRITER] = ROWS_WRITER,                          \
			  [STATEMENT_ROWS_COLUMNS] = ROWS_COLUMNS("extra NOT LIKE '%DEFAULT_GENERATED%'"),                       \
			  [STATEMENT_ON_PRIMARY] = ON_PRIMARY("max_execution_time = 0, binlog_rows_query_log_events = 0"),       \
			  [STATEMENT_DUMP_OPAQUE] = ROWS_SELECT                                                                  \
			  "1 AS found FROM {table:raw} WHERE LOCATE('\"base64:type', {name:raw}) AND "                           \
			  "JSON_SEARCH(CAST(CAST({name:raw} AS CHAR CHARACTER SET utf8mb4) AS JSON), 'all', 'base64:type%') <> " \
			  "IFNULL(JSON_SEARCH({name:raw}, 'all', 'base64:type%'), JSON_ARRAY()) LIMIT 1"

/* MariaDB's column_default is an expression, in which a literal begins with a quote or a digit. A corrected default of a TEXT column stays
 * hexadecimal in the definition, so it is only corrected if a question mark may stand for a character. */
#define MARIADB_IS_LITERAL \
	"column_default REGEXP '^(''|x''|-?[0-9][-0-9.e]*$)' AND (data_type NOT LIKE '%text' OR column_default LIKE '%?%')"
#define DUMP_ROWS_MARIADB                                                                                                                \
	DUMP_ROWS_COMMON, [STATEMENT_ROWS_READER] = ROWS_READER ", idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0", \
			  [STATEMENT_ROWS_WRITER] = ROWS_WRITER ", check_constraint_checks = 0, system_versioning_alter_history = KEEP " \
								"/*M!101100 , system_versioning_insert_history = 1 */",                  \
			  [STATEMENT_ROWS_COLUMNS] = ROWS_COLUMNS(MARIADB_IS_LITERAL),                                                   \
			  [STATEMENT_ON_PRIMARY] = ON_PRIMARY("max_statement_time = 0, binlog_annotate_row_events = 0"),                 \
			  [STATEMENT_DUMP_FILE_POSITION] = "SHOW STATUS LIKE 'Binlog\\_snapshot\\_%'",                                   \
			  [STATEMENT_DUMP_POSITION] = "SELECT BINLOG_GTID_POS({file}, {position}) AS found"
