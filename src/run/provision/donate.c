/* A copy of files, as the donor sees it, and what both sides agree upon. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/parse.h"
#include "base/str.h"
#include "run/provision/copy.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "io/log.h"

enum {
	ORDER_MS = 15000,  /* until the order's attribute is seen, after its lock was */
	LINGER_MS = 60000, /* how it ended is left for the other to read */
};

const struct copy_programs *copy_programs_find(enum gtid_flavour flavour, struct error *err)
{
	static const struct copy_programs known[] = {
	    {GTID_FLAVOUR_MARIADB, "/usr/bin/mariadb-backup", "/usr/bin/mbstream"},
	    {GTID_FLAVOUR_MARIADB, "/usr/bin/mariabackup", "/usr/bin/mbstream"},
	    {GTID_FLAVOUR_MYSQL, "/usr/bin/xtrabackup", "/usr/bin/xbstream"},
	};
	for (size_t i = 0; i < ARRAY_LENGTH(known); i++)
		if (known[i].flavour == flavour && path_exists(known[i].backup) == PRESENCE_YES &&
		    path_exists(known[i].extract) == PRESENCE_YES)
			return &known[i];
	error_set(err, OCF_ERR_INSTALLED, "%s are not installed",
		  flavour == GTID_FLAVOUR_MARIADB ? "mariadb-backup and mbstream" : "xtrabackup and xbstream");
	return NULL;
}

char *copy_attr_name(const struct context *ctx, const char *side)
{
	return str_printf("systole-%s-%s", ctx->config.instance.resource, side);
}

char *copy_field(const char *sentence)
{
	char *text = str_dup(sentence);
	str_plain(text, '_');
	for (char *c = text; *c; c++)
		if (*c == ' ')
			*c = '_';
	return text;
}

int channel_identity(char **ret_identity, char **ret_fingerprint, struct error *err)
{
	char *const argv[] = {(char *)CHANNEL_PROGRAM, (char *)"identity", NULL};
	const struct proc_helper helper = {.argv = argv, .input = -1};
	char *text = NULL;
	int status = 0;
	if (proc_help(&helper, clock_now_ms() + 10000, &status, &text, NULL, err))
		return -1;
	size_t length = text ? strcspn(text, "\n") : 0;
	if (status != 0 || length != 64 || strspn(text, "0123456789abcdef") != length) {
		free(text);
		return error_set(err, OCF_ERR_GENERIC, "%s makes no certificate", CHANNEL_PROGRAM);
	}
	*ret_fingerprint = str_ndup(text, length);
	*ret_identity = text;
	return 0;
}

/* Whoever gave the order still waits for it: an order may outlive its node. */
static bool order_lives(struct context *ctx, const char *attempt)
{
	struct sql_rows rows = {0};
	struct error why;
	if (context_connect(ctx, clock_now_ms() + 3000, &why) != SQL_OK ||
	    context_query(ctx, ctx->sql, STATEMENT_COPY_ORDER, &rows, &why, "attempt", attempt, NULL) != SQL_OK)
		return false;
	bool lives = rows.rows && sql_value(&rows, 0, "lives");
	sql_rows_clear(&rows);
	return lives;
}

/* The order that names this node as its donor, and whose node still waits; false: none is there. The caller clears. */
static bool order_find(struct context *ctx, char **ret_node, struct fields *ret)
{
	struct attr_values values = {0};
	struct error ignored;
	_cleanup_free_ char *name = copy_attr_name(ctx, COPY_SIDE_RECIPIENT);
	bool found = false;
	if (cluster_attr_query(name, &values, clock_now_ms() + 2000, &ignored))
		return false;
	for (size_t i = 0; i < values.count && !found; i++) {
		if (!values.items[i].value || !fields_parse(values.items[i].value, ret))
			continue;
		found = str_equal(fields_get(ret, "donor"), ctx->config.instance.node) && fields_get(ret, "attempt") &&
			fields_get(ret, "key") && fields_get(ret, "address") && fields_get(ret, "port") &&
			order_lives(ctx, fields_get(ret, "attempt"));
		if (found)
			*ret_node = str_dup(values.items[i].node);
		else
			fields_clear(ret);
	}
	attr_values_clear(&values);
	return found;
}

/* said: the reason of a failure, or the position of a copy that was asked for it. */
static int answer(struct context *ctx, const char *attempt, const char *state, const char *key, const char *said, struct error *err)
{
	_cleanup_free_ char *name = copy_attr_name(ctx, COPY_SIDE_DONOR), *value = copy_field(said),
			    *text = str_printf("attempt=%s state=%s key=%s %s=%s", attempt, state, key,
					       str_equal(state, "done") ? "position" : "reason", value);
	return cluster_attr_set(name, text, ATTR_PRIVATE, clock_now_ms() + 5000, err);
}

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
	return waiters
		   ? error_set(err, OCF_ERR_GENERIC,
			       "writes waited for the backup's lock, and it copied nothing for %d s: it may have lost the redo log. Give "
			       "innodb_log_file_size more, or copy while less is written",
			       STUCK_MS / 1000)
		   : 0;
}

int files_read(struct context *ctx, const char *notes, const struct proc_helper *writer, struct error *err)
{
	const struct copy_programs *programs = copy_programs_find(ctx->dialect->from.flavour, err);
	if (!programs)
		return -1;
	const char *user = ctx->credentials.administration.user;
	/* As root it would follow a link in the data directory to any file. But as the database's root only root comes in. */
	_cleanup_free_ char *relayed = !user || str_equal(user, "root") ? str_printf("%s/relay-%d", ctx->run_dir, (int)getpid()) : NULL;
	_cleanup_free_ char *socket = str_printf("--socket=%s", relayed ? relayed : ctx->config.socket),
			    *data = str_printf("--datadir=%s", ctx->config.datadir), *target = str_printf("--target-dir=%s", ctx->run_dir),
			    *extra = notes ? str_printf("--extra-lsndir=%s", notes) : NULL;
	uid_t uid;
	gid_t gid;
	int relay = -1;
	if (account_ids(ctx->config.user, ctx->config.group, &uid, &gid, err) || (notes && dir_make(notes, 0700, uid, gid, err)) ||
	    (relayed && (relay = proc_relay(relayed, ctx->config.socket, uid, err)) < 0))
		return -1;
	char *secret = backup_secret(ctx);
	char *const from[] = {(char *)programs->backup,
			      (char *)"--defaults-file=@SECRET@",
			      (char *)"--backup",
			      (char *)"--stream=xbstream",
			      socket,
			      data,
			      target,
			      extra,
			      NULL};
	_cleanup_free_ char *patience = str_printf("%d", STUCK_MS);
	struct held_up held = {.ctx = ctx, .patience = patience};
	const struct proc_helper reader = {
	    .argv = from, .input = -1, .uid = uid, .gid = gid, .secret = secret, .watch = backup_watch, .data = &held};
	int rc = proc_help_pipe(&reader, writer, clock_now_ms() + COPY_DEADLINE_MS, err);
	if (relayed) {
		close(relay);
		(void)file_remove(relayed, NULL);
	}
	explicit_bzero(secret, strlen(secret));
	free(secret);
	return rc;
}

/* *ret_position: where the copy was taken, for one that is to be a backup. */
static int send_files(struct context *ctx, const struct fields *order, const char *identity, char **ret_position, struct error *err)
{
	_cleanup_free_ char *rate = str_printf("%llu", (unsigned long long)ctx->config.provision_rate);
	char *const to[] = {(char *)CHANNEL_PROGRAM,
			    (char *)"send",
			    (char *)"@SECRET@",
			    (char *)fields_get(order, "key"),
			    (char *)"60",
			    rate,
			    (char *)fields_get(order, "address"),
			    (char *)fields_get(order, "port"),
			    NULL};
	const struct proc_helper writer = {.argv = to, .input = -1, .secret = identity};
	if (!str_equal(fields_get(order, "position"), "wanted"))
		return files_read(ctx, NULL, &writer, err);
	_cleanup_gtid_ struct gtid_set *set = files_read_noted(ctx, "donor-notes", &writer, err);
	*ret_position = gtid_set_format(set);
	return set ? 0 : -1;
}

static void serve(struct context *ctx, const char *node, const struct fields *order)
{
	struct error err = {0};
	char *identity = NULL, *fingerprint = NULL;
	_cleanup_free_ char *position = NULL;
	const char *attempt = fields_get(order, "attempt");
	if (channel_identity(&identity, &fingerprint, &err)) {
		log_warning("no copy for %s: %s", node, err.sentence);
		return;
	}
	log_info("hands out a copy to %s", node);
	int rc = answer(ctx, attempt, "ready", fingerprint, "", &err) || send_files(ctx, order, identity, &position, &err) ? -1 : 0;
	if (rc)
		log_warning("the copy for %s has failed: %s", node, err.sentence);
	else
		log_info("the copy for %s was handed out", node);
	(void)answer(ctx, attempt, rc ? "failed" : "done", fingerprint, rc ? err.sentence : position ? position : "", &err);
	explicit_bzero(identity, strlen(identity));
	free(identity);
	free(fingerprint);
}

static bool is_ordered(struct context *ctx, const char *node, const char *attempt)
{
	struct attr_values values = {0};
	struct error ignored;
	_cleanup_free_ char *name = copy_attr_name(ctx, COPY_SIDE_RECIPIENT);
	if (cluster_attr_query(name, &values, clock_now_ms() + 2000, &ignored))
		return true;
	const char *text = attr_values_get(&values, node);
	bool there = text && strstr(text, attempt);
	attr_values_clear(&values);
	return there;
}

/* Once the other has read it, and so has withdrawn its order. */
static void answer_withdraw(struct context *ctx, const char *node, const char *attempt)
{
	_cleanup_free_ char *name = copy_attr_name(ctx, COPY_SIDE_DONOR);
	uint64_t deadline_ms = clock_now_ms() + LINGER_MS;
	struct error err;
	while (is_ordered(ctx, node, attempt) && clock_left_ms(deadline_ms) > 0)
		clock_pause_ms(500);
	if (cluster_attr_set(name, NULL, ATTR_PRIVATE, clock_now_ms() + 5000, &err))
		log_warning("node attribute %s: %s", name, err.sentence);
}

/* Anybody who has an account can take the lock, and copies would wait for them. Those who are to have it come with the replication account. */
static void strangers_cut(struct context *ctx)
{
	struct sql_rows rows = {0};
	struct error err;
	const char *ours = ctx->credentials.replication.user;
	if (!ours || context_connect(ctx, clock_now_ms() + 3000, &err) != SQL_OK ||
	    context_query(ctx, ctx->sql, STATEMENT_COPY_HOLDERS, &rows, &err, NULL) != SQL_OK)
		return;
	for (size_t i = 0; i < rows.rows; i++) {
		const char *id = sql_value(&rows, i, "id"), *user = sql_value(&rows, i, "user");
		if (!id || !user || str_equal(user, ours))
			continue;
		_cleanup_free_ char *who = str_dup(user);
		str_plain(who, '?');
		log_warning("cuts session %s of the account %.64s: it holds the lock by which nodes ask for a copy", id, who);
		if (context_run(ctx, ctx->sql, STATEMENT_KILL_SESSION, &err, "id", id, NULL) != SQL_OK)
			log_warning("%s", err.sentence);
	}
	sql_rows_clear(&rows);
}

static int donor_main(void *data)
{
	struct context *ctx = data;
	struct fields order = {0};
	_cleanup_free_ char *node = NULL;
	struct error busy;
	int lock = -1;
	uint64_t deadline_ms = clock_now_ms() + ORDER_MS;
	log_open(ctx->config.instance.resource, "donor", NULL, NULL);
	/* Two monitors may have seen one order. */
	if (proc_lock_directory(ctx->state_dir, &lock, &busy))
		return 0;
	strangers_cut(ctx);
	while (!order_find(ctx, &node, &order) && clock_left_ms(deadline_ms) > 0)
		clock_pause_ms(200);
	if (node) {
		serve(ctx, node, &order);
		answer_withdraw(ctx, node, fields_get(&order, "attempt"));
		fields_clear(&order);
	}
	close(lock);
	context_close(ctx);
	cluster_close();
	return 0;
}

int donate(struct context *ctx, struct error *err)
{
	if (dir_make(ctx->run_dir, 0755, 0, 0, err) || dir_make(ctx->state_dir, 0700, 0, 0, err))
		return -1;
	context_disconnect(ctx); /* a connection is not shared with a child */
	cluster_close();
	return proc_detach(ctx->donor_marker, ctx->worker_log, donor_main, ctx, err);
}
