/* reboot.h - the steps of `systole restart --reboot`. */
#pragma once

#include "cli/job/job.h"

/* Adds the step that reboots another node, whose server is kept down, and waits until it is in the cluster again. */
void reboot_add(struct job *job, const char *node);
/* Adds the last step, which has this node reboot when the command has ended. Pacemaker stops its server. */
void own_reboot_add(struct job *job, const char *node);
