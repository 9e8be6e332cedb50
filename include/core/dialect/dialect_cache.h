/* dialect_cache.h - the statements of the dialect table that warm a replica's buffer pool. */
#ifndef SYSTOLE_CORE_DIALECT_DIALECT_CACHE_H
#define SYSTOLE_CORE_DIALECT_DIALECT_CACHE_H

/* The columns by which an index is ordered are its own and then those of the primary key. The statistics are of all partitions. */
#define CACHE_COMMON                                                                                                                     \
	[STATEMENT_CACHE_SIZE] = "SELECT @@innodb_page_size AS page_bytes, @@innodb_buffer_pool_size DIV @@innodb_page_size AS pages",   \
	[STATEMENT_CACHE_STATUS] = "SHOW GLOBAL STATUS WHERE variable_name IN ('Innodb_buffer_pool_pages_free', 'Innodb_pages_read')",   \
	[STATEMENT_CACHE_READERS] =                                                                                                      \
	    "SELECT COUNT(*) AS found FROM information_schema.processlist WHERE user NOT IN ('system user', 'event_scheduler', 'root', " \
	    "'unauthenticated user', {one}, {two}) AND (command IN ('Query', 'Execute') OR (command = 'Sleep' AND time = 0))",           \
	[STATEMENT_CACHE_COLUMNS] =                                                                                                      \
	    "SELECT column_name AS name, nullable AS nullable, index_name = {index} AS own, collation AS direction, sub_part AS prefix " \
	    "FROM information_schema.statistics WHERE table_schema = {schema} AND table_name = {table} AND "                             \
	    "index_name IN ({index}, 'PRIMARY') AND index_type = 'BTREE' ORDER BY 2 DESC, seq_in_index",                                 \
	[STATEMENT_CACHE_DENSITY] =                                                                                                      \
	    "SELECT CEIL(SUM(n_rows) / SUM(stat_value)) AS found FROM mysql.innodb_index_stats JOIN mysql.innodb_table_stats USING "     \
	    "(database_name, table_name) WHERE database_name = {schema} AND table_name BETWEEN {table} AND CONCAT({table}, '$') AND "    \
	    "index_name = {index} AND stat_name = 'n_leaf_pages'",                                                                       \
	[STATEMENT_CACHE_ISOLATION] = "SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED",                                        \
	[STATEMENT_CACHE_REACHED] = "SELECT @reached AS found"

/* INNODB_BUFFER_PAGE_LRU would lock the whole buffer pool while it is read, and MySQL's INNODB_CACHED_INDEXES lacks partitions. */
#define CACHE_BY_PAGES                                                                                      \
	[STATEMENT_CACHED_INDEXES] = "SELECT table_name AS tbl, index_name AS idx, COUNT(*) AS pages FROM " \
				     "information_schema.innodb_buffer_page WHERE index_name IS NOT NULL GROUP BY 1, 2 HAVING pages >= 4"

#define CACHE_MARIADB \
	CACHE_COMMON, CACHE_BY_PAGES, [STATEMENT_CACHE_SESSION] = "SET SESSION max_statement_time = 2, long_query_time = 10, @reached = 0"
#define CACHE_MYSQL   \
	CACHE_COMMON, \
	    CACHE_BY_PAGES, [STATEMENT_CACHE_SESSION] = "SET SESSION max_execution_time = 2000, long_query_time = 10, @reached = 0"

#endif
