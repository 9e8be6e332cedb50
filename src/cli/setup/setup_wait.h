/* setup_wait.h - the last step of `systole setup --apply`. */
#pragma once

#include "cli/job/job.h"

/* Waits until the fencing devices, a primary and the virtual IP run, and says so. The step's data is a struct setup. */
int first_start_wait(const struct job_step *step);
