/* dialect_cache.h - the statements of the dialect table that warm a replica's buffer pool. */
#pragma once

#define CACHE_SIZE(counted)                                                                                                             \
	[STATEMENT_CACHE_SIZE] = "SELECT @@innodb_page_size AS page_bytes, @@innodb_buffer_pool_size DIV @@innodb_page_size AS pages, " \
				 "@@GLOBAL.server_id AS server_id, @@innodb_stats_persistent AND " counted " AS counted"

/* An index is ordered by its own columns, and then by those of the primary key. In UTC no two TIMESTAMPs print alike. */
#define CACHE_COMMON                                                                                                                      \
	[STATEMENT_CACHE_STATUS] = "SHOW STATUS LIKE {name}",                                                                             \
	[STATEMENT_CACHE_INDEXES] =                                                                                                       \
	    "SELECT database_name AS db, SUBSTRING_INDEX(REPLACE(table_name, '#p#', '#P#'), '#P#', 1) AS tbl, index_name AS idx, "        \
	    "SUM(stat_value) AS pages, SUM(n_rows) AS entries FROM mysql.innodb_index_stats JOIN mysql.innodb_table_stats USING "         \
	    "(database_name, table_name) WHERE stat_name = 'n_leaf_pages' AND database_name NOT IN ('mysql', 'sys', 'systole') "          \
	    "GROUP BY db, tbl, idx",                                                                                                      \
	[STATEMENT_CACHE_READERS] =                                                                                                       \
	    "SELECT COUNT(*) AS found FROM information_schema.processlist WHERE user NOT IN ('system user', 'event_scheduler', 'root', "  \
	    "'unauthenticated user', {one}, {two}) AND (command IN ('Query', 'Execute') OR (command = 'Sleep' AND time = 0))",            \
	[STATEMENT_CACHE_COLUMNS] =                                                                                                       \
	    "SELECT column_name AS name, nullable AS nullable, index_name = {index} AS own, collation AS direction, sub_part AS prefix, " \
	    "non_unique AS repeats FROM information_schema.statistics WHERE table_schema = {schema} AND table_name = {table} AND "        \
	    "index_name IN ({index}, 'PRIMARY') AND index_type = 'BTREE' ORDER BY own DESC, seq_in_index",                                \
	[STATEMENT_CACHE_ENUMS] =                                                                                                         \
	    "SELECT column_name AS name, IF(data_type = 'enum', 1 + LENGTH(column_type) - LENGTH(REPLACE(column_type, ''',''', '..')), "  \
	    "NULL) AS members FROM information_schema.columns WHERE table_schema = {schema} AND table_name = {table} AND "                \
	    "data_type IN ('enum', 'set')",                                                                                               \
	[STATEMENT_CACHE_SESSION] = "SET SESSION time_zone = '+00:00', long_query_time = 10, @reached = 0",                               \
	[STATEMENT_CACHE_ISOLATION] = "SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED",                                         \
	[STATEMENT_CACHE_REACHED] = "SELECT @reached AS reached, @advanced AS advanced"

#define CACHE_MARIADB                                                                                                               \
	CACHE_COMMON, CACHE_SIZE("@@userstat"),                                                                                     \
	    [STATEMENT_CACHE_READS] = "SELECT table_schema AS db, table_name AS tbl, index_name AS idx, rows_read AS fetched FROM " \
				      "information_schema.index_statistics WHERE index_name <> 'PRIMARY' UNION ALL "                \
				      "SELECT table_schema, table_name, NULL, rows_read FROM information_schema.table_statistics"

/* For each row the server visits all open tables, so it is asked table by table where it can be. INNODB_CACHED_INDEXES lacks
 * partitions and names, and INNODB_INDEXES, which has the names, loads every table. */
#define INDEX_USAGE                                                                                       \
	"SELECT object_schema AS db, object_name AS tbl, index_name AS idx, count_fetch AS fetched FROM " \
	"performance_schema.table_io_waits_summary_by_index_usage WHERE object_type = 'TABLE' AND count_fetch > 0"
/* Each of these settings can keep the counters at 0. */
#define INDEX_USAGE_COUNTED                                                                                                           \
	"@@performance_schema_max_table_instances AND @@performance_schema_max_table_handles AND "                                    \
	"@@performance_schema_max_index_stat AND "                                                                                    \
	"(SELECT enabled = 'YES' FROM performance_schema.setup_instruments WHERE name = 'wait/io/table/sql/handler') AND "            \
	"(SELECT enabled = 'YES' FROM performance_schema.setup_consumers WHERE name = 'global_instrumentation') AND "                 \
	"(SELECT MIN(enabled = 'YES') AND MAX(object_schema = '%') FROM performance_schema.setup_objects WHERE object_type = 'TABLE' " \
	"AND object_schema NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema'))"
#define CACHE_MYSQL_57 CACHE_COMMON, [STATEMENT_CACHE_READS] = INDEX_USAGE, CACHE_SIZE(INDEX_USAGE_COUNTED)
#define CACHE_MYSQL_8011 [STATEMENT_CACHE_TABLE_READS] = INDEX_USAGE " AND object_schema = {schema} AND object_name = {table}"
