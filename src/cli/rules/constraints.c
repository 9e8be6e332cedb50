#include "constraints.h"

#include <string.h>

#include "base/str.h"
#include "cli/view/judge.h"

#define OF_DATABASE(rsc) "(" rsc "=$clone or " rsc "=$db)"
#define WITH_PRIMARY \
	CONSTRAINTS "/rsc_colocation[" OF_DATABASE("@with-rsc") "][" PROMOTED("@with-rsc-role") "][not(starts-with(@score, '-'))]/@rsc"
/* A loose address is colocated with no other resource, and has no location rule, as the addresses for reads have. */
#define FOLLOWS_ANOTHER "@id=" CONSTRAINTS "/rsc_colocation[not(" OF_DATABASE("@with-rsc") ")]/@rsc"
#define HAS_ITS_PLACE "@id=" CONSTRAINTS "/rsc_location[rule]/@rsc"
#define LOOSE_ADDRESS CONFIGURATION "/resources/primitive[" IS_ADDRESS "][not(" FOLLOWS_ANOTHER " or " HAS_ITS_PLACE ")]"
#define FOLLOWING_ADDRESS \
	CONFIGURATION "/resources//*[self::primitive or self::group][descendant-or-self::primitive[" IS_ADDRESS "]][@id=" WITH_PRIMARY "]"

char *rule_address_find(struct rule_check *check)
{
	if (rule_query_exists(check, CONSTRAINTS "//resource_ref[" OF_DATABASE("@id") "]"))
		return nullptr;
	char *following = rule_query_text(check, "string(" FOLLOWING_ADDRESS "/@id)");
	return following ? following : rule_query_text(check, "string(" LOOSE_ADDRESS "/@id)");
}

char *why_not_address_colocated(struct rule_check *check)
{
	return rule_query_exists(check, FOLLOWING_ADDRESS "[@id=$address]") ? nullptr : str_dup("none");
}

char *why_not_restart_finished(struct rule_check *check)
{
	if (check->texts->command_runs)
		return nullptr;
	_cleanup_free_ char *command = overview_find(
	    check->overview, "substring-after(//rule[starts-with(@id, '" RESTART_ID "%s')]/@id, '" RESTART_BY "')", check->database->name);
	const char *node = check->database->restarting_node;
	check->detail =
	    node && !database_primary(check->database) ? str_printf("restart %s     # first, for the election", node)
	    : str_equal(command, "rebuild")
		? str_printf("rebuild %s --force --ssh", node)
		: str_dup(str_equal(command, "certificates") ? "certificates --ssh" : "restart     # with the same node and options");
	if (node)
		return str_printf("it keeps the server of %s down", node);
	return rule_query_exists(check, PRIMITIVE "/instance_attributes[starts-with(@id, '" RESTART_ID "')]")
		   ? str_dup("it has changed parameters on some nodes")
		   : nullptr;
}

char *force_unfinished(const struct overview *overview, const struct database *database)
{
	struct strbuf names = {0};
	for (size_t nth = 1;; nth++) {
		_cleanup_free_ char *name = overview_find(
		    overview, "string(//rsc_location[@id='" FORCE_ID "%s']//expression[contains(@id, '" FORCE_LOST "')][%zu]/@value)",
		    database->name, nth);
		if (!name)
			return names.text;
		strbuf_addf(&names, "%s ", name);
	}
}

char *why_not_force_finished(struct rule_check *check)
{
	check->detail = check->texts->command_runs ? nullptr : force_unfinished(check->overview, check->database);
	if (!check->detail)
		return nullptr;
	check->detail[strlen(check->detail) - 1] = '\0';
	return str_dup("it keeps nodes from being promoted");
}

char *why_not_free_to_move(struct rule_check *check)
{
	check->detail = str_dup(check->database->pinned_to);
	return check->detail && !check->texts->command_runs
		   ? str_printf("a constraint left by a move pins the primary to %s", check->detail)
		   : nullptr;
}
