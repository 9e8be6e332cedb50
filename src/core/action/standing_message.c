/* Only one reason is said, so each hides all that come after it. tests/unit/test_standing.c has their order, and fails for a new one
 * until it has its place there. */
#include "core/action/standing_message.h"

#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/election/decide_score.h"
#include "core/facts/reason.h"
#include "core/facts/topology.h"
#include "core/health/decide_drain.h"
#include "core/health/decide_grey.h"
#include "core/replica/decide_damage.h"
#include "core/replica/decide_follow.h"
#include "core/replica/decide_join.h"
#include "core/replica/decide_site.h"
#include "core/replica/difference.h"
#include "core/replica/divergence.h"

static struct verdict all_is_well(void)
{
	return verdict_done(OCF_SUCCESS, "%s", "");
}

/* Says that a replica has diverged, and what it waits for. */
static struct verdict say_diverged(const struct config *config, const struct facts *facts, const struct standing *standing,
				   bool is_unmanaged)
{
	const char *evidence = *standing->evidence ? standing->evidence : "its data differed from the primary's at the last comparison";
	if (is_unmanaged)
		return verdict_remedy(
		    verdict_because(REASON_DIVERGED_KEPT, OCF_DEGRADED, "diverged: %.300s; kept while the resource is unmanaged", evidence),
		    "To rebuild this node, manage the resource");
	if (config->provision == PROVISION_MANUAL || facts_on_site(facts) || divergence_is_disputed(facts))
		return say_rebuild_by_hand(config, evidence);
	return verdict_remedy(verdict_because(REASON_DIVERGED_KEPT, OCF_DEGRADED, "diverged: %.300s", evidence),
			      "It is rebuilt once a primary has confirmed that");
}

static struct verdict say_lag(const struct facts *facts)
{
	unsigned long long lag_s = facts->server.lag_s;
	_cleanup_free_ char *delay = failover_delay_text(facts);
	if (delay)
		return verdict_because(REASON_REPLICATION_LAG, OCF_DEGRADED, "catching up: replication lag is %llu s; %s", lag_s, delay);
	return verdict_because(REASON_REPLICATION_LAG, OCF_DEGRADED, "catching up: replication lag is %llu s", lag_s);
}

/* Says what is wrong with a replica that follows the primary. */
static struct verdict say_following(const struct config *config, const struct facts *facts, const struct standing *standing)
{
	const struct server_facts *server = &facts->server;
	const struct peer_facts *primary = difference_reference(facts);
	if (standing->data == DATA_SUSPECT && primary && primary->asked == TRI_NO)
		return verdict_because(REASON_PRIMARY_UNREACHABLE, OCF_DEGRADED,
				       "may have been written to, and cannot be compared with %.64s: %.300s", primary->name,
				       primary->ask_error ? primary->ask_error : "no answer");
	/* The lock has been named before, and whoever has asked for a switchover waits for the answer. */
	bool refusal_comes_first = standing->host == HOST_LOCKED && facts->switchover_refused;
	if ((standing->host == HOST_ILL || standing->host == HOST_LOCKED) && !refusal_comes_first)
		return decide_grey_replica(facts);
	if (server->lagging == TRI_YES)
		return say_lag(facts);
	if (standing->link == LINK_FILTERED)
		return verdict_because(REASON_REPLICATION_FILTER, OCF_DEGRADED, "%s: %.256s", HAS_A_FILTER, server->filter);
	if (server->delay_s && !facts_leaf(facts))
		return verdict_because(
		    REASON_REPLICA_DELAYED, OCF_DEGRADED,
		    "this voting replica has a replication delay of %llu s, which would hold up a failover. Set the delay to 0",
		    (unsigned long long)server->delay_s);
	if (facts_source_loops(config, facts))
		return verdict_because(REASON_REPLICATION_LOOP, OCF_DEGRADED,
				       "replicates from the primary instead: the node attributes systole-%s-source form a loop with %s",
				       config->instance.resource, facts->source);
	if (facts->kept_voting == TRI_YES)
		return verdict_because(
		    REASON_TOO_FEW_VOTERS, OCF_DEGRADED,
		    "votes, although its node attribute systole-%s-source makes it a non-voting replica: at least two nodes must vote",
		    config->instance.resource);
	if (facts->switchover_refused)
		return verdict_because(REASON_SWITCHOVER_REFUSED, OCF_DEGRADED, "a switchover to this node was refused: %.400s",
				       facts->switchover_refused);
	return all_is_well();
}

static const char *receiver_trouble(const struct server_facts *server)
{
	if (server->receiver_error)
		return server->receiver_error;
	return server->receiver == THREAD_STOPPED ? "its receiver (I/O thread) is stopped" : "connecting";
}

static struct verdict say_not_connected(const struct facts *facts)
{
	const struct server_facts *server = &facts->server;
	/* Where packets are dropped, the server has no error for a long time. */
	bool connects_in_silence = server->receiver == THREAD_CONNECTING && !server->receiver_error && facts->source_set != TRI_YES;
	if (connects_in_silence && server->source_host)
		return verdict_because(REASON_NOT_CONNECTED, OCF_DEGRADED,
				       "not connected to the primary: port %llu of %.128s does not answer. Check the firewalls",
				       (unsigned long long)server->source_port, server->source_host);
	return verdict_because(server->receiver_denied == TRI_YES ? REASON_REPLICATION_DENIED : REASON_NOT_CONNECTED, OCF_DEGRADED,
			       "not connected to the primary: %.400s", receiver_trouble(server));
}

/* Says why a replica has been without its source since the monitor before this one. */
static struct verdict say_disconnected(const struct config *config, const struct facts *facts)
{
	if (facts_primary(facts))
		return say_not_connected(facts);
	bool waits_for_copy = gtid_set_empty(facts->server.executed);
	if (waits_for_copy && facts->site.asked == TRI_NO)
		return verdict_as(OCF_DEGRADED, say_site_unreachable(facts));
	/* Nobody is the primary, and this node will not be. Only then is the reason for its score worth a line in crm_mon. */
	struct unfit unfit;
	if (facts_without_primary(facts) && decide_score(config, facts, &unfit) == SCORE_NONE)
		return verdict_because(REASON_NOT_PROMOTABLE, OCF_DEGRADED, "not to be promoted: %s", unfit.text);
	if (facts_on_site(facts))
		return verdict_because(REASON_SITE_UNREACHABLE, OCF_DEGRADED, "not connected to %s: %.400s", facts_site_words(facts),
				       receiver_trouble(&facts->server));
	if (facts->site.asked == TRI_NO)
		return verdict_as(OCF_DEGRADED, say_site_unreachable(facts));
	return all_is_well();
}

struct verdict standing_message(const struct config *config, const struct facts *facts, const struct standing *standing, bool is_unmanaged)
{
	const struct verdict disk = decide_disk_of_replica(facts);
	if (disk.step != STEP_NONE)
		return disk;
	if (standing->data == DATA_UNIDENTIFIED)
		return verdict_because(REASON_NOT_KNOWN, OCF_DEGRADED, "%s", standing->evidence);
	if (standing->data == DATA_FOREIGN)
		return say_foreign(standing->evidence);
	if (facts_lone(config) || !config->instance.clustered)
		return all_is_well();
	/* Without a primary, an outdated node says instead why it is not promoted. */
	if (standing->data == DATA_DIVERGED || (standing->data == DATA_OUTDATED && !facts_without_primary(facts)))
		return say_diverged(config, facts, standing, is_unmanaged);
	if (standing->data == DATA_DAMAGED)
		return say_damaged(config, facts);
	if (server_is_broken(&facts->server) || (is_unmanaged && facts->server.applier_error))
		return say_broken(facts);
	if (facts_follows_now(config, facts))
		return say_following(config, facts, standing);
	/* A primary that has just died looks the same, and each change of a result makes Pacemaker begin its transition anew. So a lost
	 * connection is said only once it has lasted. */
	return facts->disconnected_before == TRI_YES ? say_disconnected(config, facts) : all_is_well();
}
