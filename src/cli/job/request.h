/* request.h - the parsed command line. The table of commands says which option or operand fills each field. */
#pragma once

#include "cli/view/overview.h"
#include "core/setup/setup.h"

struct request {
	const char *command;
	const char *database; /* NULL: all, or the only one */
	const char *node, *replace, *host, *file, *table, *line, *directory;
	const char *run, *set, *names, *settings, *rate, *user, *ssh_user;
	const char *until, *before, *around, *since, *history, *from;
	const char *backup, *without, *keyring, *as, *old_data, *parameters, *archive;
	const char *answers[SETUP_QUESTIONS], *save_data, *alert, *apparmor, *newcomer;
	bool help, version, json, watch, yes, dry_run, verbose, ssh;
	bool whole_node, reboot, force, options_only, notify;
	bool latest, cluster, empty, verify, scheduled, if_due, take_over;
	const char *standby_of, *other_address, *prepare, *wait, *promise;
	bool site_switchover, take_back, rejoin, revoke, describe_site;
	bool apply, crmsh, mask_units, without_fencing, skip_ports;
	bool check, finish, back, lost, describe_node;
};

#define NO_RESOURCE "This cluster has no resource of type ocf:systole:mysql. To make one:\n    systole setup\n"

/* Returns whether --database names this database or its clone, or was not given. */
bool request_selects(const struct request *request, const struct database *database);
/* Returns the one database that the request selects. If there is none or several, it prints that and returns NULL. */
struct database *request_database(const struct request *request, struct overview *overview);
/* Asks the cluster for an overview. If that fails, it prints why and what this node has stored, and returns -1. A command that
 * only reads an archive or a backup gets offline_overview() instead. */
int request_gather(const struct request *request, struct overview *ret);
