/* dump.h - a copy as statements: slower than one of files, and no more is needed than the client programs. MariaDB, and MySQL 5.7 by dump_mysql.c. */
#ifndef SYSTOLE_RUN_PROVISION_DUMP_H
#define SYSTOLE_RUN_PROVISION_DUMP_H

#include <stdbool.h>

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* As statements; works wherever the client programs are. */
int dump_possible(const struct context *ctx, struct error *err); /* -1: not with this server, or a program is missing */
bool dump_has_history(void);					 /* the installed program can dump the history of system-versioned tables */
int dump_from(struct context *ctx, const struct peer_facts *donor, struct error *err);

#endif
