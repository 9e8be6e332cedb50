/* dump.h - a copy as statements, for MariaDB and MySQL 5.7. It is slower than one of files, and needs only a login on the donor.
 *
 * The server's dump program carries the definitions and the schema mysql. The rows of all other tables are carried by row_copy.h, from one
 * snapshot, and are compared with the donor's. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

enum dump_part {
	DUMP_DEFINITIONS, /* all but the triggers, with the rows of the schema mysql */
	DUMP_TRIGGERS,	  /* which must not fire for the copied rows */
};
/* The dump programs select each schema before they read its tables. */
#define DUMP_ONLY_ACCOUNTS "--where=DATABASE() = BINARY 'mysql'"

[[nodiscard]] int dump_possible(const struct context *ctx, struct error *err); /* -1: not with this server, or a program is missing */
/* The context's server is new, connected, and lets root in. Afterwards it has the donor's data, accounts and position. */
[[nodiscard]] int dump_load(struct context *ctx, const struct peer_facts *donor, struct error *err);
/* The same for this node's server, whose data counts as an incomplete copy until the end. */
[[nodiscard]] int dump_from(struct context *ctx, const struct peer_facts *donor, struct error *err);
