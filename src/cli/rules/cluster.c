#include "cluster.h"

#include "base/parse.h"
#include "base/str.h"
#include "core/setup/nodelist.h"
#include "io/cluster_hazards.h"

char *why_not_right_property(struct rule_check *check)
{
	_cleanup_free_ char *value = rule_property(check, check->rule->what);
	return why_not_right_value(check->rule, value);
}

char *why_not_set_property(struct rule_check *check)
{
	_cleanup_free_ char *value = rule_property(check, check->rule->what);
	return value ? nullptr : str_dup("not set");
}

bool fencing_is_off(struct rule_check *check)
{
	_cleanup_free_ char *value = rule_query_text(check, "string(" CONFIGURATION "/" STONITH_SWITCH "/@value)");
	bool on;
	return value && parse_bool(value, &on) && !on;
}

bool cluster_is_lone_pair(const struct rule_check *check)
{
	const struct corosync_facts corosync = corosync_facts(check->texts->corosync);
	return corosync.nodes == 2 && !corosync.has_device;
}

char *why_not_without_two_node(struct rule_check *check)
{
	_cleanup_free_ char *value = corosync_value(check->texts->corosync, "/quorum/two_node");
	bool is_fenced_pair = cluster_is_lone_pair(check) && !fencing_is_off(check);
	return str_equal(value, "1") && !is_fenced_pair ? str_dup(value) : nullptr;
}
