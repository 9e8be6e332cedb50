/* certificates.h - `systole certificates`: from any state to nodes that verify each other by current certificates. Every server presents its
 * certificate before any node insists on one. */
#pragma once

#include "cli/job/job.h"
#include "cli/setup/setup_certificates.h"

int certificates_command(struct job *job);
/* Adds the step that gives a node a new certificate of the cluster's own CA. */
void certificate_add(struct job *job, const char *node, struct authority *authority);
