#include "cli/rules/rules.h"

#include <libxml/parser.h>
#include <libxml/xpath.h>
#include <libxml/xpathInternals.h>
#include <stdlib.h>
#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "cli/view/fencing.h"
#include "cli/view/overview.h"
#include "cli/view/safety.h"
#include "core/config/metadata.h"
#include "core/config/totem.h"
#include "core/dialect/dialect.h"
#include "core/dialect/dialect_text.h"

/* For whom there is a rule. */
enum scope {
	SCOPE_CLUSTER,
	SCOPE_DATABASE,
	SCOPE_CLONE,   /* that has a clone around it */
	SCOPE_ADDRESS, /* and an address for its clients */
};

struct view {
	const struct rules_texts *texts;
	const struct overview *overview;
	const struct database *database; /* NULL: the rules of the cluster */
	xmlXPathContext *xpath;
	const struct rule *rule;
	char *address;	      /* the resource that goes with the primary, or should; NULL: there is none */
	char *detail, *value; /* of the command that mends it */
};

struct rule {
	const char *what;
	enum scope scope;
	/* What is there instead of what is right; NULL: it is right. The caller frees. */
	char *(*wrong)(struct view *view);
	const char *unset; /* what Pacemaker takes where nothing is said */
	const char *right, *why;
	const char *pcs, *plain; /* commands; see command_of() for the names in braces */
};

/* --- Looking into the CIB. Names are XPath variables: $db, $clone, $address, $what and $one. --- */

#define CONFIGURATION "/cib/configuration"
#define PRIMITIVE CONFIGURATION "/resources//primitive[@id=$db]"
#define CLONE CONFIGURATION "/resources//*[@id=$clone]"
#define CONSTRAINTS CONFIGURATION "/constraints"
#define PROMOTED(role) "(" role "='Promoted' or " role "='Master')"
#define IS_ADDRESS "@type='IPaddr2' or (@provider='systole' and @type='address')"

static void variable_set(struct view *view, const char *name, const char *text)
{
	xmlXPathRegisterVariable(view->xpath, BAD_CAST name, xmlXPathNewCString(text ? text : ""));
}

/* NULL for "". The caller frees, here and below. */
static char *text_of(struct view *view, const char *expression)
{
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, view->xpath);
	xmlChar *text = found ? xmlXPathCastToString(found) : NULL;
	char *copy = text && *text ? str_dup((const char *)text) : NULL;
	xmlFree(text);
	xmlXPathFreeObject(found);
	return copy;
}

static bool is_there(struct view *view, const char *expression)
{
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, view->xpath);
	bool there = found && xmlXPathCastToBoolean(found);
	xmlXPathFreeObject(found);
	return there;
}

/* Of the attributes that are found: names and times, which have no blanks, with blanks between them. */
static char *words_of(struct view *view, const char *expression)
{
	struct strbuf words = {0};
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, view->xpath);
	for (int i = 0; found && found->nodesetval && i < found->nodesetval->nodeNr; i++) {
		xmlChar *text = xmlNodeGetContent(found->nodesetval->nodeTab[i]);
		strbuf_addf(&words, "%s%s", words.text ? " " : "", text ? (const char *)text : "");
		xmlFree(text);
	}
	xmlXPathFreeObject(found);
	return strbuf_take(&words);
}

/* The next one; NULL: there is none. */
static char *word_take(const char **at)
{
	*at += strspn(*at, " ");
	size_t n = strcspn(*at, " ");
	char *word = n ? str_ndup(*at, n) : NULL;
	*at += n;
	return word;
}

static char *property(struct view *view, const char *name)
{
	variable_set(view, "what", name);
	return text_of(view, "string(" CONFIGURATION "/crm_config/cluster_property_set[not(rule)]/nvpair[@name=$what]/@value)");
}

/* --- Single values --- */

/* As it is written; true, yes and 1 are the same. */
static char *unless_right(const struct rule *rule, const char *value)
{
	bool is, wanted;
	const char *counts = value ? value : rule->unset;
	if (str_equal(counts, rule->right) || (counts && parse_bool(counts, &is) && parse_bool(rule->right, &wanted) && is == wanted))
		return NULL;
	return str_dup(value ? value : "not set");
}

static char *property_differs(struct view *view)
{
	_cleanup_free_ char *value = property(view, view->rule->what);
	return unless_right(view->rule, value);
}

/* Whoever has chosen a value has a reason. */
static char *property_is_unset(struct view *view)
{
	_cleanup_free_ char *value = property(view, view->rule->what);
	return value ? NULL : str_dup("not set");
}

static char *quorum_is_ignored(struct view *view)
{
	_cleanup_free_ char *value = property(view, view->rule->what);
	return str_equal(value, "ignore") ? str_dup(value) : NULL;
}

/* What is said of a primitive inside does not count: Pacemaker asks the clone, and then the defaults. */
static char *meta_differs(struct view *view)
{
	variable_set(view, "what", view->rule->what);
	_cleanup_free_ char *value =
	    text_of(view, "string((" CLONE " | " CONFIGURATION "/rsc_defaults)/meta_attributes[not(rule)]/nvpair[@name=$what]/@value)");
	return unless_right(view->rule, value);
}

static char *is_not_promotable(struct view *view)
{
	return is_there(view, CLONE "[self::master]") ? NULL : meta_differs(view);
}

/* Of the clone, or of what is in it: commands put it on either. */
static char *is_unmanaged(struct view *view)
{
	view->detail = text_of(view, "string(" CONFIGURATION "/resources//*[(@id=$db or @id=$clone) and meta_attributes/nvpair[@name="
				     "'is-managed' and (@value='false' or @value='0')]]/@id)");
	return view->detail ? str_dup("false") : NULL;
}

static char *is_no_clone(struct view *view)
{
	return view->database->clone ? NULL : str_dup("a single resource");
}

/* --- Corosync --- */

/* Of these only one can go on without the other by itself. */
static bool is_lone_pair(const struct view *view)
{
	_cleanup_free_ char *device = corosync_value(view->texts->corosync, "device");
	return corosync_nodes(view->texts->corosync) == 2 && !device;
}

static char *two_node_differs(struct view *view)
{
	_cleanup_free_ char *value = corosync_value(view->texts->corosync, "two_node");
	bool wanted = is_lone_pair(view), is = str_equal(value, "1");
	view->detail = str_dup(wanted ? "two_node: 1" : "no two_node");
	return !view->texts->corosync || is == wanted ? NULL : str_dup(value ? value : "not set");
}

static char *waits_not_for_all(struct view *view)
{
	_cleanup_free_ char *value = corosync_value(view->texts->corosync, "wait_for_all");
	return is_lone_pair(view) && str_equal(value, "0") ? str_dup(value) : NULL;
}

/* --- Fencing --- */

#define DEVICES \
	CONFIGURATION "/resources//primitive[@class='stonith'][not(meta_attributes/nvpair[@name='target-role' and @value='Stopped'])]"
#define DEVICE_SAYS(name) "string(" CONFIGURATION "/resources//primitive[@id=$one]/instance_attributes/nvpair[@name='" name "']/@value)"

static bool is_unfenced(struct view *view)
{
	_cleanup_free_ char *value =
	    text_of(view, "string(" CONFIGURATION "/crm_config//nvpair[@name='stonith-enabled' or @name='fencing-enabled']/@value)");
	bool on;
	return value && parse_bool(value, &on) && !on;
}

/* Of an only instance nobody takes over. */
static char *pair_is_unfenced(struct view *view)
{
	bool needed = !view->overview->count && is_there(view, "count(" CONFIGURATION "/nodes/node) = 2");
	for (size_t i = 0; i < view->overview->count; i++) {
		const struct database *database = &view->overview->databases[i];
		uint64_t leaves = 0;
		for (size_t n = 0; n < database->count; n++)
			leaves += database->nodes[n].not_to_vote;
		needed = needed || (database->instances > 1 && database->instances < leaves + 3);
	}
	return needed ? property_differs(view) : NULL;
}

/* A clone runs on all nodes anyway. Two nodes that answer for an address do no harm to any data. */
static char *others_are_unfenced(struct view *view)
{
	if (!is_unfenced(view))
		return NULL;
	_cleanup_free_ char *others =
	    words_of(view, CONFIGURATION "/resources//primitive[not(@class='stonith' or @provider='systole' or " IS_ADDRESS
					 ")][not(ancestor::clone[not(meta_attributes/nvpair[@name='promotable'])])]/@id");
	return *others ? str_dup(others) : NULL;
}

static char *failed_stop_blocks(struct view *view)
{
	view->detail = text_of(view, "string(" PRIMITIVE "/operations/op[@name='stop']/@timeout)");
	if (!view->detail)
		view->detail = str_dup("120s");
	return is_unfenced(view) && !is_there(view, PRIMITIVE "/operations/op[@name='stop'][@on-fail='ignore']") ? str_dup("blocks") : NULL;
}

static char *is_announced_once(struct view *view)
{
	view->detail = text_of(view, "string(" CONFIGURATION "/resources//primitive[" IS_ADDRESS "][ancestor-or-self::*/@id=$address]"
				     "[not(instance_attributes/nvpair[@name='arp_count_refresh'][@value > 0])]/@id)");
	return is_unfenced(view) && view->detail ? str_dup("not set") : NULL;
}

static bool device_covers(struct view *view, const char *device, const char *node)
{
	variable_set(view, "one", device);
	_cleanup_free_ char *list = text_of(view, DEVICE_SAYS("pcmk_host_list")), *map = text_of(view, DEVICE_SAYS("pcmk_host_map"));
	return fencing_covers(list, map, node);
}

static char *node_without_fencing(struct view *view)
{
	_cleanup_free_ char *devices = words_of(view, DEVICES "/@id"),
			    *nodes = words_of(view, CONFIGURATION "/nodes/node[not(@type='remote')]/@uname"),
			    *watchdog = property(view, "stonith-watchdog-timeout"), *dog = property(view, "fencing-watchdog-timeout");
	if ((watchdog && !str_in_list("0 0s", watchdog)) || (dog && !str_in_list("0 0s", dog)) ||
	    (is_unfenced(view) && !view->texts->wants_fencing))
		return NULL;
	const char *at = nodes;
	for (char *node = word_take(&at); node; node = word_take(&at)) {
		bool covered = false;
		const char *next = devices;
		for (char *device = word_take(&next); device; device = word_take(&next)) {
			covered = covered || device_covers(view, device, node);
			free(device);
		}
		if (!covered) {
			view->detail = node;
			return str_printf("none for %s", node);
		}
		free(node);
	}
	view->detail = str_dup("NODE");
	return *devices ? NULL : str_dup("none");
}

static char *device_failed(struct view *view)
{
	const struct node_view *node = view->overview->count ? database_unfenced(&view->overview->databases[0]) : NULL;
	if (!node || node->fencing != FENCING_FAILED)
		return NULL;
	view->detail = str_dup(node->device);
	return str_printf("%s has failed", node->device);
}

static char *fences_at_once(struct view *view)
{
	_cleanup_free_ char *devices = words_of(view, DEVICES "/@id"), *delay = property(view, "priority-fencing-delay");
	const char *at = devices;
	if (!is_lone_pair(view) || delay || !*devices ||
	    is_there(view, DEVICES "/instance_attributes/nvpair[@name='pcmk_delay_base' or @name='pcmk_delay_max']"))
		return NULL;
	view->detail = word_take(&at);
	/* One device for both nodes would delay both. */
	_cleanup_free_ char *second = word_take(&at), *node = text_of(view, "string(" CONFIGURATION "/nodes/node/@uname)");
	view->value = second || !node ? str_dup("5s") : str_printf("%s:5s", node);
	return str_dup("none");
}

/* --- Operations --- */

#define MONITORS PRIMITIVE "/operations/op[@name='monitor'][not(@enabled='false' or @enabled='0')]"

/* How many of them have this interval. */
static size_t intervals_like(const char *intervals, uint64_t wanted_ms)
{
	size_t count = 0;
	for (char *one = word_take(&intervals); one; one = word_take(&intervals)) {
		uint64_t ms;
		count += parse_duration_ms(one, &ms) && ms == wanted_ms;
		free(one);
	}
	return count;
}

/* Of monitors with one interval Pacemaker runs none, whatever their roles are. free: intervals to choose from. */
static char *monitors_lack(struct view *view, const char *own, const char *unused)
{
	_cleanup_free_ char *all = words_of(view, MONITORS "/@interval"), *mine = words_of(view, own);
	size_t count = 0;
	const char *at = mine;
	for (char *one = word_take(&at); one; one = word_take(&at)) {
		uint64_t ms;
		count += parse_duration_ms(one, &ms) && ms > 0 && intervals_like(all, ms) == 1;
		free(one);
	}
	for (char *one = word_take(&unused); one; one = view->detail ? NULL : word_take(&unused)) {
		uint64_t ms;
		if (parse_duration_ms(one, &ms) && intervals_like(all, ms) == 0)
			view->detail = str_dup(one);
		free(one);
	}
	return count >= 2 ? NULL : str_dup(count ? "one" : "none that Pacemaker runs");
}

static char *monitors_of_primary_lack(struct view *view)
{
	return monitors_lack(view, MONITORS "[" PROMOTED("@role") "]/@interval", "1s 10s 9s 8s 7s");
}

static char *monitors_of_replicas_lack(struct view *view)
{
	return monitors_lack(view, MONITORS "[not(@role) or @role='Unpromoted' or @role='Slave']/@interval", "2s 11s 12s 13s 14s");
}

/* Half of what the metadata say is enough for many. */
static char *timeouts_are_short(struct view *view)
{
	struct strbuf present = {0}, detail = {0};
	for (size_t i = 0; i < about_mysql.action_count; i++) {
		const struct action_row *action = &about_mysql.actions[i];
		uint64_t wanted_ms, ms;
		if (!str_in_list("start stop promote demote notify", action->name) || !parse_duration_ms(action->timeout, &wanted_ms))
			continue;
		variable_set(view, "one", action->name);
		_cleanup_free_ char *given = text_of(view, "string((" PRIMITIVE "/operations/op[@name=$one]/@timeout | " CONFIGURATION
							   "/op_defaults/meta_attributes[not(rule)]/nvpair[@name='timeout']/@value)[1])");
		const char *counts = given ? given : "20s"; /* Pacemaker's, whatever the metadata say */
		if (!parse_duration_ms(counts, &ms) || ms * 2 >= wanted_ms)
			continue;
		strbuf_addf(&present, "%s%s %s", present.text ? ", " : "", action->name, counts);
		strbuf_addf(&detail, " op %s timeout=%s", action->name, action->timeout);
	}
	view->detail = strbuf_take(&detail);
	return present.text ? strbuf_take(&present) : NULL;
}

#define SAID(name)                                                                                                                   \
	"string((" PRIMITIVE "/ancestor-or-self::* | " CONFIGURATION "/rsc_defaults)/meta_attributes[not(rule)]/nvpair[@name='" name \
	"']/@value)"

/* Finite, it keeps a node out until somebody cleans up, unless failures are forgotten. */
static char *failures_are_kept(struct view *view)
{
	_cleanup_free_ char *most = text_of(view, SAID("migration-threshold")), *forgotten = text_of(view, SAID("failure-timeout"));
	if (!most || str_in_list("INFINITY +INFINITY 0", most) || (forgotten && !str_in_list("0 0s", forgotten)))
		return NULL;
	return str_printf("%s, with migration-threshold=%s", forgotten ? forgotten : "not set", most);
}

/* --- Constraints --- */

#define OF_DATABASE(rsc) "(" rsc "=$clone or " rsc "=$db)"
#define WITH_PRIMARY \
	CONSTRAINTS "/rsc_colocation[" OF_DATABASE("@with-rsc") "][" PROMOTED("@with-rsc-role") "][not(starts-with(@score, '-'))]/@rsc"
/* One that follows nobody else, and has no place of its own as the addresses for reads have. */
#define FOLLOWS_ANOTHER "@id=" CONSTRAINTS "/rsc_colocation[not(" OF_DATABASE("@with-rsc") ")]/@rsc"
#define HAS_ITS_PLACE "@id=" CONSTRAINTS "/rsc_location[rule]/@rsc"
#define LOOSE_ADDRESS CONFIGURATION "/resources/primitive[" IS_ADDRESS "][not(" FOLLOWS_ANOTHER " or " HAS_ITS_PLACE ")]"
#define FOLLOWING_ADDRESS \
	CONFIGURATION "/resources//*[self::primitive or self::group][descendant-or-self::primitive[" IS_ADDRESS "]][@id=" WITH_PRIMARY "]"

/* Sets of resources say the same in other words, which are not read here. */
static char *address_find(struct view *view)
{
	if (is_there(view, CONSTRAINTS "//resource_ref[" OF_DATABASE("@id") "]"))
		return NULL;
	char *following = text_of(view, "string(" FOLLOWING_ADDRESS "/@id)");
	return following ? following : text_of(view, "string(" LOOSE_ADDRESS "/@id)");
}

static char *address_is_loose(struct view *view)
{
	return is_there(view, FOLLOWING_ADDRESS "[@id=$address]") ? NULL : str_dup("none");
}

/* What is there is to be removed first. */
static char *order_replaced(struct view *view, const char *order, const char *present)
{
	_cleanup_free_ char *id = text_of(view, order);
	view->detail = id ? str_printf("%s delete %s; ", view->texts->pcs ? "pcs constraint" : "crm configure", id) : str_dup("");
	return str_dup(id ? present : "none");
}

#define ORDER(action) CONSTRAINTS "/rsc_order[" OF_DATABASE("@first") " and @first-action='" action "' and @then=$address]"

static char *begins_too_early(struct view *view)
{
	return is_there(view, ORDER("promote") "[@symmetrical='false']")
		   ? NULL
		   : order_replaced(view, "string(" ORDER("promote") "/@id)", "symmetrical");
}

static char *leaves_too_early(struct view *view)
{
	return is_there(view, ORDER("demote") "[@kind='Optional' or @score='0']")
		   ? NULL
		   : order_replaced(view, "string(" ORDER("demote") "/@id)", "mandatory");
}

static char *restart_is_unfinished(struct view *view)
{
	if (view->database->restarts)
		return str_printf("it keeps the server of %s down", view->database->restarts);
	return is_there(view, PRIMITIVE "/instance_attributes[starts-with(@id, '" RESTART_ID "')]")
		   ? str_dup("it has changed parameters on some nodes")
		   : NULL;
}

static char *is_tied(struct view *view)
{
	view->detail = str_dup(view->database->tied_to);
	return view->detail ? str_printf("a constraint left by a move pins the primary to %s", view->detail) : NULL;
}

#define DATADIR "/var/lib/mysql" /* of all of them, where nothing is said */
#define SUPERVISORS                                                                                                                \
	CONFIGURATION "/resources//primitive[(@provider='heartbeat' and (@type='mysql' or @type='mariadb' or @type='galera')) or " \
		      "((@class='systemd' or @class='service' or @class='lsb') and (@type='mysql' or @type='mysqld' or @type='mariadb'))]"
#define DIRECTORY_OF(primitive) "string(" primitive "/instance_attributes/nvpair[@name='datadir']/@value)"

static char *is_supervised_twice(struct view *view)
{
	_cleanup_free_ char *own = text_of(view, DIRECTORY_OF(PRIMITIVE)), *others = words_of(view, SUPERVISORS "/@id");
	const char *at = others;
	for (char *other = word_take(&at); other; other = word_take(&at)) {
		variable_set(view, "one", other);
		_cleanup_free_ char *its = text_of(view, DIRECTORY_OF(SUPERVISORS "[@id=$one]"));
		if (str_equal(own ? own : DATADIR, its ? its : DATADIR)) {
			view->detail = other;
			return str_printf("%s has the same data directory", other);
		}
		free(other);
	}
	return NULL;
}

/* --- The rules --- */

#define MENDS_PROPERTY .pcs = "pcs property set {what}={right}", .plain = "crm_attribute --name {what} --update {right}"
#define MENDS_META                                         \
	.pcs = "pcs resource meta {clone} {what}={right}", \
	.plain = "crm_resource --resource {clone} --meta --set-parameter {what} --parameter-value {right}"
#define COROSYNC_CONF "/etc/corosync/corosync.conf"

static const struct rule rules[] = {
    {"stonith-enabled", SCOPE_CLUSTER, pair_is_unfenced, "true", "true", "or a network split between two voting nodes causes split brain",
     MENDS_PROPERTY},
    {"fencing-enabled", SCOPE_CLUSTER, pair_is_unfenced, "true", "true", "or a network split between two voting nodes causes split brain",
     MENDS_PROPERTY},
    {FINDING_FENCING_DEVICE, SCOPE_CLUSTER, node_without_fencing, NULL, "one for each node",
     "or there is no failover from a node that does not answer", "pcs stonith create fence-{detail} AGENT ... pcmk_host_list={detail}",
     "crm configure primitive fence-{detail} stonith:AGENT params ... pcmk_host_list={detail}"},
    {"fencing", SCOPE_CLUSTER, device_failed, NULL, "a device that works",
     "or there is no failover from a node that does not answer; crm_mon says why the device has failed",
     "pcs stonith cleanup {detail}     # after you have fixed the cause",
     "crm_resource --cleanup --resource {detail}     # after you have fixed the cause"},
    {"fencing delay", SCOPE_CLUSTER, fences_at_once, NULL, "a delay on one of the two nodes",
     "or both nodes fence each other in a network split", "pcs stonith update {detail} pcmk_delay_base={value}",
     "crm_resource --resource {detail} --set-parameter pcmk_delay_base --parameter-value {value}"},
    {"resources without fencing", SCOPE_CLUSTER, others_are_unfenced, NULL, "a watchdog or a device",
     "or they may run on two nodes at once; see \"Fencing\" in the guide", "pcs property set stonith-enabled=true     # when there is one",
     "crm_attribute --name stonith-enabled --update true     # when there is one"},
    {"no-quorum-policy", SCOPE_CLUSTER, quorum_is_ignored, "stop", "stop", "or both sides of a network split keep running", MENDS_PROPERTY},
    {"two_node", SCOPE_CLUSTER, two_node_differs, NULL, "1 for two nodes without a quorum device, otherwise not set",
     "because it lets one node keep quorum without the other",
     "on all nodes, in " COROSYNC_CONF ", section quorum: {detail}; then corosync-cfgtool -R",
     "on all nodes, in " COROSYNC_CONF ", section quorum: {detail}; then corosync-cfgtool -R"},
    {"wait_for_all", SCOPE_CLUSTER, waits_not_for_all, NULL, "1", "or a node that boots by itself fences the node that has the data",
     "pcs quorum update wait_for_all=1", "on all nodes, in " COROSYNC_CONF ", section quorum: wait_for_all: 1"},
    {"maintenance-mode", SCOPE_CLUSTER, property_differs, "false", "false", "or nothing is started, promoted or recovered", MENDS_PROPERTY},
    {"load-threshold", SCOPE_CLUSTER, property_is_unset, NULL, "10000%",
     "or a busy node runs the actions of a failover one after the other", MENDS_PROPERTY},
    {"cluster-delay", SCOPE_CLUSTER, property_is_unset, NULL, "10s",
     "or a failover takes a minute longer if Pacemaker's coordinator (DC) dies during it", MENDS_PROPERTY},
    {"start-failure-is-fatal", SCOPE_CLUSTER, property_differs, "true", "false",
     "or a node whose start has failed once is left out until somebody cleans up", MENDS_PROPERTY},

    {"clone", SCOPE_DATABASE, is_no_clone, NULL, "a promotable clone", "because one node is the primary and the others are its replicas",
     "pcs resource promotable {db} notify=true interleave=true",
     "crm configure clone {db}-clone {db} meta promotable=true notify=true interleave=true"},
    {"is-managed", SCOPE_DATABASE, is_unmanaged, "true", "true", "or nothing is started, promoted or recovered",
     "crm_resource --resource {detail} --meta --delete-parameter is-managed",
     "crm_resource --resource {detail} --meta --delete-parameter is-managed"},
    {"promotable", SCOPE_CLONE, is_not_promotable, "false", "true", "or there is no primary", MENDS_META},
    {"notify", SCOPE_CLONE, meta_differs, "false", "true", "because elections run in notifications; set it on the clone", MENDS_META},
    {"interleave", SCOPE_CLONE, meta_differs, "false", "true", "or a change to another clone on one node restarts the servers on all nodes",
     MENDS_META},
    {"promoted-max", SCOPE_CLONE, meta_differs, "1", "1", "because there is only one primary", MENDS_META},
    {"failure-timeout", SCOPE_CLONE, failures_are_kept, NULL, "60s",
     "or a node that has failed too often is left out until somebody cleans up", MENDS_META},
    {"monitors of the primary", SCOPE_DATABASE, monitors_of_primary_lack, NULL, "two, each with a unique interval",
     "because Pacemaker may stop running one", "pcs resource op add {db} monitor interval={detail} timeout=20s role=Promoted --force",
     "crm configure monitor {db}:Promoted {detail}:20s"},
    {"monitors of the replicas", SCOPE_DATABASE, monitors_of_replicas_lack, NULL, "two, each with a unique interval",
     "because Pacemaker may stop running one", "pcs resource op add {db} monitor interval={detail} timeout=20s role=Unpromoted --force",
     "crm configure monitor {db}:Unpromoted {detail}:20s"},
    {"timeouts", SCOPE_DATABASE, timeouts_are_short, NULL, "at least the agent's defaults",
     "or Pacemaker aborts actions that would have succeeded", "pcs resource update {db}{detail}",
     "crm configure edit {db}, and there:{detail}"},
    {"a stop that fails", SCOPE_DATABASE, failed_stop_blocks, NULL, "on-fail=ignore",
     "or without fencing a disk that hangs blocks every promotion", "pcs resource update {db} op stop timeout={detail} on-fail=ignore",
     "crm configure edit {db}, and there: op stop timeout={detail} on-fail=ignore"},
    {"arp_count_refresh", SCOPE_ADDRESS, is_announced_once, NULL, "1", "or without fencing clients may go on sending to the old primary",
     "pcs resource update {detail} {what}={right}     # restarts the address",
     "crm_resource --resource {detail} --set-parameter {what} --parameter-value {right}     # restarts the address"},
    {"other supervisor", SCOPE_DATABASE, is_supervised_twice, NULL, "none", "because both resources would start and stop the same server",
     "pcs resource delete {detail}", "crm resource stop {detail}; crm configure delete {detail}"},
    {"colocation of the address", SCOPE_ADDRESS, address_is_loose, NULL, "with the primary", "or clients reach a replica",
     "pcs constraint colocation add {address} with Promoted {clone}",
     "crm configure colocation {address}-with-primary inf: {address} {clone}:Promoted"},
    {"order of promotion and address", SCOPE_ADDRESS, begins_too_early, NULL, "symmetrical=false",
     "because the virtual IP must start on a writable primary, and stay put when a switchover is refused",
     "{detail}pcs constraint order promote {clone} then start {address} symmetrical=false",
     "{detail}crm configure order {address}-after-promotion Mandatory: {clone}:promote {address}:start symmetrical=false"},
    {"order of demotion and address", SCOPE_ADDRESS, leaves_too_early, NULL, "kind=Optional",
     "because clients must see their connections close, and the virtual IP must move even if the demotion fails",
     "{detail}pcs constraint order demote {clone} then stop {address} kind=Optional symmetrical=false",
     "{detail}crm configure order {address}-after-demotion Optional: {clone}:demote {address}:stop symmetrical=false"},
    {"restart", SCOPE_CLONE, restart_is_unfinished, NULL, "finished", "so run the command again if it was interrupted",
     "systole restart     # with the same options", "systole restart     # with the same options"},
    {"role", SCOPE_CLONE, is_tied, NULL, "no such constraint", "because it moves the primary back to that node",
     "crm_resource --clear --resource {clone} --node {detail}", "crm_resource --clear --resource {clone} --node {detail}"},
};

#define NOW "maintenance-mode is-managed notify role fencing restart" /* see struct finding */

static char *as_it_is(void *context, const char *text)
{
	(void)context;
	return str_dup(text);
}

static char *command_of(const struct view *view)
{
	const struct rule *rule = view->rule;
	const struct database *database = view->database;
	const struct statement_arg names[] = {
	    {"what", rule->what},
	    {"right", rule->right},
	    {"detail", view->detail ? view->detail : ""},
	    {"value", view->value ? view->value : ""},
	    {"db", database ? database->name : ""},
	    {"clone", database && database->clone ? database->clone : ""},
	    {"address", view->address ? view->address : ""},
	};
	return statement_render(view->texts->pcs ? rule->pcs : rule->plain, names, ARRAY_LENGTH(names), as_it_is, NULL);
}

static bool rule_applies(const struct view *view, const struct rule *rule)
{
	switch (rule->scope) {
	case SCOPE_CLUSTER:
		return !view->database;
	case SCOPE_DATABASE:
		return view->database;
	case SCOPE_CLONE:
		return view->database && view->database->clone;
	case SCOPE_ADDRESS:
		return view->database && view->database->clone && view->address;
	}
	return false;
}

static size_t view_check(struct view *view, void (*tell)(void *data, const struct finding *finding), void *data)
{
	size_t right = 0;
	for (size_t i = 0; i < ARRAY_LENGTH(rules); i++) {
		if (!rule_applies(view, &rules[i]))
			continue;
		view->rule = &rules[i];
		_cleanup_free_ char *present = rules[i].wrong(view), *command = command_of(view);
		const struct finding finding = {.what = rules[i].what,
						.where = view->database ? view->database->name : NULL,
						.present = present,
						.right = rules[i].right,
						.why = rules[i].why,
						.command = command,
						.now = str_in_list(NOW, rules[i].what)};
		if (present)
			tell(data, &finding);
		right += !present;
		str_set(&view->detail, NULL);
		str_set(&view->value, NULL);
	}
	return right;
}

size_t rules_check(const struct rules_texts *texts, const struct overview *overview,
		   void (*tell)(void *data, const struct finding *finding), void *data)
{
	xmlDoc *document =
	    xmlReadMemory(texts->cib, (int)strlen(texts->cib), NULL, NULL, XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
	struct view view = {.texts = texts, .overview = overview, .xpath = document ? xmlXPathNewContext(document) : NULL};
	size_t right = view.xpath ? view_check(&view, tell, data) : 0;
	for (size_t i = 0; view.xpath && i < overview->count; i++) {
		view.database = &overview->databases[i];
		variable_set(&view, "db", view.database->name);
		variable_set(&view, "clone", view.database->clone);
		view.address = address_find(&view);
		variable_set(&view, "address", view.address);
		right += view_check(&view, tell, data);
		str_set(&view.address, NULL);
	}
	xmlXPathFreeContext(view.xpath);
	xmlFreeDoc(document);
	return right;
}
