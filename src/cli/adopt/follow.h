/* follow.h - the first half of an adoption: the nodes become replicas of the old primary. Its writes do not pause. */
#ifndef SYSTOLE_CLI_ADOPT_FOLLOW_H
#define SYSTOLE_CLI_ADOPT_FOLLOW_H

#include "cli/adopt/survey.h"

int adopt_follow(struct survey *survey);

#endif
