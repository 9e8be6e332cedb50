#include "run/node/marks.h"

#include <errno.h>
#include <string.h>
#include <sys/random.h>

#include "base/str.h"
#include "core/dialect/dialect.h"

#define REASON "identity "

int marks_identity_read(struct context *ctx, struct sql *sql, struct identity *ret, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	struct identity identity = {0};
	struct error why = {0};
	enum sql_outcome outcome = context_query(ctx, sql, STATEMENT_IDENTITY, &rows, &why, NULL);
	if (outcome != SQL_OK && !sql_table_is_missing(sql, outcome))
		return error_set(err, OCF_ERR_GENERIC, "the identity of the data cannot be read: %s", why.sentence);
	const char *written = sql_value(&rows, 0, "written");
	if (!written || !str_starts(written, REASON) || !identity_parse(written + strlen(REASON), &identity))
		(void)identity_parse(sql_value(&rows, 0, "derived"), &identity);
	*ret = identity;
	return 0;
}

int marks_identity_write(struct context *ctx, const struct identity *identity, struct error *err)
{
	_cleanup_free_ char *text = identity_format(&(struct identity){.database = identity->database, .cluster = identity->cluster});
	_cleanup_free_ char *reason = str_printf(REASON "%s", text);
	const char *node = ctx->config.instance.node;
	return context_do(ctx, STATEMENT_MARK, err, "epoch", "0", "node", node ? node : "localhost", "reason", reason, NULL);
}

int marks_create(struct context *ctx, const struct identity *identity, struct error *err)
{
	struct identity data = {0};
	if (context_do(ctx, STATEMENT_MARK_SCHEMA, err, NULL) || context_do(ctx, STATEMENT_MARK_TABLE, err, NULL) ||
	    marks_identity_read(ctx, ctx->sql, &data, err))
		return -1;
	if (data.database)
		return 0;
	return !identity && marks_number_make(&data.database, err) ? -1 : marks_identity_write(ctx, identity ? identity : &data, err);
}

int marks_number_make(uint64_t *ret, struct error *err)
{
	uint64_t number = 0;
	while (!number)
		if (getrandom(&number, sizeof(number), 0) != (ssize_t)sizeof(number))
			return error_set(err, OCF_ERR_GENERIC, "there is no random number for an identity: %s", strerror(errno));
	*ret = number;
	return 0;
}
