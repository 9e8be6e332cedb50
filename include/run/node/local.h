/* local.h - what a node must still know after a power cut: what it has promised, and whether it was the primary. One line in
 * /var/lib/systole/RESOURCE/local. It never guesses: a file that cannot be read is an error, and nothing in it is ever lowered. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "core/facts/facts.h"
#include "core/facts/identity.h"
#include "core/facts/record.h"
#include "run/node/context.h"

struct local_state {
	uint64_t promised;
	uint64_t primary_epoch; /* in which this node was promoted last */
	enum role role;		/* primary: it was promoted, and has not been demoted */
	struct record record;	/* the newest seen */
	struct identity identity;
};
[[nodiscard]] int local_read(const struct context *ctx, struct local_state *ret, struct error *err);

/* Each returns once it is on the disk. */
[[nodiscard]] int local_promise(const struct context *ctx, uint64_t epoch, struct error *err);
[[nodiscard]] int local_keep_record(const struct context *ctx, const struct record *record, struct error *err); /* if it is newer */
[[nodiscard]] int local_keep_identity(const struct context *ctx, const struct identity *identity, struct error *err);
/* record: of this promotion, or one of epoch 0: none. Refused when a newer one is stored. */
[[nodiscard]] int local_take_role(const struct context *ctx, uint64_t epoch, const struct record *record, struct error *err);
[[nodiscard]] int local_drop_role(const struct context *ctx, struct error *err);
/* Tries whether a promise could be stored now, and reserves the room for it. What the file says does not change. */
[[nodiscard]] int local_rehearse(const struct context *ctx, struct error *err);
