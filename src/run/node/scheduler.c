#include "run/node/scheduler.h"

#include "base/str.h"
#include "run/node/store.h"

enum scheduler scheduler_remember(const struct context *ctx, const struct user_options *options)
{
	enum scheduler configured = scheduler_configured(&ctx->config, ctx->dialect, options);
	_cleanup_free_ char *text = str_printf("%d", (int)configured);
	(void)store_write(ctx, ctx->scheduler_file, text, NULL);
	return configured;
}
