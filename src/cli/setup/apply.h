/* apply.h - the steps of `systole setup --apply`. */
#pragma once

#include "cli/alert/setup_alert.h"
#include "cli/job/job.h"
#include "cli/setup/setup_existing.h"

/* Checks the nodes, and plans and runs the steps that create the cluster and the database. */
int setup_apply(struct job *job, struct setup *setup, struct setup_way way, const struct existing *existing, struct alert_plan *alert);
