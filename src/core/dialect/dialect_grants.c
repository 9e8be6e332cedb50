#include "core/dialect/dialect_grants.h"

#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"

/* An older server than a comment names skips it: in 8.0 SUPER is no longer enough for xtrabackup, nor to cut the sessions of root. */
static const char *const mysql_57_administration[] = {
    "CREATE USER IF NOT EXISTS {user}@'localhost' IDENTIFIED BY {password}",
    "GRANT SUPER, PROCESS, RELOAD, LOCK TABLES, SHUTDOWN, CREATE USER, REPLICATION CLIENT, REPLICATION SLAVE /*!80011 , BACKUP_ADMIN */ "
    "/*!80016 , SYSTEM_USER */ ON *.* TO {user}@'localhost'",
    "GRANT SELECT ON mysql.* TO {user}@'localhost'",
    "GRANT SELECT, INSERT, CREATE ON systole.* TO {user}@'localhost'",
    "GRANT SELECT ON performance_schema.* TO {user}@'localhost'",
    NULL,
};
/* SYSTEM_USER: without it the sessions of root and its like cannot be cut. */
static const char *const mysql_80_administration[] = {
    "CREATE USER IF NOT EXISTS {user}@'localhost' IDENTIFIED BY {password}",
    "GRANT PROCESS, RELOAD, LOCK TABLES, SHUTDOWN, CREATE USER, SHOW DATABASES, REPLICATION CLIENT, REPLICATION SLAVE ON *.* TO "
    "{user}@'localhost'",
    "GRANT SYSTEM_VARIABLES_ADMIN, CONNECTION_ADMIN, REPLICATION_SLAVE_ADMIN, CLONE_ADMIN, BACKUP_ADMIN, BINLOG_ADMIN, "
    "SERVICE_CONNECTION_ADMIN, SYSTEM_USER "
    "ON *.* TO {user}@'localhost'",
    "GRANT SELECT ON mysql.* TO {user}@'localhost'",
    "GRANT SELECT, INSERT, CREATE ON systole.* TO {user}@'localhost'",
    "GRANT SELECT ON performance_schema.* TO {user}@'localhost'",
    NULL,
};
static const char *const mariadb_administration[] = {
    "CREATE USER IF NOT EXISTS {user}@'localhost' IDENTIFIED BY PASSWORD {hash}",
    "GRANT PROCESS, RELOAD, SHUTDOWN, CREATE USER, SHOW DATABASES, SUPER, REPLICATION SLAVE, REPLICA MONITOR, BINLOG MONITOR, BINLOG "
    "ADMIN, "
    "REPLICATION SLAVE ADMIN, REPLICATION MASTER ADMIN, READ_ONLY ADMIN, CONNECTION ADMIN ON *.* TO {user}@'localhost'",
    "GRANT SELECT ON mysql.* TO {user}@'localhost'",
    "GRANT SELECT, INSERT, CREATE ON systole.* TO {user}@'localhost'",
    NULL,
};
/* PROCESS to say how large its data is, BACKUP_ADMIN for a donor of CLONE, and REFERENCES to be shown which tables that would leave empty; a
 * peer's position is read with no privilege at all. The other site asks for the marks. */
static const char *const mysql_57_replication[] = {
    "CREATE USER IF NOT EXISTS {user}@'%' IDENTIFIED BY {password} {require:raw}",
    "GRANT REPLICATION SLAVE, PROCESS ON *.* TO {user}@'%'",
    "GRANT SELECT, RELOAD, SHOW VIEW, TRIGGER, EVENT ON *.* TO {user}@'%'", /* for a dump */
    "GRANT SELECT ON systole.* TO {user}@'%'",
    NULL,
};
static const char *const mysql_80_replication[] = {
    "CREATE USER IF NOT EXISTS {user}@'%' IDENTIFIED BY {password} {require:raw}",
    "GRANT REPLICATION SLAVE, BACKUP_ADMIN, PROCESS, REFERENCES ON *.* TO {user}@'%'",
    "GRANT SELECT ON systole.* TO {user}@'%'",
    NULL,
};
/* A copy of a MariaDB server is a dump over this account, so it reads everything; REPLICATION SLAVE sees all changes anyway. */
static const char *const mariadb_replication[] = {
    "CREATE USER IF NOT EXISTS {user}@'%' IDENTIFIED BY PASSWORD {hash} {require:raw}",
    "GRANT REPLICATION SLAVE, BINLOG MONITOR, PROCESS, RELOAD, SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES ON *.* TO {user}@'%'",
    "GRANT SHOW DATABASES ON *.* TO {user}@'%'", /* for a dump under skip_show_database */
    NULL,
};

const char *const *dialect_administration_grants(const struct dialect *dialect)
{
	if (dialect->from.flavour == GTID_FLAVOUR_MARIADB)
		return mariadb_administration;
	return dialect->has_clone ? mysql_80_administration : mysql_57_administration;
}

const char *const *dialect_replication_grants(const struct dialect *dialect)
{
	if (dialect->from.flavour == GTID_FLAVOUR_MARIADB)
		return mariadb_replication;
	return dialect->has_clone ? mysql_80_replication : mysql_57_replication;
}
