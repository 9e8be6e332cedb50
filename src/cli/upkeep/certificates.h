/* certificates.h - `systole certificates`: from any state to nodes that verify each other by current certificates. Every server presents its
 * certificate before any node insists on one. */
#ifndef SYSTOLE_CLI_UPKEEP_CERTIFICATES_H
#define SYSTOLE_CLI_UPKEEP_CERTIFICATES_H

#include "cli/commands/command.h"
#include "cli/upkeep/job.h"
#include "cli/view/overview.h"

int certificates(const struct request *request, struct overview *overview);
/* What the certificate of that node is to name: its address for replication first, its name, and the addresses that move. The caller frees. */
char *certificate_names(const struct job *job, const char *node);

#endif
