#include "io/cluster_group.h"

#include <corosync/cpg.h>
#include <stdio.h>
#include <string.h>

#include "base/str.h"
#include "io/clock.h"

static size_t member_count;

/* Notes the size of the group. The first change that a process hears of is its own join. */
static void membership_note(cpg_handle_t, const struct cpg_name *, const struct cpg_address *, size_t count, const struct cpg_address *,
			    size_t, const struct cpg_address *, size_t joined_count)
{
	if (!member_count && joined_count)
		member_count = count;
}

/* Joins a group on a new connection. Returns how many members it has with this process, or 0 on failure. */
static size_t group_join(const char *group, cpg_handle_t *handle, uint64_t deadline_ms)
{
	cpg_callbacks_t callbacks = {.cpg_confchg_fn = membership_note};
	struct cpg_name name = {0};
	snprintf(name.value, sizeof(name.value), "%s", group);
	name.length = (uint32_t)strlen(name.value);
	member_count = 0;
	if (cpg_initialize(handle, &callbacks) != CS_OK || cpg_join(*handle, &name) != CS_OK)
		return 0;
	while (cpg_dispatch(*handle, CS_DISPATCH_ALL) == CS_OK && !member_count && clock_left_ms(deadline_ms))
		clock_pause_ms(2);
	return member_count;
}

static void groups_leave(cpg_handle_t *handles, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		if (handles[i])
			(void)cpg_finalize(handles[i]);
		handles[i] = 0;
	}
}

int cluster_group_claim(const char *group, const char *label, uint64_t deadline_ms, struct error *err)
{
	static cpg_handle_t handles[2];
	groups_leave(handles, countof(handles));
	size_t members = group_join(group, &handles[0], deadline_ms);
	if (members == 1 && group_join(label, &handles[1], deadline_ms))
		return 0;
	groups_leave(handles, countof(handles));
	return error_set(err, OCF_ERR_GENERIC, "%s", members > 1 ? "another process has it" : "Corosync does not answer");
}
