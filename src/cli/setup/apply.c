#include "cli/setup/apply.h"

#include <stdio.h>

#include "cli/job/pacemaker.h"
#include "cli/job/remote.h"
#include "cli/job/secret.h"
#include "cli/network/networks.h"
#include "cli/setup/leftovers.h"
#include "cli/setup/setup_address.h"
#include "cli/setup/setup_nodes.h"
#include "cli/setup/setup_wait.h"
#include "core/setup/setup_answers.h"
#include "core/setup/setup_words.h"
#include "io/files.h"

#define PREPARED "/run/systole-setup.cib"
#define CIB_MAX (64 << 20)

/* A run of the commands that `systole setup` prints. */
struct line_range {
	const struct setup *setup;
	const struct command_line *first, *end;
};

static int lines_run(const struct job_step *step)
{
	const struct line_range *range = step->data;
	struct error *err = &step->job->err;
	for (const struct command_line *line = range->first; line < range->end; line++) {
		_cleanup_(secret_free) char *input = line->input ? setup_reveal(range->setup, line->input, false) : nullptr;
		job_progress("Running command %td of %td.", line - range->first + 1, range->end - range->first);
		if (line->by_hand || command_line_apply(line, input, err) == 0)
			continue;
		_cleanup_free_ char *failed = command_shown(line),
				    *before = line > range->first && line[-1].by_hand ? command_text(line - 1) : nullptr;
		puts(failed);
		return before ? error_wrap(err, "the nodes may not be authenticated to each other yet; if so, first run: %s", before) : -1;
	}
	return 0;
}

/* Has pcs write the configuration into a file that only root can read. */
static int configuration_prepare(const struct job_step *step)
{
	return file_write(PREPARED, "", 0600, &step->job->err) ? -1 : lines_run(step);
}

/* Loads the prepared file into the cluster, and deletes it. First it fills in the fencing passwords, kept out of pcs's command lines. */
static int configuration_load(const struct job_step *step)
{
	const struct line_range *range = step->data;
	_cleanup_(secret_free) char *hidden = nullptr, *whole = nullptr;
	if (file_read(PREPARED, CIB_MAX, &hidden, &step->job->err))
		return -1;
	whole = setup_reveal(range->setup, OR_EMPTY(hidden), true);
	int rc = file_write(PREPARED, whole, 0600, &step->job->err) ? -1 : lines_run(step);
	(void)file_remove(PREPARED, nullptr);
	return rc;
}

/* Prints the running servers with data that setup would stop, and makes the job ask if there are any. Does nothing in an adoption. */
static int outage_announce(struct job *job, const struct setup *setup)
{
	bool serving = false;
	if (!setup_old_primary(setup) && running_servers_print(setup, &serving, &job->err))
		return -1;
	job->rules |= serving ? JOB_ASKS : 0;
	return !serving ? 0
			: job_say("Such a server is stopped, and its clients have no database until Pacemaker has promoted a node. To "
				  "learn which node's data is used, see \"Migrating with an outage\" in the guide. To take it over while "
				  "it runs, add: --adopt HOST");
}

int setup_apply(struct job *job, struct setup *setup, struct setup_way way, const struct existing *existing, struct alert_plan *alert)
{
	_cleanup_(config_clear) struct config config = {0};
	_cleanup_(site_options_clear) struct site_options site = {.config = &config, .choice = settings_choice_of(job->request->settings)};
	_cleanup_(command_lines_clear) struct command_lines lines = {0};
	bool ssh = job->request->ssh, adopts = setup_old_primary(setup);
	if (setup_config(setup, &config, &job->err) || existing_compare(setup, ssh, existing, &site, &job->err))
		return -1;
	way.file = PREPARED;
	way.hide = true;
	if (setup_commands(setup, &way, &lines, &job->err) || devices_check(setup, &job->err) || credentials_compare(setup, &job->err) ||
	    root_logins_check(setup, &config, &job->err) || setup_ports_check(job, setup, &way, config.port) ||
	    address_foresee(setup, &job->err) || outage_announce(job, setup))
		return -1;
	const struct command_line *last = lines.items + lines.count - 1;
	struct line_range create = {setup, lines.items, lines.items + lines.creating}, prepare = {setup, create.end, last},
			  load = {setup, last, last + 1};
	const char *all = setup->witness ? " on the database nodes" : " on all nodes";
	job_leaves(job, "No database server was touched. " JOB_AGAIN);
	alert_test_add(job, alert);
	if (apparmor_steps_add(job, &setup->nodes, &config) || setup_leftovers_add(job, setup, &config))
		return -1;
	site_options_add(job, &site);
	job_add(job, credentials_distribute, setup, nullptr, "Write the credentials file%s", ssh ? all : "");
	if (ssh && !way.cib)
		job_add(job, pcs_prepare, setup, nullptr, "Prepare the nodes for pcs");
	if (lines.creating)
		job_add(job, lines_run, &create, nullptr, "%s",
			!way.cib		   ? "Create the cluster, and start it"
			: !setup->witness	   ? "Add the second link"
			: setup->second_link.count ? "Add the second link, and mark the witness"
						   : "Mark the witness");
	if (!way.crmsh)
		job_add(job, configuration_prepare, &prepare, nullptr, "Prepare Pacemaker's configuration");
	job_add(job, units_prepare, setup, nullptr, "Enable the metrics timer, and have Pacemaker wait for the data's disk");
	if (!adopts) {
		job_leaves(job, "The nodes' own servers may be stopped, and the cluster has no database yet. " JOB_AGAIN);
		job_add(job, units_mask, setup, nullptr, "Stop and mask the nodes' own database services");
	}
	job_add(job, configuration_load, &load, nullptr, "Load the configuration into the cluster");
	job_leaves(job, "The cluster is configured, and goes on by itself. `systole` and `crm_mon -1` show more.");
	alert_load_add(job, alert);
	if (!adopts)
		job_add(job, first_start_wait, setup, nullptr, "Wait for a primary");
	if (!alert->address && !job->request->dry_run)
		job_say("To be told of failovers and troubles, run afterwards:\n    systole setup --apply%s --alert ADDRESS",
			ssh ? " --ssh" : "");
	if (job_run(job))
		return -1;
	const char *user = job->request->ssh_user;
	return !adopts ? 0
		       : job_say("Done: the cluster is configured, and no server was touched. Next:\n    systole adopt --user NAME%s%s",
				 user  ? " --ssh-user "
				 : ssh ? " --ssh"
				       : "     # on each node",
				 OR_EMPTY(user));
}
