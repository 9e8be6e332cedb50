/* outside.h - what an adoption does to a server over the network, by the account of --user. Each has a context of its own for that: its
 * session, and its dialect. Whatever is to hold afterwards is read again. */
#ifndef SYSTOLE_CLI_ADOPT_OUTSIDE_H
#define SYSTOLE_CLI_ADOPT_OUTSIDE_H

#include <stdint.h>

#include "base/error.h"
#include "core/binlog/gtid.h"
#include "core/config/credentials.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Replaces *value by one of the first row: NULL where there is none, or where this server has no such statement. */
int outside_ask(struct context *link, enum statement statement, const char *column, char **value, struct error *err);
/* The same, where no answer is as bad as no value. The caller frees. */
char *outside_value(struct context *link, enum statement statement, const char *column);
/* Replaces what facts holds. -1: its position, or whether it is writable, is not known. */
int outside_observe(struct context *link, struct server_facts *facts, struct error *err);
/* Until it has applied all of that; it gives up when nothing has been applied for patience_ms, or at once after limit_ms, unless that is 0. */
int outside_await(struct context *link, const struct gtid_set *wanted, uint64_t patience_ms, uint64_t limit_ms, struct error *err);

/* Makes it read-only, and kills the connections of its clients. */
int outside_close(struct context *link, struct error *err);
/* The one place that lets clients write on the old primary again. */
int outside_open(struct context *link, struct error *err);
/* Writes the mark of an epoch above this one and above its own, unless always is false and it has such a one: nodes follow only who has. */
int outside_mark(struct context *link, const char *name, uint64_t above, bool always, struct error *err);
/* Has a server that is read-only replicate from host, without semi-sync. */
int outside_follow(struct context *link, const char *host, uint64_t port, const struct account *account, struct error *err);
/* Creates the account on the primary, with a new password, and has the replica, which is read-only, follow host with it. */
int outside_attach(struct context *replica, struct context *primary, const char *host, uint64_t port, struct error *err);

#endif
