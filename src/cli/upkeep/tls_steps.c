#include "cli/upkeep/tls_steps.h"

#include <string.h>

#include "cli/job/remote.h"
#include "cli/query/gather.h"
#include "cli/view/judge.h"
#include "core/dialect/dialect_text.h"
#include "io/proc_program.h"
#include "run/provision/copy.h"

/* Runs a statement about the replication account as root on the primary. The caller frees *ret_answer, which may be NULL. */
static int account_statement_run(struct job *job, enum statement statement, char **ret_answer)
{
	const struct context *ctx = &job->ctx;
	_cleanup_strbuf_ struct strbuf hex = {0};
	for (const char *at = ctx->credentials.replication.user; *at; at++)
		strbuf_addf(&hex, "%02X", (unsigned char)*at);
	_cleanup_free_ char *user = name_quoted(ctx->credentials.replication.user);
	const struct statement_arg args[] = {{"user", user}, {"value", hex.text}};
	_cleanup_free_ char *text = statement_render(dialect_statement(ctx->dialect, statement), args, ARRAY_LENGTH(args), NULL, NULL),
			    *client = program_path(ctx, ctx->dialect->from.flavour == GTID_FLAVOUR_MARIADB ? "mariadb" : "mysql");
	return remote_run(database_primary(job->database)->name,
			  WORDS("statement_run", text, client, "--host=localhost", "--protocol=socket", "--socket", ctx->config.socket,
				"--batch", "--skip-column-names", "--init-command", dialect_statement(ctx->dialect, STATEMENT_ON_PRIMARY)),
			  ret_answer, &job->err);
}

static int account_require_tls(struct job *job)
{
	_cleanup_free_ char *plain = NULL;
	if (!job_refresh(job) || !database_primary(job->database))
		return job_fail(job, "there is no primary");
	if (job_context(job, true))
		return -1;
	struct sql *sql = server_open(&job->ctx, database_primary(job->database)); /* for its dialect */
	if (!sql)
		return job_fail(job, "the primary does not answer");
	sql_close(sql);
	if (account_statement_run(job, STATEMENT_ACCOUNT_IS_PLAIN, &plain))
		return -1;
	return str_starts(plain, "1") ? account_statement_run(job, STATEMENT_ACCOUNT_REQUIRE_TLS, NULL) : 0;
}

static int tls_require(const struct job_step *step)
{
	if (account_require_tls(step->job) == 0)
		return 0;
	return job_say("Not done: %s. The account may still log in without TLS. " JOB_AGAIN, step->job->err.sentence);
}

void require_tls_step_add(struct job *job, const struct config *config)
{
	if (!config->other_site.host && !config->followers.count && !config->old_primary.host)
		job_add(job, tls_require, NULL, NULL, "Give the replication account REQUIRE SSL, if it lacks that");
}

int plain_replication_check(struct job *job)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (job_context(job, true))
		return -1;
	struct sql *sql = job->ctx.config.tls ? server_open(&job->ctx, job_source(job)) : NULL;
	if (sql)
		(void)context_query(&job->ctx, sql, STATEMENT_OWN_ACCOUNT, &rows, &job->ctx.last, NULL);
	sql_close(sql);
	if (!rows.rows || !strstr(OR_EMPTY(rows.values[0]), " REQUIRE SSL"))
		return 0;
	_cleanup_free_ char *user = name_quoted(job->ctx.credentials.replication.user);
	job_advise(job, "First run this on the primary:\n    ALTER USER %s@'%%' REQUIRE NONE;", user);
	return job_fail(job, "the replication account has REQUIRE SSL, so no replica could log in without TLS");
}
