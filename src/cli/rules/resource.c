#include "resource.h"

#include <stdlib.h>

#include "base/parse.h"
#include "base/str.h"
#include "cli/cib/xpath.h"
#include "core/config/metadata.h"

char *why_not_right_meta(struct rule_check *check)
{
	xpath_variable_set(check->xpath, "what", check->rule->what);
	_cleanup_free_ char *value = rule_query_text(check, "string((" CLONE " | " CONFIGURATION
							    "/rsc_defaults)/meta_attributes[not(rule)]/nvpair[@name=$what]/@value)");
	return why_not_right_value(check->rule, value);
}

#define ALL_MONITORS PRIMITIVE "/operations/op[@name='monitor']"
#define MONITORS ALL_MONITORS IS_ENABLED

/* Counts the durations that equal wanted_ms. */
static size_t intervals_count(const struct words *intervals, uint64_t wanted_ms)
{
	size_t count = 0;
	uint64_t ms;
	for (size_t i = 0; i < intervals->count; i++)
		count += parse_duration_ms(intervals->items[i], &ms) && ms == wanted_ms;
	return count;
}

/* Returns "one" if only one of the monitor intervals that the XPath `own` selects is unique, else NULL. Pacemaker runs no monitors that
 * share an interval, whatever their roles. A role without any monitor is a hazard. check->detail gets a free interval. */
static char *why_not_two_monitors(struct rule_check *check, const char *own, bool of_primary)
{
	_cleanup_(words_clear) struct words all = rule_query_words(check, ALL_MONITORS "/@interval"), mine = rule_query_words(check, own);
	xmlNode *primitive = rule_query_element(check, PRIMITIVE);
	size_t count = 0;
	uint64_t ms;
	if (!primitive || !monitor_is_configured(primitive, of_primary))
		return nullptr;
	for (size_t i = 0; i < mine.count; i++)
		count += !parse_duration_ms(mine.items[i], &ms) || (ms > 0 && intervals_count(&all, ms) == 1);
	check->detail = str_dup(monitor_free_interval(primitive, of_primary));
	return count >= 2 ? nullptr : str_dup("one");
}

char *why_not_primary_monitored(struct rule_check *check)
{
	return why_not_two_monitors(check, MONITORS "[" PROMOTED("@role") "]/@interval", true);
}

char *why_not_replicas_monitored(struct rule_check *check)
{
	return why_not_two_monitors(check, MONITORS "[" FOR_REPLICAS "]/@interval", false);
}

char *why_not_long_timeouts(struct rule_check *check)
{
	struct strbuf present = {0}, detail = {0};
	for (size_t i = 0; i < about_mysql.action_count; i++) {
		const struct action_row *action = &about_mysql.actions[i];
		uint64_t wanted_ms, ms;
		if (!str_in_list("start stop promote demote notify", action->name) || !parse_duration_ms(action->timeout, &wanted_ms))
			continue;
		xpath_variable_set(check->xpath, "one", action->name);
		_cleanup_free_ char *given =
		    rule_query_text(check, "string((" PRIMITIVE "/operations/op[@name=$one]/@timeout | " CONFIGURATION
					   "/op_defaults/meta_attributes[not(rule)]/nvpair[@name='timeout']/@value)[1])");
		const char *counts = given ? given : "20s"; /* Pacemaker's, whatever the metadata say */
		if (!parse_duration_ms(counts, &ms) || ms * 2 >= wanted_ms)
			continue;
		strbuf_addf(&present, "%s%s %s", present.text ? ", " : "", action->name, counts);
		strbuf_addf(&detail, " op %s timeout=%s", action->name, action->timeout);
	}
	check->detail = strbuf_take(&detail);
	return present.text ? strbuf_take(&present) : nullptr;
}

#define META_ATTRIBUTE(name)                                                                                                         \
	"string((" PRIMITIVE "/ancestor-or-self::* | " CONFIGURATION "/rsc_defaults)/meta_attributes[not(rule)]/nvpair[@name='" name \
	"']/@value)"

char *why_not_failures_expiring(struct rule_check *check)
{
	_cleanup_free_ char *most = rule_query_text(check, META_ATTRIBUTE("migration-threshold")),
			    *forgotten = rule_query_text(check, META_ATTRIBUTE("failure-timeout"));
	if (!most || str_in_list("INFINITY +INFINITY 0", most) || (forgotten && !str_in_list("0 0s", forgotten)))
		return nullptr;
	return str_printf("%s, with migration-threshold=%s", forgotten ? forgotten : "not set", most);
}

#define DATADIR "/var/lib/mysql" /* the default of all these agents */
#define SUPERVISORS                                                                                                                \
	CONFIGURATION "/resources//primitive[(@provider='heartbeat' and (@type='mysql' or @type='mariadb' or @type='galera')) or " \
		      "((@class='systemd' or @class='service' or @class='lsb') and (@type='mysql' or @type='mysqld' or @type='mariadb'))]"
#define DIRECTORY_OF(primitive) "string(" primitive "/instance_attributes/nvpair[@name='datadir']/@value)"

char *why_not_sole_supervisor(struct rule_check *check)
{
	_cleanup_free_ char *own = rule_query_text(check, DIRECTORY_OF(PRIMITIVE));
	_cleanup_(words_clear) struct words others = rule_query_words(check, SUPERVISORS "/@id");
	for (size_t i = 0; i < others.count; i++) {
		xpath_variable_set(check->xpath, "one", others.items[i]);
		_cleanup_free_ char *its = rule_query_text(check, DIRECTORY_OF(SUPERVISORS "[@id=$one]"));
		if (str_equal(own ? own : DATADIR, its ? its : DATADIR)) {
			check->detail = str_dup(others.items[i]);
			return str_printf("%s has the same data directory", check->detail);
		}
	}
	return nullptr;
}
