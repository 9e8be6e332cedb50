#include "run/archive/round.h"

#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "core/archive/archiver_status.h"
#include "core/binlog/gtid.h"
#include "core/config/credentials.h"
#include "core/facts/facts.h"
#include "core/facts/identity.h"
#include "core/facts/record.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/log.h"
#include "run/archive/append.h"
#include "run/archive/archive.h"
#include "run/archive/owner.h"
#include "run/node/context.h"
#include "run/node/local.h"
#include "run/node/store.h"
#include "run/observe/position.h"

#define NOT_SEEN " (not seen)" /* behind the path in archive_known_file: it is no evidence of ownership */

enum {
	ANSWER_MS = 5000,
	SUPPLY_MS = 30000, /* and two times archive_within: so long replicas get to supply what the primary lacks */
	AGAIN = 1,	   /* the archive has a new owner, or a history has begun */
	STEPS_MAX = 3,	   /* of a round: both of those, and the harvest */
};

struct round {
	struct archiver *archiver;
	struct archive archive;
	const struct archive_history *history; /* the newest */
	struct identity own;		       /* zeroes while the cluster's is not known, or is about to change */
	struct tip tip;
	struct committed_logs logs;
	uint64_t generation, asked_s;
};

static void round_clear(struct round *round)
{
	context_disconnect(round->archiver->ctx);
	archive_clear(&round->archive);
	tip_clear(&round->tip);
	committed_logs_clear(&round->logs);
}

/* Where a mount is missing there is an empty directory. So only a primary makes an archive of one, and only if it knows of none there; a replica
 * knows after a while that its primary has made one. */
static int store_enter(struct round *round, struct error *err)
{
	const struct context *ctx = round->archiver->ctx;
	const struct archiver_status *status = &round->archiver->status;
	const char *dir = ctx->config.archive;
	_cleanup_free_ char *known = store_read(ctx->archive_known_file, 4096), *marker = str_printf("%s/" ARCHIVE_MARKER, dir);
	_cleanup_free_ char *presumed = str_printf("%s" NOT_SEEN, dir);
	uint64_t bytes;
	bool marked = file_size(marker, &bytes), is_new = !str_equal(known, dir) && !str_equal(known, presumed);
	if (path_exists(dir) == PRESENCE_NO)
		return error_set(err, OCF_ERR_ARGS, "there is no directory %s: make it, or mount it", dir);
	if (status->primary && (marked ? bytes == 0 : is_new) && path_exists(marker) != PRESENCE_UNKNOWN &&
	    archive_create(dir, ctx->config.instance.resource, err))
		return -1;
	if (is_new && (status->primary || marked || clock_wall_s() > status->since_s + archive_within_s(&ctx->config)) &&
	    store_write_durably(ctx, ctx->archive_known_file, presumed, err))
		return -1;
	if (path_exists(marker) == PRESENCE_NO)
		return error_set(err, OCF_ERR_GENERIC, "%s is not mounted, or was emptied. Mount it; or to begin a new archive: touch %s",
				 dir, marker);
	return archive_open(dir, ctx->config.instance.resource, &round->archive, err);
}

/* The store first: it may keep us for hours, and what the server has said must be younger than that. */
static int round_observe(struct round *round, struct error *err)
{
	struct context *ctx = round->archiver->ctx;
	struct facts facts = {0};
	if (context_find_dialect(ctx, err) || (round->history && tip_read(round->history, ctx->dialect->from.flavour, &round->tip, err)))
		return -1;
	round->asked_s = clock_wall_s();
	ctx->answer_ms = ANSWER_MS;
	ctx->deadline_ms = UINT64_MAX;
	credentials_clear(&ctx->credentials);
	if (context_read_credentials(ctx, err) || context_connect(ctx, clock_now_ms() + ANSWER_MS, err) != SQL_OK ||
	    committed_logs_observe(ctx, &round->logs, err))
		return -1;
	context_disconnect(ctx);
	generation_observe(ctx, &facts);
	round->generation = facts.generation;
	return 0;
}

/* What is committed here is the true history once the epoch marker is acknowledged: a server that has crashed commits what nobody else may have. */
static int role_check(const struct round *round, struct error *err)
{
	struct local_state local;
	if (local_read(round->archiver->ctx, &local, err))
		return -1;
	if (local.role != ROLE_PRIMARY || !round->logs.writable || local.record.mode == RECORD_UNMARKED)
		return error_set(err, OCF_ERR_GENERIC, "no replica has acknowledged this primary yet");
	return 0;
}

/* Not while anybody goes on with the old one: this may be a primary that does not know yet that it was replaced. */
static int history_leave(struct round *round, enum origin origin, struct error *err)
{
	uint64_t within_s = archive_within_s(&round->archiver->ctx->config);
	if (origin != ORIGIN_FIRST && origin != ORIGIN_RESTORE && round->history->until_s + within_s >= round->asked_s &&
	    round->history->until_s <= round->asked_s + within_s)
		return error_set(err, OCF_ERR_GENERIC, "%s", origin_words(origin));
	_cleanup_gtid_ struct gtid_set *start = committed_logs_start(&round->logs, err);
	if (!start || archive_history_begin(&round->archive, origin, round->generation, start, err))
		return -1;
	log_info("a new history begins in %s: %s", round->archive.dir, origin_words(origin));
	return AGAIN;
}

static int supply_await(struct round *round, const struct gtid_set *missing, struct error *err)
{
	struct archiver *archiver = round->archiver;
	_cleanup_free_ char *wanted = gtid_set_format(missing);
	if (archive_put_text(round->history->dir, HISTORY_WANTED, wanted, err))
		return -1;
	if (!archiver->stuck_ms || archiver->stuck_at != round->tip.number)
		archiver->stuck_ms = clock_now_ms();
	archiver->stuck_at = round->tip.number;
	if (clock_now_ms() - archiver->stuck_ms > SUPPLY_MS + 2000 * archive_within_s(&archiver->ctx->config))
		return history_leave(round, ORIGIN_GAP, err);
	return error_set(err, OCF_ERR_GENERIC,
			 "this node no longer has the binary logs up to %.200s, and waits for a replica to archive them", wanted);
}

static int primary_round(struct round *round, struct error *err)
{
	const struct archive_history *history = round->history;
	struct append_result result;
	if (round_observe(round, err) || role_check(round, err))
		return -1;
	if (!history || archive_has(history->dir, HISTORY_ENDED))
		return history_leave(round, history ? ORIGIN_RESTORE : ORIGIN_FIRST, err);
	if (history->generation != round->generation)
		return history_leave(round, ORIGIN_REWRITTEN, err);
	if (!gtid_set_reaches(round->logs.limit, round->tip.piece.after))
		return history_leave(round, ORIGIN_DIVERGED, err);
	if (archive_append(&round->logs, history, &round->tip, &round->archiver->cursor, &result, err))
		return -1;
	_cleanup_gtid_ struct gtid_set *missing = result.missing;
	if (result.diverged || missing)
		return missing ? supply_await(round, missing, err) : history_leave(round, ORIGIN_DIVERGED, err);
	_cleanup_free_ char *wanted = str_printf("%s/" HISTORY_WANTED, history->dir);
	if (file_remove(wanted, err) || archive_history_mark_complete(history, round->asked_s, round->tip.number, err))
		return -1;
	round->archiver->stuck_ms = 0;
	round->archiver->status.until_s = round->asked_s;
	return 0;
}

/* All that is wanted is the true history, because the primary has it. */
static int replica_round(struct round *round, struct error *err)
{
	_cleanup_free_ char *path = round->history ? str_printf("%s/" HISTORY_WANTED, round->history->dir) : NULL,
			    *text = path ? store_read(path, GTID_TEXT_MAX) : NULL;
	struct append_result result = {0};
	if (!text)
		return 0;
	if (round_observe(round, err))
		return -1;
	_cleanup_gtid_ struct gtid_set *wanted = gtid_set_parse(gtid_set_flavour(round->logs.limit), text);
	if (round->history->generation != round->generation || !gtid_set_reaches(round->logs.limit, wanted))
		return 0;
	gtid_set_free(round->logs.limit);
	round->logs.limit = gtid_set_copy(wanted);
	int rc = archive_append(&round->logs, round->history, &round->tip, &round->archiver->cursor, &result, err);
	gtid_set_free(result.missing);
	return round->tip.overtaken ? 0 : rc;
}

static void archive_note(const struct round *round, struct archiver_status *status)
{
	const struct archive_history *history = round->history;
	status->backup_s = 0;
	for (size_t i = 0; i < round->archive.count; i++)
		if (round->archive.histories[i].backup_count)
			status->backup_s = round->archive.histories[i].backups[round->archive.histories[i].backup_count - 1];
	if (!history)
		return;
	status->until_s = history->until_s;
	if (history->backup_count)
		return;
	if (history->origin == ORIGIN_FIRST)
		snprintf(status->sentence, sizeof(status->sentence),
			 "the archive has no backup yet, so nothing can be restored: systole backup");
	else
		snprintf(status->sentence, sizeof(status->sentence),
			 "history %llu of the archive has no backup yet (%s), so today's data cannot be restored: systole backup",
			 (unsigned long long)history->number, origin_words(history->origin));
}

static int identity_read(struct round *round, struct error *err)
{
	const struct context *ctx = round->archiver->ctx;
	struct local_state local;
	if (local_read(ctx, &local, err))
		return -1;
	if (!round->archiver->status.primary || path_exists(ctx->accept_file) == PRESENCE_NO)
		round->own = local.identity;
	return 0;
}

/* Claims an archive of a released version, if this node can prove that its cluster wrote it. A replica that cannot may only be lagging. */
static int ownerless_round(struct round *round, struct error *err)
{
	bool primary = round->archiver->status.primary;
	if (!owner_was_here(round->archiver->ctx))
		return primary ? owner_check(&round->archive, &round->own, err) : 0;
	archive_note(round, &round->archiver->status);
	if (!round->own.cluster) /* the primary has not been upgraded */
		return replica_round(round, err);
	if (round_observe(round, err))
		return -1;
	if (round->history->generation != round->generation || !committed_logs_continue(&round->logs, &round->tip.piece))
		return primary ? owner_check(&round->archive, &round->own, err) : 0;
	log_info("%s gets this cluster's identity, because it ends in this node's binary logs", round->archive.dir);
	return owner_claim(&round->archive, &round->own, err) ? -1 : AGAIN;
}

/* Does the work in an archive that names this cluster. Its database differs after the cluster was restored from another one's backup. */
static int owned_round(struct round *round, struct error *err)
{
	const struct context *ctx = round->archiver->ctx;
	bool primary = round->archiver->status.primary;
	if (!owner_was_here(ctx) && store_write_durably(ctx, ctx->archive_known_file, ctx->config.archive, err))
		return -1;
	archive_note(round, &round->archiver->status);
	if (round->archive.owner.database == round->own.database)
		return primary ? primary_round(round, err) : replica_round(round, err);
	if (!primary)
		return 0;
	return round_observe(round, err) || role_check(round, err) || owner_change(&round->archive, &round->own, err) ? -1 : AGAIN;
}

static int round_make(struct archiver *archiver, struct error *err)
{
	_cleanup_(round_clear) struct round round = {.archiver = archiver};
	*archiver->status.sentence = '\0';
	archiver->owns = false;
	if (store_enter(&round, err) || identity_read(&round, err))
		return -1;
	round.history = archive_newest(&round.archive);
	bool primary = archiver->status.primary;
	if (primary && !round.own.cluster)
		return owner_check(&round.archive, &round.own, err);
	if (!round.archive.owner.cluster && round.history)
		return ownerless_round(&round, err);
	if (!round.archive.owner.cluster)
		return !primary ? 0 : owner_claim(&round.archive, &round.own, err) ? -1 : AGAIN;
	archiver->owns = round.archive.owner.cluster == round.own.cluster;
	if (archiver->owns)
		return owned_round(&round, err);
	return round.own.cluster ? owner_check(&round.archive, &round.own, err) : 0;
}

void archiver_round(struct archiver *archiver)
{
	struct archiver_status *status = &archiver->status;
	_cleanup_free_ char *before = str_dup(status->sentence);
	struct error err = {0};
	int rc = round_make(archiver, &err);
	for (int step = 1; rc == AGAIN && step < STEPS_MAX; step++) {
		archiver->stuck_ms = 0;
		rc = round_make(archiver, &err);
	}
	if (rc < 0 && strncmp(err.sentence, before, sizeof(status->sentence) - 1) != 0)
		log_warning("nothing is archived: %s", err.sentence);
	status->failed = rc < 0;
	status->round_s = clock_wall_s();
	if (rc < 0)
		snprintf(status->sentence, sizeof(status->sentence), "%.511s", err.sentence);
}
