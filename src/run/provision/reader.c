#include "run/provision/reader.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/config/credentials.h"
#include "core/dialect/dialect.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/node/store.h"
#include "run/provision/copy.h"
#include "run/provision/keyring.h"

/* The option file of the server comes first, for what its files look like; then who asks. */
static char *backup_secret(const struct context *ctx)
{
	const struct account *account = &ctx->credentials.administration;
	_cleanup_free_ char *first = str_printf("!include %s\n" ANY_SERVER, ctx->config.config);
	return option_file(first, account->user ? account->user : "root", account->user ? account->password : "");
}

/* MariaDB's program holds up commits while it copies the last of the redo log. When that was overwritten before, it waits for ever. */
#define STUCK_MS 30000
#define SAID_BYTES 16384 /* what it tells of its waiting */

struct held_up {
	struct context *ctx;
	char *patience;
	uint64_t given, since_ms;
};

static int backup_watch(void *data, const struct proc *backup, struct error *err)
{
	struct held_up *held = data;
	struct proc_usage usage;
	struct sql_rows rows = {0};
	struct error ignored;
	uint64_t waiters = 0, now = clock_now_ms();
	(void)note_set(held->ctx, NOTE_READING, "", NULL);
	if (proc_usage(backup, &usage, &ignored))
		return 0;
	if (!held->since_ms || usage.given_bytes - held->given > SAID_BYTES) {
		held->given = usage.given_bytes;
		held->since_ms = now;
	}
	if (now - held->since_ms < STUCK_MS)
		return 0;
	if (context_connect(held->ctx, now + 3000, &ignored) == SQL_OK &&
	    context_query(held->ctx, held->ctx->sql, STATEMENT_COPY_WAITERS, &rows, &ignored, "ms", held->patience, NULL) == SQL_OK &&
	    rows.rows)
		(void)parse_u64(sql_value(&rows, 0, "waiters"), 0, UINT64_MAX, &waiters);
	sql_rows_clear(&rows);
	if (!waiters)
		return 0;
	error_set(err, OCF_ERR_GENERIC,
		  "writes waited for the backup's lock, and it copied nothing for %d s: it may have lost the redo log", STUCK_MS / 1000);
	return error_remedy(err, "Raise innodb_log_file_size, or copy while less is written");
}

int files_read(struct context *ctx, const char *notes, const struct proc_helper *writer, struct error *err)
{
	const struct copy_programs *programs = copy_programs_find(ctx->dialect->from.flavour, err);
	if (!programs)
		return -1;
	const char *user = ctx->credentials.administration.user;
	/* As root it would follow a link in the data directory to any file. But as the database's root only root comes in. */
	_cleanup_free_ char *relayed =
	    !user || str_equal(user, "root") ? str_printf("%s%d", note_path(ctx, NOTE_RELAY_PREFIX), (int)getpid()) : NULL;
	_cleanup_free_ char *socket = str_printf("--socket=%s", relayed ? relayed : ctx->config.socket),
			    *data = str_printf("--datadir=%s", ctx->config.datadir), *target = str_printf("--target-dir=%s", ctx->run_dir),
			    *extra = notes ? str_printf("--extra-lsndir=%s", notes) : NULL;
	uid_t uid;
	gid_t gid;
	int relay = -1;
	if (account_ids(ctx->config.user, ctx->config.group, &uid, &gid, err) || (notes && dir_make(notes, 0700, uid, gid, err)) ||
	    (relayed && (relay = proc_relay(relayed, ctx->config.socket, uid, err)) < 0))
		return -1;
	_cleanup_free_ char *parallel = str_printf("--parallel=%u", copy_threads());
	char *secret = backup_secret(ctx);
	char *const from[] = {(char *)programs->backup,
			      (char *)"--defaults-file=@SECRET@",
			      (char *)"--backup",
			      (char *)"--stream=xbstream",
			      socket,
			      data,
			      target,
			      parallel,
			      extra,
			      NULL};
	_cleanup_free_ char *patience = str_printf("%d", STUCK_MS);
	struct held_up held = {.ctx = ctx, .patience = patience};
	const struct proc_helper reader = {
	    .argv = from, .input = -1, .uid = uid, .gid = gid, .secret = secret, .watch = backup_watch, .data = &held, .site = true};
	int rc = proc_help_pipe(&reader, writer, clock_now_ms() + COPY_DEADLINE_MS, err);
	note_remove(ctx, NOTE_READING);
	if (relayed) {
		close(relay);
		(void)file_remove(relayed, NULL);
	}
	explicit_bzero(secret, strlen(secret));
	free(secret);
	return rc ? keyring_advise(ctx, err) : 0;
}
