/* follow.h - the first half of an adoption: the nodes become replicas of the old primary. Its writes do not pause. */
#pragma once

#include "cli/adopt/survey.h"

int adopt_follow(struct survey *survey);
