#include "run/provision/dump_mysql.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "core/config/credentials.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"
#include "run/node/context.h"
#include "run/provision/copy.h"
#include "run/tls/peer_session.h"

#define SED "/bin/sed"

int dump_mysql_possible(const struct context *ctx, struct error *err)
{
	_cleanup_free_ char *dump = program_path(ctx, "mysqldump"), *client = program_path(ctx, "mysql");
	if (ctx->dialect->from.major != 5)
		return error_set(err, OCF_ERR_INSTALLED,
				 "MySQL 8.0 before 8.0.26 is provisioned by xtrabackup and xbstream, which must be installed on all nodes, "
				 "and not from another site");
	if (path_exists(dump) != PRESENCE_YES || path_exists(client) != PRESENCE_YES)
		return error_set(err, OCF_ERR_INSTALLED, "MySQL 5.7 is provisioned by mysqldump and mysql, or by xtrabackup: install them");
	return path_exists(SED) == PRESENCE_YES ? 0 : error_set(err, OCF_ERR_INSTALLED, "a dump of MySQL 5.7 needs " SED ": install it");
}

/* Mends the last line of each stored program, which is known by the line that mysqldump prints after it. A body that was made within a query
 * of several statements keeps its semicolon, after which the server expects another statement: an empty one leaves the body as it was, and its
 * comments end those that the client takes for open. Any other body may end in a line comment, so the delimiter gets a line of its own. */
static const char mending[] = "/;;$/{N;"
			      "\\# ([*]/)?;;\\nDELIMITER ;$| [*]/ ;;\\n/[*]!50003 SET time_zone += @#{"
			      "s#; ([*]/ ?)?;;\\n#; DO /* */ 0 /* */;;\\n#;t;"
			      "s# ([*]/)?;;\\nD| [*]/ ;;\\n/#\\n&#;b};"
			      "P;D}";

int dump_mysql_definitions(const struct context *ctx, const struct peer_facts *donor, enum dump_part part, int output, struct error *err)
{
	bool triggers = part == DUMP_TRIGGERS;
	const struct account *remote = context_account(ctx, donor);
	_cleanup_free_ char *dump = program_path(ctx, "mysqldump"), *host = str_printf("--host=%s", donor->address),
			    *port = str_printf("--port=%llu", (unsigned long long)donor->port), *tls = dump_tls_options(ctx, donor),
			    *secret = option_file(tls, remote->user, remote->password);
	/* The tables that are left out are each server's own, or are filled by the statements that make routines and events. */
	const char *const from[] = {dump,
				    "--defaults-file=@SECRET@",
				    host,
				    port,
				    "--single-transaction",
				    "--set-gtid-purged=OFF",
				    "--all-databases",
				    triggers ? "--no-data" : DUMP_ONLY_ACCOUNTS,
				    triggers ? "--no-create-info" : "--flush-privileges",
				    triggers ? "--no-create-db" : "--routines",
				    triggers ? "--skip-events" : "--events",
				    triggers ? "--triggers" : "--skip-triggers",
				    "--hex-blob",
				    "--ignore-table=mysql.gtid_executed",
				    "--ignore-table=mysql.slave_worker_info",
				    "--ignore-table=mysql.innodb_index_stats",
				    "--ignore-table=mysql.innodb_table_stats",
				    "--ignore-table=mysql.proc",
				    "--ignore-table=mysql.event",
				    "--default-character-set=utf8mb4",
				    "--max-allowed-packet=1G",
				    nullptr};
	const char *const filter[] = {SED, "-E", mending, nullptr};
	const struct proc_helper helpers[] = {
	    {.argv = (char *const *)from, .input = -1, .secret = secret, .remote_port = (unsigned int)donor->port},
	    {.argv = (char *const *)filter, .output = output},
	};
	int rc = proc_help_pipeline(helpers, countof(helpers), clock_now_ms() + COPY_DEADLINE_MS, err);
	explicit_bzero(secret, strlen(secret));
	return rc;
}
