/* Has Pacemaker's controller forget failures, as it does when they expire. Private to src/io/cluster. */
#pragma once

#include "base/error.h"

/* Returns when the controller has read the request. Destructive: the resource's fail counts on that node go too. */
[[nodiscard]] int pacemaker_failures_forget(const char *resource, const char *node, struct error *err);
