/* read_only.h - makes MariaDB's read_only hold for privileged accounts, as super_read_only does on MySQL.
 *
 * While the server is read-only, the plugin withholds from a session the privileges that pass read_only. The server's own checks then
 * refuse whatever they refuse an ordinary account, in stored routines and prepared statements too. These keep their privileges:
 *  1. the server's own threads, such as the appliers;
 *  2. at the unix socket, Systole's sessions, and those with sql_log_bin=0, such as mariadb-upgrade's;
 *  3. over the network, Systole's sessions with sql_log_bin=0, as when an adoption suspends events;
 *  4. statements of upkeep, such as the one that switches read_only off.
 * This guards against mistakes. It is no barrier to somebody who has these privileges. */
#pragma once

#include "mariadb_abi.h"

/* Finds out where this server keeps a session's privileges. After false, no other function may be called. */
bool read_only_prepare(void);

/* Looks at a statement before it is parsed, to see whether it declares its session to be Systole's. */
void read_only_received(struct session *session, const char *text, size_t length);

/* Notes that the statement with this text has ended. */
void read_only_ended(const char *text);

/* Withholds the privileges, or gives them back, for what the session does now. The server may hold any lock during this call. */
void read_only_enforce(struct session *session);
