/* recovery.h - launches the server so that its crash recovery loses nothing unsaved, and no GTID is used twice. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Launches the server. superseded: it died as the primary, with transactions that its successor lacks. A MySQL server that has to start
 * again is left shut down. */
[[nodiscard]] int recovery_launch(struct context *ctx, const struct facts *facts, bool superseded, struct error *err);

/* Tells whether a MySQL server has forgotten GTIDs that it gave under its present server_uuid. */
bool uuid_is_spent(const struct context *ctx, const struct server_facts *server);
/* Shuts the server down, so that it starts with a new server_uuid. */
[[nodiscard]] int uuid_renew(struct context *ctx, struct error *err);
