/* filter RESOURCE VERB [PEERS [SILENCED]]: calls one function of the guard's packet filter, for port 3306. */
#include "run/traffic/filter.h"

#include <stdio.h>

#include "base/str.h"
#include "run/node/store.h"

static int call(const struct context *ctx, const char *verb, const char *peers, const char *silenced, struct error *err)
{
	if (str_in_list("suspend refuse", verb))
		return filter_suspend(ctx, peers, silenced, str_equal(verb, "refuse"), err);
	if (str_equal(verb, "resume"))
		return filter_resume(ctx, err);
	if (str_equal(verb, "prefer"))
		return filter_prefer_peers(ctx, peers, err);
	if (str_equal(verb, "mute"))
		return filter_mute_client(ctx, 999, err);
	if (str_equal(verb, "check"))
		return filter_check(true, err);
	if (str_equal(verb, "missing"))
		return filter_is_missing(ctx) ? 0 : -1;
	return error_set(err, OCF_ERR_ARGS, "no such verb");
}

int main(int argc, char **argv)
{
	static struct context ctx = {.config = {.port = 3306, .socket = "/run/socket"}};
	struct error err = {0};
	if (argc < 3)
		return 2;
	ctx.config.instance.resource = argv[1];
	store_open(&ctx, argv[1]);
	if (call(&ctx, argv[2], argc > 3 ? argv[3] : "", argc > 4 ? argv[4] : "", &err) == 0)
		return 0;
	puts(err.sentence);
	return 1;
}
