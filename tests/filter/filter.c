/* filter RESOURCE VERB [PEERS [SILENCED]]: calls one function of the guard's packet filter, for port 3306. The server is the
 * process $SERVER, and its replica's connection comes from port 4000. */
#include "run/traffic/filter.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/parse.h"
#include "base/str.h"
#include "run/node/store.h"

static int call(const struct context *ctx, const char *verb, const char *peers, const char *silenced, struct error *err)
{
	struct suspension suspension = {.refuses = str_equal(verb, "refuse"),
					.silenced = silenced,
					.peers = peers,
					.bars_peers = str_equal(verb, "bar"),
					.replica_ports = (const unsigned int[]){4000},
					.replica_port_count = 1};
	if (proc_of_pid((pid_t)number_or(getenv("SERVER"), 0), &suspension.server, err))
		return -1;
	if (str_in_list("suspend refuse bar", verb))
		return filter_suspend(ctx, &suspension, err);
	if (str_equal(verb, "resume"))
		return filter_resume(ctx, err);
	if (str_equal(verb, "prefer"))
		return filter_prefer_peers(ctx, peers, 2, err);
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
