#include "cli/upkeep/nodes.h"

#include <libxml/parser.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "cli/commands/command.h"
#include "cli/setup/installation.h"
#include "cli/setup/leftovers.h"
#include "cli/setup/local_node.h"
#include "cli/setup/setup_certificates.h"
#include "cli/setup/setup_look.h"
#include "cli/setup/setup_nodes.h"
#include "cli/setup/site_options.h"
#include "cli/upkeep/certificates.h"
#include "cli/upkeep/job.h"
#include "cli/upkeep/restart.h"
#include "cli/view/fencing.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/config/config.h"
#include "core/facts/record.h"
#include "core/setup/setup.h"
#include "core/setup/setup_answers.h"
#include "core/setup/setup_words.h"
#include "io/files.h"
#include "run/system/corosync.h"

#define RECORDED_MS (3 * JOB_SOON_MS) /* a change is seen within half a minute, recorded, and then stored by each node */
#define STOP_MS 3600000		      /* Pacemaker has its own limit */
#define CONF_MAX (1 << 20)

static const char membership_pack[] =
    "cd /; tar -czf - $(ls -d etc/corosync etc/pacemaker etc/default/sbd etc/sysconfig/sbd 2> /dev/null) | base64";

struct change {
	struct job *job;
	const char *name;
	struct words others; /* that are up, and run the database */
	struct setup setup;  /* of this one node */
	struct config config;
	struct authority authority;
	struct site_options site;
	char *leftovers; /* the plan for what the machine has from earlier use; NULL: it has nothing */
	bool listed;	 /* in Corosync's configuration */
	bool joined;	 /* the machine has that configuration, too */
};

static void change_clear(struct change *change)
{
	words_clear(&change->others);
	setup_clear(&change->setup);
	config_clear(&change->config);
	authority_clear(&change->authority);
	site_options_clear(&change->site);
	free(change->leftovers);
}

/* What a majority is changes: nobody may be missing then, or behind. */
static int others_check(struct change *change)
{
	struct job *job = change->job;
	_cleanup_strbuf_ struct strbuf names = {0};
	for (const struct node_view *node = job->database->nodes; node < job->database->nodes + job->database->count; node++) {
		if (str_equal(node->name, change->name) || (node->why_not_allowed && (node->stopped || !node->online)))
			continue;
		_cleanup_free_ char *why = job_in_sync(job, node);
		if (why)
			return error_set(&job->err, OCF_ERR_GENERIC, "all other nodes must be in sync, and %s is not: %s", node->name, why);
		words_add_one(&change->others, node->name);
		strbuf_addf(&names, " %s", node->name);
	}
	if (job_do(job, "pcs status pcsd%s", names.text ? names.text : ""))
		return error_wrap(&job->err, "pcs does not reach all nodes (pcs host auth%s)", names.text ? names.text : "");
	return 0;
}

static int change_check(struct change *change)
{
	struct job *job = change->job;
	if (!change->name || !job_name_is_plain(change->name))
		return error_set(&job->err, OCF_ERR_ARGS, "name the node, in letters, digits and .-_");
	if (node_is_here(change->name))
		return error_set(&job->err, OCF_ERR_ARGS, "%s is this node: run the command on another one", change->name);
	if (job->overview->count > 1)
		return error_set(&job->err, OCF_ERR_ARGS, "the cluster has several databases: see \"Without the commands\" in the guide");
	change->listed = job_do(job, "grep -qE '^\\s*(name|ring0_addr):\\s*%s\\s*$' " COROSYNC_CONF, change->name) == 0;
	return config_load(job->database->parameters, &change->config, &job->err) || others_check(change) ? -1 : 0;
}

/* Where clone-max is not set, Pacemaker counts by itself. */
static int instances_set(struct job *job, size_t count)
{
	_cleanup_free_ char *now =
	    job_find(job, "string(//*[@id='%s']/meta_attributes/nvpair[@name='clone-max']/@value)", job->database->clone);
	if (!now || number_or(now, 0) == count)
		return 0;
	return job_do(job, "crm_resource --resource %s --meta --set-parameter clone-max --parameter-value %zu", job->database->clone,
		      count);
}

static int ban_lift(struct change *change)
{
	struct job *job = change->job;
	return job_do(job, "cibadmin --delete --xml-text '<rsc_location id=\"cli-ban-%s-on-%s\"/>'", job->database->clone, change->name);
}

/* job->wanted: whether it is to vote. */
static char *is_recorded(const struct job *job, const struct node_view *node)
{
	const struct record *record = &node->published.record;
	bool votes = record_names(record, job->request->node);
	if (job->database->durability == DURABILITY_ASYNC || node->published.role == ROLE_LEAF ||
	    (record->mode == RECORD_MAJORITY && record_named_count(record) == record->voters && votes == job->wanted))
		return job_in_sync(job, node);
	return str_dup("it has yet to record who votes");
}

static int voters_await(struct change *change, bool votes)
{
	change->job->wanted = votes;
	for (size_t i = 0; i < change->others.count; i++)
		if (job_await(change->job, change->others.items[i], is_recorded, RECORDED_MS))
			return -1;
	return 0;
}

/* --- Adding --- */

static enum fencing fencing_of(const struct job *job, const char *name)
{
	struct node_view node = {.name = (char *)name};
	xmlDoc *document = xmlReadDoc(BAD_CAST job->overview->cib, NULL, NULL, XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
	xmlXPathContext *xpath = xmlXPathNewContext(document);
	fencing_read(xpath, xmlDocGetRootElement(document), &node);
	xmlXPathFreeContext(xpath);
	xmlFreeDoc(document);
	free(node.device);
	return node.fencing;
}

/* Compares the new machine's option files with this node's, or with the primary's where this node does not run the database. */
static int options_check(struct change *change)
{
	struct job *job = change->job;
	const struct config *config = &change->config;
	const char *source = database_primary(job->database)->name;
	_cleanup_(installation_clear) struct installation ours = {0}, its = {0};
	for (size_t i = 0; i < change->others.count; i++)
		if (node_is_here(change->others.items[i]) && !database_node(job->database, change->others.items[i])->non_voting)
			source = change->others.items[i];
	if (installation_read(source, config->binary, config->config, config->datadir, &ours, &job->err) ||
	    installation_read(change->name, config->binary, config->config, config->datadir, &its, &job->err))
		return -1;
	_cleanup_free_ char *id = installation_option(&its, "server_id");
	for (size_t i = 0; id && i < change->others.count; i++)
		if (database_node(job->database, change->others.items[i])->published.server_id == number_or(id, UINT64_MAX))
			return error_set(&job->err, OCF_ERR_ARGS, "the option files of %s say server_id=%s, which %s has. Remove that line",
					 change->name, id, change->others.items[i]);
	change->site = (struct site_options){.config = config, .choice = job->request->settings};
	site_options_take(&change->site, source, &ours);
	if (site_options_compare(&change->site, change->name, &job->err))
		return -1;
	return change->site.stops ? error_set(&job->err, OCF_ERR_ARGS, "a failover would change these settings. " SETTINGS_REMEDY) : 0;
}

static int machine_check(struct change *change)
{
	struct job *job = change->job;
	_cleanup_free_ char *ours = NULL, *its = NULL, *binary = word_quoted(change->config.binary),
			    *file = word_quoted(change->config.config), *datadir = word_quoted(change->config.datadir),
			    *script = str_printf(
				"for file in %s %s %s; do [ -e \"$file\" ] || { echo \"$file is not there\" >&2; exit 1; }; done\n"
				"[ ! -e " COROSYNC_CONF " ] || cat " COROSYNC_CONF,
				binary, file, datadir);
	bool serves = false;
	if (job_reaches(job, change->name) || job_knows(job, change->name, "add") || node_run(change->name, script, &its, &job->err) ||
	    file_read(COROSYNC_CONF, CONF_MAX, &ours, &job->err))
		return -1;
	change->joined = change->listed && str_equal(ours, its);
	if (change->joined)
		return 0;
	if (look_at_nodes(&change->setup, true, true, &job->err) || look_at_servers(&change->setup, true, &serves, &job->err))
		return -1;
	if (serves)
		return error_set(&job->err, OCF_ERR_GENERIC,
				 "its data would be replaced. If that data is not needed, stop that server first");
	return options_check(change) || leftovers_find(change->name, &change->config, &change->leftovers, &job->err) ? -1 : 0;
}

static int add_check(struct change *change)
{
	struct job *job = change->job;
	uint64_t until_s;
	if (change_check(change))
		return -1;
	words_add_one(&change->setup.nodes, change->name);
	for (char **one = job->database->parameters; *one; one++)
		if (str_starts(*one, "OCF_RESKEY_"))
			words_add_one(&change->setup.parameters, *one + strlen("OCF_RESKEY_"));
	if (fencing_of(job, change->name) == FENCING_MISSING)
		return error_set(&job->err, OCF_ERR_GENERIC,
				 "no device could fence %s. First: pcs stonith create fence-%s ... pcmk_host_list=%s", change->name,
				 change->name, change->name);
	if (machine_check(change))
		return -1;
	if (!change->config.certificates)
		return 0;
	if (authority_find(&change->others, &change->config, &change->authority, &job->err))
		return -1;
	return change->authority.secret ? 0 : node_inspect(change->name, change->name, &change->config, &until_s, &job->err);
}

static char *add_plan(const struct change *change)
{
	struct strbuf plan = {0};
	size_t count = change->others.count + 1;
	strbuf_add(&plan, change->leftovers ? change->leftovers : "");
	if (!change->joined)
		strbuf_addf(&plan, "%s gets the credentials%s, and its own server is stopped and masked.\n", change->name,
			    change->authority.secret ? " and a certificate" : "");
	strbuf_addf(&plan, "%s %s, and copies the data. Writes do not pause.\n", change->name,
		    change->listed && !change->joined ? "takes the place of the old machine of that name" : "joins the cluster");
	strbuf_addf(&plan, "Then %zu nodes run the database%s.\n", count,
		    count % 2 ? "" : ", which tolerate no more failures than one node fewer would");
	return strbuf_take(&plan);
}

/* pcs would first have to remove the node, and for a while fewer would vote. */
static int membership_copy(struct change *change)
{
	struct job *job = change->job;
	_cleanup_(secret_free) char *packed = NULL, *script = NULL;
	if (node_run(change->others.items[0], membership_pack, &packed, &job->err))
		return -1;
	script = str_printf("base64 -d <<'END' | tar -C / -xzpf -\n%sEND\n", packed);
	return node_run(change->name, script, NULL, &job->err);
}

static int machine_join(struct change *change)
{
	struct job *job = change->job;
	_cleanup_free_ char *names = certificate_names(job, change->name),
			    *watchdog = job_find(job, "string(//nvpair[@name='have-watchdog' and @value='true']/@value)"),
			    *start = str_printf("%ssystemctl enable --now corosync pacemaker < /dev/null",
						watchdog ? "systemctl enable sbd && " : "");
	if (!change->joined) {
		if (nodes_prepare(&change->setup, change->config.credentials, true, &job->err) ||
		    (change->authority.secret && node_certify(change->name, names, &change->config, &change->authority, &job->err)) ||
		    site_options_copy(&change->site, &job->err) || nodes_mask(&change->setup, true, &job->err) ||
		    (change->leftovers && leftovers_save(change->name, &change->config, &job->err)))
			return -1;
		job_say("%s: joining the cluster ...", change->name);
		if (change->listed ? membership_copy(change) : job_do(job, "pcs cluster node add %s", change->name))
			return -1;
	}
	return node_run(change->name, start, NULL, &job->err);
}

static int add(struct job *job)
{
	_cleanup_(change_clear) struct change change = {.job = job, .name = job->request->node};
	if (add_check(&change))
		return -1;
	_cleanup_free_ char *plan = add_plan(&change);
	if (!job_agreed(job, plan) || machine_join(&change) || instances_set(job, change.others.count + 1) || ban_lift(&change) ||
	    job_await(job, change.name, job_in_sync, RECORDED_MS) ||
	    voters_await(&change, !database_node(job->database, change.name)->non_voting))
		return -1;
	job_say("Done: %s is in sync, and %zu nodes run the database.", change.name, change.others.count + 1);
	return 0;
}

int add_command(const struct request *request, struct overview *overview)
{
	return job_run(request, overview, add);
}

/* --- Removing --- */

static int remove_check(struct change *change)
{
	struct job *job = change->job;
	if (change_check(change))
		return -1;
	_cleanup_free_ char *begun =
	    job_find(job, "string(//rsc_location[@id='cli-ban-%s-on-%s']/@id)", job->database->clone, change->name);
	if (!change->listed && !begun)
		return error_set(&job->err, OCF_ERR_ARGS, "the cluster has no node %s", change->name);
	size_t voters = 0, fenced = 0;
	for (size_t i = 0; i < change->others.count; i++) {
		const struct node_view *node = database_node(job->database, change->others.items[i]);
		voters += !node->non_voting;
		fenced += !node->non_voting && node->device;
	}
	if (voters < 2 || (voters == 2 && fenced < 2))
		return error_set(&job->err, OCF_ERR_GENERIC, "%s. Add a node first; systole add also replaces a destroyed machine",
				 voters < 2 ? "one node would be left" : "two voters would be left, and they need a fencing device");
	if (database_node(job->database, change->name) == database_primary(job->database) && job->database->pinned_to)
		return error_set(&job->err, OCF_ERR_GENERIC, "a location constraint pins the primary: systole check");
	return 0;
}

static char *has_left(const struct job *job, const struct node_view *node)
{
	return node->online ? job_stopped(job, node) : node->unclean ? str_dup("it is lost, and has yet to be fenced") : NULL;
}

/* The ban first: when only the number shrinks, Pacemaker may stop the primary. */
static int instance_remove(struct change *change)
{
	struct job *job = change->job;
	const struct node_view *node = database_node(job->database, change->name);
	if (!node)
		return 0;
	if (node == database_primary(job->database) && role_hand_over(job, change->name))
		return -1;
	if (job_await(job, change->name, job_may_stop, JOB_SOON_MS))
		return -1;
	job_say("%s: stopping its server ...", change->name);
	if (job_do(job, "crm_resource --resource %s --ban --node %s --quiet", job->database->clone, change->name) ||
	    job_await(job, change->name, has_left, STOP_MS) || instances_set(job, change->others.count))
		return -1;
	return voters_await(change, false);
}

/* The ban stays: Pacemaker may put a removed node back into the CIB, from a cache, and it would count as a voter again. */
static int remove_node(struct job *job)
{
	_cleanup_(change_clear) struct change change = {.job = job, .name = job->request->node};
	if (remove_check(&change))
		return -1;
	const struct node_view *node = database_node(job->database, change.name);
	bool online = node && node->online;
	_cleanup_free_ char *device = job_find(job,
					       "string(//primitive[@class='stonith'][instance_attributes/nvpair[@name='pcmk_host_list' and "
					       "@value='%s']]/@id)",
					       change.name),
			    *plan = str_printf("%s leaves the cluster%s%s. Its data stays on it.\n%s\nThen %zu nodes run the database.\n",
					       change.name, device ? ", with its fencing device " : "", device ? device : "",
					       node == database_primary(job->database)
						   ? "It is the primary: writes pause once, for a switchover."
						   : "Writes do not pause.",
					       change.others.count);
	if (!job_agreed(job, plan) || instance_remove(&change))
		return -1;
	job_say("%s: leaving the cluster ...", change.name);
	if ((change.listed && job_do(job, "pcs cluster node remove %s%s", change.name, online ? "" : " --skip-offline --force")) ||
	    (!change.listed && job_do(job, "crm_node --force --remove %s", change.name)) ||
	    (device && job_name_is_plain(device) && job_do(job, "pcs stonith delete %s", device)))
		return -1;
	job_say("Done: %zu nodes run the database.", change.others.count);
	if (!online)
		job_say("%s was not reached. If it ever starts again, run there: pcs cluster destroy", change.name);
	return 0;
}

int remove_command(const struct request *request, struct overview *overview)
{
	return job_run(request, overview, remove_node);
}
