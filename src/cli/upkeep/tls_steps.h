/* tls_steps.h - what must hold before the parameter tls is lowered. */
#pragma once

#include "cli/job/job.h"
#include "core/config/config.h"

/* Refuses the way back to tls=false while the replication account has REQUIRE SSL. The job has a source. */
int plain_replication_check(struct job *job);
