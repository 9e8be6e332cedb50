#include "fencing.h"

#include <stdlib.h>

#include "base/parse.h"
#include "base/str.h"
#include "cli/view/safety.h"
#include "cluster.h"
#include "io/cluster_hazards.h"

#define DEVICES CONFIGURATION "/" STONITH_PRIMITIVES

char *why_not_others_fenced(struct rule_check *check)
{
	if (!fencing_is_off(check))
		return nullptr;
	_cleanup_(words_clear) struct words others =
	    rule_query_words(check, CONFIGURATION "/resources//primitive[not(@class='stonith' or @provider='systole' or " IS_ADDRESS
						  ")][not(ancestor::clone[not(meta_attributes/nvpair[@name='promotable'])])]/@id");
	return others.count ? words_joined(&others) : nullptr;
}

/* Returns the providers' address resources if fencing is off, or NULL. The caller frees. */
static char *unfenced_providers(struct rule_check *check)
{
	_cleanup_(words_clear) struct words ids =
	    rule_query_words(check, CONFIGURATION "/resources//primitive[" IS_PROVIDER_ADDRESS "]/@id");
	return ids.count && fencing_is_off(check) ? words_joined(&ids) : nullptr;
}

char *why_not_frozen_without_quorum(struct rule_check *check)
{
	_cleanup_free_ char *others = why_not_others_fenced(check), *providers = unfenced_providers(check),
			    *policy = rule_property(check, check->rule->what);
	/* Other resources need the policy "stop" in place of fencing, and a pair never loses quorum. */
	if (others || providers || !check->overview->count || cluster_is_lone_pair(check) || (policy && !str_in_list("stop demote", policy)))
		return nullptr;
	return why_not_right_value(check->rule, policy);
}

char *why_not_devices_working(struct rule_check *check)
{
	const struct node_view *node = check->overview->count ? database_unfenced_node(&check->overview->databases[0]) : nullptr;
	if (!node || node->fencing != FENCING_FAILED)
		return nullptr;
	check->detail = str_dup(node->device);
	return str_printf("%s has failed", node->device);
}

char *why_not_fencing_delayed(struct rule_check *check)
{
	_cleanup_(words_clear) struct words devices = rule_query_words(check, DEVICES "/@id");
	_cleanup_free_ char *delay = rule_property(check, "priority-fencing-delay");
	if (!cluster_is_lone_pair(check) || delay || !devices.count ||
	    rule_query_exists(check, DEVICES "/instance_attributes/nvpair[@name='pcmk_delay_base' or @name='pcmk_delay_max']"))
		return nullptr;
	check->detail = str_dup(devices.items[0]);
	/* One device for both nodes would delay both. */
	_cleanup_free_ char *node = rule_query_text(check, "string(" CONFIGURATION "/nodes/node/@uname)");
	check->value = devices.count > 1 || !node ? str_dup("5s") : str_printf("%s:5s", node);
	return str_dup("none");
}
