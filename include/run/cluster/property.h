/* property.h - the cluster property that carries the epoch record and the identity. */
#pragma once

#include "base/error.h"
#include "core/facts/identity.h"
#include "core/facts/record.h"
#include "run/node/context.h"

[[nodiscard]] int property_set(const struct context *ctx, const struct record *record, struct error *err);
/* Writes the record and this identity into the cluster property. */
[[nodiscard]] int property_write(const struct context *ctx, const struct record *record, const struct identity *identity,
				 struct error *err);
/* Gives the cluster's identity from the local file, else from the cluster property; all 0 where there is none yet. */
[[nodiscard]] int property_identity(const struct context *ctx, struct identity *ret, struct error *err);
/* Tells whether the CIB was read, and does not have the cluster property. */
bool property_is_gone(const struct context *ctx);
/* Deletes the cluster property unless it names another database. Destructive. */
[[nodiscard]] int property_forget(const struct context *ctx, uint64_t database, struct error *err);
[[nodiscard]] int property_keep(struct context *ctx, struct error *err); /* from the property into the local file */
