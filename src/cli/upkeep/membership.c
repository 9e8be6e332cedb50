#include "cli/upkeep/membership.h"

#include <stdlib.h>
#include <string.h>

#include "cli/cib/fencing.h"
#include "cli/job/local_node.h"
#include "cli/job/pacemaker.h"
#include "cli/job/remote.h"
#include "cli/job/secret.h"
#include "cli/view/judge.h"
#include "core/facts/witness.h"
#include "core/setup/nodelist.h"
#include "core/setup/setup_answers.h"
#include "core/setup/setup_words.h"
#include "io/files.h"
#include "io/proc_program.h"
#include "run/system/corosync.h"

void membership_change_clear(struct membership_change *change)
{
	words_clear(&change->others);
	setup_clear(&change->setup);
	newcomer_clear(&change->newcomer);
	config_clear(&change->config);
	authority_clear(&change->authority);
	site_options_clear(&change->site);
	free(change->corosync);
}

int others_check(struct job *job, struct membership_change *change, const char *leaving)
{
	for (const struct node_view *node = job->database->nodes; node < job->database->nodes + job->database->count; node++) {
		if (str_equal(node->name, change->name) || str_equal(node->name, leaving) ||
		    (node->why_not_allowed && (node->stopped || !node->online)))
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

int membership_begin(struct job *job, const char *name, struct membership_change *change)
{
	*change = (struct membership_change){.name = name, .newcomer.name = name, .authority.config = &change->config};
	if (job_begin(job, JOB_UPKEEP) || file_read(COROSYNC_CONF, COROSYNC_CONF_MAX, &change->corosync, &job->err))
		return -1;
	if (!name_is_plain(change->name))
		return job_fail(job, "name the node, in letters, digits and .-_");
	if (node_is_here(change->name))
		return job_fail(job, "%s is this node: run the command on another one", change->name);
	if (witness_is_here(job->database))
		return job_fail(job, RUN_ON_DATABASE_NODE);
	if (job->overview.count > 1)
		return job_fail(job, "the cluster has several databases: see \"Without the commands\" in the guide");
	change->listed = corosync_lists(change->corosync, change->name);
	return config_load(job->database->parameters, &change->config, &job->err);
}

int instances_set(struct job *job, size_t count)
{
	_cleanup_free_ char *now = overview_find(&job->overview, "string(//*[@id='%s']/meta_attributes/nvpair[@name='clone-max']/@value)",
						 job->database->clone),
			    *wanted = str_printf("%zu", count);
	return !now || str_equal(now, wanted) ? 0 : meta_set(job, "clone-max", wanted);
}

/* Returns NULL once the node is in sync and, unless non-voting, a witness or async, its epoch record has the new voters; else what is awaited. */
static char *why_not_recorded(const struct job *job, const struct node_view *node)
{
	const struct membership_change *change = job->step->data;
	const struct record *record = &node->published.record;
	if (job->database->durability == DURABILITY_ASYNC || node->published.role == ROLE_LEAF || node_is_witness(node) ||
	    (record->mode == RECORD_MAJORITY && record_named_count(record) == record->voters &&
	     (record_names(record, change->name) || record_names_witness(record, change->name)) == change->votes))
		return why_not_in_sync(job, node);
	return str_dup("it has yet to record who votes");
}

int voters_wait(const struct job_step *step)
{
	const struct membership_change *change = step->data;
	for (size_t i = 0; i < change->others.count; i++)
		if (job_wait(step->job, change->others.items[i], why_not_recorded, RECORDED_MS))
			return -1;
	return 0;
}

void voters_wait_add(struct job *job, struct membership_change *change)
{
	if (!job_is_at_standby(job))
		job_add(job, voters_wait, change, NULL, "Wait until all nodes have recorded who votes");
}

bool lacks_fencing(const struct job *job, const char *name)
{
	struct node_view node = {.name = (char *)name};
	xmlXPathContext *xpath = xmlXPathNewContext(job->overview.document);
	fencing_read(xpath, xmlDocGetRootElement(job->overview.document), &node);
	xmlXPathFreeContext(xpath);
	free(node.device);
	return node.fencing == FENCING_MISSING;
}

char *own_device_find(const struct job *job, const char *name)
{
	return overview_find(
	    &job->overview, "string(//primitive[@class='stonith'][instance_attributes/nvpair[@name='pcmk_host_list' and @value='%s']]/@id)",
	    name);
}

int machine_join(const struct job_step *step)
{
	const struct membership_change *change = step->data;
	_cleanup_(secret_free) char *packed = NULL;
	struct error *err = &step->job->err;
	if (!change->listed)
		return node_enlist(step->job, change->name, change->newcomer.links);
	return remote_run(change->others.items[0], WORDS("membership_pack"), &packed, err)
		   ? -1
		   : remote_run(step->node, WORDS("membership_unpack", packed), NULL, err);
}

int cluster_start(struct job *job, const char *machine)
{
	_cleanup_free_ char *watchdog = overview_find(&job->overview, "string(//nvpair[@name='have-watchdog' and @value='true']/@value)");
	return watchdog && remote_run(machine, WORDS("systemctl", "enable", "sbd"), NULL, &job->err)
		   ? -1
		   : remote_run(machine, WORDS("cluster_units", "enable", "--now"), NULL, &job->err);
}

int instance_start(const struct job_step *step)
{
	struct job *job = step->job;
	struct membership_change *change = step->data;
	_cleanup_free_ char *ban = str_printf("cli-ban-%s-on-%s", job->database->clone, step->node);
	if (cluster_start(job, step->node) || instances_set(job, change->others.count + 1) || constraints_delete(job, ban, NULL) ||
	    job_wait(job, step->node, why_not_in_sync, RECORDED_MS))
		return -1;
	change->votes = !database_node(job->database, step->node)->non_voting;
	return 0;
}

static char *why_not_left(const struct job *job, const struct node_view *node)
{
	return node->online ? why_not_stopped(job, node) : node->unclean ? str_dup("it is lost, and has yet to be fenced") : NULL;
}

int instance_ban(struct job *job, const char *node)
{
	return resource_call(job, job->database->clone, WORDS("--ban", "--node", node, "--quiet"))
		   ? -1
		   : job_wait(job, node, why_not_left, WAIT_ACTION_MS);
}

int machine_remove(const struct job_step *step)
{
	const struct membership_change *change = step->data;
	if (corosync_lists(change->corosync, step->node) && node_delist(step->job, step->node))
		return -1;
	return node_forget(step->job, step->node);
}
