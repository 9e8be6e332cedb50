/* dialect_events.h - the statements of the dialect table for scheduled events. */
#pragma once

#define EVENT_NAME "CONCAT('`', REPLACE(event_schema, '`', '``'), '`.`', REPLACE(event_name, '`', '``'), '`')"

/* definer: the privileges that ALTER EVENT needs to keep an event's definer. */
#define EVENTS_GRANT(definer) [STATEMENT_EVENTS_GRANT] = "GRANT EVENT, " definer " ON *.* TO {user}@'localhost'"

#define EVENTS_COMMON                                                                                                                   \
	[STATEMENT_EVENTS] =                                                                                                            \
	    "SELECT " EVENT_NAME " AS name, status AS status, UNIX_TIMESTAMP(created) AS created, UNIX_TIMESTAMP() AS seen, "           \
	    "UNIX_TIMESTAMP(last_altered) AS altered, originator = @@GLOBAL.server_id AS here, definer AS definer, sql_mode AS mode, "  \
	    "character_set_client AS charset, collation_connection AS collation_name FROM information_schema.events",                   \
	[STATEMENT_EVENTS_SCHEDULER] = "SET GLOBAL event_scheduler = {on:raw}",                                                         \
	[STATEMENT_EVENTS_ENCODE] = "SELECT CAST(CONVERT({value} USING {name}) AS BINARY) AS found",                                    \
	[STATEMENT_EVENTS_SESSION] = "SET sql_mode = {one}, character_set_client = {two}, collation_connection = {three}",              \
	[STATEMENT_EVENTS_ALTER] = "ALTER DEFINER = {user:raw} EVENT {name:raw} {value:raw}",                                           \
	[STATEMENT_EVENTS_TABLE] = "CREATE TABLE IF NOT EXISTS systole.event (name VARBINARY(500) NOT NULL PRIMARY KEY, enabled BOOL, " \
				   "noted BIGINT UNSIGNED NOT NULL) ENGINE=InnoDB",                                                     \
	[STATEMENT_EVENTS_TABLE_GRANT] = "GRANT DELETE ON systole.* TO {user}@'localhost'",                                             \
	[STATEMENT_EVENTS_NOTED] = "SELECT name AS name, enabled AS enabled, noted AS noted FROM systole.event",                        \
	[STATEMENT_EVENTS_NOTE] = "REPLACE INTO systole.event VALUES ({name}, {on:raw}, {seconds:raw})",                                \
	[STATEMENT_EVENTS_SUSPENDED] = "DISABLE ON SLAVE", [STATEMENT_EVENTS_LOGGED] = "SET SESSION sql_log_bin = 1",                   \
	[STATEMENT_EVENTS_FORGET] = "DELETE FROM systole.event WHERE name = {name}"

#define EVENTS_MYSQL_57 EVENTS_COMMON, EVENTS_GRANT("SUPER")
#define EVENTS_MYSQL_80 EVENTS_GRANT("SET_USER_ID")
#define EVENTS_MYSQL_84 EVENTS_GRANT("SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER"), [STATEMENT_EVENTS_SUSPENDED] = "DISABLE ON REPLICA"
#define EVENTS_MARIADB                                                                                                 \
	EVENTS_COMMON, EVENTS_GRANT("SET USER"),                                                                       \
	    [STATEMENT_EVENTS_RUNNING] =                                                                               \
		"SELECT GROUP_CONCAT(db, '.', name ORDER BY db, name SEPARATOR ', ') AS found FROM mysql.event WHERE " \
		"status = 'ENABLED' AND @@GLOBAL.event_scheduler = 'ON'"
