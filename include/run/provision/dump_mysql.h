/* dump_mysql.h - mysqldump of MySQL 5.7, which has no CLONE. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"
#include "run/provision/dump.h"

[[nodiscard]] int dump_mysql_possible(const struct context *ctx, struct error *err);
/* Writes a part of the donor's definitions to `output`. */
[[nodiscard]] int dump_mysql_definitions(const struct context *ctx, const struct peer_facts *donor, enum dump_part part, int output,
					 struct error *err);
