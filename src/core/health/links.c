#include "core/health/links.h"

#include "base/parse.h"
#include "base/str.h"
#include "core/facts/facts.h"
#include "core/health/totem.h"

#define LOSSY 3 /* samples: a node that reboots spoils two */

static uint64_t counter_read(const char *statistics, const char *id, unsigned int number, const char *name)
{
	_cleanup_free_ char *key = str_printf("stats.knet.node%s.link%u.%s =", id, number, name), *value = printed_value(statistics, key);
	return number_or(value, 0);
}

static char *node_field(const char *nodelist, unsigned int index, const char *name)
{
	_cleanup_free_ char *key = str_printf("nodelist.node.%u.%s =", index, name);
	return printed_value(nodelist, key);
}

/* Adds a sample to a link. Returns whether any ping was answered since the last one; UNKNOWN: too few were sent. */
static enum tri link_sample(struct link *link, uint64_t pings, uint64_t pongs)
{
	bool counts = link->pings && pings > link->pings + 1 && pongs >= link->pongs;
	uint64_t sent = pings - link->pings, answered = pongs - link->pongs;
	/* One answer may be on its way. */
	if (counts && answered && answered + 1 < sent)
		link->losses += link->losses <= LOSSY;
	else
		link->losses -= link->losses > 0;
	link->pings = pings;
	link->pongs = pongs;
	return counts ? tri_of(answered > 0) : TRI_UNKNOWN;
}

char *links_judge(struct links *links, const char *nodelist, const char *statistics, const char *self, bool flaps)
{
	struct strbuf out = {0};
	links->lossy = false;
	for (unsigned int i = 0; i < LINKS_NODES_MAX; i++) {
		_cleanup_free_ char *id = node_field(nodelist, i, "nodeid (u32)"), *name = node_field(nodelist, i, "name (str)");
		enum tri answers[LINKS_PER_NODE];
		bool reached = false;
		if (!id)
			break;
		for (unsigned int n = 0; n < LINKS_PER_NODE; n++) {
			answers[n] = link_sample(&links->to[i][n], counter_read(statistics, id, n, "tx_ping_packets (u64)"),
						 counter_read(statistics, id, n, "rx_pong_packets (u64)"));
			reached = reached || answers[n] == TRI_YES;
		}
		for (unsigned int n = 0; n < LINKS_PER_NODE; n++) {
			bool lossy = links->to[i][n].losses >= LOSSY;
			links->lossy = links->lossy || lossy;
			if (lossy || (answers[n] == TRI_NO && (reached || flaps)))
				strbuf_addf(&out, "%sCorosync's link %u from %.64s to %.64s %s.", out.length ? " " : "", n, self,
					    name ? name : id, lossy ? "loses packets" : "is down");
		}
	}
	return strbuf_take(&out);
}
