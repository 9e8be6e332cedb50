/* setup_nodes.h - what `systole setup` and `systole add` check and prepare on machines: on all with --ssh, else on this one.
 * The data of each step is a struct setup. */
#pragma once

#include "cli/job/job.h"

/* Checks that the other nodes have a recent Systole, and with `bare` that all can form a new cluster. Without --ssh it skips the others. */
[[nodiscard]] int machines_check(const struct setup *setup, bool bare, struct error *err);
/* Checks that each fencing device on the network answers each node that would use it, and that each node has the watchdog that is wanted.
 * Without --ssh it checks only from this node. */
[[nodiscard]] int devices_check(const struct setup *setup, struct error *err);
/* Prints the system's own servers that run with applications' data, and would be stopped. Sets *ret_found if there are any. */
[[nodiscard]] int running_servers_print(const struct setup *setup, bool *ret_found, struct error *err);
/* Checks that no node has a credentials file with other passwords than this node's. Without --ssh the others are not checked. */
[[nodiscard]] int credentials_compare(const struct setup *setup, struct error *err);
/* Fails if a running server would let the agent in neither as root nor by the credentials file. Does nothing in an adoption. */
[[nodiscard]] int root_logins_check(const struct setup *setup, const struct config *config, struct error *err);
/* Checks this node's credentials file, makes missing passwords unless the database exists, and copies it to the machines; one with other
 * passwords is refused. Without --ssh, it waits until the user has copied new passwords. */
int credentials_distribute(const struct job_step *step);
/* Destroys the machines' packaged one-node cluster, gives hacluster a new password, starts pcsd, and retries pcs's login for 60 s. */
int pcs_prepare(const struct job_step *step);
/* Stops the machines' own servers and masks their systemd units. Without --ssh it prints what to type on the other nodes. */
int units_mask(const struct job_step *step);
/* Has Pacemaker wait for the data directory's disk, and enables the metrics timer, or else the units that step->node has. The database needs
 * neither to run, so a failure is only printed. */
int units_prepare(const struct job_step *step);
/* Adds a step for each of the machines whose enforced AppArmor profile lacks Systole's rules. Without --ssh it looks only at this machine. */
int apparmor_steps_add(struct job *job, const struct words *machines, struct config *config);
