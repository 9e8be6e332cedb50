/* serving.h - which certificate this node's server presents, and whose client certificates it accepts. */
#pragma once

#include "core/config/options.h"
#include "core/setup/setup_words.h"
#include "core/tls/tls_offer.h"
#include "run/node/context.h"

enum presented {
	PRESENTED_AS_CONFIGURED = 0, /* whatever its options say, which may be none */
	PRESENTED_DIRECTORY,	     /* cert.pem */
	PRESENTED_SELF_SIGNED,
};

struct serving {
	enum presented presented;
	struct tls_offer offer;
	char *shortfall; /* why the other nodes cannot verify it; NULL: they can, or the parameter tls says that they are not to */
};
void serving_clear(struct serving *serving);

/* Makes the keys that are missing or due, and returns what a server with these options would be started with now. It never fails: a server
 * without them runs with the next best. may_wait: see keys_provide(). */
struct serving serving_prepare(const struct context *ctx, const struct user_options *options, bool may_wait);
/* Returns the arguments for that, which must come last. The caller frees. */
struct words serving_arguments(const struct context *ctx, const struct serving *serving);
/* Notes what the server has got, for tls_served() and serving_presented(). */
void serving_note(const struct context *ctx, const struct serving *serving);
enum presented serving_presented(const struct context *ctx);
