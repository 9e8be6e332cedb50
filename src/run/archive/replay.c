#include "run/archive/replay.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/archive/piece.h"
#include "core/binlog/binlog.h"
#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"
#include "core/dialect/dialect_text.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"
#include "io/sql.h"
#include "run/archive/plan.h"
#include "run/node/context.h"
#include "run/provision/copy.h"
#include "run/provision/files.h"
#include "run/provision/scratch_server.h"
#include "run/server/accounts.h"

#define ACCOUNT "systole_restore"
#define RELAY "archive.%06u"
enum {
	RELAY_MAX = 256 << 20, /* bytes of a file, and a piece */
	LIST_MAX = 4096,
	LOOK_MS = 100,
	IDLE_LOOKS = 100,
	APPLIERS_MAX = 16,
};

struct work {
	struct scratch_server scratch;
	struct replay *replay;
	struct context on; /* of the second server */
	char password[48];
	struct gtid_set *from; /* where the backup really stands */
	FILE *relay;
	unsigned int relays;
	uint64_t pieces, staged, relay_bytes;
	bool unannounced; /* the relay log lacks the head of the present piece */
	bool done;
};

/* A new file that only the server can read, in a directory in which it could have put a link. */
static FILE *file_give(const struct work *work, const char *dir, const char *name, struct error *err)
{
	_cleanup_free_ char *path = str_printf("%s/%s", dir, name);
	(void)file_remove(path, NULL);
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
	FILE *file = fd >= 0 && fchown(fd, work->scratch.uid, work->scratch.gid) == 0 ? fdopen(fd, "w") : NULL;
	if (file)
		return file;
	error_set(err, OCF_ERR_GENERIC, "cannot make %s: %s", path, strerror(errno));
	if (fd >= 0)
		close(fd);
	return NULL;
}

static int file_end(FILE **file, const char *dir, struct error *err)
{
	bool failed = *file && (ferror(*file) | fclose(*file));
	*file = NULL;
	return failed ? error_set(err, OCF_ERR_GENERIC, "cannot write to %s: %s", dir, strerror(errno)) : 0;
}

static int text_give(const struct work *work, const char *dir, const char *name, const char *text, struct error *err)
{
	FILE *file = file_give(work, dir, name, err);
	if (!file)
		return -1;
	fputs(text, file);
	return file_end(&file, dir, err);
}

/* --- The relay log --- */

static int transaction_stage(const struct opened_piece *piece, bool begins, const struct file_map *transaction, void *data,
			     struct error *err)
{
	struct work *work = data;
	_cleanup_strbuf_ struct strbuf head = {0};
	_cleanup_gtid_ struct gtid_set *one = binlog_gtid_set(&piece->binlog.gtid);
	/* MySQL from 8.4 on looks the last file over, and cuts it off where an XID comes again, as those of two servers do. */
	bool fresh = ++work->staged == work->replay->plan->count || !work->relay || (begins && work->relay_bytes >= RELAY_MAX);
	work->unannounced = work->unannounced || begins;
	if (gtid_set_reaches(work->from, one))
		return 0;
	if (fresh) {
		_cleanup_free_ char *name = str_printf(RELAY, ++work->relays);
		work->relay_bytes = 0;
		if (file_end(&work->relay, work->scratch.data, err) || !(work->relay = file_give(work, work->scratch.data, name, err)))
			return -1;
	}
	if (work->unannounced || fresh) {
		work->unannounced = false;
		piece_as_relay(piece->map.bytes, piece->map.size, gtid_set_flavour(piece->piece.after), ++work->pieces, fresh, &head);
		fwrite(head.text, 1, head.length, work->relay);
	}
	work->relay_bytes += transaction->size;
	return fwrite(transaction->bytes, 1, transaction->size, work->relay) == transaction->size
		   ? 0
		   : file_end(&work->relay, work->scratch.data, err);
}

static int relay_stage(struct work *work, struct error *err)
{
	const struct plan *plan = work->replay->plan;
	if (!(work->from = copy_position_found(&work->on, plan->from, err)))
		return -1;
	if (*plan->next.gtid && !gtid_set_reaches(plan->to, work->from)) {
		error_set(err, OCF_ERR_ARGS, "the backup has transactions from after that moment");
		return error_remedy(err, "Move it away to restore from the one before");
	}
	int rc = plan->count ? plan_read(plan, transaction_stage, work, err) : 0;
	return file_end(&work->relay, work->scratch.data, rc ? NULL : err) ? -1 : rc;
}

/* In front of what the server has listed there, and in the same file: it keeps that open. */
static int relays_list(const struct work *work, struct error *err)
{
	_cleanup_free_ char *path = str_printf("%s/relay.index", work->scratch.data), *own = NULL;
	int fd = -1;
	if (file_read(path, LIST_MAX, &own, err) || (own && file_open_of(path, work->scratch.uid, &fd, err)))
		return -1;
	FILE *list = own ? fdopen(fd, "w") : file_give(work, work->scratch.data, "relay.index", err);
	if (!list)
		return error_wrap(err, "the list of the relay log");
	for (unsigned int i = 1; i <= work->relays; i++)
		fprintf(list, "./" RELAY "\n", i);
	fputs(own ? own : "", list);
	return file_end(&list, work->scratch.data, err);
}

static int relay_begin(struct work *work, struct error *err)
{
	struct context *on = &work->on;
	_cleanup_free_ char *first = str_printf(RELAY, 1u), *position = gtid_set_position(work->from);
	if (context_do(on, STATEMENT_FORGET_SOURCE, err, NULL) ||
	    (dialect_statement(on->dialect, STATEMENT_SET_POSITION) && context_do(on, STATEMENT_SET_POSITION, err, "set", position, NULL)))
		return -1;
	if (relays_list(work, err) || context_do(on, STATEMENT_REPLAY_SOURCE, err, "file", first, NULL))
		return -1;
	return context_do(on, STATEMENT_START_APPLIER, err, NULL);
}

static int applier_check(struct work *work, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	const struct dialect *dialect = work->on.dialect;
	if (context_query(&work->on, work->on.sql, STATEMENT_REPLICA_STATUS, &rows, err, NULL) != SQL_OK)
		return -1;
	if (str_equal(sql_value(&rows, 0, dialect->applier_running), "Yes"))
		return 0;
	_cleanup_free_ char *found = context_found(&work->on, work->on.sql, STATEMENT_REPLAY_ERROR);
	const char *why = found ? found : sql_value(&rows, 0, dialect->applier_error);
	return error_set(err, OCF_ERR_GENERIC, "the server cannot apply the archive: %.600s",
			 str_empty(why) ? "its applier has stopped" : why);
}

static int relay_await(struct work *work, struct error *err)
{
	const struct plan *plan = work->replay->plan;
	for (unsigned int idle = 0; idle < IDLE_LOOKS; clock_pause_ms(LOOK_MS)) {
		_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
		if (context_query(&work->on, work->on.sql, STATEMENT_OBSERVE, &rows, err, NULL) != SQL_OK)
			return -1;
		_cleanup_gtid_ struct gtid_set *now = gtid_set_parse(gtid_set_flavour(plan->to), sql_value(&rows, 0, "executed"));
		if (gtid_set_add(now, plan->from) && gtid_set_reaches(now, plan->to))
			return 0;
		uint64_t left = gtid_set_missing_count(plan->to, now);
		work->replay->show("transactions applied", left < plan->count ? plan->count - left : 0, plan->count);
		if (applier_check(work, err))
			return -1;
		_cleanup_free_ char *waits = context_found(&work->on, work->on.sql, STATEMENT_REPLAY_IDLE);
		idle = waits ? idle + 1 : 0;
	}
	return error_set(err, OCF_ERR_GENERIC, "the server has read all of the archive, and has not applied all of it");
}

/* --- What else is done while the server runs --- */

static int table_check(struct work *work, const char *table, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (context_query(&work->on, work->on.sql, STATEMENT_REPLAY_CHECK, &rows, err, "table", table, NULL) != SQL_OK)
		return error_wrap(err, "CHECK TABLE %.200s", table);
	for (size_t i = 0; i < rows.rows; i++) {
		const char *type = sql_value(&rows, i, "Msg_type");
		if (type && strcasecmp(type, "error") == 0)
			return error_set(err, OCF_ERR_GENERIC, "the table %.200s is damaged: %.300s", table,
					 sql_value(&rows, i, "Msg_text"));
	}
	return 0;
}

static int tables_check(struct work *work, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (context_query(&work->on, work->on.sql, STATEMENT_REPLAY_TABLES, &rows, err, NULL) != SQL_OK)
		return -1;
	for (; work->replay->tables < rows.rows; work->replay->tables++) {
		work->replay->show("tables checked", work->replay->tables, rows.rows);
		if (table_check(work, sql_value(&rows, work->replay->tables, "name"), err))
			return -1;
	}
	return 0;
}

static int server_use(struct work *work, struct error *err)
{
	struct context *on = &work->on;
	const struct replay *replay = work->replay;
	if (relay_stage(work, err))
		return -1;
	if (work->relays && (relay_begin(work, err) || relay_await(work, err) || context_do(on, STATEMENT_STOP_APPLIER, err, NULL) ||
			     context_do(on, STATEMENT_FORGET_SOURCE, err, NULL)))
		return -1;
	on->credentials = work->scratch.ctx->credentials;
	if ((replay->checks && tables_check(work, err)) || (replay->accounts && accounts_make(on, true, err)))
		return -1;
	return context_do(on, STATEMENT_REPLAY_LEAVE, err, "user", ACCOUNT, NULL);
}

static int server_watch(void *data, const struct proc *server, struct error *err)
{
	static char user[] = ACCOUNT;
	struct work *work = data;
	if (work->done)
		return 0;
	work->on = *work->scratch.ctx;
	work->on.credentials = (struct credentials){.administration = {.user = user, .password = work->password}};
	work->on.answer_ms = COPY_DEADLINE_MS;
	work->on.deadline_ms = UINT64_MAX;
	if (scratch_server_connect(&work->scratch, server, &work->on, err))
		return -1;
	work->done = server_use(work, err) == 0;
	context_disconnect(&work->on);
	return work->done ? proc_signal(server, SIGTERM, err) : -1;
}

/* --- The server --- */

static char *quote_plain(void *unused, const char *text)
{
	(void)unused;
	return str_printf("'%s'", text);
}

/* The passwords of that time may be forgotten: an account for this one run, with a password that any policy takes. */
static int account_prepare(struct work *work, struct error *err)
{
	unsigned long long random[2];
	if (getrandom(random, sizeof(random), 0) != (ssize_t)sizeof(random))
		return error_set(err, OCF_ERR_GENERIC, "the kernel gives no random bytes");
	snprintf(work->password, sizeof(work->password), "Aa1-Bb2+%016llx%016llx", random[0], random[1]);
	const struct statement_arg args[] = {{"user", ACCOUNT}, {"password", work->password}};
	_cleanup_free_ char *statements = statement_render(dialect_statement(work->scratch.ctx->dialect, STATEMENT_REPLAY_ENTER), args,
							   ARRAY_LENGTH(args), quote_plain, NULL);
	return text_give(work, work->scratch.dir, "init.sql", statements, err);
}

/* Nothing needs to be on the disk before the end, nor in any order. Production may run beside, and keeps most of the memory. */
static int server_run(struct work *work, struct error *err)
{
	long processors = sysconf(_SC_NPROCESSORS_ONLN), appliers = processors < APPLIERS_MAX / 2 ? 2 * processors : APPLIERS_MAX;
	long memory_mb = sysconf(_SC_PHYS_PAGES) / (1048576 / sysconf(_SC_PAGESIZE));
	bool mariadb = work->scratch.ctx->dialect->from.flavour == GTID_FLAVOUR_MARIADB;
	const char *name = work->scratch.ctx->dialect->says_source ? "replica" : "slave";
	_cleanup_free_ char *init = str_printf("--init-file=%s/init.sql", work->scratch.dir),
			    *pool = str_printf("--innodb-buffer-pool-size=%ldM", memory_mb / 16 > 128 ? memory_mb / 16 : 128),
			    *workers = str_printf("--%s-parallel-workers=%ld", name, appliers),
			    *order =
				mariadb ? str_dup("--slave-parallel-mode=optimistic") : str_printf("--%s-preserve-commit-order=OFF", name);
	const char *const options[] = {init,
				       pool,
				       workers,
				       order,
				       "--skip-log-bin",
				       "--server-id=4294967294", /* it passes over transactions with its own */
				       "--read-only=OFF",
				       "--loose-super-read-only=OFF",
				       "--loose-strict-password-validation=OFF",
				       "--innodb-flush-log-at-trx-commit=0",
				       "--innodb-doublewrite=0",
				       "--sync-relay-log-info=0",
				       NULL};
	if (scratch_server_run(&work->scratch, options, server_watch, work, err))
		return -1;
	return work->done ? 0 : error_set(err, OCF_ERR_GENERIC, "the server on the copy has ended before the archive was applied");
}

int replay_run(struct context *ctx, struct replay *replay, struct error *err)
{
	_cleanup_free_ char *dir = str_dup(replay->scratch), *data = str_dup(replay->data), *socket = str_printf("%s/socket", dir),
			    *position = gtid_set_format(replay->plan->to), *note = str_printf("-\t0\t%s\n", position);
	_cleanup_free_ char *home = str_ndup(data, (size_t)(strrchr(data, '/') - data));
	struct work work = {.scratch = {.ctx = ctx, .dir = dir, .data = data, .socket = socket, .home = home}, .replay = replay};
	if (account_ids(ctx->config.user, ctx->config.group, &work.scratch.uid, &work.scratch.gid, err))
		return -1;
	int rc = account_prepare(&work, err) ? -1 : server_run(&work, err);
	gtid_set_free(work.from);
	if (rc)
		return -1;
	return text_give(&work, data, COPY_INFO, note, err) ? -1 : dir_sync_all(data, err);
}
