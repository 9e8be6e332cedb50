/* kill.h - keeps MariaDB from answering OK to a commit that no replica has, when its session is killed.
 *
 * A KILL there is HARD unless it says otherwise, and so is that of a shutdown. A hard one ends the wait for a replica: the commit, and all
 * of its group, become visible and are answered with OK. A soft one ends statements and sessions as well, and leaves that wait alone. */
#pragma once

#include "mariadb_abi.h"

/* Makes a KILL soft, or else holds it back while a commit waits, so that the commit stays invisible. It ignores other statements. One
 * that is `parsed` already cannot be rewritten. */
void kill_received(struct session *session, const char *text, size_t length, bool parsed);

/* Closes the session's connection if a kill may have released its commit all the same: one behind another statement, COM_PROCESS_KILL, or a
 * shutdown. The client then knows that the outcome is unknown. The server may hold any lock during this call. */
void kill_stage_begins(struct session *session, const char *source_file);
