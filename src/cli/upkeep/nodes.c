/* nodes.c - `systole add` and `systole remove`: one node at a time, while all others are in sync, and not done before the primary has
 * recorded who votes now. pcs changes the cluster; no data is deleted here. */
#include "cli/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/parse.h"
#include "cli/commands/switchover.h"
#include "cli/job/local_node.h"
#include "cli/job/pacemaker.h"
#include "cli/job/program.h"
#include "cli/job/remote.h"
#include "cli/job/secret.h"
#include "cli/job/wait.h"
#include "cli/setup/installation.h"
#include "cli/setup/leftovers.h"
#include "cli/setup/setup_certificates.h"
#include "cli/setup/setup_nodes.h"
#include "cli/setup/site_options.h"
#include "cli/upkeep/certificates.h"
#include "cli/upkeep/server_steps.h"
#include "cli/view/fencing.h"
#include "cli/view/judge.h"
#include "core/config/totem.h"
#include "core/setup/setup_answers.h"
#include "core/setup/setup_words.h"
#include "io/files.h"
#include "run/system/corosync.h"

#define RECORDED_MS (3 * WAIT_SOON_MS) /* a change is seen within half a minute, recorded, and then stored by each node */

struct membership_change {
	const char *name;
	struct words others; /* that are up, and run the database */
	struct setup setup;  /* of this one node */
	struct config config;
	struct authority authority;
	struct site_options site;
	char *corosync; /* this node's corosync.conf */
	bool listed;	/* in that */
	bool votes;	/* afterwards */
};

static void membership_change_clear(struct membership_change *change)
{
	words_clear(&change->others);
	setup_clear(&change->setup);
	config_clear(&change->config);
	authority_clear(&change->authority);
	site_options_clear(&change->site);
	free(change->corosync);
}

/* Lists the other nodes in change->others, without banned ones that are stopped or offline. Refuses unless all listed are in sync and pcs
 * reaches them, because the size of a majority is about to change. */
static int others_check(struct job *job, struct membership_change *change)
{
	for (const struct node_view *node = job->database->nodes; node < job->database->nodes + job->database->count; node++) {
		if (str_equal(node->name, change->name) || (node->why_not_allowed && (node->stopped || !node->online)))
			continue;
		if (job_refuse(job, why_not_in_sync(job, node)))
			return error_wrap(&job->err, "all other nodes must be in sync, and %s is not", node->name);
		words_add_one(&change->others, node->name);
	}
	_cleanup_free_ char *names = words_joined(&change->others);
	if (program_run(&(struct program){.argv = WORDS("pcs", "status", "pcsd"), .more = &change->others}, &job->err))
		return error_wrap(&job->err, "pcs does not reach all nodes (pcs host auth %s)", names);
	return 0;
}

static int change_begin(struct job *job, struct membership_change *change)
{
	*change = (struct membership_change){.name = job->request->node, .authority.config = &change->config};
	if (job_begin(job, JOB_UPKEEP) || file_read(COROSYNC_CONF, COROSYNC_CONF_MAX, &change->corosync, &job->err))
		return -1;
	if (!name_is_plain(change->name))
		return job_fail(job, "name the node, in letters, digits and .-_");
	if (node_is_here(change->name))
		return job_fail(job, "%s is this node: run the command on another one", change->name);
	if (job->overview.count > 1)
		return job_fail(job, "the cluster has several databases: see \"Without the commands\" in the guide");
	change->listed = corosync_lists(change->corosync, change->name);
	return config_load(job->database->parameters, &change->config, &job->err) ? -1 : others_check(job, change);
}

/* Changes clone-max to that count, if it is set. Otherwise Pacemaker counts by itself. */
static int instances_set(struct job *job, size_t count)
{
	_cleanup_free_ char *now = overview_find(&job->overview, "string(//*[@id='%s']/meta_attributes/nvpair[@name='clone-max']/@value)",
						 job->database->clone),
			    *wanted = str_printf("%zu", count);
	return !now || str_equal(now, wanted) ? 0 : meta_set(job, "clone-max", wanted);
}

/* Returns NULL once the node is in sync and, unless non-voting or async, its epoch record has the new voters; else what is awaited. */
static char *why_not_recorded(const struct job *job, const struct node_view *node)
{
	const struct membership_change *change = job->step->data;
	const struct record *record = &node->published.record;
	if (job->database->durability == DURABILITY_ASYNC || node->published.role == ROLE_LEAF ||
	    (record->mode == RECORD_MAJORITY && record_named_count(record) == record->voters &&
	     record_names(record, change->name) == change->votes))
		return why_not_in_sync(job, node);
	return str_dup("it has yet to record who votes");
}

static int voters_wait(const struct job_step *step)
{
	const struct membership_change *change = step->data;
	for (size_t i = 0; i < change->others.count; i++)
		if (job_wait(step->job, change->others.items[i], why_not_recorded, RECORDED_MS))
			return -1;
	return 0;
}

/* Has Pacemaker forget each lost node that corosync.conf lacks, and asks again until it has, because its controller often drops that request.
 * A new node that got the id or the name of such a one would never join. */
static int removed_nodes_purge(struct job *job)
{
	_cleanup_free_ char *corosync = NULL, *known = NULL;
	if (file_read(COROSYNC_CONF, COROSYNC_CONF_MAX, &corosync, &job->err))
		return -1;
	for (struct wait wait = {.limit_ms = RECORDED_MS, .every_ms = 100}; wait_more(&wait);) {
		char name[256], state[16], *rest = NULL;
		bool stale = false;
		if (program_run(&(struct program){.argv = WORDS("crm_node", "--list"), .ret_output = &known}, &job->err))
			return -1;
		for (char *line = strtok_r(known, "\n", &rest); line && !stale; line = strtok_r(NULL, "\n", &rest))
			stale =
			    sscanf(line, "%*s %255s %15s", name, state) == 2 && str_equal(state, "lost") && !corosync_lists(corosync, name);
		if (!stale || !corosync_lists(corosync, local_node_name())) /* a file without names proves nothing */
			return 0;
		if (program_call(WORDS("crm_node", "--force", "--remove", name), &job->err) == 0)
			job_fail(job, "Pacemaker does not forget the removed node %s", name);
	}
	return -1;
}

/* --- Adding --- */

static bool lacks_fencing(const struct job *job, const char *name)
{
	struct node_view node = {.name = (char *)name};
	xmlXPathContext *xpath = xmlXPathNewContext(job->overview.document);
	fencing_read(xpath, xmlDocGetRootElement(job->overview.document), &node);
	xmlXPathFreeContext(xpath);
	free(node.device);
	return node.fencing == FENCING_MISSING;
}

/* Compares the new machine's option files with this node's, or the primary's if this is no voter, into change->site. Prints the
 * differences, and refuses them without --settings. It also refuses a server_id that another node has. */
static int options_compare(struct job *job, struct membership_change *change)
{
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
			return job_fail(job, "the option files of %s say server_id=%s, which %s has. Remove that line", change->name, id,
					change->others.items[i]);
	change->site = (struct site_options){.config = config, .choice = settings_choice_of(job->request->settings)};
	site_options_take(&change->site, source, &ours);
	if (site_options_compare(&change->site, change->name, &job->err))
		return -1;
	return change->site.stops ? job_fail(job, "a failover would change these settings. " SETTINGS_REMEDY) : 0;
}

/* Makes the machine a member of Corosync's cluster. One that replaces a listed node gets a copy of the configuration, because pcs would first
 * have to remove that node, and for a while fewer would vote. */
static int machine_join(const struct job_step *step)
{
	const struct membership_change *change = step->data;
	_cleanup_(secret_free) char *packed = NULL;
	struct error *err = &step->job->err;
	if (!change->listed)
		return removed_nodes_purge(step->job) ? -1 : program_call(WORDS("pcs", "cluster", "node", "add", step->node), err);
	return remote_run(change->others.items[0], WORDS("membership_pack"), &packed, err)
		   ? -1
		   : remote_run(step->node, WORDS("membership_unpack", packed), NULL, err);
}

/* Adds the steps that make a machine a member. Refuses one that cannot join, serves data, or has other settings or passwords. */
static int machine_steps_add(struct job *job, struct membership_change *change)
{
	const char *name = change->name;
	bool serves = false;
	words_add_one(&change->setup.nodes, name);
	for (char **one = job->database->parameters; *one; one++)
		if (str_starts(*one, "OCF_RESKEY_"))
			words_add_one(&change->setup.parameters, *one + strlen("OCF_RESKEY_"));
	if (machines_check(&change->setup, true, &job->err) || running_servers_print(&change->setup, &serves, &job->err))
		return -1;
	if (serves)
		return job_fail(job, "its data would be replaced. If that data is not needed, stop that server first");
	if (options_compare(job, change) || credentials_compare(&change->setup, &job->err))
		return -1;
	job_add(job, credentials_distribute, &change->setup, NULL, "Copy the credentials file to %s", name);
	job_add(job, pcs_prepare, &change->setup, NULL, "Prepare %s for pcs", name);
	if (change->authority.secret)
		certificate_add(job, name, &change->authority);
	site_options_add(job, &change->site);
	job_add(job, units_mask, &change->setup, NULL, "Stop and mask the database service of %s", name);
	if (leftovers_add(job, name, &change->config))
		return -1;
	job_add(job, machine_join, change, name, "Add %s to the cluster%s", name,
		change->listed ? ", where it takes the place of the old machine" : "");
	return 0;
}

/* Enables and starts the cluster on the new node, lets the database run there, waits until it is in sync, and sets change->votes. */
static int instance_start(const struct job_step *step)
{
	struct job *job = step->job;
	struct membership_change *change = step->data;
	_cleanup_free_ char *watchdog = overview_find(&job->overview, "string(//nvpair[@name='have-watchdog' and @value='true']/@value)"),
			    *ban = str_printf("cli-ban-%s-on-%s", job->database->clone, step->node);
	if ((watchdog && remote_run(step->node, WORDS("systemctl", "enable", "sbd"), NULL, &job->err)) ||
	    remote_run(step->node, WORDS("systemctl", "enable", "--now", "corosync", "pacemaker"), NULL, &job->err) ||
	    instances_set(job, change->others.count + 1) || constraints_delete(job, ban, NULL) ||
	    job_wait(job, step->node, why_not_in_sync, RECORDED_MS))
		return -1;
	change->votes = !database_node(job->database, step->node)->non_voting;
	return 0;
}

int add_command(struct job *job)
{
	_cleanup_(membership_change_clear) struct membership_change change = {0};
	_cleanup_free_ char *its_corosync = NULL;
	const struct config *config = &change.config;
	const char *name = job->request->node;
	if (change_begin(job, &change))
		return -1;
	if (lacks_fencing(job, name))
		return job_fail(job, "no device could fence %s. First: pcs stonith create fence-%s ... pcmk_host_list=%s", name, name,
				name);
	if (remote_run(name, WORDS("systole_has", "add"), NULL, &job->err) ||
	    remote_run(name, WORDS("files_require", config->binary, config->config, config->datadir), NULL, &job->err) ||
	    remote_run(name, WORDS("file_print", COROSYNC_CONF), &its_corosync, &job->err))
		return -1;
	if (config->certificates && (authority_find(&change.others, &change.authority, &job->err) ||
				     (!change.authority.secret && certificate_inspect(name, name, &change.authority, &job->err))))
		return -1;
	job_leaves(job, "The other nodes work as before, and %s is added in part. " JOB_AGAIN, name);
	if (!(change.listed && str_equal(change.corosync, its_corosync)) && machine_steps_add(job, &change))
		return -1;
	size_t count = change.others.count + 1;
	job_add(job, instance_start, &change, name, "Start %s, and wait until it has copied the data", name);
	job_add(job, voters_wait, &change, NULL, "Wait until all nodes have recorded who votes");
	job_say("Writes do not pause. Then %zu nodes run the database%s.", count,
		count % 2 ? "" : ", which tolerate no more failures than one node fewer would");
	return job_run(job) ? -1 : job_say("Done: %s is in sync, and %zu nodes run the database.", name, count);
}

/* --- Removing --- */

static int remove_check(struct job *job, const struct membership_change *change)
{
	_cleanup_free_ char *begun =
	    overview_find(&job->overview, "string(//rsc_location[@id='cli-ban-%s-on-%s']/@id)", job->database->clone, change->name);
	size_t voters = 0, fenced = 0;
	if (!change->listed && !begun)
		return job_fail(job, "the cluster has no node %s", change->name);
	for (size_t i = 0; i < change->others.count; i++) {
		const struct node_view *node = database_node(job->database, change->others.items[i]);
		voters += !node->non_voting;
		fenced += !node->non_voting && node->device;
	}
	if (voters < 2 || (voters == 2 && fenced < 2))
		return job_fail(job, "%s. Add a node first; systole add also replaces a destroyed machine",
				voters < 2 ? "one node would be left" : "two voters would be left, and they need a fencing device");
	if (database_node(job->database, change->name) == database_primary(job->database) && job->database->pinned_to)
		return job_fail(job, "a location constraint pins the primary: systole check");
	return 0;
}

static char *why_not_left(const struct job *job, const struct node_view *node)
{
	return node->online ? why_not_stopped(job, node) : node->unclean ? str_dup("it is lost, and has yet to be fenced") : NULL;
}

/* Calls node_vacate(), bans the database from the node, waits for its stop, and only then lowers clone-max, or the primary might stop. The
 * ban stays, because Pacemaker may put a removed node back into the CIB from a cache, where it would count as a voter again. */
static int instance_stop(const struct job_step *step)
{
	struct job *job = step->job;
	const struct membership_change *change = step->data;
	if (node_vacate(step) || resource_call(job, job->database->clone, WORDS("--ban", "--node", step->node, "--quiet")))
		return -1;
	return job_wait(job, step->node, why_not_left, WAIT_ACTION_MS) ? -1 : instances_set(job, change->others.count);
}

static int machine_remove(const struct job_step *step)
{
	const struct membership_change *change = step->data;
	const struct node_view *node = database_node(step->job->database, step->node);
	return program_call(change->listed ? WORDS("pcs", "cluster", "node", "remove", step->node,
						   node && node->online ? NULL : "--skip-offline", "--force")
					   : WORDS("crm_node", "--force", "--remove", step->node),
			    &step->job->err);
}

static int device_delete(const struct job_step *step)
{
	return program_call(WORDS("pcs", "stonith", "delete", step->data), &step->job->err);
}

int remove_command(struct job *job)
{
	_cleanup_(membership_change_clear) struct membership_change change = {0};
	const char *name = job->request->node;
	if (change_begin(job, &change) || remove_check(job, &change))
		return -1;
	const struct node_view *node = database_node(job->database, name);
	bool online = node && node->online;
	_cleanup_free_ char *device = overview_find(
	    &job->overview, "string(//primitive[@class='stonith'][instance_attributes/nvpair[@name='pcmk_host_list' and @value='%s']]/@id)",
	    name);
	job_say("%s keeps its data. Then %zu nodes run the database.", name, change.others.count);
	job_leaves(job, "The other nodes work, and %s is removed in part. " JOB_AGAIN, name);
	if (node == database_primary(job->database))
		job_add(job, primary_hand_over, NULL, name, "Switch over from %s to the best replica: writes pause", name);
	if (node) {
		job_add(job, instance_stop, &change, name, "Stop the server of %s for good", name);
		job_add(job, voters_wait, &change, NULL, "Wait until all nodes have recorded who votes");
	}
	job_add(job, machine_remove, &change, name, "Remove %s from the cluster", name);
	if (device)
		job_add(job, device_delete, device, NULL, "Delete its fencing device %s", device);
	if (job_run(job))
		return -1;
	job_say("Done: %zu nodes run the database.", change.others.count);
	return online ? 0 : job_say("%s was not reached. If it ever starts again, run there: pcs cluster destroy", name);
}
