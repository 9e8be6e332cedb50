/* active.c - `systole site --prepare`: the active site's part in the setup of a standby. Writes do not pause. */
#include <stdlib.h>

#include "cli/job/local_node.h"
#include "cli/job/pacemaker.h"
#include "cli/job/remote.h"
#include "cli/job/secret.h"
#include "cli/query/other_site.h"
#include "cli/setup/setup_certificates.h"
#include "cli/site/link.h"
#include "cli/site/site.h"
#include "cli/site/ticket.h"
#include "cli/view/judge.h"
#include "core/setup/setup_words.h"
#include "io/files.h"
#include "io/proc_program.h"

#define CREDENTIALS_MAX 65536

struct preparation {
	struct config config;
	struct site_address address;
	struct words nodes, parameters;
	char *credentials; /* the file's text, with the section [site] */
};

static void preparation_clear(struct preparation *work)
{
	config_clear(&work->config);
	site_address_clear(&work->address);
	words_clear(&work->nodes);
	words_clear(&work->parameters);
	secret_free(&work->credentials);
}

/* Reads this node's credentials file, and adds the section [site] with a random password if it lacks that. */
static int credentials_extend(struct job *job, struct preparation *work)
{
	_cleanup_(secret_free) char *text = nullptr, *password = secret_make();
	_cleanup_(credentials_clear) struct credentials parsed = {0};
	const char *path = work->config.credentials;
	if (!path)
		return job_fail(job, "the resource has no parameter credentials");
	_cleanup_free_ char *next = str_printf("%s" CREDENTIALS_NEXT, path);
	if (path_exists(next) != PRESENCE_NO)
		return job_fail(job, "a change of passwords is not finished: systole passwords --ssh");
	if (file_read_secret(path, CREDENTIALS_MAX, &text, &job->err) || credentials_parse(path, OR_EMPTY(text), &parsed, &job->err))
		return -1;
	if (!parsed.replication.user || (parsed.site.user && str_empty(parsed.site.password)))
		return job_fail(job, "%s needs the section [replication], and a password in any section [site]", path);
	work->credentials = parsed.site.user ? str_dup(text) : str_printf("%s\n[site]\nuser=systole_site\npassword=%s\n", text, password);
	return 0;
}

static int account_create(const struct job_step *step)
{
	const struct preparation *work = step->data;
	struct job *job = step->job;
	if (remote_run_each(&work->nodes, WORDS("file_put", work->config.credentials, work->credentials), &job->err))
		return -1;
	return remote_run(step->node, WORDS("systole_call", "accounts", "--yes", "--database", job->database->name), nullptr, &job->err);
}

/* Grants the ticket, and adds its constraint only when the CIB shows that: a primary without its ticket is demoted at once. */
static int ticket_introduce(const struct job_step *step)
{
	struct job *job = step->job;
	_cleanup_free_ char *ticket = ticket_name(job->database);
	if (ticket_set(local_node_name(), ticket, true, &job->err))
		return -1;
	_cleanup_free_ char *granted =
	    job_refresh(job) ? overview_find(&job->overview, "string(//ticket_state[@id='%s'][@granted='true']/@id)", ticket) : nullptr;
	return granted ? ticket_constraint_add(job) : job_fail(job, "the ticket %s was granted, but the CIB does not show it", ticket);
}

static int parameters_store(const struct job_step *step)
{
	const struct preparation *work = step->data;
	struct job *job = step->job;
	if (meta_set(job, OTHER_NODES, job->request->prepare) || parameters_set(job, &work->parameters))
		return -1;
	reload_wait(job);
	return 0;
}

/* Lists the parameters to set, and refuses invalid ones. Refuses to replace a standby site that still answers. */
static int parameters_choose(struct job *job, struct preparation *work)
{
	_cleanup_(config_clear) struct config checked = {0};
	const struct site_view *site = &job->database->site;
	words_take(&work->parameters, str_printf("other_site=%s", job->request->other_address));
	if (work->config.tls == TLS_VERIFY || work->config.tls == TLS_UNSET) {
		_cleanup_free_ char *names = certificate_names_join(work->address.host, &work->config);
		words_take(&work->parameters, str_printf("certificate_names=%s", names));
	}
	_cleanup_(words_clear) struct words env = parameters_over(job->database->parameters, &work->parameters);
	if (config_load(env.items, &checked, &job->err))
		return -1;
	if (!site->address || str_equal(site->address, job->request->other_address))
		return 0;
	other_site_gather(job->database);
	return site->position ? job_fail(job, "it has a standby site already, at %s, and can have only one", site->address) : 0;
}

int active_prepare(struct job *job)
{
	_cleanup_(preparation_clear) struct preparation work = {0};
	if (job_begin(job, JOB_UPKEEP | JOB_NEEDS_PRIMARY) || site_config_load(job->database, &work.config, &job->err) ||
	    site_nodes_check(job, &work.nodes) || site_address_choose(job, &work.address) || credentials_extend(job, &work) ||
	    parameters_choose(job, &work))
		return -1;
	reload_announce(job);
	job_leaves(job, "Writes go on. " JOB_AGAIN);
	job_add(job, account_create, &work, database_primary(job->database)->name, "Create the account of the section [site]");
	site_address_add(job, &work.address);
	if (!job->database->site.ticket)
		job_add(job, ticket_introduce, nullptr, nullptr, "Grant the ticket, and then make the primary depend on it");
	job_add(job, parameters_store, &work, nullptr, "Set other_site=%s", job->request->other_address);
	return job_run(job);
}
