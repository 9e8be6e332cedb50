#include "run/tls/admission.h"

#include <string.h>

#include "base/str.h"
#include "core/facts/witness.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/knock.h"
#include "io/log.h"
#include "io/net.h"
#include "run/node/attributes.h"
#include "run/node/store.h"
#include "run/system/confinement.h"
#include "run/tls/tls_mode.h"

#define RESOLVE_MS 200
#define EXTERNAL "external" /* among a node's addresses: some are those of an external replica */

/* Adds the words of a list that are in neither of the other two. */
static void list_extend(struct strbuf *list, const char *more, const char *except)
{
	_cleanup_(words_clear) struct words words = {0};
	words_add(&words, more ? more : "");
	for (size_t i = 0; i < words.count; i++)
		if (!str_in_list(list->text, words.items[i]) && !str_in_list(except, words.items[i]))
			strbuf_addf(list, "%s%s", list->length ? " " : "", words.items[i]);
}

void admission_publish(struct context *ctx)
{
	_cleanup_free_ char *virtual_ips = note_get(ctx, NOTE_ADDRESSES), *outsiders = note_get(ctx, NOTE_TLS_OUTSIDER);
	_cleanup_strbuf_ struct strbuf own = {0}, list = {0};
	if (!ctx->config.instance.clustered)
		return;
	/* First what counts most, because an attribute has a limit. A provider may translate the address that the others connect to. */
	if (outsiders)
		strbuf_addf(&own, EXTERNAL " %s ", outsiders);
	host_addresses_add(&own, config_address(&ctx->config), clock_now_ms() + RESOLVE_MS);
	net_own_addresses_add(&own);
	list_extend(&list, own.text, virtual_ips); /* which move, and which no connection comes from */
	attribute_publish(ctx, ATTRIBUTE_ADDRESSES, list.text, true);
}

static void lines_add(struct strbuf *lines, const struct words *addresses, const char *account)
{
	for (size_t i = 0; account && i < addresses->count; i++)
		strbuf_addf(lines, "%s %s\n", addresses->items[i], account);
}

/* list: NULL if the accounts work from anywhere. */
static void file_update(const struct context *ctx, const char *list)
{
	const char *replication = ctx->credentials.replication.user, *site = ctx->credentials.site.user;
	_cleanup_free_ char *before = note_get(ctx, NOTE_ADMISSION);
	_cleanup_(words_clear) struct words addresses = {0};
	_cleanup_strbuf_ struct strbuf lines = {0};
	struct error err;
	if (list && !replication) /* this action could not read the credentials */
		return;
	words_add(&addresses, list ? list : "");
	/* The other site's nodes publish nothing here. */
	bool has_other_site = ctx->config.other_site.host != NULL;
	lines_add(&lines, &addresses, has_other_site && str_equal(replication, site) ? NULL : replication);
	lines_add(&lines, &addresses, has_other_site ? NULL : site);
	if (!lines.text && before)
		note_remove(ctx, NOTE_ADMISSION);
	else if (!str_equal(lines.text, before) && file_write(note_path(ctx, NOTE_ADMISSION), lines.text, 0644, &err))
		log_warning("%s", err.sentence);
}

/* COMPAT 0.6.0: its agent publishes no addresses. */
static bool has_older_agent(const struct facts *facts)
{
	for (const struct peer_facts *peer = facts->peers; peer < facts->peers + facts->peer_count; peer++)
		if (peer->role != ROLE_WITNESS && peer->assumes_adaptive == TRI_YES)
			return true;
	return false;
}

/* Returns the list as it is to be now, or NULL for no limit. A limit begins when all nodes have published. An address leaves it only while
 * they all do, because a node that is down may come back before the next look. The caller frees. */
static char *list_wanted(const struct context *ctx, const struct facts *facts, const char *before)
{
	_cleanup_(attr_values_clear) struct attr_values published = {0};
	_cleanup_strbuf_ struct strbuf list = {0};
	bool has_external = false;
	uint64_t count = 0;
	if (tls_demand(ctx, facts, false) == TRI_YES || ctx->config.old_primary.host || has_older_agent(facts))
		return NULL;
	if (attribute_query(ctx->config.instance.resource, ATTRIBUTE_ADDRESSES, ctx->deadline_ms, &published))
		return str_dup(before);
	for (size_t i = 0; i < published.count; i++) {
		count += !str_empty(published.items[i].value);
		has_external = has_external || str_in_list(published.items[i].value, EXTERNAL);
		list_extend(&list, published.items[i].value, EXTERNAL);
	}
	bool has_all = count + witness_count(facts) >= ctx->config.instance.clone_max;
	bool will_demand_certificates = tls_mode_common(ctx).certifies && !has_external;
	if (!before && (!has_all || will_demand_certificates))
		return NULL;
	if (!has_all)
		list_extend(&list, before, NULL);
	return strbuf_take(&list);
}

void admission_follow(const struct context *ctx, const struct facts *facts)
{
	_cleanup_free_ char *before = note_get(ctx, NOTE_ADMITTED_ADDRESSES), *list = list_wanted(ctx, facts, before);
	if (!list && !before)
		return;
	if (!list)
		note_remove(ctx, NOTE_ADMITTED_ADDRESSES);
	else if (!str_equal(list, before))
		(void)store_write_durably(ctx, note_path(ctx, NOTE_ADMITTED_ADDRESSES), list, NULL);
	file_update(ctx, list);
}

void admission_prepare(const struct context *ctx, struct words *arguments)
{
	const char *plugin = dialect_plugin_name(ctx->dialect), *path = note_path(ctx, NOTE_ADMISSION);
	_cleanup_free_ char *list = note_get(ctx, NOTE_ADMITTED_ADDRESSES);
	file_update(ctx, list);
	if (ctx->credentials.site.user)
		words_take(arguments, str_printf("--loose-%s_site_account=%s", plugin, ctx->credentials.site.user));
	/* The plugin refuses everybody if it cannot read the file. */
	if (!confinement_apparmor_denies_reading(ctx->config.binary, path))
		words_take(arguments, str_printf("--loose-%s_admission_file=%s", plugin, path));
}
