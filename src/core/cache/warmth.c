#include "core/cache/warmth.h"

#include "base/parse.h"
#include "base/str.h"
#include "core/facts/topology.h"

enum {
	FELT_PERCENT = 3,
	FELT_BYTES = 4 << 20,
};

bool warmth_lacks(const struct warmth *warmth, uint64_t pages)
{
	return pages * warmth->page_bytes >= FELT_BYTES && pages * 100 >= warmth->wanted * FELT_PERCENT;
}

uint64_t warmth_forecast(const struct warmth *warmth)
{
	uint64_t left = warmth->wanted - warmth->passed, scanned = warmth->passed - warmth->unread;
	if (warmth->missed * warmth->page_bytes < FELT_BYTES)
		return 0;
	return warmth->missed < scanned ? left * warmth->missed / scanned : left;
}

char *warmth_word(const struct warmth *warmth, const char *prefix, uint64_t pages)
{
	uint64_t percent = pages < warmth->wanted ? 99 - 100 * pages / warmth->wanted : 0;
	return str_printf("%s%u", prefix, (unsigned int)percent);
}

bool warming_is_wanted(const struct config *config, const struct facts *facts)
{
	return config->warm_rate && config->instance.clustered && facts->local_role == ROLE_REPLICA && !facts->source &&
	       facts->preference != PREFERENCE_NEVER && facts->worker != TRI_YES && !facts->damage && facts->server.source_host &&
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
		    "%s is cold, and would be slow as the primary: it has %u %% of what the primary reads, and is reading the rest.", node,
		    (unsigned int)number_or(word + strlen(WARMTH_COLD), 0));
	if (word && str_starts(word, WARMTH_PARTLY))
		return str_printf("%s is partly cold: it has %u %% of what the primary reads, and gets no warmer. Its worker.log says why.",
				  node, (unsigned int)number_or(word + strlen(WARMTH_PARTLY), 0));
	if (str_equal(word, WARMTH_UNCOUNTED))
		return str_printf(
		    "%s may be cold, because the primary keeps no statistics of indexes. Switch on innodb_stats_persistent, and "
		    "userstat (MariaDB) or performance_schema's table I/O for all tables (MySQL).",
		    node);
	if (str_equal(word, WARMTH_FAILED))
		return str_printf("%s may be cold, because warming it has failed. Its worker.log says why.", node);
	if (str_equal(word, WARMTH_SHARED))
		return str_printf("%s is partly cold: half of its buffer pool is left to its own readers.", node);
	if (str_equal(word, WARMTH_DENIED))
		return str_printf("%s is cold, because the replication account lacks SELECT. Run on the primary: systole accounts", node);
	return nullptr;
}
