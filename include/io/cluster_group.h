/* cluster_group.h - Corosync's process groups as a lock. Only the command systole links with this. */
#pragma once

#include <stdint.h>

#include "base/error.h"

/* How the name of a group begins that the holder of the cluster lock is in. Its command and node follow. */
#define CLUSTER_LOCK "systole-lock"

/* Joins the group and stays only if it was empty, and then also joins the group `label`. Corosync orders all joins, so one of several callers
 * succeeds. Both memberships last until the process ends or calls this again. It blocks while Corosync is frozen. */
[[nodiscard]] int cluster_group_claim(const char *group, const char *label, uint64_t deadline_ms, struct error *err);
