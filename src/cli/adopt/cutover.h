/* cutover.h - the second half of an adoption, and its way back: the writes move between the old primary and the cluster.
 *
 * One constraint says whose they are. It is removed only when the old primary is read-only and every node has all that it has; the old primary
 * is opened only when the constraint stands, every node is read-only, and it has all that they have. */
#pragma once

#include "cli/adopt/survey.h"

int adopt_finish(struct survey *survey);
int adopt_back(struct survey *survey);
