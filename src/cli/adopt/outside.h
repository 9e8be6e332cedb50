/* outside.h - what an adoption does to a server over the network, by the account of --user. Each has a context of its own for that: its
 * session, and its dialect. Whatever is to hold afterwards is read again. */
#pragma once

#include "base/error.h"
#include "core/config/credentials.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Runs a statement, and replaces *value by a column of its first row: NULL if missing or empty, or the dialect lacks the statement. */
[[nodiscard]] int outside_ask(struct context *link, enum statement statement, const char *column, char **value, struct error *err);
/* Runs a statement, and returns a column of its first row, or NULL if there is none or the query fails. The caller frees. */
char *outside_value(struct context *link, enum statement statement, const char *column);
/* Frees what facts holds, and reads the server's state into it. Fails unless its GTIDs, writability and has_source are known. */
[[nodiscard]] int outside_observe(struct context *link, struct server_facts *facts, struct error *err);
/* Waits until the server has applied the wanted GTIDs. Fails at once if it does not answer or its applier has an error, else when it has
 * applied nothing for patience_ms, or after limit_ms unless that is 0. */
[[nodiscard]] int outside_wait(struct context *link, const struct gtid_set *wanted, uint64_t patience_ms, uint64_t limit_ms,
			       struct error *err);

/* Makes the server read-only, and kills the connections of its clients. */
[[nodiscard]] int outside_close(struct context *link, struct error *err);
/* Makes the server writable. Nothing else lets clients write on the old primary again. */
[[nodiscard]] int outside_open(struct context *link, struct error *err);
/* Writes an epoch marker for the host `name`, higher than `above` and than the server's own, because nodes follow only a server that has
 * one. It creates a missing table, and lifts super_read_only. Without `always`, it does nothing if the marker exceeds `above`. */
[[nodiscard]] int outside_mark(struct context *link, const char *name, uint64_t above, bool always, struct error *err);
/* Makes a read-only server replicate from host in place of any earlier source, switches its semi-sync off, and sets slave_net_timeout. It
 * does not wait. The source's certificate is not verified, even with tls=verify. */
[[nodiscard]] int outside_follow(struct context *link, const struct context *source, const char *host, uint64_t port,
				 const struct account *account, struct error *err);
/* Takes the demand for a node's certificate off the replication account. A server that has run under Systole keeps that demand, but has no
 * CA to verify one with. This is not logged. It lifts super_read_only, and may end the link's session. */
[[nodiscard]] int outside_nodes_admit(struct context *link, struct error *err);
/* Gives the primary the account systole_follower with a new password, makes the read-only replica replicate from host with it, and waits
 * until it has caught up. Fails after 30 s without progress. */
[[nodiscard]] int outside_attach(struct context *replica, struct context *primary, const char *host, uint64_t port, struct error *err);
