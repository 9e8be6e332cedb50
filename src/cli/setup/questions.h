/* questions.h - takes the answers of `systole setup` from its options, and asks for those that are missing. It changes nothing. */
#ifndef SYSTOLE_CLI_SETUP_QUESTIONS_H
#define SYSTOLE_CLI_SETUP_QUESTIONS_H

#include "cli/job/job.h"

/* Takes the answers to the questions from first to last. In a cluster that exists, setup has its nodes already. Failure gives exit status 2. */
int answers_take(struct job *job, struct setup *setup, enum setup_question first, enum setup_question last);

#endif
