/* compare.h - compares the nodes' settings with the old primary's: their option files before they start, their variables before one is promoted.
 * It changes nothing. */
#pragma once

#include "cli/adopt/survey.h"
#include "cli/setup/site_options.h"

/* Prints how the unadopted nodes' option files differ from the old primary's, where both can be read. Fills *site and survey->seen. */
int compare_options(struct survey *survey, struct site_options *site);
/* Notes in the survey which variables differ on the nodes that Systole runs, and whether the password policy takes Systole's passwords. */
int compare_variables(struct survey *survey);
