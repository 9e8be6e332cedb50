#include "core/setup/timing.h"

#include "base/str.h"

const struct timing timings[TIMINGS] = {
    [TIMING_DEFAULT] = {"default", 1000},
    [TIMING_FAST] = {"fast", 500},
    [TIMING_PATIENT] = {"patient", 5000},
};

char *timing_totem(const struct timing *timing)
{
	return str_printf("token=%llu token_coefficient=0", (unsigned long long)timing->token_ms);
}

char *timing_totem_command(const struct timing *timing, bool pcs)
{
	_cleanup_free_ char *totem = timing_totem(timing);
	if (pcs)
		return str_printf("pcs cluster config update totem %s consensus=", totem);
	return str_printf(
	    "on all nodes, in corosync.conf, section totem: token: %llu, token_coefficient: 0, and no consensus; then corosync-cfgtool -R",
	    (unsigned long long)timing->token_ms);
}
