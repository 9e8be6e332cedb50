#include "run/observe/grey.h"

#include <stddef.h>
#include <string.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "core/health/decide_drain.h"
#include "core/health/decide_grey.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/log.h"
#include "io/proc.h"
#include "io/sql.h"
#include "run/cluster/session_list.h"
#include "run/node/context.h"
#include "run/node/store.h"
#include "run/observe/drain.h"
#include "run/observe/position.h"
#include "run/server/disk.h"

enum {
	LOOK_MS = 500,	     /* two monitors may coincide */
	LAPSE_MS = 15000,    /* nobody has looked for so long: they may have got on meanwhile */
	EAGER = 10,	     /* so many times the disk is asked at every look, then at every fifth */
	QUIET_MS = 4000,     /* what it did before does not count */
	IDLE_PERCENT = 30,   /* of one processor: it still answers monitors, and clients that come */
	STARVED_PERCENT = 70 /* of the time: a thread that has much to do waits for a processor, and not all of them for a moment each */
};
#define IDLE_BYTES_PER_MS 1024 /* a disk that does no more is slow, and not this */
#define TICK_MS 10	       /* of /proc, on every machine */

/* What stands in NOTE_GREY, and in NOTE_APPLIERS: when they were first seen to wait, and the disk to be ill besides; when a transaction was last seen to have ended,
 * and when the server was last seen to work; what it had done at the last look. */
struct seen {
	uint64_t pid, since_ms, last_ms, looks, ill_ms, ill_looks, still_ms, busy_ms, written, ticks, bytes, starved_ms;
};

static const struct note_field seen_fields[] = {
    NOTE_FIELD(struct seen, "pid", pid),
    NOTE_FIELD(struct seen, "since", since_ms),
    NOTE_FIELD(struct seen, "last", last_ms),
    NOTE_FIELD(struct seen, "looks", looks),
    NOTE_FIELD(struct seen, "ill", ill_ms),
    NOTE_FIELD(struct seen, "ill_looks", ill_looks),
    NOTE_FIELD(struct seen, "still", still_ms),
    NOTE_FIELD(struct seen, "busy", busy_ms),
    NOTE_FIELD(struct seen, "written", written),
    NOTE_FIELD(struct seen, "ticks", ticks),
    NOTE_FIELD(struct seen, "bytes", bytes),
    NOTE_FIELD(struct seen, "starved", starved_ms),
    {},
};

static struct seen seen_read(const struct context *ctx, enum note_id note)
{
	struct seen seen = {0};
	note_load(ctx, note, seen_fields, &seen, nullptr);
	return seen;
}

/* Rows of STATEMENT_WATCH: clients that wait, and whether that is for a lock. */
static uint64_t waiting(const struct sql_rows *rows, bool *ret_lock)
{
	uint64_t count = 0;
	for (size_t i = 0; i < rows->rows; i++) {
		const char *awaited = sql_value(rows, i, "awaited");
		count += !str_empty(awaited);
		*ret_lock = *ret_lock || (awaited && str_starts(awaited, "Waiting for") && strstr(awaited, " lock"));
	}
	return count;
}

static enum sql_outcome lockers(struct context *ctx, const struct grey_facts *grey, struct sql_rows *ret, struct error *err)
{
	_cleanup_free_ char *seconds = str_printf("%llu", (unsigned long long)grey->ms / 1000);
	return context_query(ctx, ctx->sql, STATEMENT_LOCKERS, ret, err, "seconds", seconds, nullptr);
}

/* It has worked since the last look, or would have, had there been a processor. What cannot be seen counts as that. */
static bool has_worked(const struct context *ctx, struct seen *seen, uint64_t ms)
{
	struct proc_usage usage = {0};
	uint64_t starved_ms;
	bool by_disk;
	struct seen before = *seen;
	if (proc_usage(&ctx->server, &usage, nullptr) || !proc_held_up(&ctx->server, &starved_ms, &by_disk))
		return true;
	seen->ticks = usage.cpu_ticks;
	seen->bytes = usage.moved_bytes;
	seen->starved_ms = starved_ms;
	/* Threads that have ended have taken theirs along. */
	uint64_t starved = starved_ms > before.starved_ms ? starved_ms - before.starved_ms : 0;
	/* The kernel may have a gigabyte of it to write, while the disk takes what is small. */
	return by_disk || (usage.cpu_ticks - before.ticks) * TICK_MS * 100 >= ms * IDLE_PERCENT || starved * 100 >= ms * STARVED_PERCENT ||
	       usage.moved_bytes - before.bytes >= ms * IDLE_BYTES_PER_MS;
}

static bool has_lapsed(const struct context *ctx, const struct seen *seen, uint64_t now)
{
	return seen->pid != (uint64_t)ctx->server.pid || seen->last_ms > now || now - seen->last_ms > LAPSE_MS;
}

/* Notes this look. False: another monitor has just had one. */
static bool look_counts(const struct context *ctx, struct seen *seen, uint64_t now)
{
	if (seen->looks && now - seen->last_ms < LOOK_MS)
		return false;
	/* What it has done before the first look is not known. */
	if (has_worked(ctx, seen, now - seen->last_ms) && seen->looks)
		seen->busy_ms = now;
	seen->last_ms = now;
	seen->looks++;
	return true;
}

static bool is_idle(const struct seen *seen, uint64_t now)
{
	return seen->looks > 1 && (seen->busy_ms <= seen->still_ms || now - seen->busy_ms >= QUIET_MS);
}

/* A server that does not answer in time, or has no room for the answer, may have clients that wait; one that refuses it for another reason does so
 * always, and says nothing. */
static bool may_wait(const struct context *ctx, enum sql_outcome outcome)
{
	unsigned int number = outcome == SQL_REFUSED ? sql_errno(ctx->sql) : 0;
	return outcome != SQL_OK && (outcome != SQL_REFUSED || number == 1114 || number == 1021); /* the table, or the disk, is full */
}

/* Nobody waits where each commit fails at once, for the disk of the binary log takes none: MariaDB counts such a transaction, and has nothing of it. */
static bool fails(struct context *ctx, const struct server_facts *server, uint64_t written)
{
	/* What reaches no replica. Of one that is alone: what reaches no log, and that is known when its buffer is full. */
	bool heard = server->source_on == TRI_YES && server->clients > 0;
	uint64_t before = 0, sent_before = 0, sent = heard ? server->acknowledged : 0, failed = 0;
	_cleanup_free_ char *text = note_get(ctx, NOTE_FAILING);
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	const char *at = text;
	bool known = at && parse_digits(&at, &before) && *at++ == ' ' && parse_digits(&at, &sent_before) && *at++ == ' ' &&
		     parse_digits(&at, &failed);
	if (!ctx->sql || !dialect_statement(ctx->dialect, STATEMENT_LOGGED))
		return false;
	/* Nobody has tried since. */
	if (known && before == written && (!heard || sent == sent_before))
		return failed;
	if (!heard && context_query(ctx, ctx->sql, STATEMENT_LOGGED, &rows, nullptr, nullptr) == SQL_OK && rows.rows == 1)
		(void)parse_u64(sql_value(&rows, 0, "Value"), 0, UINT64_MAX / 2, &sent);
	failed = known && written > before && (heard || sent) && sent == sent_before;
	/* `sent` was read after the position, and may count a later transaction. The next look must not miss that one's acknowledgement. */
	_cleanup_gtid_ struct gtid_set *later = failed ? nullptr : executed_now(ctx, nullptr);
	if (later)
		written = gtid_set_count(later);
	note_putf(ctx, NOTE_FAILING, "%llu %llu %llu", (unsigned long long)written, (unsigned long long)sent, (unsigned long long)failed);
	return failed;
}

void grey_observe(struct context *ctx, enum sql_outcome outcome, const struct sql_rows *rows, struct facts *facts)
{
	struct grey_facts *grey = &facts->grey;
	uint64_t now = clock_now_ms();
	bool locked = false;
	uint64_t written = gtid_set_count(facts->server.executed);
	bool waits = may_wait(ctx, outcome) || waiting(rows, &locked);
	/* One that is slow and not more lets everybody get on, some later than others. */
	if (!waits && !fails(ctx, &facts->server, written) && !facts_disk_ill(facts)) {
		note_remove(ctx, NOTE_GREY);
		return;
	}
	struct seen seen = seen_read(ctx, NOTE_GREY);
	if (has_lapsed(ctx, &seen, now))
		seen = (struct seen){.pid = (uint64_t)ctx->server.pid, .since_ms = now};
	bool ill = !locked && facts_disk_ill(facts);
	/* That time is not the server's. Counted, it would make a hang of the moment in which the commits are released. */
	bool awaits_replicas = !locked && !ill && facts->server.waiting > 0;
	if (!seen.looks || written != seen.written || awaits_replicas) {
		seen.still_ms = now;
		seen.written = written;
	}
	if (!ill)
		seen.ill_looks = 0;
	else if (!seen.ill_looks)
		seen.ill_ms = now;
	if (look_counts(ctx, &seen, now)) {
		seen.ill_looks += ill;
		note_save(ctx, NOTE_GREY, seen_fields, &seen, nullptr);
		if (!locked && (ill || seen.looks <= EAGER || seen.looks % 5 == 0))
			disk_ask(ctx, false);
	}
	*grey = (struct grey_facts){.ms = now - seen.since_ms + 1, .still_ms = now - seen.still_ms};
	grey->ill_ms = seen.ill_looks ? now - seen.ill_ms + 1 : 0;
	grey->ill_looks = seen.ill_looks;
	if (outcome == SQL_OK && waits)
		grey->idle = tri_of(is_idle(&seen, now));
	/* While others wrote on, they have waited for something else: commits that are slowed, for one. */
	grey->lock_ms = locked ? grey->still_ms + 1 : 0;
	if (locked && grey->still_ms)
		grey->holder = session_list_head(ctx, ctx->sql, grey->lock_ms / 1000, nullptr);
}

/* The row that an applier waits for: such a wait ends by the server's own timeout. */
static bool client_may_hold(const struct context *ctx, const struct sql_rows *holders)
{
	for (size_t i = 0; i < holders->rows; i++)
		if (session_may_hold(ctx, holders, i))
			return true;
	return false;
}

/* Fills in for how long nothing was applied, once that is worth asking why. True: the server has done nothing meanwhile. */
static bool standstill_note(const struct context *ctx, struct facts *facts)
{
	uint64_t now = clock_now_ms(), applied = gtid_set_count(facts->server.executed);
	struct seen seen = seen_read(ctx, NOTE_APPLIERS);
	if (has_lapsed(ctx, &seen, now) || applied != seen.written)
		seen = (struct seen){.pid = (uint64_t)ctx->server.pid, .still_ms = now, .written = applied};
	if (look_counts(ctx, &seen, now))
		note_save(ctx, NOTE_APPLIERS, seen_fields, &seen, nullptr);
	facts->grey.ms = facts->grey.still_ms = now - seen.still_ms >= APPLIER_STANDS_MS ? now - seen.still_ms : 0;
	return is_idle(&seen, now);
}

bool appliers_hang(const struct context *ctx, struct facts *facts)
{
	facts->grey.idle = tri_of(standstill_note(ctx, facts));
	if (facts_replica_ill(facts))
		return true;
	facts->grey = (struct grey_facts){0};
	return false;
}

static void statement_observe(struct context *ctx, struct grey_facts *grey)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (ctx->sql && context_query(ctx, ctx->sql, STATEMENT_APPLIED_NOW, &rows, nullptr, nullptr) == SQL_OK)
		grey->statement = statement_beginning(sql_value(&rows, 0, "found"));
}

#define WEDGED_MS 20000

bool appliers_are_wedged(struct context *ctx, struct facts *facts)
{
	uint64_t now = clock_now_ms(), applied = gtid_set_count(facts->server.executed);
	struct seen seen = seen_read(ctx, NOTE_APPLIERS);
	uint64_t bytes = seen.bytes;
	statement_observe(ctx, &facts->grey);
	if (seen.pid != (uint64_t)ctx->server.pid || applied != seen.written)
		seen = (struct seen){.pid = (uint64_t)ctx->server.pid, .still_ms = now, .written = applied};
	if (look_counts(ctx, &seen, now))
		note_save(ctx, NOTE_APPLIERS, seen_fields, &seen, nullptr);
	return now - seen.still_ms >= WEDGED_MS && now - seen.busy_ms >= WEDGED_MS && seen.bytes - bytes < 1 << 20;
}

static size_t tangled(struct context *ctx, bool cut, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (dialect_statement(ctx->dialect, STATEMENT_TANGLED))
		(void)context_query(ctx, ctx->sql, STATEMENT_TANGLED, &rows, err, nullptr);
	size_t count = rows.rows;
	for (size_t i = 0; cut && i < count; i++)
		(void)context_run(ctx, ctx->sql, STATEMENT_KILL_SESSION, err, "id", sql_value(&rows, i, "id"), nullptr);
	return count;
}

int appliers_untangle(struct context *ctx, struct error *err)
{
	log_warning("%zu applier threads are killed, because they are deadlocked", tangled(ctx, true, err));
	return file_remove(note_path(ctx, NOTE_APPLIERS), err);
}

void appliers_observe(struct context *ctx, struct facts *facts)
{
	const struct server_facts *server = &facts->server;
	struct grey_facts *grey = &facts->grey;
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (!server_left(server) || server->applier != THREAD_RUNNING || server->delay_s) {
		note_remove(ctx, NOTE_APPLIERS);
		return;
	}
	bool idle = standstill_note(ctx, facts);
	if (!grey->still_ms)
		return;
	disk_suspect(ctx, facts, true);
	if (decide_disk(facts, OCF_DEGRADED).step == STEP_NONE)
		statement_observe(ctx, grey);
	/* Read before the locks, because a backup may end right after they are listed. */
	bool backup = note_age_ms(ctx, NOTE_READING) < LAPSE_MS, ours = false;
	if (facts_disk_ill(facts) || context_query(ctx, ctx->sql, STATEMENT_HOLDERS, &rows, nullptr, nullptr) != SQL_OK)
		return;
	grey->tangled = tri_of(tangled(ctx, false, nullptr));
	const char *awaited = sql_value(&rows, 0, "awaited");
	if (awaited)
		grey->holder = session_list_head(ctx, ctx->sql, grey->ms / 1000, &ours);
	/* Without a client, the lock of a server that works is its own: InnoDB's purge holds one, too. */
	bool suspect = backup || idle || client_may_hold(ctx, &rows);
	if (awaited && (grey->holder || (suspect && !str_equal(awaited, AWAITS_A_ROW)))) {
		grey->lock_ms = grey->ms;
		grey->own_lock = tri_of(backup && (!grey->holder || ours || strstr(awaited, "backup lock")));
	} else if (!client_may_hold(ctx, &rows)) {
		grey->idle = tri_of(idle);
	}
}

int lockers_cut(struct context *ctx, const struct facts *facts, const char *reason, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (lockers(ctx, &facts->grey, &rows, err) != SQL_OK)
		return -1;
	log_warning("%s", reason);
	for (size_t i = 0; i < rows.rows; i++)
		if (session_may_hold(ctx, &rows, i))
			session_cut(ctx, &rows, i);
	return file_remove(note_path(ctx, NOTE_GREY), nullptr);
}
