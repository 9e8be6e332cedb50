#include "io/cluster_hazards.h"

#include <libxml/xpath.h>
#include <libxml/xpathInternals.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/address/address_agents.h"
#include "core/setup/nodelist.h"
#include "io/cluster_references.h"

/* Evaluates an XPath expression at an element. The caller frees the result with xmlXPathFreeObject(). */
static xmlXPathObject *evaluate(xmlNode *from, const char *expression, const char *name)
{
	xmlXPathContext *xpath = xmlXPathNewContext(from->doc);
	xmlXPathRegisterVariable(xpath, BAD_CAST "name", xmlXPathNewCString(name ? name : ""));
	xpath->node = from;
	xmlXPathObject *found = xmlXPathEval(BAD_CAST expression, xpath);
	xmlXPathFreeContext(xpath);
	return found;
}

/* Returns what an expression gives with `name` in $name, as text, or NULL if that is empty. The caller frees. */
static char *text_find(xmlNode *from, const char *expression, const char *name)
{
	xmlXPathObject *found = evaluate(from, expression, name);
	xmlChar *text = found ? xmlXPathCastToString(found) : nullptr;
	char *copy = text && *text ? str_dup((const char *)text) : nullptr;
	xmlFree(text);
	xmlXPathFreeObject(found);
	return copy;
}

/* Returns the element at an index of a result, or NULL after the last. */
static xmlNode *element_at(const xmlXPathObject *found, int index)
{
	return found && found->nodesetval && index < found->nodesetval->nodeNr ? found->nodesetval->nodeTab[index] : nullptr;
}

static xmlNode *element_find(xmlNode *from, const char *expression, const char *name)
{
	xmlXPathObject *found = evaluate(from, expression, name);
	xmlNode *element = element_at(found, 0);
	xmlXPathFreeObject(found);
	return element;
}

/* --- Monitors --- */

#define MONITORS "operations/op[@name='monitor']"
/* A monitor without a role does not run on a promoted instance. Outside of a clone, nothing is promoted. */
#define MONITORS_OF_PRIMARY MONITORS IS_ENABLED "[" PROMOTED("@role") " or not(ancestor::clone | ancestor::master)]"
#define MONITORS_OF_REPLICAS MONITORS IS_ENABLED "[" FOR_REPLICAS "]"
#define INTERVAL_UNREAD UINT64_MAX /* it recurs, and is written in a form that only Pacemaker reads, such as PT10S */

/* Returns 0 for an operation that does not recur. */
static uint64_t interval_read_ms(xmlNode *operation)
{
	xmlChar *text = xmlGetProp(operation, BAD_CAST "interval");
	uint64_t ms = 0;
	if (text && !parse_duration_ms((const char *)text, &ms) && strpbrk((const char *)text, "123456789"))
		ms = INTERVAL_UNREAD;
	xmlFree(text);
	return ms;
}

static size_t monitors_count(xmlNode *primitive, uint64_t interval_ms)
{
	xmlXPathObject *monitors = evaluate(primitive, MONITORS, nullptr);
	size_t count = 0;
	for (int i = 0; element_at(monitors, i); i++)
		count += interval_read_ms(element_at(monitors, i)) == interval_ms;
	xmlXPathFreeObject(monitors);
	return count;
}

/* Pacemaker runs no monitor that shares its interval with another, whatever their roles. */
bool monitor_is_configured(xmlNode *primitive, bool of_primary)
{
	xmlXPathObject *monitors = evaluate(primitive, of_primary ? MONITORS_OF_PRIMARY : MONITORS_OF_REPLICAS, nullptr);
	bool runs = false;
	for (int i = 0; element_at(monitors, i) && !runs; i++) {
		uint64_t ms = interval_read_ms(element_at(monitors, i));
		runs = ms == INTERVAL_UNREAD || (ms && monitors_count(primitive, ms) == 1);
	}
	xmlXPathFreeObject(monitors);
	return runs;
}

const char *monitor_free_interval(xmlNode *primitive, bool of_primary)
{
	static const char *const primary[] = {"1s", "10s", "9s", "8s", "7s"}, *const replicas[] = {"2s", "11s", "12s", "13s", "14s"};
	const char *const *intervals = of_primary ? primary : replicas;
	for (size_t i = 0; i < countof(primary); i++) {
		uint64_t ms;
		if (parse_duration_ms(intervals[i], &ms) && monitors_count(primitive, ms) == 0)
			return intervals[i];
	}
	return "15s";
}

/* --- The rules --- */

struct subject {
	const struct hazard_sources *sources;
	xmlNode *configuration;
	xmlNode *primitive, *clone; /* NULL: there is none */
	xmlNode *address;	    /* the virtual IP that is colocated with the primary, or its group; NULL: there is none */
	const char *resource;
	char *clone_id, *address_id;
	bool with_cluster; /* the rules of the cluster apply, too */
};

/* What a broken rule has found, as in struct hazard. The texts are owned. */
struct breach {
	char *present, *pcs, *plain;
	bool in_summary;
};

/* Returns a breach that owns these texts. */
static struct breach breach_of(char *present, char *pcs, char *plain)
{
	return (struct breach){.present = present, .pcs = pcs, .plain = plain};
}

/* Marks a breach that the first lines of `systole` say already. */
static struct breach summarised(struct breach breach)
{
	breach.in_summary = true;
	return breach;
}

enum applies {
	TO_CLUSTER,
	TO_DATABASE,
	TO_CLONE,
	TO_ADDRESS,
};

struct rule {
	const char *what;
	enum applies applies;
	/* Returns a breach whose `present` is NULL if the rule passes. */
	struct breach (*check)(const struct subject *subject, const struct rule *rule);
	const char *right, *harm;
	const char *harmful; /* the harmful values, with blanks between them; NULL: all but the right one */
};

/* Sets with a rule are left out, because they may hold today and not tomorrow. */
#define META "meta_attributes[not(rule)]/nvpair[@name=$name]/@value"

static bool value_is_harmful(const struct rule *rule, const char *value)
{
	bool is, wanted;
	if (!value)
		return false;
	if (parse_bool(value, &is) && str_in_list("true false", rule->right) && parse_bool(rule->right, &wanted))
		return is != wanted;
	return rule->harmful ? str_in_list(rule->harmful, value) : !str_equal(value, rule->right);
}

/* Returns a cluster property, or NULL. The caller frees. */
static char *property_read(xmlNode *configuration, const char *name)
{
	return text_find(configuration, "crm_config/cluster_property_set[not(rule)]/nvpair[@name=$name]/@value", name);
}

static struct breach property_check(const struct subject *subject, const struct rule *rule)
{
	_cleanup_free_ char *value = property_read(subject->configuration, rule->what);
	if (!value_is_harmful(rule, value))
		return (struct breach){0};
	return breach_of(str_dup(value), str_printf("pcs property set %s=%s", rule->what, rule->right),
			 str_printf("crm_attribute --name %s --update %s", rule->what, rule->right));
}

/* Pacemaker locks no instance of a clone to a node, but it does lock an address. */
static struct breach lock_check(const struct subject *subject, const struct rule *rule)
{
	bool has_address = element_find(subject->configuration, "resources//primitive[" IS_ADDRESS "]", nullptr);
	return has_address ? property_check(subject, rule) : (struct breach){0};
}

/* Returns a meta attribute of the clone, or else of the defaults, or NULL. The caller frees. */
static char *meta_read(const struct subject *subject, const char *name)
{
	char *value = text_find(subject->clone, META, name);
	return value ? value : text_find(subject->configuration, "rsc_defaults/" META, name);
}

static struct breach meta_breach(const struct subject *subject, const struct rule *rule, const char *value)
{
	return breach_of(str_dup(value), str_printf("pcs resource meta %s %s=%s", subject->clone_id, rule->what, rule->right),
			 str_printf("crm_resource --resource %s --meta --set-parameter %s --parameter-value %s", subject->clone_id,
				    rule->what, rule->right));
}

/* Pacemaker also reads master-max and master-node-max, where the newer names are not set. */
static struct breach meta_check(const struct subject *subject, const struct rule *rule)
{
	_cleanup_free_ char *value = meta_read(subject, rule->what);
	if (!value && str_starts(rule->what, "promoted-")) {
		_cleanup_free_ char *former = str_printf("master-%s", rule->what + strlen("promoted-"));
		value = meta_read(subject, former);
	}
	return value_is_harmful(rule, value) ? meta_breach(subject, rule, value) : (struct breach){0};
}

static struct breach promotable_check(const struct subject *subject, const struct rule *rule)
{
	_cleanup_free_ char *value = meta_read(subject, rule->what);
	bool promotable = false;
	if (str_equal((const char *)subject->clone->name, "master") || (parse_bool(value, &promotable) && promotable))
		return (struct breach){0};
	/* Only Pacemaker knows whether a rule holds. */
	if (element_find(subject->clone, "(. | /configuration/rsc_defaults)/meta_attributes[rule]/nvpair[@name=$name]", rule->what))
		return (struct breach){0};
	return meta_breach(subject, rule, value ? value : "not set");
}

static struct breach clone_check(const struct subject *subject, const struct rule *)
{
	const char *db = subject->resource;
	if (subject->clone)
		return (struct breach){0};
	return breach_of(str_dup("a single resource"), str_printf("pcs resource promotable %s notify=true interleave=true", db),
			 str_printf("crm configure clone %s-clone %s meta promotable=true notify=true interleave=true", db, db));
}

static struct breach monitor_breach(const struct subject *subject, bool of_primary)
{
	if (monitor_is_configured(subject->primitive, of_primary))
		return (struct breach){0};
	const char *interval = monitor_free_interval(subject->primitive, of_primary), *role = of_primary ? "Promoted" : "Unpromoted";
	const char *db = subject->resource;
	/* Pacemaker takes an old degraded result with the same interval for a monitor that runs, and starts none until a cleanup. */
	return breach_of(
	    str_dup("none that Pacemaker runs"),
	    str_printf("pcs resource op add %s monitor interval=%s role=%s --force; crm_resource -C -r %s", db, interval, role, db),
	    str_printf("crm configure monitor %s:%s %s:20s; crm_resource -C -r %s", db, role, interval, db));
}

static struct breach primary_monitor_check(const struct subject *subject, const struct rule *)
{
	return monitor_breach(subject, true);
}

static struct breach replica_monitor_check(const struct subject *subject, const struct rule *)
{
	return monitor_breach(subject, false);
}

/* The operations whose failure must move the primary. An ignored demotion does no harm, because the election stops the old primary. */
#define DECISIVE "operations/op" IS_ENABLED "[@name='promote' or @name='demote' or (@name='monitor' and " PROMOTED("@role") ")]"
#define HALTS(value) "[" value "='block' or (" value "='ignore' and not(ancestor-or-self::op/@name='demote'))]"
#define ON_FAIL_PAIR "meta_attributes[not(rule)]/nvpair[@name='on-fail']" HALTS("@value")
#define TAKES_DEFAULT "[not(@on-fail or meta_attributes/nvpair[@name='on-fail'])]"

static struct breach on_fail_check(const struct subject *subject, const struct rule *rule)
{
	xmlNode *element = element_find(subject->primitive, DECISIVE HALTS("@on-fail") " | " DECISIVE "/" ON_FAIL_PAIR, nullptr);
	if (!element && element_find(subject->primitive, DECISIVE TAKES_DEFAULT "[@name!='demote']", nullptr))
		element = element_find(subject->configuration, "op_defaults/" ON_FAIL_PAIR, nullptr);
	if (!element && element_find(subject->primitive, DECISIVE TAKES_DEFAULT, nullptr))
		element = element_find(subject->configuration, "op_defaults/" ON_FAIL_PAIR "[@value='block']", nullptr);
	if (!element)
		return (struct breach){0};
	/* pcs cannot change one setting of an operation without repeating the others. */
	_cleanup_free_ char *id = text_find(element, "@id", nullptr);
	char *cure = str_equal((const char *)element->name, "op")
			 ? str_printf("cibadmin -M -X '<op id=\"%s\" on-fail=\"%s\"/>'", id ? id : "", rule->right)
			 : str_printf("cibadmin -D -X '<nvpair id=\"%s\"/>'", id ? id : "");
	return breach_of(text_find(element, "@on-fail | @value", nullptr), cure, str_dup(cure));
}

/* --- Fencing and quorum --- */

bool fencing_covers(const char *list, const char *map, const char *node)
{
	_cleanup_free_ char *names = str_printf("%s %s", list ? list : "", map ? map : "");
	char *rest = names;
	while (rest)
		if (strcasecmp(strsep(&rest, " ,;:=\t\n"), node) == 0)
			return true;
	return !list && !map;
}

static bool fencing_is_off(xmlNode *configuration)
{
	_cleanup_free_ char *value = text_find(configuration, STONITH_SWITCH "/@value", nullptr);
	bool on;
	return value && parse_bool(value, &on) && !on;
}

static bool has_watchdog(xmlNode *configuration)
{
	_cleanup_free_ char *old = property_read(configuration, "stonith-watchdog-timeout"),
			    *new = property_read(configuration, "fencing-watchdog-timeout");
	return (old && !str_in_list("0 0s", old)) || (new && !str_in_list("0 0s", new));
}

static bool could_fence(xmlNode *configuration)
{
	return has_watchdog(configuration) || element_find(configuration, STONITH_PRIMITIVES, nullptr);
}

/* Pacemaker is content with any device, also with one that is stopped, and with a watchdog that has no timeout yet. */
bool fencing_halts_cluster(xmlNode *configuration)
{
	_cleanup_free_ char *watchdog = property_read(configuration, "have-watchdog");
	bool sbd_runs = false;
	(void)parse_bool(watchdog, &sbd_runs);
	bool has_means = sbd_runs || has_watchdog(configuration) || element_find(configuration, "resources//*[@class='stonith']", nullptr);
	return !has_means && !fencing_is_off(configuration);
}

static uint64_t number_find(xmlNode *from, const char *expression, const char *name)
{
	_cleanup_free_ char *text = text_find(from, expression, name);
	return number_or(text, 0);
}

#define MEMBERS "nodes/node[not(@type='remote')]"

/* Tells whether a database has replicas and fewer than three voters, or two nodes have no database yet. */
static bool has_two_voters(xmlNode *configuration)
{
	xmlXPathObject *databases = evaluate(configuration, "resources//primitive[@provider='systole' and @type='mysql']", nullptr);
	uint64_t nodes = number_find(configuration, "count(" MEMBERS ")", nullptr);
	bool has = !element_at(databases, 0) && nodes == 2;
	for (int i = 0; element_at(databases, i) && !has; i++) {
		xmlNode *database = element_at(databases, i);
		xmlNode *clone = element_find(database, "ancestor::clone | ancestor::master", nullptr);
		_cleanup_free_ char *source = text_find(database, "concat('systole-', @id, '-source')", nullptr);
		uint64_t non_voting = number_find(configuration, "count(" MEMBERS "[*/nvpair[@name=$name][@value!='']])", source);
		uint64_t most = clone ? number_find(clone, META, "clone-max") : 1;
		uint64_t instances = most ? most : nodes;
		has = instances > 1 && instances < non_voting + 3;
	}
	xmlXPathFreeObject(databases);
	return has;
}

/* Finds two voters whose fencing is only switched off. */
static struct breach pair_fenced_check(const struct subject *subject, const struct rule *rule)
{
	if (!has_two_voters(subject->configuration) || !could_fence(subject->configuration))
		return (struct breach){0};
	return summarised(property_check(subject, rule));
}

/* Finds two voters that have no device or watchdog with which fencing could be switched on. */
static struct breach pair_witnessed_check(const struct subject *subject, const struct rule *)
{
	static const char cure[] = "systole setup --apply --ssh --witness NODE";
	if (!fencing_is_off(subject->configuration) || could_fence(subject->configuration) || !has_two_voters(subject->configuration))
		return (struct breach){0};
	return summarised(breach_of(str_dup("false, with two voting nodes"), str_dup(cure), str_dup(cure)));
}

static bool node_has_device(xmlNode *configuration, const char *node)
{
	xmlXPathObject *devices = evaluate(configuration, STONITH_PRIMITIVES, nullptr);
	bool covered = false;
	for (int i = 0; element_at(devices, i) && !covered; i++) {
		static const char parameter[] = LISTED_HOSTS "[@name=$name]/@value";
		_cleanup_free_ char *list = text_find(element_at(devices, i), parameter, "pcmk_host_list"),
				    *map = text_find(element_at(devices, i), parameter, "pcmk_host_map");
		covered = fencing_covers(list, map, node);
	}
	xmlXPathFreeObject(devices);
	return covered;
}

/* Returns the name of the first node that no device can fence, or NULL. The caller frees. */
static char *node_without_device(xmlNode *configuration)
{
	xmlXPathObject *nodes = evaluate(configuration, MEMBERS "[@uname]", nullptr);
	char *name = nullptr;
	for (int i = 0; element_at(nodes, i) && !name; i++) {
		name = text_find(element_at(nodes, i), "@uname", nullptr);
		if (name && node_has_device(configuration, name))
			str_set(&name, nullptr);
	}
	xmlXPathFreeObject(nodes);
	return name;
}

static struct breach device_check(const struct subject *subject, const struct rule *)
{
	xmlNode *configuration = subject->configuration;
	if (has_watchdog(configuration) || (fencing_is_off(configuration) && !subject->sources->wants_fencing))
		return (struct breach){0};
	_cleanup_free_ char *found = node_without_device(configuration);
	if (!found && could_fence(configuration))
		return (struct breach){0};
	const char *node = found ? found : "NODE";
	return summarised(breach_of(found ? str_printf("none for %s", found) : str_dup("none"),
				    str_printf("pcs stonith create fence-%s AGENT ... pcmk_host_list=%s", node, node),
				    str_printf("crm configure primitive fence-%s stonith:AGENT params ... pcmk_host_list=%s", node, node)));
}

/* Finds a provider's address agent that a node without quorum would go on running. Its monitor fails once the address has moved, and
 * Pacemaker's restart of it takes the address back. */
static struct breach provider_check(const struct subject *subject, const struct rule *rule)
{
	_cleanup_free_ char *address = text_find(subject->configuration, "resources//primitive[" IS_PROVIDER_ADDRESS "]/@id", nullptr);
	if (!address || !fencing_is_off(subject->configuration))
		return (struct breach){0};
	struct breach breach = property_check(subject, rule);
	if (breach.present) {
		_cleanup_free_ char *policy = breach.present;
		breach.present = str_printf("%s, with the provider's address %s and no fencing", policy, address);
	}
	return breach;
}

/* Tells whether corosync.conf has two nodes and no quorum device. */
static bool is_lone_pair(const char *corosync)
{
	const struct corosync_facts facts = corosync_facts(corosync);
	return facts.nodes == 2 && !facts.has_device;
}

#define IN_QUORUM "on all nodes, in corosync.conf, section quorum: "

/* Checks an option in the section quorum of a pair with fencing. One without it must not have two_node. The rule's `harmful` has "unset" if the option is needed. */
static struct breach pair_option_check(const struct subject *subject, const struct rule *rule)
{
	_cleanup_free_ char *path = str_printf("/quorum/%s", rule->what), *value = corosync_value(subject->sources->corosync, path);
	bool is_fenced_pair = is_lone_pair(subject->sources->corosync) && !fencing_is_off(subject->configuration);
	if (!is_fenced_pair || !str_in_list(rule->harmful, value ? value : "unset"))
		return (struct breach){0};
	char *cure = str_printf(IN_QUORUM "%s: %s; then corosync-cfgtool -R", rule->what, rule->right);
	return breach_of(str_dup(value ? value : "not set"), cure, str_dup(cure));
}

bool pair_ignores_quorum(const struct hazard_sources *sources)
{
	_cleanup_free_ char *policy = property_read(sources->configuration, "no-quorum-policy"),
			    *two_node = corosync_value(sources->corosync, "/quorum/two_node"),
			    *tie_breaker = corosync_value(sources->corosync, "/quorum/auto_tie_breaker");
	if (!str_equal(policy, "ignore") || !is_lone_pair(sources->corosync))
		return false;
	return !corosync_facts(sources->corosync).has_other_votes && !str_equal(two_node, "1") && !str_equal(tie_breaker, "1");
}

/* Finds a Corosync that sends in clear. Its packets carry the CIB and all node attributes, and without a key anybody can forge them. */
static struct breach key_check(const struct subject *subject, const struct rule *)
{
	const char *corosync = subject->sources->corosync;
	_cleanup_free_ char *version = corosync_value(corosync, "/totem/version"), *secauth = corosync_value(corosync, "/totem/secauth"),
			    *cipher = corosync_value(corosync, "/totem/crypto_cipher");
	bool encrypts = cipher ? !str_equal(cipher, "none") : str_equal(secauth, "on");
	if (!version || encrypts || corosync_facts(corosync).alone)
		return (struct breach){0};
	return breach_of(
	    str_dup("none"), str_dup("pcs cluster authkey corosync; pcs cluster config update crypto cipher=aes256 hash=sha256"),
	    str_dup("on all nodes, the same key from corosync-keygen, and in corosync.conf, section totem: crypto_cipher: aes256 and "
		    "crypto_hash: sha256; then corosync-cfgtool -R"));
}

/* Without fencing, nothing ends a failed stop, and Pacemaker promotes no node until it has ended. */
static struct breach stop_check(const struct subject *subject, const struct rule *rule)
{
	if (!fencing_is_off(subject->configuration) ||
	    element_find(subject->primitive, "operations/op[@name='stop'][@on-fail='ignore']", nullptr))
		return (struct breach){0};
	_cleanup_free_ char *timeout = text_find(subject->primitive, "operations/op[@name='stop']/@timeout", nullptr);
	_cleanup_free_ char *operation = str_printf("op stop timeout=%s %s", timeout ? timeout : "120s", rule->right);
	return breach_of(str_dup("blocks"), str_printf("pcs resource update %s %s", subject->resource, operation),
			 str_printf("crm configure edit %s, and there: %s", subject->resource, operation));
}

/* --- The virtual IP --- */

/* With the database's primitive in $name. Resource sets say the same as constraints in other words, which are not read here. */
#define DATABASE_IDS "/configuration/resources//primitive[@id=$name]/ancestor-or-self::*/@id"
#define CONSTRAINTS "/configuration/constraints"
#define WITH_PRIMARY \
	CONSTRAINTS "/rsc_colocation[@with-rsc=" DATABASE_IDS "][" PROMOTED("@with-rsc-role") "][not(starts-with(@score, '-'))]"
#define VIRTUAL_IP                                                                                               \
	"(/configuration/resources//*[descendant-or-self::primitive[" IS_ADDRESS "]][@id=" WITH_PRIMARY "/@rsc]" \
	"[not(" CONSTRAINTS "//resource_ref[@id=" DATABASE_IDS "])])[1]"
#define ORDER_AFTER(action) CONSTRAINTS "/rsc_order[@first=" DATABASE_IDS "][@first-action='" action "'][@then=" VIRTUAL_IP "/@id]"

/* Returns the breach of an order constraint that lacks a setting. pcs cannot change one. */
static struct breach order_breach(xmlNode *order, const char *present, const char *setting)
{
	_cleanup_free_ char *id = text_find(order, "@id", nullptr);
	char *cure = str_printf("cibadmin -M -X '<rsc_order id=\"%s\" %s/>'", id ? id : "", setting);
	return breach_of(str_dup(present), cure, str_dup(cure));
}

/* The address must start on a writable primary. A symmetrical order would also stop it before a switchover can be refused. */
static struct breach start_order_check(const struct subject *subject, const struct rule *)
{
	const char *clone = subject->clone_id, *address = subject->address_id;
	if (element_find(subject->configuration, ORDER_AFTER("promote") "[@symmetrical='false']", subject->resource))
		return (struct breach){0};
	xmlNode *order = element_find(subject->configuration, ORDER_AFTER("promote"), subject->resource);
	if (order)
		return order_breach(order, "symmetrical", "symmetrical=\"false\"");
	return breach_of(
	    str_dup("none"), str_printf("pcs constraint order promote %s then start %s symmetrical=false", clone, address),
	    str_printf("crm configure order %s-after-promotion Mandatory: %s:promote %s:start symmetrical=false", address, clone, address));
}

/* The address must stay until the primary is read-only, and so through a refused switchover. It must also move if the demotion fails. */
static struct breach stop_order_check(const struct subject *subject, const struct rule *)
{
	const char *clone = subject->clone_id, *address = subject->address_id;
	if (element_find(subject->configuration, ORDER_AFTER("demote") "[@kind='Optional' or @score='0']", subject->resource))
		return (struct breach){0};
	xmlNode *order = element_find(subject->configuration, ORDER_AFTER("demote"), subject->resource);
	if (order) /* it may have a kind or a score, and not both */
		return order_breach(order, "mandatory", xmlHasProp(order, BAD_CAST "score") ? "score=\"0\"" : "kind=\"Optional\"");
	return breach_of(
	    str_dup("none"), str_printf("pcs constraint order demote %s then stop %s kind=Optional symmetrical=false", clone, address),
	    str_printf("crm configure order %s-after-demotion Optional: %s:demote %s:stop symmetrical=false", address, clone, address));
}

#define NOT_REANNOUNCED "[not(instance_attributes/nvpair[@name='arp_count_refresh'][@value > 0])]"

/* Without fencing, clients may have learnt the address from a primary that was cut off. */
static struct breach announcement_check(const struct subject *subject, const struct rule *rule)
{
	_cleanup_free_ char *id =
	    text_find(subject->address, "descendant-or-self::primitive[" IS_IPADDR2 "]" NOT_REANNOUNCED "/@id", nullptr);
	if (!id || !fencing_is_off(subject->configuration))
		return (struct breach){0};
	return breach_of(str_dup("not set"),
			 str_printf("pcs resource update %s %s=%s     # restarts the address", id, rule->what, rule->right),
			 str_printf("crm_resource --resource %s --set-parameter %s --parameter-value %s     # restarts the address", id,
				    rule->what, rule->right));
}

/* --- The table --- */

#define UNFENCED_PAIR "two voting nodes have no safe failover"

/* The worst come first, because crm_mon shows one at a time. With the usual names, each message fits into an exit reason. */
static const struct rule rules[] = {
    {"clone", TO_DATABASE, clone_check, "a promotable clone", "only a promotable clone gets a primary", nullptr},
    {"promotable", TO_CLONE, promotable_check, "true", "no node is promoted", nullptr},
    {"globally-unique", TO_CLONE, meta_check, "false", "no node is promoted", nullptr},
    {"promoted-node-max", TO_CLONE, meta_check, "1", "no node is promoted", "0"},
    {"promoted-max", TO_CLONE, meta_check, "1", "Pacemaker does not aim at one primary", nullptr},
    {"clone-node-max", TO_CLONE, meta_check, "1", "Pacemaker does not aim at one server on a node", nullptr},
    {"monitors of the primary", TO_DATABASE, primary_monitor_check, "two, each with a unique interval", "no monitor sees the primary fail",
     nullptr},
    {"on-fail", TO_DATABASE, on_fail_check, "restart", "a failed primary is not replaced", nullptr},
    {"monitors of the replicas", TO_DATABASE, replica_monitor_check, "two, each with a unique interval", "no monitor tends the replicas",
     nullptr},
    {"stonith-enabled", TO_CLUSTER, pair_fenced_check, "true", UNFENCED_PAIR, nullptr},
    {"fencing-enabled", TO_CLUSTER, pair_fenced_check, "true", UNFENCED_PAIR, nullptr},
    {"stonith-enabled", TO_CLUSTER, pair_witnessed_check, "a witness, a third database node, or fencing", UNFENCED_PAIR, nullptr},
    {"fencing device", TO_CLUSTER, device_check, "one for each node", "there is no failover from a node that does not answer", nullptr},
    {"two_node", TO_CLUSTER, pair_option_check, "1", "one node alone has no quorum", "unset 0"},
    {"wait_for_all", TO_CLUSTER, pair_option_check, "1", "a lone node fences its peer", "0"},
    {"no-quorum-policy", TO_CLUSTER, provider_check, "stop", "a primary that is cut off may take the address back", "freeze"},
    {"no-quorum-policy", TO_CLUSTER, property_check, "stop", "both sides of a network split keep running", "ignore"},
    {"shutdown-lock", TO_CLUSTER, lock_check, "false", "the virtual IP waits for a node that was shut down", nullptr},
    {"order of demotion and address", TO_ADDRESS, stop_order_check, "kind=Optional", "the virtual IP stops at the wrong time", nullptr},
    {"order of promotion and address", TO_ADDRESS, start_order_check, "symmetrical=false", "the virtual IP moves too early", nullptr},
    {"a stop that fails", TO_DATABASE, stop_check, "on-fail=ignore", "a disk that hangs blocks every promotion", nullptr},
    {"arp_count_refresh", TO_ADDRESS, announcement_check, "1", "clients may keep sending to an old primary", nullptr},
    {"key of Corosync", TO_CLUSTER, key_check, "one, with crypto_cipher: aes256", "Corosync is not encrypted", nullptr},
};

static bool rule_applies(const struct subject *subject, const struct rule *rule)
{
	switch (rule->applies) {
	case TO_CLUSTER:
		return subject->with_cluster;
	case TO_DATABASE:
		return subject->primitive;
	case TO_CLONE:
		return subject->clone;
	case TO_ADDRESS:
		return subject->address;
	}
	return false;
}

/* Does the work of hazards_find(), for a database, its cluster, or both. */
static size_t rules_apply(const struct hazard_sources *sources, const char *resource, bool with_cluster,
			  void (*tell)(void *data, const struct hazard *hazard), void *data)
{
	xmlDoc *resolved = references_resolve(sources->configuration);
	xmlNode *configuration = xmlDocGetRootElement(resolved);
	struct subject subject = {.sources = sources, .configuration = configuration, .resource = resource, .with_cluster = with_cluster};
	size_t passed = 0;
	if (resource)
		subject.primitive = element_find(configuration, "resources//primitive[@id=$name]", resource);
	if (subject.primitive)
		subject.clone = element_find(subject.primitive, "ancestor::clone | ancestor::master", nullptr);
	if (subject.clone) {
		subject.clone_id = text_find(subject.clone, "@id", nullptr);
		subject.address = element_find(configuration, VIRTUAL_IP, resource);
	}
	if (subject.address)
		subject.address_id = text_find(subject.address, "@id", nullptr);
	for (const struct rule *rule = rules; rule < rules + countof(rules); rule++) {
		if (!rule_applies(&subject, rule))
			continue;
		struct breach breach = rule->check(&subject, rule);
		if (breach.present)
			tell(data, &(struct hazard){rule->what, breach.present, rule->right, rule->harm, breach.pcs, breach.plain,
						    breach.in_summary});
		else
			passed++;
		free(breach.present);
		free(breach.pcs);
		free(breach.plain);
	}
	free(subject.clone_id);
	free(subject.address_id);
	xmlFreeDoc(resolved);
	return passed;
}

size_t hazards_find(const struct hazard_sources *sources, const char *resource, void (*tell)(void *data, const struct hazard *hazard),
		    void *data)
{
	return rules_apply(sources, resource, !resource, tell, data);
}

#define EXIT_REASON_BYTES 128

/* Keeps the first message in the char * at `data`. It begins with the setting if that has a value, and there is room for it. */
static void message_keep(void *data, const struct hazard *hazard)
{
	char **message = data;
	if (*message)
		return;
	const char *verb = str_starts(hazard->pcs, IN_QUORUM) ? "Set" : "Run";
	_cleanup_free_ char *brief = str_printf("%s. %s: %s", hazard->harm, verb, hazard->pcs);
	_cleanup_free_ char *whole = str_printf("with %s=%.32s, %s", hazard->what, hazard->present, brief);
	bool has_value = !strchr(hazard->what, ' ') && !strchr(hazard->present, ' ');
	*message = str_dup(has_value && strlen(whole) <= EXIT_REASON_BYTES ? whole : brief);
}

char *hazard_message(const struct hazard_sources *sources, const char *resource)
{
	char *message = nullptr;
	(void)rules_apply(sources, resource, true, message_keep, &message);
	return message;
}
