#include "core/compare/decide_pace.h"

#include "core/compare/results.h"
#include "core/health/decide_grey.h"

#define MINUTE_MS 60000ull
#define HOUR_MS (60 * MINUTE_MS)
#define REST_FACTOR 99
#define PAGES_PROCESSOR_REST_FACTOR 199
#define PAGES_DISK_REST_FACTOR 19
#define PAGES_LEAST_BYTES_PER_MS 2200 /* 1 TB in under six days */

bool comparing_is_permitted(const struct facts *facts)
{
	bool writes_are_held_up = facts->grey.ms || facts->grey.lock_ms || facts->stalled == TRI_YES;
	return facts->server.state == SERVER_UP && facts->managed != TRI_NO && !writes_are_held_up && !facts_disk_ill(facts);
}

uint64_t compare_rest_ms(uint64_t work_ms, uint64_t own_ms, uint64_t waited_ms)
{
	/* Both times are rounded down, and a small table takes less than a millisecond. */
	uint64_t rest_ms = (work_ms + own_ms + 1) * REST_FACTOR;
	return rest_ms > waited_ms ? rest_ms - waited_ms : 0;
}

uint64_t pages_rest_ms(uint64_t took_ms, uint64_t processor_us, uint64_t bytes)
{
	uint64_t for_processor_ms = processor_us * PAGES_PROCESSOR_REST_FACTOR / 1000, for_disk_ms = took_ms * PAGES_DISK_REST_FACTOR;
	/* A slow disk gets less rest, or the check would take weeks. */
	uint64_t allowed_ms = bytes / PAGES_LEAST_BYTES_PER_MS;
	if (bytes && took_ms + for_disk_ms > allowed_ms)
		for_disk_ms = allowed_ms > took_ms ? allowed_ms - took_ms : 0;
	return for_disk_ms > for_processor_ms ? for_disk_ms : for_processor_ms;
}

uint64_t compare_patience_ms(enum uncompared_cause cause, const struct peer_facts *node, bool is_last)
{
	if (uncompared_lasts(cause))
		return 0;
	if (!uncompared_concerns_node(cause))
		return MINUTE_MS;
	/* To go on without the last replica would end the pass, and all its work would be lost. */
	if (is_last || cause == UNCOMPARED_NO_REFERENCE)
		return 24 * HOUR_MS;
	/* A non-voting replica may be delayed on purpose, and a diverged one may not replicate at all. */
	if (node && (node->role == ROLE_LEAF || node->diverged == TRI_YES || node->stopped == TRI_YES))
		return MINUTE_MS;
	/* Lag may last as long as a night's batch, and a reboot as long as a crash recovery. */
	return cause == UNCOMPARED_LAG ? 3 * HOUR_MS : 15 * MINUTE_MS;
}
