/* accounts.h - the accounts of the credentials file and the table of marks, which the very first promotion creates. */
#ifndef SYSTOLE_RUN_SERVER_ACCOUNTS_H
#define SYSTOLE_RUN_SERVER_ACCOUNTS_H

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* In a database that has none of the accounts: opens it for the agent, creates them and the table of marks, and closes it. */
int bootstrap(struct context *ctx, const struct facts *facts, struct error *err);

#endif
