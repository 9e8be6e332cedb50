#include "fencing.h"

#include <stdlib.h>

#include "base/parse.h"
#include "base/str.h"
#include "cli/cib/fencing.h"
#include "cli/view/safety.h"
#include "cluster.h"

#define DEVICES \
	CONFIGURATION "/resources//primitive[@class='stonith'][not(meta_attributes/nvpair[@name='target-role' and @value='Stopped'])]"
#define DEVICE_PARAMETER(name) \
	"string(" CONFIGURATION "/resources//primitive[@id=$one]/instance_attributes/nvpair[@name='" name "']/@value)"

static bool fencing_is_off(struct rule_check *check)
{
	_cleanup_free_ char *value = rule_query_text(
	    check, "string(" CONFIGURATION "/crm_config//nvpair[@name='stonith-enabled' or @name='fencing-enabled']/@value)");
	bool on;
	return value && parse_bool(value, &on) && !on;
}

static bool has_two_voters(struct rule_check *check)
{
	bool needed = !check->overview->count && rule_query_exists(check, "count(" CONFIGURATION "/nodes/node) = 2");
	for (size_t i = 0; i < check->overview->count; i++) {
		const struct database *database = &check->overview->databases[i];
		uint64_t leaves = 0;
		for (size_t n = 0; n < database->count; n++)
			leaves += database->nodes[n].non_voting;
		needed = needed || (database->instances > 1 && database->instances < leaves + 3);
	}
	return needed;
}

static bool has_watchdog(struct rule_check *check)
{
	_cleanup_free_ char *old = rule_property(check, "stonith-watchdog-timeout"), *new = rule_property(check, "fencing-watchdog-timeout");
	return (old && !str_in_list("0 0s", old)) || (new && !str_in_list("0 0s", new));
}

static bool could_fence(struct rule_check *check)
{
	return has_watchdog(check) || rule_query_exists(check, DEVICES);
}

char *why_not_pair_fenced(struct rule_check *check)
{
	return has_two_voters(check) && could_fence(check) ? why_not_right_property(check) : NULL;
}

char *why_not_pair_witnessed(struct rule_check *check)
{
	return has_two_voters(check) && !could_fence(check) && fencing_is_off(check) ? str_dup("false, with two voting nodes") : NULL;
}

char *why_not_others_fenced(struct rule_check *check)
{
	if (!fencing_is_off(check))
		return NULL;
	_cleanup_(words_clear) struct words others =
	    rule_query_words(check, CONFIGURATION "/resources//primitive[not(@class='stonith' or @provider='systole' or " IS_ADDRESS
						  ")][not(ancestor::clone[not(meta_attributes/nvpair[@name='promotable'])])]/@id");
	return others.count ? words_joined(&others) : NULL;
}

/* Returns the providers' address resources if fencing is off, or NULL. The caller frees. */
static char *unfenced_providers(struct rule_check *check)
{
	_cleanup_(words_clear) struct words ids =
	    rule_query_words(check, CONFIGURATION "/resources//primitive[" IS_PROVIDER_ADDRESS "]/@id");
	return ids.count && fencing_is_off(check) ? words_joined(&ids) : NULL;
}

char *why_not_provider_stopped(struct rule_check *check)
{
	_cleanup_free_ char *providers = unfenced_providers(check), *policy = rule_property(check, check->rule->what);
	return providers && str_equal(policy, "freeze") ? str_printf("freeze, with the provider's address %s and no fencing", providers) : NULL;
}

char *why_not_frozen_without_quorum(struct rule_check *check)
{
	_cleanup_free_ char *others = why_not_others_fenced(check), *providers = unfenced_providers(check),
			    *policy = rule_property(check, check->rule->what);
	/* Other resources need the policy "stop" in place of fencing, and a pair never loses quorum. */
	if (others || providers || !check->overview->count || cluster_is_lone_pair(check) || (policy && !str_in_list("stop demote", policy)))
		return NULL;
	return why_not_right_value(check->rule, policy);
}

char *why_not_failed_stop_ignored(struct rule_check *check)
{
	check->detail = rule_query_text(check, "string(" PRIMITIVE "/operations/op[@name='stop']/@timeout)");
	if (!check->detail)
		check->detail = str_dup("120s");
	return fencing_is_off(check) && !rule_query_exists(check, PRIMITIVE "/operations/op[@name='stop'][@on-fail='ignore']")
		   ? str_dup("blocks")
		   : NULL;
}

char *why_not_address_reannounced(struct rule_check *check)
{
	check->detail =
	    rule_query_text(check, "string(" CONFIGURATION "/resources//primitive[" IS_IPADDR2 "][ancestor-or-self::*/@id=$address]"
				   "[not(instance_attributes/nvpair[@name='arp_count_refresh'][@value > 0])]/@id)");
	return fencing_is_off(check) && check->detail ? str_dup("not set") : NULL;
}

static bool device_covers(struct rule_check *check, const char *device, const char *node)
{
	xpath_variable_set(check->xpath, "one", device);
	_cleanup_free_ char *list = rule_query_text(check, DEVICE_PARAMETER("pcmk_host_list")),
			    *map = rule_query_text(check, DEVICE_PARAMETER("pcmk_host_map"));
	return fencing_covers(list, map, node);
}

char *why_not_all_nodes_fenced(struct rule_check *check)
{
	_cleanup_(words_clear) struct words devices = rule_query_words(check, DEVICES "/@id"),
					    nodes = rule_query_words(check, CONFIGURATION "/nodes/node[not(@type='remote')]/@uname");
	if (has_watchdog(check) || (fencing_is_off(check) && !check->texts->wants_fencing))
		return NULL;
	for (size_t n = 0; n < nodes.count; n++) {
		bool covered = false;
		for (size_t i = 0; i < devices.count; i++)
			covered = covered || device_covers(check, devices.items[i], nodes.items[n]);
		if (!covered) {
			check->detail = str_dup(nodes.items[n]);
			return str_printf("none for %s", check->detail);
		}
	}
	check->detail = str_dup("NODE");
	return devices.count ? NULL : str_dup("none");
}

char *why_not_devices_working(struct rule_check *check)
{
	const struct node_view *node = check->overview->count ? database_unfenced_node(&check->overview->databases[0]) : NULL;
	if (!node || node->fencing != FENCING_FAILED)
		return NULL;
	check->detail = str_dup(node->device);
	return str_printf("%s has failed", node->device);
}

char *why_not_fencing_delayed(struct rule_check *check)
{
	_cleanup_(words_clear) struct words devices = rule_query_words(check, DEVICES "/@id");
	_cleanup_free_ char *delay = rule_property(check, "priority-fencing-delay");
	if (!cluster_is_lone_pair(check) || delay || !devices.count ||
	    rule_query_exists(check, DEVICES "/instance_attributes/nvpair[@name='pcmk_delay_base' or @name='pcmk_delay_max']"))
		return NULL;
	check->detail = str_dup(devices.items[0]);
	/* One device for both nodes would delay both. */
	_cleanup_free_ char *node = rule_query_text(check, "string(" CONFIGURATION "/nodes/node/@uname)");
	check->value = devices.count > 1 || !node ? str_dup("5s") : str_printf("%s:5s", node);
	return str_dup("none");
}
