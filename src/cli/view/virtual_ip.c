#include "cli/view/virtual_ip.h"

#include "cli/view/xpath.h"

/* Returns a field of the database's nth virtual IP, counted from 1, or NULL. The caller frees. */
static char *address_field(const struct overview *overview, const struct database *database, size_t nth, const char *field)
{
	return overview_find(overview,
			     "string((/cib/configuration/resources//primitive[" IS_ADDRESS "][ancestor-or-self::*/@id = "
			     "/cib/configuration/constraints/rsc_colocation[@with-rsc='%s' or @with-rsc='%s'][" PROMOTED(
				 "@with-rsc-role") "]"
						   "[not(starts-with(@score, '-'))]/@rsc])[%zu]/%s)",
			     database->name, database->clone ? database->clone : "", nth, field);
}

/* Returns an online node on which the last action has left a resource running, or NULL. */
static const struct node_view *node_running(const struct overview *overview, const struct database *database, const char *resource)
{
	for (size_t i = 0; i < database->count; i++) {
		_cleanup_free_ char *action =
		    overview_find(overview,
				  "string(/cib/status/node_state[@uname='%s']//lrm_resource[@id='%s']/" LAST_ACTION
				  "[@operation != 'stop'][@rc-code = 0 or @rc-code = 190]/@id)",
				  database->nodes[i].name, resource);
		if (action && database->nodes[i].online)
			return &database->nodes[i];
	}
	return NULL;
}

char *virtual_ip_text(const struct overview *overview, const struct database *database)
{
	struct strbuf out = {0};
	for (size_t nth = 1;; nth++) {
		_cleanup_free_ char *resource = address_field(overview, database, nth, "@id"),
				    *ip = address_field(overview, database, nth, "*/nvpair[@name='ip']/@value");
		if (!resource || !ip)
			return strbuf_take(&out);
		const struct node_view *node = node_running(overview, database, resource);
		if (node)
			strbuf_addf(&out, "The virtual IP %s is on %s%s.\n", ip, node->name,
				    node->published.no_address == TRI_YES ? ", where it does not work" : "");
		else
			strbuf_addf(&out, "The virtual IP %s is not running. See crm_mon for the resource %s.\n", ip, resource);
	}
}
