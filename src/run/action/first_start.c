#include "run/action/first_start.h"

#include <string.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/config/config.h"
#include "core/config/credentials.h"
#include "core/config/options.h"
#include "core/config/options_check.h"
#include "core/facts/facts.h"
#include "core/facts/reason.h"
#include "core/facts/topology.h"
#include "core/facts/verdict.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/knock.h"
#include "io/log.h"
#include "io/proc_program.h"
#include "run/cluster/instances.h"
#include "run/cluster/publish.h"
#include "run/node/attributes.h"
#include "run/node/context.h"
#include "run/node/local.h"
#include "run/provision/copy.h"
#include "run/server/server_options.h"

#define CLUSTER_KEY "/etc/corosync/authkey"

enum {
	MEET_MS = 1000,	 /* who starts later looks at those that were before it */
	KNOCK_MS = 1500, /* a packet that is lost is sent again after a second */
	SEAL_MS = 2000,
	LOOK_MS = 30,
};

static int network_check(struct context *ctx, struct error *err)
{
	struct user_options options = {0};
	struct error ignored;
	int rc = server_options(ctx, &options, &ignored) ? 0 : options_foresee_network(&ctx->config, &options, err);
	user_options_clear(&options);
	return rc;
}

/* Of the account for replication; NULL: the cluster has no key. The caller frees. */
static char *account_seal(const struct account *account)
{
	const char *const *argv = WORDS(CHANNEL_PROGRAM, "seal", CLUSTER_KEY, "@SECRET@");
	_cleanup_free_ char *text = NULL;
	if (!account->user || !account->password)
		return NULL;
	_cleanup_free_ char *secret = str_printf("systole\n%s\n%s", account->user, account->password);
	int rc = program_run(&(struct program){.argv = argv, .secret = secret, .limit_ms = SEAL_MS, .ret_output = &text}, NULL);
	explicit_bzero(secret, strlen(secret));
	return rc ? NULL : str_dup(text);
}

static size_t greetings_count(const struct attr_values *greetings)
{
	size_t count = 0;
	for (size_t i = 0; i < greetings->count; i++)
		count += !str_empty(greetings->items[i].value);
	return count;
}

/* Says where this node will listen, and hears the same of those that start now. */
static void greet(struct context *ctx, const char *seal, struct attr_values *ret)
{
	const struct config *config = &ctx->config;
	struct error ignored;
	_cleanup_free_ char *own = str_printf("address=%s port=%llu%s%s", config_address(config), (unsigned long long)config->port,
					      seal ? " seal=" : "", seal ? seal : "");
	uint64_t end_ms = clock_now_ms() + MEET_MS;
	if (attribute_set(ctx, ATTRIBUTE_FIRST, own, ctx->deadline_ms, &ignored))
		return;
	while (attribute_query(ctx->config.instance.resource, ATTRIBUTE_FIRST, ctx->deadline_ms, ret) == 0 &&
	       greetings_count(ret) < config->instance.clone_max && clock_now_ms() < end_ms) {
		attr_values_clear(ret);
		clock_pause_ms(LOOK_MS);
	}
}

static int other_check(const struct context *ctx, const char *seal, const struct attr_value *greeting, struct error *err)
{
	struct fields fields = {0};
	int rc = 0;
	if (str_equal(greeting->node, ctx->config.instance.node) || str_empty(greeting->value) || !fields_parse(greeting->value, &fields))
		return 0;
	const char *address = fields_get(&fields, "address"), *port = fields_get(&fields, "port"), *theirs = fields_get(&fields, "seal");
	if (seal && theirs && !str_equal(seal, theirs))
		rc = error_because(err, REASON_REPLICATION_DENIED, OCF_ERR_ARGS,
				   "%.64s has another user or password: make [replication] in %.64s the same on all nodes", greeting->node,
				   ctx->config.credentials);
	else if (address && port)
		rc = knock(address, port, clock_now_ms() + KNOCK_MS, err);
	fields_clear(&fields);
	return rc;
}

static int others_check(struct context *ctx, struct error *err)
{
	_cleanup_free_ char *seal = account_seal(&ctx->credentials.replication);
	struct attr_values greetings = {0};
	int rc = 0;
	greet(ctx, seal, &greetings);
	for (size_t i = 0; i < greetings.count && rc == 0; i++)
		rc = other_check(ctx, seal, &greetings.items[i], err);
	attr_values_clear(&greetings);
	return rc;
}

void first_foresee(struct context *ctx)
{
	const struct facts none = {0};
	struct local_state local;
	struct error why;
	if (!ctx->config.instance.clustered || local_read(ctx, &local, &why) || local.promised || local.record.epoch)
		return;
	instances_observe(ctx, true, &none);
	if (facts_lone(&ctx->config) || !(others_check(ctx, &why) || network_check(ctx, &why) || colocation_check(ctx, &why)))
		return;
	_cleanup_free_ char *word = str_printf(STATE_STARTING ": %.400s", why.sentence);
	str_plain(word, ' ');
	log_warning("%s", word);
	publish_word(ctx, word, true);
}

void first_greet(struct context *ctx)
{
	(void)attribute_set(ctx, ATTRIBUTE_FIRST, "witness=yes", ctx->deadline_ms, &ctx->last);
}

void first_forget(struct context *ctx)
{
	struct error ignored;
	(void)attribute_set(ctx, ATTRIBUTE_FIRST, NULL, ctx->deadline_ms, &ignored);
}
