#include "core/archive/decide_archive.h"

#include <string.h>

#include "base/parse.h"
#include "core/facts/topology.h"
#include "core/replica/standing.h"

enum {
	SUPPLY_MS = 30000, /* replicas get this time, and twice archive_within, to supply what the primary lacks */
	CLOCK_SKEW_S = 60, /* a replica may give a transaction another time than its source did */
	ROUNDS_A_LOOK = 60,
	NAMES_A_ROUND = 25, /* a history with more is not listed in each round */
};

enum archiver_mode decide_archiver_mode(const struct config *config, const struct facts *facts, bool primary)
{
	if (!config->archive || facts_on_site(facts))
		return ARCHIVER_OFF;
	const struct standing standing = standing_of(config, facts);
	bool replicates =
	    facts->local_role == ROLE_REPLICA && facts->worker == TRI_NO && facts_receives(facts) && standing_rights(&standing).archives;
	return primary || replicates ? ARCHIVER_ON : ARCHIVER_PAUSED;
}

struct directory_verdict decide_archive_directory(const struct directory_facts *facts)
{
	bool marked = facts->marker == MARKER_EMPTY || facts->marker == MARKER_WRITTEN;
	return (struct directory_verdict){
	    .create = facts->primary && (facts->marker == MARKER_EMPTY || (facts->marker == MARKER_MISSING && !facts->remembered)),
	    .remember = !facts->remembered && (facts->primary || marked || facts->settled),
	};
}

/* Decides the access to an archive that has histories but no owner, as those before 0.4.0 do. A node claims it only with proof that its
 * cluster wrote it. A replica without proof may only be lagging, so it reports no error. */
static struct access_verdict ownerless_access(const struct access_facts *facts)
{
	if (!facts->used_before || facts->logs_continue == TRI_NO)
		return (struct access_verdict){.step = facts->primary ? ARCHIVE_REFUSE : ARCHIVE_WAIT, .reports = facts->used_before};
	if (!facts->own.cluster) /* the primary has not been upgraded */
		return (struct access_verdict){.step = ARCHIVE_SUPPLY, .reports = true};
	return (struct access_verdict){.step = facts->logs_continue == TRI_YES ? ARCHIVE_CLAIM : ARCHIVE_COMPARE, .reports = true};
}

struct access_verdict decide_archive_access(const struct access_facts *facts)
{
	if (facts->primary && !facts->own.cluster)
		return (struct access_verdict){.step = ARCHIVE_REFUSE};
	if (!facts->owner.cluster && facts->has_history)
		return ownerless_access(facts);
	if (!facts->owner.cluster)
		return (struct access_verdict){.step = facts->primary ? ARCHIVE_CLAIM : ARCHIVE_WAIT};
	if (facts->owner.cluster != facts->own.cluster)
		return (struct access_verdict){.step = facts->own.cluster ? ARCHIVE_REFUSE : ARCHIVE_WAIT};
	if (facts->owner.database != facts->own.database)
		return (struct access_verdict){.step = facts->primary ? ARCHIVE_CHANGE_OWNER : ARCHIVE_WAIT, .owns = true, .reports = true};
	return (struct access_verdict){.step = facts->primary ? ARCHIVE_APPEND : ARCHIVE_SUPPLY, .owns = true, .reports = true};
}

bool primary_may_archive(enum role role, bool writable, const struct record *record)
{
	return role == ROLE_PRIMARY && writable && record->mode != RECORD_UNMARKED;
}

bool demoted_may_archive(const struct config *config, const struct facts *facts)
{
	const struct server_facts *server = &facts->server;
	if (!config->archive || (config->instance.notify_promote && !config->instance.notify_stops))
		return false;
	return server->state == SERVER_UP && server->writable == TRI_NO && server->waiting_known == TRI_YES && !server->waiting &&
	       facts->record.mode != RECORD_UNMARKED;
}

bool decide_new_history(const struct history_facts *facts, enum origin *ret_origin)
{
	if (!facts->exists)
		*ret_origin = ORIGIN_FIRST;
	else if (facts->ended)
		*ret_origin = ORIGIN_RESTORE;
	else if (!facts->same_generation)
		*ret_origin = ORIGIN_REWRITTEN;
	else if (!gtid_set_reaches(facts->executed, facts->archived))
		*ret_origin = ORIGIN_DIVERGED;
	else
		return false;
	return true;
}

bool history_may_begin(enum origin origin, uint64_t until_s, uint64_t now_s, uint64_t within_s)
{
	return origin == ORIGIN_FIRST || origin == ORIGIN_RESTORE || until_s + within_s < now_s || until_s > now_s + within_s;
}

bool replica_can_supply(const struct history_facts *facts, const struct gtid_set *wanted)
{
	return facts->same_generation && gtid_set_reaches(facts->executed, wanted);
}

bool supply_wait_expires(struct supply_wait *wait, uint64_t piece, uint64_t now_ms, uint64_t within_s)
{
	if (!wait->since_ms || wait->piece != piece)
		*wait = (struct supply_wait){.since_ms = now_ms, .piece = piece};
	return now_ms - wait->since_ms > SUPPLY_MS + 2000 * within_s;
}

bool transaction_replaces_tip(const struct binlog_gtid *gtid, uint64_t time_s, const struct piece *tip, uint64_t until_s)
{
	const char *dash = gtid->flavour == GTID_FLAVOUR_MARIADB ? strrchr(tip->last, '-') : nullptr;
	uint64_t newest_s = tip->time_s > until_s ? tip->time_s : until_s;
	if (!dash || number_or(dash + 1, 0) != gtid->sequence)
		return false;
	_cleanup_gtid_ struct gtid_set *one = binlog_gtid_set(gtid), *last = gtid_set_parse(GTID_FLAVOUR_MARIADB, tip->last);
	return gtid_set_reaches(one, last) && (!gtid_set_contains(one, last) || time_s > newest_s + CLOCK_SKEW_S);
}

enum archive_look decide_archive_look(const struct look_facts *facts)
{
	if (!facts->remote || !facts->settled || !facts->calm || facts->rounds >= ROUNDS_A_LOOK)
		return LOOK_ARCHIVE;
	return facts->primary && facts->rounds % (1 + facts->names / NAMES_A_ROUND) == 0 ? LOOK_HISTORY : LOOK_NOTHING;
}
