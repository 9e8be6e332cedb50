#include "run/restore/batches.h"

#include <signal.h>

#include "core/binlog/binlog_bytes.h"
#include "core/join/lanes.h"
#include "core/join/net_changes.h"
#include "io/clock.h"
#include "run/node/room.h"
#include "run/provision/files.h"
#include "run/restore/applier.h"
#include "run/restore/inspection.h"
#include "run/restore/joining.h"
#include "run/storage/storage.h"

enum {
	BATCH_MIN = 4 << 20, /* bytes; each batch may be twice as large as the one before */
	BATCH_MAX = 64 << 20,
	SKIPPED_WEIGHT = 16, /* so many skipped bytes count as one */
	COUNT_MAX = 10000,   /* transactions in the relay log, whose list must fit GTID_TEXT_MAX */
	POLL_MS = 20,
	POLLS_PER_CHECK = 10,
	IDLE_CHECKS = 50,
	HOLD_MS = 30000,
};

struct batch {
	uint64_t count, bytes;
	uint64_t robust_bytes; /* since its last fragile transaction */
	bool fragile, joined;
	bool resumed;		/* it is the rest of an interrupted run's */
	struct strbuf gtids;	/* of its transactions in the relay log */
	struct plan_cursor end; /* without a position, the server does not have the batch */
};

struct feed {
	struct replay *replay;
	struct context *session;
	struct relay_files relay;
	struct omitting omitting;
	struct joining joining;
	struct names temporaries;
	struct plan_cursor read, applied;
	struct batch staged, running;
	uint64_t limit, all, room_checked_at;
	bool recovers, started, aborted;
	struct gtid_set *executed; /* as last seen, with the DROP of temporary tables that MySQL lacks, which it does not count */
	struct gtid_set *failed;   /* the transaction that the applier's error names */
	struct error failure;
};

static void batch_clear(struct batch *batch)
{
	strbuf_clear(&batch->gtids);
	gtid_set_free(batch->end.position);
	*batch = (struct batch){0};
}

static void feed_clear(struct feed *feed)
{
	relay_files_clear(&feed->relay);
	omitting_clear(&feed->omitting);
	joining_clear(&feed->joining);
	names_clear(&feed->temporaries);
	batch_clear(&feed->staged);
	batch_clear(&feed->running);
	gtid_set_free(feed->read.position);
	gtid_set_free(feed->applied.position);
	gtid_set_free(feed->executed);
	gtid_set_free(feed->failed);
}

static struct plan_cursor cursor_copy(struct plan_cursor cursor)
{
	cursor.position = gtid_set_copy(cursor.position);
	return cursor;
}

/* --- The batch that the server has --- */

/* Holds back or admits the signals by which a person or a lost terminal ends the command. */
static void interruptions_hold(bool holds)
{
	sigset_t signals;
	sigemptyset(&signals);
	sigaddset(&signals, SIGINT);
	sigaddset(&signals, SIGTERM);
	sigaddset(&signals, SIGHUP);
	sigprocmask(holds ? SIG_BLOCK : SIG_UNBLOCK, &signals, nullptr);
}

static void progress_show(const struct feed *feed)
{
	uint64_t left = gtid_set_missing_count(feed->replay->plan->to, feed->executed);
	feed->replay->show("transactions applied", left < feed->all ? feed->all - left : 0, feed->all);
}

/* Writes a checkpoint, unless a later run would not know that a table is inexact. `pending` are the files of the running batch, if that
 * is about to start. The server's position alone would not do for it: it cannot tell that a round is half applied. */
static int checkpoint_take(struct feed *feed, struct relay_span pending, struct error *err)
{
	const char *home = feed->relay.scratch->home;
	if (!feed->replay->name || *feed->omitting.inexact.sentence)
		return checkpoint_remove(home, err);
	const struct checkpoint checkpoint = {pending.first ? feed->running.end : feed->applied, pending, feed->omitting.selection};
	return applier_flush(feed->session, err) ? -1 : checkpoint_write(home, feed->replay->name, &checkpoint, err);
}

/* Waits until the server has applied its batch. Fails if the applier stops or stays idle. */
static int running_wait(struct feed *feed, struct error *err)
{
	_cleanup_gtid_ struct gtid_set *awaited = gtid_set_parse(gtid_set_flavour(feed->executed), feed->running.gtids.text);
	const uint64_t held_until_ms = clock_now_ms() + HOLD_MS;
	for (unsigned int polls = 1, idle = 0; idle < IDLE_CHECKS; polls++, clock_pause_ms(POLL_MS)) {
		if (applier_position_add(feed->session, feed->executed, err))
			return -1;
		if (gtid_set_reaches(feed->executed, awaited))
			return 0;
		if (polls % POLLS_PER_CHECK)
			continue;
		progress_show(feed);
		if (!clock_left_ms(held_until_ms))
			interruptions_hold(false);
		if (applier_check(feed->session, &feed->failed, err))
			return -1;
		idle = applier_is_idle(feed->session) ? idle + 1 : 0;
	}
	return error_set(err, OCF_ERR_GENERIC, "the server has read all of the archive, and has not applied all of it");
}

/* Waits for the server's batch, if any, and takes a checkpoint. What the applier fails on also goes into feed->failure. */
static int running_finish(struct feed *feed, struct error *err)
{
	struct batch *batch = &feed->running;
	if (!batch->end.position)
		return 0;
	const bool has_run = batch->gtids.length;
	if (has_run && running_wait(feed, err)) {
		feed->failure = *err;
		return -1;
	}
	(void)gtid_set_add(feed->executed, batch->end.position);
	(void)gtid_set_add(feed->applied.position, batch->end.position);
	feed->applied.piece = batch->end.piece;
	feed->applied.day_s = batch->end.day_s;
	batch_clear(batch);
	/* The old checkpoint needs the relay log, which the stop deletes. */
	if (checkpoint_take(feed, (struct relay_span){0}, err))
		return -1;
	return has_run ? applier_stop(feed->session, err) : 0;
}

/* Starts the applier. The server is told its position first, because it has not seen the GTIDs that were joined or skipped. */
static int running_start(struct feed *feed, struct error *err)
{
	const struct batch *batch = &feed->running;
	struct relay_span files;
	if (omitting_filter(&feed->omitting, feed->session, err) || relay_files_list(&feed->relay, &files, err))
		return -1;
	if (!batch->resumed && applier_position_set(feed->session, feed->applied.position, err))
		return -1;
	if (!batch->fragile && checkpoint_take(feed, files, err))
		return -1;
	return applier_start(feed->session, files, batch->joined, err);
}

/* Lists a transaction in the staged batch, and prepares the relay log for it. */
static int staged_extend(struct feed *feed, const struct binlog_gtid *gtid, struct error *err)
{
	binlog_gtid_append(gtid, &feed->staged.gtids);
	feed->staged.count++;
	return relay_files_extend(&feed->relay, err);
}

/* Ends the round, if there is one, and stages its lanes. */
static int round_stage(struct feed *feed, struct error *err)
{
	round_net_changes(&feed->joining.round, feed->joining.lanes);
	_cleanup_(lanes_clear) struct lanes lanes = lanes_make(&feed->joining.round, feed->joining.lanes, (uint32_t)feed->staged.count);
	if (!lanes.count)
		return 0;
	round_clear(&feed->joining.round);
	feed->staged.joined = true;
	for (const struct lane *lane = lanes.items; lane < lanes.items + lanes.count; lane++) {
		if (staged_extend(feed, &lane->gtid, err))
			return -1;
		fwrite(lane->events.text, 1, lane->events.length, feed->relay.file);
	}
	return 0;
}

/* Gives the staged batch to the server. There is no checkpoint during a fragile one, so that is awaited at once. */
static int staged_hand_over(struct feed *feed, struct error *err)
{
	struct batch *batch = &feed->running;
	if (round_stage(feed, err) || running_finish(feed, err))
		return -1;
	*batch = feed->staged;
	batch->end = cursor_copy(feed->read);
	(void)gtid_set_add(batch->end.position, feed->applied.position);
	batch->fragile |= !feed->recovers || feed->omitting.children.count || *feed->omitting.inexact.sentence;
	feed->staged = (struct batch){0};
	feed->room_checked_at = 0;
	feed->limit = feed->limit < BATCH_MAX ? 2 * feed->limit : BATCH_MAX;
	feed->started = true;
	if (!batch->gtids.length)
		return running_finish(feed, err);
	if (!batch->fragile)
		return running_start(feed, err);
	interruptions_hold(feed->replay->name);
	bool failed = checkpoint_remove(feed->relay.scratch->home, err) || running_start(feed, err) || running_finish(feed, err);
	interruptions_hold(false);
	return failed ? -1 : 0;
}

/* --- The batch that is being fetched --- */

/* Tells whether the staged batch ends before a transaction. Fragile ones are kept apart from long runs of others. */
static bool staged_is_full(const struct feed *feed, const struct traits *next)
{
	const struct batch *batch = &feed->staged;
	return batch->bytes >= feed->limit || batch->count >= COUNT_MAX ||
	       ((batch->fragile || next->fragile) && batch->robust_bytes >= BATCH_MIN);
}

/* Postpones the replay before it fills the disk, which may be production's. */
static int room_watch(struct feed *feed, size_t more, struct error *err)
{
	const uint64_t staged = feed->staged.bytes + more;
	if (staged < feed->room_checked_at + BATCH_MIN)
		return 0;
	feed->room_checked_at = staged;
	int rc = space_check(feed->relay.scratch->data, staged + feed->running.bytes, "the next part of the archive", err);
	feed->replay->result.postponed = rc != 0;
	return rc;
}

/* Lets the server apply all that is staged, and then reads its tables as the following transactions will find them. */
static int tables_read(struct feed *feed, struct error *err)
{
	if (staged_hand_over(feed, err) || running_finish(feed, err))
		return -1;
	return joining_read_tables(&feed->joining, feed->session, err);
}

/* Joins a transaction to the round, or else writes it as it was logged. */
static int transaction_stage(struct feed *feed, const struct opened_piece *piece, const struct gtid_set *one, const struct traits *traits,
			     struct error *err)
{
	const struct gtid_set *until = feed->replay->joins_until;
	const bool may_join = !until || gtid_set_reaches(until, one);
	joining_follow(&feed->joining, traits);
	if (may_join && joining_wants_tables(&feed->joining) && tables_read(feed, err))
		return -1;
	if (may_join && joining_take(&feed->joining, piece, &feed->omitting))
		return round_is_full(&feed->joining.round) ? round_stage(feed, err) : 0;
	if (round_stage(feed, err) || staged_extend(feed, &piece->binlog.gtid, err))
		return -1;
	return omitting_write(&feed->omitting, piece, traits->masked, feed->relay.file, err);
}

static int staged_add(struct feed *feed, const struct opened_piece *piece, const struct gtid_set *one, size_t bytes, struct error *err)
{
	struct batch *batch = &feed->staged;
	const bool had_temporaries = feed->temporaries.count;
	char gtid[BINLOG_GTID_TEXT];
	struct traits traits;
	if (transaction_inspect(piece, &feed->omitting, &feed->temporaries, &traits, err))
		return -1;
	if (traits.crosses) {
		feed->replay->result.needs_all = true;
		binlog_gtid_format(&piece->binlog.gtid, gtid);
		return error_set(err, OCF_ERR_GENERIC, "by a statement in transaction %s, the table may depend on others", gtid);
	}
	if (!had_temporaries && staged_is_full(feed, &traits) && staged_hand_over(feed, err))
		return -1;
	if (feed->omitting.selection.count && !traits.needed) {
		batch->bytes += bytes / SKIPPED_WEIGHT;
		return 0;
	}
	if (traits.drops_temporary && piece->binlog.harmless && gtid_set_flavour(one) == GTID_FLAVOUR_MYSQL)
		(void)gtid_set_add(feed->executed, one);
	if (room_watch(feed, bytes, err) || transaction_stage(feed, piece, one, &traits, err))
		return -1;
	batch->bytes += bytes;
	batch->fragile |= traits.fragile;
	batch->robust_bytes = traits.fragile ? 0 : batch->robust_bytes + bytes;
	return 0;
}

/* Ends the round of the last piece, because the next may be of another server, or have no checksums. */
static int piece_enter(struct feed *feed, const struct opened_piece *piece, struct error *err)
{
	progress_show(feed);
	if (round_stage(feed, err))
		return -1;
	relay_files_describe(&feed->relay, piece->map.bytes + MAGIC_BYTES, binlog_head(piece->map.bytes, piece->map.size) - MAGIC_BYTES);
	return 0;
}

/* Stages a transaction, unless the data has it already. */
static int transaction_take(const struct opened_piece *piece, bool begins, const struct file_map *transaction, void *data,
			    struct error *err)
{
	struct feed *feed = data;
	_cleanup_gtid_ struct gtid_set *one = binlog_gtid_set(&piece->binlog.gtid);
	int rc = begins ? piece_enter(feed, piece, err) : 0;
	ending_note(&feed->replay->result.ending, feed->replay->plan, feed->read.position, piece);
	if (rc == 0 && !gtid_set_reaches(feed->applied.position, one))
		rc = staged_add(feed, piece, one, transaction->size, err);
	feed->aborted = rc != 0;
	return rc;
}

/* --- The whole --- */

/* Notes the transaction that the applier's error names, or else the first that is not applied. */
static int obstacle_find(const struct opened_piece *piece, bool, const struct file_map *, void *data, struct error *)
{
	struct feed *feed = data;
	_cleanup_gtid_ struct gtid_set *one = binlog_gtid_set(&piece->binlog.gtid);
	if (feed->failed ? gtid_set_compare(feed->failed, one) != GTID_EQUAL : gtid_set_reaches(feed->executed, one))
		return 0;
	obstacle_describe(piece, &feed->replay->result.obstacle);
	return -1;
}

/* Stops the applier after its failure, and finds the cause. That may be a table whose rows were skipped. In a joined batch
 * no transaction can be named, and the data is of no one moment, so the replay must begin again. */
static int failure_examine(struct feed *feed, struct error *err)
{
	feed->replay->result.needs_all = feed->omitting.selection.count;
	if (feed->replay->result.needs_all)
		return -1;
	if (feed->running.joined) {
		feed->replay->result.needs_logged = true;
		gtid_set_free(feed->replay->joins_until);
		feed->replay->joins_until = gtid_set_copy(feed->running.resumed ? feed->replay->plan->from : feed->applied.position);
		return -1;
	}
	if (applier_stop(feed->session, err) || applier_position_add(feed->session, feed->executed, err))
		return -1;
	(void)plan_read(feed->replay->plan, &feed->applied, obstacle_find, feed, &(struct error){0});
	return 0;
}

static int overrun_check(const struct feed *feed, struct error *err)
{
	const struct plan *plan = feed->replay->plan;
	if (*plan->next.gtid && !gtid_set_reaches(plan->to, feed->applied.position))
		return error_set(err, OCF_ERR_ARGS, "the backup has transactions from after that moment");
	return 0;
}

/* Takes the position from the checkpoint, or else asks the server, whose data may be later than the backup says. */
static int position_find(struct feed *feed, struct error *err)
{
	const struct plan_cursor *resumed = &feed->replay->checkpoint.cursor;
	feed->applied = feed->read = resumed->position ? cursor_copy(*resumed) : plan_start(feed->replay->plan);
	feed->applied.position =
	    resumed->position ? gtid_set_copy(resumed->position) : copy_position_found(feed->session, feed->read.position, err);
	if (!feed->applied.position)
		return -1;
	feed->executed = gtid_set_copy(feed->applied.position);
	feed->all = gtid_set_missing_count(feed->replay->plan->to, feed->executed);
	return overrun_check(feed, err);
}

/* Applies what the server lacks of the batch in which the last run was interrupted. */
static int pending_apply(struct feed *feed, struct relay_span pending, struct error *err)
{
	gtid_set_free(feed->executed);
	feed->executed = gtid_set_parse(gtid_set_flavour(feed->applied.position), "");
	feed->staged = (struct batch){.joined = true, .resumed = true};
	feed->omitting.masked = true;
	if (applier_position_add(feed->session, feed->executed, err) ||
	    relay_files_resume(&feed->relay, pending, feed->executed, &feed->staged.gtids, err))
		return -1;
	return staged_hand_over(feed, err);
}

static int feed_begin(struct feed *feed, struct error *err)
{
	struct replay *replay = feed->replay;
	struct context *session = feed->session;
	_cleanup_free_ char *recovers = context_found(session, session->sql, STATEMENT_REPLAY_RECOVERS);
	feed->recovers = recovers;
	feed->started = replay->checkpoint.cursor.position;
	if (position_find(feed, err) || omitting_begin(&feed->omitting, session, &replay->without, err) ||
	    joining_begin(&feed->joining, session, err) || context_do(session, STATEMENT_FORGET_SOURCE, err, nullptr))
		return -1;
	if (feed->started) {
		feed->omitting.selection = replay->checkpoint.selection;
		replay->checkpoint.selection = (struct selection){0};
	}
	if (replay->wanted && feed->all && omitting_select(&feed->omitting, session, feed->started ? nullptr : replay->wanted, err))
		return -1;
	return replay->checkpoint.pending.first ? 0 : checkpoint_take(feed, (struct relay_span){0}, err);
}

/* Applies all that can be read. */
static int feed_run(struct feed *feed, struct error *err)
{
	struct replay *replay = feed->replay;
	struct error damage = {0};
	if (replay->checkpoint.pending.first && pending_apply(feed, replay->checkpoint.pending, err))
		return -1;
	if (plan_read(replay->plan, &feed->read, transaction_take, feed, err)) {
		if (feed->aborted || storage_check(nullptr))
			return -1;
		damage = *err;
	}
	if (running_finish(feed, err))
		return -1;
	/* A later run may go further, and need them. */
	if (feed->temporaries.count)
		replay->name = nullptr;
	if (staged_hand_over(feed, err) || running_finish(feed, err) || overrun_check(feed, err))
		return -1;
	if (applier_position_set(feed->session, feed->applied.position, err))
		return -1;
	feed->failure = damage;
	replay->result.unreadable = damage.code;
	return damage.code || replay->checkpoint.cursor.position ? 0 : omitting_check(&feed->omitting, err);
}

int batches_apply(struct replay *replay, const struct scratch_server *scratch, struct context *session, struct error *ret_failure,
		  struct error *err)
{
	_cleanup_(feed_clear) struct feed feed = {.replay = replay, .session = session, .relay.scratch = scratch, .limit = BATCH_MIN};
	struct replay_result *result = &replay->result;
	if (feed_begin(&feed, err))
		return -1;
	const uint64_t began_ms = clock_now_ms();
	int rc = feed_run(&feed, err);
	if (rc && result->needs_all && !feed.started) {
		*result = (struct replay_result){.measure = result->measure};
		replay->wanted = nullptr;
		return batches_apply(replay, scratch, session, ret_failure, err);
	}
	if (rc && feed.failure.code)
		rc = failure_examine(&feed, err);
	*ret_failure = feed.failure;
	if (rc)
		return -1;
	result->measure.apply_ms = clock_now_ms() - began_ms;
	result->measure.applied_bytes = (uint64_t)feed.read.bytes;
	if (!feed.failure.code) {
		result->inexact = feed.omitting.inexact;
		result->obstacle = feed.omitting.first;
	}
	bool spent = feed.failure.code || replay->without.count || replay->use;
	if (spent && checkpoint_remove(scratch->home, err))
		return -1;
	return omitting_end(&feed.omitting, session, err);
}
