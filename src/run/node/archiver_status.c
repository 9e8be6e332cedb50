#include "run/node/archiver_status.h"

#include "base/error.h"
#include "base/str.h"
#include "core/archive/archiver_status.h"
#include "run/node/context.h"
#include "run/node/store.h"

bool archiver_status_read(const struct context *ctx, struct archiver_status *ret)
{
	_cleanup_free_ char *text = ctx->config.archive ? note_get(ctx, NOTE_ARCHIVER_STATUS) : nullptr;
	return archiver_status_parse(text, ret);
}

int archiver_status_write(const struct context *ctx, const struct archiver_status *status, struct error *err)
{
	_cleanup_free_ char *text = archiver_status_format(status);
	return note_set(ctx, NOTE_ARCHIVER_STATUS, text, err);
}
