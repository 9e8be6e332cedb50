/* choice.h - chooses the backup and the transactions of a restore, and another backup after a failure. */
#pragma once

#include "cli/restore/restoring.h"

/* Opens the plan's backup, or the request's file. A dry run reads all of it, and so does a restore that moves the old data first. */
[[nodiscard]] int choice_open(struct restoring *restoring, struct error *err);
/* Replaces the plan by one with the next backup, after the failure `why`, and says so. Returns false if there is none. */
bool choice_replace(struct restoring *restoring, const struct error *why);
/* Plans the restore to the request's moment from the archive, for which it may wait, and prints the plan. */
[[nodiscard]] int choice_make(struct restoring *restoring, struct error *err);
