#include "core/setup/adopt_constraints.h"

#include "base/str.h"
#include "core/setup/setup.h"
#include "core/setup/setup_words.h"

#define UNPROBED " resource-discovery=\"never\""

/* By a rule: a plain ban would change the number of voters. node NULL: on all. */
static void constraint_add(const char *id, const char *resource, const char *of_location, const char *of_rule, const char *node,
			   struct words *out)
{
	_cleanup_free_ char *test = node ? str_printf("\"eq\" value=\"%s\"", node) : str_dup("\"defined\""),
			    *xml = str_printf("<rsc_location id=\"%s\" rsc=\"%s\"%s><rule id=\"%s-rule\" score=\"-INFINITY\"%s>"
					      "<expression id=\"%s-where\" attribute=\"#uname\" operation=%s/></rule></rsc_location>",
					      id, resource, of_location, id, of_rule, id, test);
	words_add_one(out, xml);
}

void adopt_bars(const char *name, const char *clone, const char *address, struct words *out)
{
	_cleanup_free_ char *role = str_printf(ADOPT_BAR_ID "%s", name), *place = str_printf(ADOPT_ADDRESS_ID "%s", name);
	constraint_add(role, clone, "", " role=\"Promoted\"", NULL, out);
	if (address)
		constraint_add(place, address, UNPROBED, "", NULL, out);
}

char *adopt_ban_id(const char *name, const char *node)
{
	return str_printf("systole-adopt-%s-on-%s", name, node);
}

void adopt_ban(const char *name, const char *clone, const char *node, struct words *out)
{
	_cleanup_free_ char *id = adopt_ban_id(name, node);
	constraint_add(id, clone, UNPROBED, "", node, out);
}

void witness_ban(const char *name, const char *clone, const char *node, struct words *out)
{
	_cleanup_free_ char *xml = str_printf(
	    "<rsc_location id=\"" WITNESS_BAN_ID "\" rsc=\"%s\" node=\"%s\" score=\"-INFINITY\"" UNPROBED "/>", name, node, clone, node);
	words_add_one(out, xml);
}
