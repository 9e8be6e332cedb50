#include "cli/upkeep/passwords.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/commands/command.h"
#include "cli/query/gather.h"
#include "cli/query/settings.h"
#include "cli/query/variables.h"
#include "cli/setup/setup_nodes.h"
#include "cli/upkeep/job.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/config/credentials.h"
#include "core/config/param.h"
#include "core/setup/setup.h"
#include "core/setup/setup_words.h"
#include "io/files.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/node/parameters.h"

#define TEXT_MAX 65536

struct renewal {
	struct job *job;
	char *path, *next; /* the two files */
	char *text;	   /* with the new passwords */
	struct words nodes, absent;
};

static void renewal_clear(struct renewal *renewal)
{
	secret_free(&renewal->text);
	free(renewal->path);
	free(renewal->next);
	words_clear(&renewal->nodes);
	words_clear(&renewal->absent);
}

/* What an earlier run has begun is finished: a server may have those passwords already. */
static int node_look(struct renewal *renewal, const char *node)
{
	_cleanup_free_ char *next = word_quoted(renewal->next), *script = str_printf("[ ! -e %s ] || cat %s", next, next);
	_cleanup_(secret_free) char *begun = NULL;
	if (job_reaches(renewal->job, node) || job_knows(renewal->job, node, "passwords") ||
	    node_run(node, script, &begun, &renewal->job->err))
		return -1;
	if (str_empty(begun))
		return 0;
	if (renewal->text && !str_equal(begun, renewal->text))
		return error_set(&renewal->job->err, OCF_ERR_GENERIC, "%s differs between the nodes: remove it where it is older",
				 renewal->next);
	str_set(&renewal->text, begun);
	return 0;
}

/* Checks the passwords against the primary's policy. A primary that the replication account cannot query judges them itself, later. */
static int policy_check(const struct renewal *renewal, const struct credentials *credentials, bool resumed, struct error *err)
{
	const struct database *database = renewal->job->database;
	_cleanup_(settings_clear) struct settings variables = {0};
	struct context ctx;
	if (parameters_open(&ctx, database->parameters, err))
		return -1;
	struct sql *sql = context_read_credentials(&ctx, err) ? NULL : server_open(&ctx, database_primary(database));
	int rc = sql ? variables_read(&ctx, sql, &variables, err) : 0;
	sql_close(sql);
	context_close(&ctx);
	_cleanup_free_ char *refusal = why_not_accept_passwords(&variables, credentials);
	if (!refusal)
		return rc;
	return resumed ? error_set(err, OCF_ERR_ARGS,
				   "%s. Remove %s on all nodes, and run systole accounts on the primary if one is locked out", refusal,
				   renewal->next)
		       : error_set(err, OCF_ERR_ARGS, "%s. Lower that rule on all nodes while the passwords are changed", refusal);
}

static int text_make(struct renewal *renewal, struct error *err)
{
	_cleanup_(secret_free) char *old = NULL, *administration = secret_make(), *replication = secret_make();
	_cleanup_(credentials_clear) struct credentials parsed = {0};
	if (!renewal->text && file_read_secret(renewal->path, TEXT_MAX, &old, err))
		return -1;
	if (old)
		renewal->text = credentials_renewed(old, administration, replication);
	if (!renewal->text)
		return error_set(err, OCF_ERR_ARGS, "%s is missing or invalid on this node: systole check", renewal->path);
	return credentials_parse(renewal->next, renewal->text, &parsed, err) || credentials_certain(&parsed, err) ||
		       policy_check(renewal, &parsed, !old, err)
		   ? -1
		   : 0;
}

static int put_everywhere(struct renewal *renewal, const char *path)
{
	for (size_t i = 0; i < renewal->nodes.count; i++)
		if (node_put(renewal->nodes.items[i], path, renewal->text, &renewal->job->err))
			return -1;
	return 0;
}

/* Administration's is changed first, so who takes replication's has both. */
static char *takes_them(const struct job *job, const struct node_view *node)
{
	_cleanup_free_ char *next = str_printf("%s" CREDENTIALS_NEXT, env_get(job->database->parameters, "OCF_RESKEY_credentials"));
	struct context ctx;
	struct error err = {0};
	struct sql *sql = NULL;
	if (parameters_open(&ctx, job->database->parameters, &err))
		return str_dup(err.sentence);
	str_set(&ctx.config.credentials, next);
	if (context_read_credentials(&ctx, &err) == 0)
		sql = server_open(&ctx, node);
	char *why = sql ? NULL : str_dup("its server does not have the new passwords yet");
	sql_close(sql);
	context_close(&ctx);
	return why;
}

static int node_finish(struct renewal *renewal, const char *name)
{
	struct job *job = renewal->job;
	const struct node_view *node = database_node(job->database, name);
	_cleanup_free_ char *later = node && (node->delayed || (node->stopped && !node->why_not_allowed)) ? takes_them(job, node) : NULL;
	if (later) {
		words_add_one(&renewal->absent, name);
		return 0;
	}
	if (!(node && node->stopped) && job_await(job, name, takes_them, JOB_SOON_MS))
		return -1;
	return node_put(name, renewal->path, renewal->text, &job->err);
}

static int renew(struct renewal *renewal)
{
	struct job *job = renewal->job;
	_cleanup_free_ char *change = str_printf("systole accounts --yes --database %s", job->database->name),
			    *next = word_quoted(renewal->next), *remove = str_printf("rm -f %s", next);
	if (put_everywhere(renewal, renewal->next))
		return -1;
	job_say("The nodes know the old and the new passwords.");
	if (node_run(database_primary(job->database)->name, change, NULL, &job->err))
		return -1;
	job_say("The primary has the new passwords.");
	for (size_t i = 0; i < renewal->nodes.count; i++)
		if (node_finish(renewal, renewal->nodes.items[i]))
			return -1;
	for (size_t i = 0; !renewal->absent.count && i < renewal->nodes.count; i++)
		if (node_run(renewal->nodes.items[i], remove, NULL, &job->err))
			return -1;
	job_say("Done: the new passwords are in %s.", renewal->path);
	for (size_t i = 0; i < renewal->absent.count; i++)
		job_say("%s still has the old ones. When it is back, or has applied the change, run this command again.",
			renewal->absent.items[i]);
	return 0;
}

static int passwords_change(struct job *job)
{
	const char *path = env_get(job->database->parameters, "OCF_RESKEY_credentials");
	if (str_empty(path))
		return error_set(&job->err, OCF_ERR_ARGS, "the resource has no parameter credentials");
	for (const struct database *other = job->overview->databases; other < job->overview->databases + job->overview->count; other++)
		if (other != job->database && str_equal(env_get(other->parameters, "OCF_RESKEY_credentials"), path))
			return error_set(&job->err, OCF_ERR_ARGS, "%s uses %s, too: give that resource its own copy first", other->name,
					 path);
	if (!str_empty(env_get(job->database->parameters, "OCF_RESKEY_other_site")))
		return error_set(&job->err, OCF_ERR_ARGS,
				 "the other site has the same accounts: see \"By hand, in maintenance mode\" in the guide");
	_cleanup_(renewal_clear) struct renewal renewal = {
	    .job = job, .path = str_dup(path), .next = str_printf("%s" CREDENTIALS_NEXT, path)};
	for (const struct node_view *node = job->database->nodes; node < job->database->nodes + job->database->count; node++) {
		words_add_one(node->online ? &renewal.nodes : &renewal.absent, node->name);
		if (node->online && node_look(&renewal, node->name))
			return -1;
	}
	_cleanup_free_ char *plan = str_printf(
	    "The accounts of [administration] and [replication] get %s%s.\n%s is replaced on %zu of %zu nodes. Writes do not pause.\n",
	    renewal.text ? "the passwords of\n" : "random new passwords", renewal.text ? renewal.next : "", path, renewal.nodes.count,
	    job->database->count);
	return text_make(&renewal, &job->err) || !job_agreed(job, plan) ? -1 : renew(&renewal);
}

int passwords(const struct request *request, struct overview *overview)
{
	return job_run(request, overview, passwords_change);
}
