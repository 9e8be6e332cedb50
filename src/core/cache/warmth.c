#include "core/cache/warmth.h"

#include "base/parse.h"
#include "base/str.h"
#include "core/facts/topology.h"

bool warming_is_wanted(const struct config *config, const struct facts *facts)
{
	return config->warm_rate && config->instance.clustered && facts->local_role == ROLE_REPLICA && !facts->source &&
	       facts->preference != PREFERENCE_NEVER && facts->worker != TRI_YES && facts->server.source_host &&
	       !str_equal(facts->server.source_host, config->other_site.host);
}

bool warming_is_permitted(const struct facts *facts)
{
	return facts_receives(facts) && facts->server.applier == THREAD_RUNNING && facts->server.lag_s <= 1 && facts->donating != TRI_YES;
}

char *warmth_message(const char *node, const char *word)
{
	if (word && str_starts(word, WARMTH_COLD))
		return str_printf(
		    "%s is cold, and would be slow as the primary: it has %u %% of the primary's buffer pool, and is reading the rest.",
		    node, (unsigned int)number_or(word + strlen(WARMTH_COLD), 0));
	if (str_equal(word, WARMTH_SHARED))
		return str_printf("%s is partly cold: half of its buffer pool is left to its own readers.", node);
	if (str_equal(word, WARMTH_DENIED))
		return str_printf("%s is cold, because the replication account lacks SELECT. Run on the primary: systole accounts", node);
	return NULL;
}
