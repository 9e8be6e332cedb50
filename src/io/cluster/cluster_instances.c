/* Pacemaker's own default of clone-max is the number of all nodes that it knows: also of those with Pacemaker Remote, and of those that the
 * resource is banned from. Monitors that run already keep the number they were begun with. */
#include "cluster_instances.h"

#include <libxml/xpath.h>
#include <libxml/xpathInternals.h>
#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/address/address_agents.h"

enum {
	IDS_MAX = 8
};

/* The primitive and what is around it: a constraint may name any of them. */
struct place {
	char *ids[IDS_MAX];
	size_t count;
	uint64_t clone_max; /* 0: not set */
	bool notified;
};

static char *attribute(xmlNode *xml, const char *name)
{
	xmlChar *value = xmlGetProp(xml, (const xmlChar *)name);
	char *copy = str_dup((const char *)value);
	xmlFree(value);
	return copy;
}

static bool says(xmlNode *xml, const char *name, const char *wanted)
{
	_cleanup_free_ char *value = attribute(xml, name);
	return str_equal(value, wanted);
}

static bool is(const xmlNode *xml, const char *name)
{
	return xml->type == XML_ELEMENT_NODE && str_equal((const char *)xml->name, name);
}

static xmlNode *child(xmlNode *xml, const char *name)
{
	xmlNode *found = xml->children;
	while (found && !is(found, name))
		found = found->next;
	return found;
}

/* Of a resource, or of the defaults of all; NULL: it is not set. The caller frees. */
static char *meta(xmlNode *xml, const char *name)
{
	char *found = NULL;
	for (xmlNode *set = xml ? xml->children : NULL; set; set = set->next)
		for (xmlNode *pair = is(set, "meta_attributes") ? set->children : NULL; pair && !found; pair = pair->next)
			if (is(pair, "nvpair") && says(pair, "name", name))
				found = attribute(pair, "value");
	return found;
}

static bool place_find(xmlNode *xml, const char *resource, struct place *place)
{
	bool found = is(xml, "primitive") && says(xml, "id", resource);
	for (xmlNode *inner = xml->children; inner && !found; inner = inner->next)
		found = inner->type == XML_ELEMENT_NODE && place_find(inner, resource, place);
	if (!found)
		return false;
	if (place->count < IDS_MAX)
		place->ids[place->count++] = attribute(xml, "id");
	if (is(xml, "clone") || is(xml, "master")) {
		_cleanup_free_ char *most = meta(xml, "clone-max"), *notify = meta(xml, "notify");
		(void)parse_u64(most, 1, 64, &place->clone_max);
		(void)parse_bool(notify, &place->notified);
	}
	return true;
}

/* For good, and not only from the primary's role: a rule, which may hold today and not tomorrow, makes no node a stranger. */
static bool bans(xmlNode *location, const struct place *place, const char *node)
{
	_cleanup_free_ char *resource = attribute(location, "rsc"), *role = attribute(location, "role");
	bool ours = false;
	if (!is(location, "rsc_location") || !says(location, "node", node) || (role && !str_equal(role, "Started")))
		return false;
	for (size_t i = 0; i < place->count; i++)
		ours = ours || (resource && str_equal(resource, place->ids[i]));
	return ours && (says(location, "score", "-INFINITY") || says(location, "score", "-1000000"));
}

static bool may_run(xmlNode *node, xmlNode *constraints, const struct place *place)
{
	_cleanup_free_ char *name = attribute(node, "uname"), *type = attribute(node, "type");
	if (!is(node, "node") || !name || (type && !str_equal(type, "member") && !str_equal(type, "normal")))
		return false;
	for (xmlNode *location = constraints ? constraints->children : NULL; location; location = location->next)
		if (location->type == XML_ELEMENT_NODE && bans(location, place, name))
			return false;
	return true;
}

uint64_t instances_wanted(xmlNode *configuration, const char *resource, bool *ret_notified)
{
	xmlNode *resources = child(configuration, "resources"), *nodes = child(configuration, "nodes");
	_cleanup_free_ char *notify = meta(child(configuration, "rsc_defaults"), "notify");
	struct place place = {0};
	uint64_t count = 0;
	*ret_notified = true;
	(void)parse_bool(notify, &place.notified);
	if (!resources || !nodes || !place_find(resources, resource, &place))
		return 0;
	for (xmlNode *node = nodes->children; node; node = node->next)
		count += node->type == XML_ELEMENT_NODE && may_run(node, child(configuration, "constraints"), &place);
	for (size_t i = 0; i < place.count; i++)
		str_set(&place.ids[i], NULL);
	*ret_notified = place.notified;
	return place.clone_max ? place.clone_max : count > 1 && count <= 64 ? count : 0;
}

static xmlXPathObject *look(xmlXPathContext *xpath, xmlNode *configuration, const char *expression)
{
	xpath->node = configuration;
	return xmlXPathEval((const xmlChar *)expression, xpath);
}

#define OURS "resources//primitive[@id=$db]/ancestor-or-self::*/@id"
#define BANNING "[not(@role) or @role='Started'][@score='-INFINITY' or @score='-1000000']"

/* Also by a rule that names the node and nothing else, as those of an adoption do. */
bool instance_unprobed(xmlNode *configuration, const char *resource, const char *node)
{
	xmlXPathContext *xpath = xmlXPathNewContext(configuration->doc);
	xmlXPathRegisterVariable(xpath, (const xmlChar *)"db", xmlXPathNewCString(resource));
	xmlXPathRegisterVariable(xpath, (const xmlChar *)"node", xmlXPathNewCString(node));
	xmlXPathRegisterVariable(xpath, (const xmlChar *)"ours", look(xpath, configuration, OURS));
	xmlXPathObject *found = look(xpath, configuration,
				     "constraints/rsc_location[@rsc=$ours][@resource-discovery='never'][not(@role) or @role='Started']"
				     "[self::*[@node=$node]" BANNING " or rule[count(*)=1]" BANNING
				     "/expression[@attribute='#uname'][@operation='eq'][@value=$node]]");
	bool unprobed = found && xmlXPathCastToBoolean(found);
	xmlXPathFreeObject(found);
	xmlXPathFreeContext(xpath);
	return unprobed;
}

/* Sets of resources say the same in other words, which are not read here. Addresses for reads have their place by a rule. */
static xmlXPathContext *addresses_look(xmlNode *configuration, const char *resource)
{
	static const char *const names[][2] = {
	    {"constraints", "constraints"},
	    {"ours", OURS},
	    {"tied", "constraints/rsc_colocation[not(@with-rsc=$ours)]/@rsc | constraints/rsc_colocation/@with-rsc | "
		     "constraints/rsc_location[rule]/@rsc"},
	    {"led", "constraints/rsc_colocation[@with-rsc=$ours][@with-rsc-role='Promoted' or @with-rsc-role='Master']"
		    "[not(starts-with(@score, '-'))]/@rsc"},
	    {"addresses", "resources//primitive[" IS_ADDRESS "]"},
	};
	xmlXPathContext *xpath = xmlXPathNewContext(configuration->doc);
	xmlXPathRegisterVariable(xpath, (const xmlChar *)"db", xmlXPathNewCString(resource));
	for (size_t i = 0; i < ARRAY_LENGTH(names); i++)
		xmlXPathRegisterVariable(xpath, (const xmlChar *)names[i][0], look(xpath, configuration, names[i][1]));
	return xpath;
}

char *address_loose(xmlNode *configuration, const char *resource)
{
	xmlXPathContext *xpath = addresses_look(configuration, resource);
	xmlXPathObject *found = look(xpath, configuration,
				     "$addresses[parent::resources][not(@id=$tied)]"
				     "[not($constraints//resource_ref[@id=$ours] or $constraints/rsc_colocation[@with-rsc=$ours]"
				     "[@with-rsc-role='Promoted' or @with-rsc-role='Master'])]/@id");
	xmlChar *id = found ? xmlXPathCastToString(found) : NULL;
	char *name = id && *id ? str_dup((const char *)id) : NULL;
	xmlFree(id);
	xmlXPathFreeObject(found);
	xmlXPathFreeContext(xpath);
	return name;
}

char *addresses_led(xmlNode *configuration, const char *resource)
{
	struct strbuf list = {0};
	xmlXPathContext *xpath = addresses_look(configuration, resource);
	/* No node sees an elastic IP: the provider translates it. */
	xmlXPathObject *found = look(xpath, configuration, "$addresses[ancestor-or-self::*/@id=$led][@type!='awseip']/" ADDRESS_VALUE);
	for (int i = 0; found && found->nodesetval && i < found->nodesetval->nodeNr; i++) {
		xmlChar *value = xmlNodeGetContent(found->nodesetval->nodeTab[i]);
		_cleanup_free_ char *ip = value ? str_ndup((const char *)value, strcspn((const char *)value, "/")) : NULL;
		if (!str_empty(ip) && !str_in_list(list.text, ip))
			strbuf_addf(&list, "%s%s", list.length ? " " : "", ip);
		xmlFree(value);
	}
	xmlXPathFreeObject(found);
	xmlXPathFreeContext(xpath);
	return strbuf_take(&list);
}

/* Appends a line for each primitive that an expression finds: what the expression `line` says of it. */
static void lines_add(struct strbuf *list, xmlXPathContext *xpath, xmlNode *configuration, const char *primitives, const char *line)
{
	xmlXPathObject *found = look(xpath, configuration, primitives);
	for (int i = 0; found && found->nodesetval && i < found->nodesetval->nodeNr; i++) {
		xmlXPathObject *text = look(xpath, found->nodesetval->nodeTab[i], line);
		strbuf_addf(list, "%s\n", text ? (const char *)text->stringval : "");
		xmlXPathFreeObject(text);
	}
	xmlXPathFreeObject(found);
}

#define LED "$addresses[ancestor-or-self::*/@id=$led]"
#define TEXT_IF(text, condition) "substring('" text "', 1, 16 * boolean(" condition "))"
#define INTERFACE_BY_RULE "*[rule]/nvpair[@name='nic' or @name='interface']"
/* The agents that move a route take eth0, unless they are told otherwise. */
#define INTERFACE                                                                      \
	TEXT_IF("*", INTERFACE_BY_RULE)                                                \
	", self::*[not(" INTERFACE_BY_RULE ")]/" INTERFACE_VALUE ", " TEXT_IF("eth0", "contains(@type, '-vpc-move-') and not(" INTERFACE_VALUE ")")

char *address_places(xmlNode *configuration, const char *resource)
{
	struct strbuf list = {0};
	xmlXPathContext *xpath = addresses_look(configuration, resource);
	lines_add(&list, xpath, configuration,
		  LED "[" IS_LOCAL_ADDRESS "][count(" ADDRESS_VALUE ")=1][not(*/nvpair[@name='network_namespace'])]",
		  "normalize-space(concat(@id, ' ', " ADDRESS_VALUE ", ' ', " INTERFACE "))");
	lines_add(&list, xpath, configuration, LED "[not(" IS_LOCAL_ADDRESS ")]", "string(@id)");
	xmlXPathFreeContext(xpath);
	return strbuf_take(&list);
}

char *database_first(xmlNode *configuration)
{
	xmlXPathContext *xpath = xmlXPathNewContext(configuration->doc);
	xmlXPathObject *found = look(xpath, configuration, "string(resources//primitive[@provider='systole' and @type='mysql']/@id)");
	char *name = str_dup(found && found->stringval ? (const char *)found->stringval : "");
	xmlXPathFreeObject(found);
	xmlXPathFreeContext(xpath);
	return name;
}
