#include "cli/upkeep/certificates.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/commands/command.h"
#include "cli/setup/setup_certificates.h"
#include "cli/upkeep/job.h"
#include "cli/upkeep/restart.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/config/certificates.h"
#include "core/config/config.h"
#include "core/setup/setup.h"
#include "core/setup/setup_words.h"

#define ADDRESSES "(//primitive[@type='IPaddr2' or @type='address']/instance_attributes/nvpair[@name='ip'])"
#define SERIES_RELOADS 800 /* MySQL 5.7 reads a certificate only when it starts */

struct certifying {
	struct job *job;
	struct config config;
	struct authority authority;
	struct words nodes;
	bool reloads;
};

static void certifying_clear(struct certifying *work)
{
	config_clear(&work->config);
	authority_clear(&work->authority);
	words_clear(&work->nodes);
}

static const char *address_of(const struct job *job, const char *name)
{
	const struct node_view *node = database_node(job->database, name);
	return node && node->published.address ? node->published.address : name;
}

char *certificate_names(const struct job *job, const char *node)
{
	struct strbuf names = {0};
	strbuf_add(&names, address_of(job, node));
	if (!str_equal(names.text, node))
		strbuf_addf(&names, " %s", node);
	for (size_t i = 1;; i++) {
		_cleanup_free_ char *ip = job_find(job, "string(" ADDRESSES "[%zu]/@value)", i);
		if (!ip)
			return strbuf_take(&names);
		strbuf_addf(&names, " %s", ip);
	}
}

static unsigned int restarts_needed(const struct certifying *work)
{
	bool verifies = work->config.tls == TLS_VERIFY;
	return (unsigned int)(!work->config.certificates || !work->reloads) + !verifies;
}

static int certifying_check(struct certifying *work)
{
	struct job *job = work->job;
	struct error why;
	uint64_t until_s;
	if (job->request->node || job->request->run || job->request->set)
		return error_set(&job->err, OCF_ERR_ARGS, "this command acts on all nodes, and takes no name, --run or --set");
	if (config_load(job->database->parameters, &work->config, &job->err))
		return -1;
	for (const struct node_view *node = job->database->nodes; node < job->database->nodes + job->database->count; node++) {
		if (node->why_not_allowed && node->stopped)
			continue;
		words_add_one(&work->nodes, node->name);
		work->reloads = work->reloads && (!node->published.series || node->published.series >= SERIES_RELOADS);
		if (job_reaches(job, node->name) || job_knows(job, node->name, "certificates"))
			return -1;
	}
	if (authority_find(&work->nodes, &work->config, &work->authority, &job->err))
		return -1;
	bool foreign = authority_is_foreign(&work->authority);
	for (size_t i = 0; foreign && i < work->nodes.count; i++)
		if (node_inspect(work->nodes.items[i], address_of(job, work->nodes.items[i]), &work->config, &until_s, &job->err))
			return -1;
	if (!foreign && !work->authority.secret && certificates_may_be_ours(&work->nodes, &work->config, &why))
		return error_set(&job->err, OCF_ERR_ARGS, "%.500s: see \"With your own CA\" in the guide", why.sentence);
	return restarts_needed(work) ? restart_possible(job) : 0;
}

static char *plan_of(const struct certifying *work)
{
	static const char *const restarts[] = {"The servers load them while they run. Writes do not pause.",
					       "The servers are restarted one at a time. Writes pause once, for a switchover.",
					       "The servers are restarted one at a time, twice: first to present them, then to\n"
					       "verify them. Writes pause twice, for a switchover each."};
	const char *what = authority_is_foreign(&work->authority) ? "The certificates of your CA are valid on all nodes"
			   : work->authority.secret		  ? "Each node gets a new certificate of the cluster's CA"
								  : "A CA is made for the cluster, and each node gets a certificate";
	return str_printf("%s,\nin %s.\n%s\n", what, work->config.certificates ? work->config.certificates : CERTIFICATES_DIRECTORY,
			  restarts[restarts_needed(work)]);
}

static char *has_loaded(const struct job *job, const struct node_view *node)
{
	if (node->stopped || node->certified_until == job->wanted)
		return NULL;
	return str_dup(node->trouble_id == REASON_CERTIFICATE ? node->trouble : "its server has yet to load the certificate");
}

static int servers_load(struct certifying *work)
{
	struct job *job = work->job;
	const char *set = work->config.certificates ? NULL : "certificates=" CERTIFICATES_DIRECTORY;
	if (set || !work->reloads)
		return restart_servers(job, set);
	for (size_t i = 0; i < work->nodes.count; i++) {
		const char *node = work->nodes.items[i];
		if (node_inspect(node, address_of(job, node), &work->config, &job->wanted, &job->err) ||
		    job_await(job, node, has_loaded, JOB_SOON_MS))
			return -1;
	}
	return 0;
}

static int servers_verify(struct certifying *work)
{
	struct job *job = work->job;
	job_say("All servers present their certificates.");
	/* The node that was restarted last has only just come back. */
	for (size_t i = 0; !job->database->restarting_node && i < work->nodes.count; i++)
		if (database_node(job->database, work->nodes.items[i]) != database_primary(job->database) &&
		    job_await(job, work->nodes.items[i], job_may_stop, JOB_SOON_MS))
			return -1;
	return restart_servers(job, "tls=verify");
}

static int certify_all(struct job *job)
{
	_cleanup_(certifying_clear) struct certifying work = {.job = job, .reloads = true};
	if (certifying_check(&work))
		return -1;
	_cleanup_free_ char *plan = plan_of(&work);
	if (!job_agreed(job, plan))
		return -1;
	for (size_t i = 0; !authority_is_foreign(&work.authority) && i < work.nodes.count; i++) {
		_cleanup_free_ char *names = certificate_names(job, work.nodes.items[i]);
		if (node_certify(work.nodes.items[i], names, &work.config, &work.authority, &job->err))
			return -1;
		job_say("%s has a certificate for: %s", work.nodes.items[i], names);
	}
	if (servers_load(&work) || (work.config.tls != TLS_VERIFY && servers_verify(&work)))
		return -1;
	job_say("Done: the nodes verify each other's certificates.");
	return 0;
}

int certificates(const struct request *request, struct overview *overview)
{
	return job_run(request, overview, certify_all);
}
