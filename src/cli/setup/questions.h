/* questions.h - takes the answers of `systole setup` from its options, and asks for those that are missing. It changes nothing. */
#pragma once

#include "cli/job/job.h"

/* Takes the answers first to last from the options, and asks for needed ones that the cluster does not supply. An invalid answer, and a
 * node's name that resolves to nothing or to the virtual IP, fail with exit status 2. */
int answers_take(struct job *job, struct setup *setup, enum setup_question first, enum setup_question last);
