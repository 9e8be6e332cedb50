#include "run/node/archiver_status.h"

#include "base/error.h"
#include "base/str.h"
#include "core/archive/archiver_status.h"
#include "run/node/context.h"
#include "run/node/store.h"

bool standing_read(const struct context *ctx, struct standing *ret)
{
	_cleanup_free_ char *text = ctx->config.archive ? store_read(ctx->standing_file, STANDING_MAX) : NULL;
	return standing_parse(text, ret);
}

int standing_write(const struct context *ctx, const struct standing *standing, struct error *err)
{
	_cleanup_free_ char *text = standing_format(standing);
	return store_write(ctx, ctx->standing_file, text, err);
}
