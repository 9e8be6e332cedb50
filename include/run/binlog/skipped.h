/* skipped.h - finds that a MariaDB replica has skipped transactions. An errant transaction takes the number of one that is being applied.
 * That one fails, parallel appliers commit the rest of its group, and the position passes them all (seen with 10.11.19). No comparison of
 * positions shows that, and a restart or START SLAVE clears the applier's error. This module never changes the server. */
#pragma once

#include "base/error.h"
#include "core/binlog/gtid.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Finds the GTID from which on this server's own are errant, because another node's epoch had begun. *ret is NULL on MySQL, and if the
 * newest marker is this server's or names no GTID. The caller frees. */
[[nodiscard]] int skipped_errant_from(struct context *ctx, const struct server_facts *server, struct gtid_set **ret, struct error *err);
/* Notes that the server's last own GTID needs no check, as when it wrote that as the primary. */
void skipped_note_checked(const struct context *ctx, const struct server_facts *server);
/* Tells whether the server has skipped a transaction. Then server->executed ends with the errant one and the applier has an error, until
 * the data is replaced. With UNKNOWN, server->executed is unknown too. */
enum tri skipped_observe(struct context *ctx, const struct facts *facts, struct server_facts *server);
