/* check_backups.h - whether this machine could archive, take a backup and restore one. */
#pragma once

#include "cli/check/check_report.h"
#include "cli/job/job.h"
#include "run/node/context.h"

/* Reports what this node lacks. Without an archive that is only a note, because the site may take its backups in another way. */
void backups_check(struct check_report *report, const struct database *database, struct context *ctx);
/* Refuses a machine that is to become a node, if it lacks what the present nodes have. */
int newcomer_backups_check(struct job *job, const char *machine);
/* Does that on the machine, whose environment has the resource's parameters. `identity` is the cluster's. Returns the exit status. */
int newcomer_backups_answer(const char *identity);
