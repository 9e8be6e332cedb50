#include "core/health/decide_progress.h"

#include "base/str.h"
#include "core/facts/reason.h"
#include "core/health/decide_grey.h"

#define BATCH_JOBS 3 /* so many slow statements may be all that a server has to do */
#define FAILURES_APART_MS 15000 /* a series of failed writes ends after so long without one */

bool writes_are_queued(const struct pending *pending, uint64_t commits, uint64_t ms)
{
	return pending->overdue * ms > 2000 * commits ||
	       (pending->writes > 1 && (pending->barred_long > 1 || pending->barred * ms > 1000 * commits));
}

bool writes_are_blocked(const struct facts *facts, const struct pending *pending, bool idle)
{
	return pending->locked > 1 || (pending->locked && pending->writes) || facts->stuck == TRI_YES || pending->row_writes > BATCH_JOBS ||
	       (pending->writes > 1 && (pending->waiting || idle));
}

struct verdict decide_stalled_writes(const struct facts *facts, const struct pending *pending, uint64_t ms, const char *head)
{
	if (pending->locked && head)
		return lock_verdict("writes wait", head, ms, OCF_DEGRADED_PROMOTED);
	_cleanup_free_ char *name = session_name(pending->oldest, ""), *state = str_printf("%.64s", pending->oldest->state);
	str_plain(state, '?');
	struct verdict stalled = verdict_because(
	    REASON_WRITES_STALLED, OCF_DEGRADED_PROMOTED,
	    "writes are stalled for %llu s, %s: the first of %llu is session %s, in state \"%s\"", (unsigned long long)ms / 1000,
	    facts->server.waiting ? "waiting for a replica" : "cause unknown", (unsigned long long)pending->count, name, state);
	return facts->server.waiting ? stalled : verdict_remedy(stalled, "See SHOW PROCESSLIST, and end or KILL that session");
}

void write_counts_add(struct write_counts *counts, const char *name, uint64_t value)
{
	/* A client's ROLLBACK counts once in the engine. If the transaction has changed rows, it counts again in the binary log, whose cache
	 * it has used. Pools and health checks roll back all the time. */
	if (str_equal(name, "Handler_rollback"))
		counts->rollbacks += value;
	else if (str_equal(name, "Com_rollback") || str_equal(name, "Binlog_cache_use"))
		counts->excused += value;
	else
		counts->writes += value;
}

void failing_writes_add(struct failing_writes *series, const struct write_counts *now, uint64_t now_ms)
{
	const struct write_counts before = series->counts;
	bool recent = series->looked_ms && now_ms - series->looked_ms < FAILURES_APART_MS;
	bool restarted = now->writes < before.writes || now->rollbacks < before.rollbacks || now->excused < before.excused;
	uint64_t writes = now->writes - before.writes, excused = now->excused - before.excused;
	/* A write may commit nothing and be well: it finds no row, or its transaction is long. Only one that fails is rolled back. */
	bool all_failed = now->rollbacks - before.rollbacks >= excused + writes;

	if (!recent || restarted || (writes && !all_failed) || now_ms - series->last_ms >= FAILURES_APART_MS)
		series->failed = 0;
	if (recent && !restarted && writes && all_failed) {
		if (!series->failed)
			series->first_ms = now_ms;
		series->failed += writes;
		series->last_ms = now_ms;
	}
	series->counts = *now;
	series->looked_ms = now_ms;
}

bool writes_seem_to_fail(const struct failing_writes *series)
{
	return series->failed && series->last_ms - series->first_ms >= STALL_MS;
}

struct verdict decide_distance(const struct facts *facts, const struct distance *distance)
{
	const struct server_facts *server = &facts->server;
	bool applies =
	    server->applier == THREAD_RUNNING && facts->grey.still_ms && !facts_replica_locked(facts) && !facts_replica_ill(facts);
	if (!distance->missing || distance->still_ms < STALL_MS || applies || facts->grey.own_lock == TRI_YES)
		return (struct verdict){0};
	struct verdict stalled =
	    verdict_because(REASON_REPLICATION_STALLED, OCF_DEGRADED,
			    "replication is stalled for %llu s, cause unknown: %llu transactions of the primary are not %s",
			    (unsigned long long)distance->still_ms / 1000, (unsigned long long)distance->missing,
			    server_left(server) >= distance->missing ? "applied" : "received");
	stalled.number = distance->still_ms;
	return stalled;
}

struct verdict stall_explained(const struct verdict *monitored, const struct verdict *stall)
{
	bool is_cause =
	    stall->id == REASON_REPLICATION_STALLED
		? monitored->code == OCF_DEGRADED && monitored->id != REASON_REPLICATION_LAG &&
		      reason_severity(monitored->id) != SEVERITY_NOTE
		: monitored->id == REASON_COMMITS_WAIT || monitored->id == REASON_DISK_FAULT || monitored->id == REASON_COMMITS_HANG;
	return stall->step != STEP_NONE && is_cause ? *monitored : *stall;
}
