#include "run/observe/progress.h"

#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/facts/reason.h"
#include "core/health/decide_grey.h"
#include "core/health/decide_progress.h"
#include "io/clock.h"
#include "io/files.h"
#include "run/cluster/session_list.h"
#include "run/node/store.h"

enum {
	ANSWER_MS = 1000,
	LAPSE_MS = 15000,	/* without a look, after which all begins anew */
	BREAK_MS = 2500,	/* clients that time out come back within this */
	LOOK_MS = 500,		/* two monitors may coincide */
	PROBE_MS = 10000,	/* for which the probe's files count */
	HEAD_START_MS = 1000,	/* for so long, on average, a replica has lacked what a monitor finds missing */
	IDLE_MS_PER_TICK = 50,	/* a fifth of a processor */
	IDLE_BYTES_PER_MS = 1024,
};

/* Returns a note that is younger than a limit, or NULL. The caller frees. */
static char *recent_read(const char *path, uint64_t limit_ms)
{
	uint64_t age_ms;
	return file_age_ms(path, &age_ms) && age_ms < limit_ms ? store_read(path, GTID_TEXT_MAX + 256) : nullptr;
}

/* Parses the numbers at the beginning of a note. Returns the rest, or NULL. */
static const char *numbers_parse(const char *text, uint64_t *numbers, size_t count)
{
	for (size_t i = 0; text && i < count; i++)
		if (!parse_digits(&text, &numbers[i]) || *text++ != ' ')
			return nullptr;
	return text;
}

static void numbers_write(const struct context *ctx, const char *path, const uint64_t *numbers, size_t count, const char *rest)
{
	struct strbuf out = {0};
	for (size_t i = 0; i < count; i++)
		strbuf_addf(&out, "%llu ", (unsigned long long)numbers[i]);
	strbuf_add(&out, rest);
	_cleanup_free_ char *text = strbuf_take(&out);
	(void)store_write(ctx, path, text, nullptr);
}

/* The numbers of writes_file: the last look with pending writes; the server's commits and work until then; when writes last got on. */
enum {
	SEEN_MS,
	COMMITS,
	TICKS,
	BYTES,
	FLOWED_MS,
	WRITE_NUMBERS
};

/* Notes this look, and returns for how long writes have been queued or blocked. */
static uint64_t writes_note(const struct context *ctx, const struct facts *facts, const struct pending *pending)
{
	_cleanup_free_ char *text = recent_read(note_path(ctx, NOTE_WRITES), LAPSE_MS);
	struct proc_usage usage = {0};
	bool measured = proc_usage(&ctx->server, &usage, &(struct error){0}) == 0;
	uint64_t now_ms = clock_now_ms(), last[WRITE_NUMBERS] = {0};
	uint64_t now[WRITE_NUMBERS] = {now_ms, gtid_set_count(facts->server.executed), usage.cpu_ticks, usage.io_bytes, now_ms};
	if (numbers_parse(text, last, WRITE_NUMBERS) && last[SEEN_MS] <= now_ms && last[COMMITS] <= now[COMMITS]) {
		uint64_t ms = now_ms - last[SEEN_MS], commits = now[COMMITS] - last[COMMITS];
		if (ms < LOOK_MS)
			return now_ms - last[FLOWED_MS];
		bool idle =
		    measured && (now[TICKS] - last[TICKS]) * IDLE_MS_PER_TICK < ms && now[BYTES] - last[BYTES] < ms * IDLE_BYTES_PER_MS;
		if (commits ? writes_are_queued(pending, commits, ms) : writes_are_blocked(facts, pending, idle))
			now[FLOWED_MS] = last[FLOWED_MS];
	}
	numbers_write(ctx, note_path(ctx, NOTE_WRITES), now, WRITE_NUMBERS, "");
	return now_ms - now[FLOWED_MS];
}

static struct verdict writes_observe(struct context *ctx, const struct facts *facts)
{
	_cleanup_(session_list_clear) struct session_list list = {0};
	uint64_t age_ms;
	bool listed =
	    (facts->server.lasting || facts->server.replicas_known != TRI_YES) && ctx->sql && session_list_read(ctx, ctx->sql, &list);
	const struct pending pending = sessions_pending(&list.sessions);
	if (!listed || !pending.count) {
		if (file_age_ms(note_path(ctx, NOTE_WRITES), &age_ms) && age_ms >= BREAK_MS)
			note_remove(ctx, NOTE_WRITES);
		return (struct verdict){0};
	}
	uint64_t ms = writes_note(ctx, facts, &pending);
	if (ms < STALL_MS)
		return (struct verdict){0};
	_cleanup_free_ char *head = pending.locked ? session_list_head(ctx, ctx->sql, ms / 1000, nullptr) : nullptr;
	return decide_stalled_writes(facts, &pending, ms, head);
}

static struct verdict primary_progress(struct context *ctx, const struct facts *facts)
{
	struct verdict stall = decide_grey(&ctx->config, facts);
	/* A server whose disk or engine hangs may answer no more, and a failover must not wait for that. */
	if (stall.step == STEP_DONE && facts->grey.still_ms >= STALL_MS)
		return stall;
	stall = facts->server.writable == TRI_YES && !facts_disk_ill(facts) ? writes_observe(ctx, facts) : (struct verdict){0};
	_cleanup_free_ char *unreached = stall.step == STEP_NONE ? recent_read(note_path(ctx, NOTE_UNREACHED), PROBE_MS) : nullptr;
	return unreached ? verdict_because(REASON_CONNECTIONS_FAIL, OCF_DEGRADED_PROMOTED, "%s", unreached) : stall;
}

/* The numbers of distance_file, which the target follows: what was missing of it, and since when; how many transactions the server held,
 * the size of its relay log, and how much of the target had yet to arrive. */
enum {
	MISSING,
	SHRUNK_MS,
	HELD,
	RELAY_BYTES,
	UNRECEIVED,
	DISTANCE_NUMBERS
};

/* Returns what a replica should have: what it has received, and what the probe saw on the primary. The caller frees. */
static struct gtid_set *position_due(const struct context *ctx, const struct facts *facts, const struct gtid_set *held)
{
	bool direct = !facts->source || str_equal(facts->source, SOURCE_PRIMARY);
	_cleanup_free_ char *text = direct ? recent_read(note_path(ctx, NOTE_PROBED), PROBE_MS) : nullptr;
	struct gtid_set *due = gtid_set_parse(facts->server.flavour, text);
	if (due && gtid_set_add(due, held))
		return due;
	gtid_set_free(due);
	return gtid_set_copy(held);
}

static struct verdict replica_progress(const struct context *ctx, const struct facts *facts)
{
	const struct server_facts *server = &facts->server;
	_cleanup_free_ char *text = recent_read(note_path(ctx, NOTE_DISTANCE), LAPSE_MS);
	uint64_t seen[DISTANCE_NUMBERS] = {0}, now_ms = clock_now_ms();
	_cleanup_gtid_ struct gtid_set *held = server_held(server), *due = held ? position_due(ctx, facts, held) : nullptr,
				       *target = gtid_set_parse(server->flavour, numbers_parse(text, seen, DISTANCE_NUMBERS));
	bool kept = gtid_set_contains(due, target) && gtid_set_missing_count(target, server->executed) && seen[SHRUNK_MS] <= now_ms;
	uint64_t missing = gtid_set_missing_count(kept ? target : due, server->executed);
	if (!missing || missing == UINT64_MAX || server->delay_s || facts->worker != TRI_NO || facts->filling == TRI_YES) {
		note_remove(ctx, NOTE_DISTANCE);
		return (struct verdict){0};
	}
	bool receives = !server_left(server) && gtid_set_count(held) == seen[HELD] && server->relay_bytes > seen[RELAY_BYTES] + (1 << 16);
	uint64_t unreceived = gtid_set_missing_count(kept ? target : due, held);
	bool arrived = unreceived < seen[UNRECEIVED] && !facts->grey.still_ms; /* the appliers have had no time for it */
	if (!kept)
		seen[SHRUNK_MS] = now_ms - HEAD_START_MS;
	else if (missing < seen[MISSING] || receives || arrived)
		seen[SHRUNK_MS] = now_ms;
	seen[MISSING] = missing;
	seen[HELD] = gtid_set_count(held);
	seen[RELAY_BYTES] = server->relay_bytes;
	seen[UNRECEIVED] = unreceived;
	_cleanup_free_ char *position = gtid_set_format(kept ? target : due);
	numbers_write(ctx, note_path(ctx, NOTE_DISTANCE), seen, DISTANCE_NUMBERS, position);
	return decide_distance(facts, &(struct distance){gtid_set_missing_count(due, server->executed), now_ms - seen[SHRUNK_MS]});
}

struct verdict progress_observe(struct context *ctx, const struct facts *facts)
{
	uint64_t answer_ms = ctx->answer_ms;
	if (facts->local_role != ROLE_PRIMARY || facts->worker == TRI_YES)
		return replica_progress(ctx, facts);
	ctx->answer_ms = ANSWER_MS;
	struct verdict stall = primary_progress(ctx, facts);
	ctx->answer_ms = answer_ms;
	return stall;
}
