/* accounts.h - the accounts of the credentials file and the table of marks, which the very first promotion creates. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* In a database that has none of the accounts: opens it for the agent, creates them and the table of marks, and closes it. */
[[nodiscard]] int bootstrap(struct context *ctx, const struct facts *facts, struct error *err);
/* On the primary: creates those that are missing, and grants what they need. renew: they get the file's passwords, too. */
[[nodiscard]] int accounts_grant(struct context *ctx, bool renew, struct error *err);
/* The same by the session that the context has. */
[[nodiscard]] int accounts_make(struct context *ctx, bool renew, struct error *err);
/* Gives the administration account the privileges for events, on this writable server only: nothing is logged. Sessions that are open do not
 * get them. OCF_ERR_PERM: root cannot log in. */
[[nodiscard]] int accounts_grant_events(const struct context *ctx, struct error *err);
/* Whether one is locked, or its password will expire. Once an action. */
enum tri accounts_lapse(struct context *ctx, const struct facts *facts);
/* Ends that, on this server only. A replica is left open to administrators, for the next step to close it. */
[[nodiscard]] int accounts_keep(struct context *ctx, const struct facts *facts, struct error *err);
/* Drops the demand for a node's certificate on a server that was started without the cluster's CA. A promotion may come before any monitor,
 * and needs a replica that can log in. */
void accounts_relax(struct context *ctx, const struct facts *facts);
/* Notes the external replicas that use the replication account. They have no certificate of a node, so the account then works from their
 * addresses and the nodes', until a person changes it. */
void accounts_outsiders_note(struct context *ctx, const struct facts *facts);
