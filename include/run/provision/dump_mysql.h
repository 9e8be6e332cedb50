/* dump_mysql.h - a copy as statements for MySQL 5.7, which has no CLONE. */
#ifndef SYSTOLE_RUN_PROVISION_DUMP_MYSQL_H
#define SYSTOLE_RUN_PROVISION_DUMP_MYSQL_H

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

int dump_mysql_possible(const struct context *ctx, struct error *err);
/* The context's server is new, connected, and lets root in. Afterwards it has the donor's data, accounts and position. */
int dump_mysql_load(struct context *ctx, const struct peer_facts *donor, struct error *err);

#endif
