#include "cli/upkeep/tls_steps.h"

#include <string.h>

#include "cli/job/remote.h"
#include "cli/query/gather.h"
#include "cli/view/judge.h"
#include "core/dialect/dialect_text.h"

int plain_replication_check(struct job *job)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (job_context(job, true))
		return -1;
	struct sql *sql = job->ctx.config.tls ? server_open(&job->ctx, job_source(job)) : nullptr;
	if (sql)
		(void)context_query(&job->ctx, sql, STATEMENT_OWN_ACCOUNT, &rows, &job->ctx.last, nullptr);
	sql_close(sql);
	if (!rows.rows || !strstr(OR_EMPTY(rows.values[0]), " REQUIRE SSL"))
		return 0;
	_cleanup_free_ char *user = name_quoted(job->ctx.credentials.replication.user);
	job_advise(job, "First run this on the primary:\n    ALTER USER %s@'%%' REQUIRE NONE;", user);
	return job_fail(job, "the replication account has REQUIRE SSL, so no replica could log in without TLS");
}
