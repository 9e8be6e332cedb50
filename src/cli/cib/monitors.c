#include "cli/cib/monitors.h"

#include <stdint.h>

#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "cli/cib/xpath.h"

#define MONITORS "operations/op[@name='monitor']"

#define INTERVAL_UNREAD UINT64_MAX /* it recurs, and is written in a form that only Pacemaker reads, such as PT10S */

struct search {
	uint64_t interval_ms;
	size_t count;
};

/* Returns 0 for an operation that does not recur. */
static uint64_t interval_read_ms(xmlXPathContext *xpath, xmlNode *operation)
{
	_cleanup_free_ char *text = xpath_text(xpath, operation, "string(@interval)");
	uint64_t ms;
	if (parse_duration_ms(text, &ms))
		return ms;
	return text && strpbrk(text, "123456789") ? INTERVAL_UNREAD : 0;
}

static void same_interval_count(xmlXPathContext *xpath, xmlNode *operation, void *data)
{
	struct search *search = data;
	search->count += interval_read_ms(xpath, operation) == search->interval_ms;
}

/* Sets the bool `data` if Pacemaker runs this monitor. It runs none that shares its interval with another, whatever their roles. */
static void running_note(xmlXPathContext *xpath, xmlNode *operation, void *data)
{
	struct search search = {.interval_ms = interval_read_ms(xpath, operation)};
	bool *runs = data;
	xpath_each(xpath, operation->parent->parent, MONITORS, same_interval_count, &search);
	if (search.interval_ms == INTERVAL_UNREAD || (search.interval_ms && search.count == 1))
		*runs = true;
}

static bool any_runs(xmlXPathContext *xpath, xmlNode *primitive, const char *operations)
{
	bool runs = false;
	xpath_each(xpath, primitive, operations, running_note, &runs);
	return runs;
}

struct monitor_gaps monitor_gaps_read(xmlXPathContext *xpath, xmlNode *primitive, const struct maintenance_settings *maintenance)
{
	struct monitor_gaps gaps = {0};
	gaps.paused = maintenance->count && maintenance->items[0].way != MAINTENANCE_UNMANAGED;
	/* A monitor without a role does not run on a promoted instance. Outside of a clone, nothing is promoted. */
	gaps.of_primary =
	    !any_runs(xpath, primitive, MONITORS IS_ENABLED "[" PROMOTED("@role") " or not(ancestor::clone | ancestor::master)]");
	gaps.of_replicas = !any_runs(xpath, primitive, MONITORS IS_ENABLED "[" FOR_REPLICAS "]");
	return gaps;
}
