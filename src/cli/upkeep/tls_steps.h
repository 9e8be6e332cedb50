/* tls_steps.h - what `systole certificates` changes beside certificates and parameters. Replication is verified without it, so
 * a step that fails only says what is left to do. */
#ifndef SYSTOLE_CLI_UPKEEP_TLS_STEPS_H
#define SYSTOLE_CLI_UPKEEP_TLS_STEPS_H

#include "cli/job/job.h"
#include "core/config/config.h"

/* Adds a step that gives the replication account REQUIRE SSL, unless servers outside of the cluster use that account. */
void require_tls_step_add(struct job *job, const struct config *config);
/* Refuses the way back to tls=false while that account has REQUIRE SSL. The job has a source. */
int plain_replication_check(struct job *job);

#endif
