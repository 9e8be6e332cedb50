/* session_list.h - asks a server for its sessions and their locks. It changes nothing. */
#pragma once

#include <stdint.h>

#include "core/health/sessions.h"
#include "io/sql.h"
#include "run/node/context.h"

struct session_list {
	struct sessions sessions;
	struct sql_rows rows; /* has their texts */
	bool crowded; /* so many wait for rows that the transactions were not read */
};

/* Lists the sessions with their transactions. Returns false if the server does not answer. The caller clears in any case. */
bool session_list_read(struct context *ctx, struct sql *sql, struct session_list *ret);
void session_list_clear(struct session_list *list);
/* Returns sessions_head() of a server, or NULL. Its price grows with the queue, so ask only about one that has lasted. The caller frees.
 * *ret_ours, unless NULL: that session has one of the agent's accounts. */
char *session_list_head(struct context *ctx, struct sql *sql, uint64_t queue_s, bool *ret_ours);
