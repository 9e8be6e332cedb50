#include "cli/upkeep/certificates.h"

#include "base/list.h"
#include "cli/job/pacemaker.h"
#include "cli/job/remote.h"
#include "cli/job/wait.h"
#include "cli/network/networks.h"
#include "cli/query/other_site.h"
#include "cli/upkeep/restart.h"
#include "cli/view/judge.h"
#include "core/address/address_agents.h"
#include "core/config/certificates.h"
#include "core/setup/setup_words.h"
#include "io/proc_program.h"

#define ADDRESSES "(//primitive[" IS_ADDRESS "]/" ADDRESS_VALUE ")"
#define SERIES_RELOADS 800 /* MySQL 5.7 reads a certificate only when it starts */

static const char *node_address(const struct job *job, const char *name)
{
	const struct node_view *node = database_node(job->database, name);
	return node && node->published.address ? node->published.address : name;
}

/* Returns the names for a node's certificate: its replication address, its name, and the virtual IPs. The caller frees. */
static char *certificate_names(const struct job *job, const char *node, const struct authority *authority)
{
	struct strbuf names = {0};
	_cleanup_free_ char *configured = replication_address_find(job, node);
	strbuf_add(&names, authority->new_address ? authority->new_address : configured ? configured : node_address(job, node));
	if (!str_equal(names.text, node))
		strbuf_addf(&names, " %s", node);
	for (size_t i = 1;; i++) {
		_cleanup_free_ char *ip = overview_find(&job->overview, "string(" ADDRESSES "[%zu])", i);
		if (!ip)
			return strbuf_take(&names);
		ip[strcspn(ip, "/")] = '\0';
		if (!str_in_list(names.text, ip))
			strbuf_addf(&names, " %s", ip);
	}
}

/* Reads the nodes' CA into *authority. Refuses an invalid certificate of an administrator's CA,
 * and beginning to present certificates of the cluster's own CA while another CA is relied on. */
static int authority_check(struct job *job, const struct words *nodes, struct authority *authority, bool is_presented)
{
	if (authority_find(nodes, authority, &job->err))
		return -1;
	for (size_t i = 0; authority_is_foreign(authority) && i < nodes->count; i++)
		if (certificate_inspect(nodes->items[i], node_address(job, nodes->items[i]), authority, &job->err))
			return -1;
	if (!authority_is_foreign(authority) && !(is_presented && authority->secret) && own_authority_check(nodes, authority, &job->err))
		return error_remedy(&job->err, "See \"With your own CA\" in the guide");
	return 0;
}

static int certificate_renew(const struct job_step *step)
{
	_cleanup_free_ char *names = certificate_names(step->job, step->node, step->data);
	return certificate_make(step->node, names, step->data, &step->job->err);
}

void certificate_add(struct job *job, const char *node, struct authority *authority)
{
	_cleanup_free_ char *own = certificate_names(job, node, authority), *names = certificate_names_join(own, authority->config);
	job_add(job, certificate_renew, authority, node, "Make a certificate on %s, for: %s", node, names);
}

static char *why_not_loaded(const struct job *job, const struct node_view *node)
{
	const struct authority *authority = job->step->data;
	if (node->stopped || node->certified_until == authority->inspected_until_s)
		return nullptr;
	return str_dup(node->trouble_id == REASON_CERTIFICATE ? node->trouble : "its server has yet to load the certificate");
}

static int load_wait(const struct job_step *step)
{
	struct job *job = step->job;
	return certificate_inspect(step->node, node_address(job, step->node), step->data, &job->err)
		   ? -1
		   : job_wait(job, step->node, why_not_loaded, WAIT_SOON_MS);
}

static void certificates_add(struct job *job, const struct words *nodes, struct authority *authority, bool reloads)
{
	job_leaves(job, "Each node has its old certificate or a new one, and replication goes on. " JOB_AGAIN);
	for (size_t i = 0; !authority_is_foreign(authority) && i < nodes->count; i++)
		certificate_add(job, nodes->items[i], authority);
	for (size_t i = 0; reloads && i < nodes->count; i++)
		job_add(job, load_wait, authority, nodes->items[i], "Wait until the server of %s has loaded its certificate",
			nodes->items[i]);
}

static int names_store(const struct job_step *step)
{
	_cleanup_free_ char *word = str_printf("certificate_names=%s", step->job->request->names);
	if (parameters_set(step->job, &(struct words){&word, 1}))
		return -1;
	reload_wait(step->job);
	return 0;
}

/* Checks --names, takes them into `config`, and adds the step that stores them for later renewals and new nodes. */
static int names_add_step(struct job *job, const struct authority *authority, struct config *config)
{
	if (!certificate_names_valid(job->request->names))
		return job_fail(job, "--names takes DNS names or IP addresses without a port, separated by blanks or commas");
	if (authority_is_foreign(authority))
		return job_fail(job, "the certificates are of your own CA, so that has to add the names");
	reload_announce(job);
	job_add(job, names_store, nullptr, nullptr, "Store the names in the parameter certificate_names%s%s",
		config->certificate_names ? ", in place of: " : "", OR_EMPTY(config->certificate_names));
	str_set(&config->certificate_names, job->request->names);
	return 0;
}

/* Refuses at a standby site whose nodes could not replicate with tls=verify. */
static int other_site_check(struct job *job, const struct words *parameters)
{
	_cleanup_(words_clear) struct words env = parameters_over(job->database->parameters, parameters);
	struct database verifying = *job->database;
	verifying.parameters = env.items;
	_cleanup_(site_answer_clear) struct site_answer answer = other_site_ask(&verifying, nullptr, WAIT_ANSWER_MS);
	if (answer.position)
		return 0;
	return job_fail(job, "the active site cannot be verified: %.300s. Run this there first", answer.err.sentence);
}

int certificates_command(struct job *job)
{
	static const char *const pauses[] = {
	    "Writes do not pause.", "Writes pause once, for a switchover.",
	    "The servers are restarted first to present them, and then to verify them. Writes pause twice, for a switchover each."};
	_cleanup_(config_clear) struct config config = {0};
	_cleanup_(authority_clear) struct authority authority = {.config = &config};
	_cleanup_(restart_clear) struct restart present = {0}, verify = {0};
	_cleanup_(words_clear) struct words nodes = {0};
	if (job_begin(job, JOB_UPKEEP) || config_load(job->database->parameters, &config, &job->err))
		return -1;
	bool by_default = config.tls == TLS_UNSET && database_tls(job->database) == TLS_VERIFY;
	bool is_presented = config.certificates || by_default, reloads = is_presented, verifies = config.tls == TLS_VERIFY || by_default;
	array_each (node, job->database->nodes, job->database->count) {
		if ((node->why_not_allowed && node->stopped) || node_is_witness(node))
			continue;
		words_add_one(&nodes, node->name);
		reloads = reloads && (!node->published.series || node->published.series >= SERIES_RELOADS);
	}
	if (!verifies && config.tls != TLS_ENCRYPT && tls_library_check(&nodes, &config, &job->err))
		return -1;
	if (authority_check(job, &nodes, &authority, is_presented) || (job->request->names && names_add_step(job, &authority, &config)))
		return -1;
	/* By default a server presents only a certificate of the cluster's CA, from its next start. */
	verifies = verifies && !(by_default && authority_is_foreign(&authority));
	certificates_add(job, &nodes, &authority, reloads);
	words_add(&present.parameters, is_presented ? "" : "certificates=" CERTIFICATES_DIRECTORY);
	words_add(&verify.parameters, "tls=verify");
	if (!verifies && job_is_at_standby(job) && other_site_check(job, &verify.parameters))
		return -1;
	present.has_sequel = !verifies;
	if (!reloads && restart_add(job, &present))
		return -1;
	verify.primary = present.successor;
	if (!verifies && restart_add(job, &verify))
		return -1;
	job_say("%s, in %s. %s",
		authority_is_foreign(&authority) ? "The certificates of your CA are valid on all nodes"
		: authority.secret		 ? "Each node gets a new certificate of the cluster's CA"
						 : "A CA is made for the cluster, and each node gets a certificate",
		certificates_directory(&config), pauses[job_is_at_standby(job) ? 0 : !reloads + !verifies]);
	return job_run(job) ? -1 : job_say("Done: the nodes verify each other's certificates.");
}
