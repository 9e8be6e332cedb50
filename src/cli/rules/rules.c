#include "cli/rules/rules.h"

#include "base/str.h"
#include "cli/view/maintenance.h"
#include "cluster.h"
#include "constraints.h"
#include "core/dialect/dialect.h"
#include "core/dialect/dialect_text.h"
#include "fencing.h"
#include "io/cluster.h"
#include "io/cluster_hazards.h"
#include "query.h"
#include "resource.h"

#define MENDS_PROPERTY .pcs = "pcs property set {what}={right}", .plain = "crm_attribute --name {what} --update {right}"
#define MENDS_META                                         \
	.pcs = "pcs resource meta {clone} {what}={right}", \
	.plain = "crm_resource --resource {clone} --meta --set-parameter {what} --parameter-value {right}"

/* The rules that the agent knows too are in io/hazards/cluster_hazards.c. */
static const struct rule rules[] = {
    {"fencing", SCOPE_CLUSTER, why_not_devices_working, nullptr, "a device that works",
     "or there is no failover from a node that does not answer; crm_mon says why the device has failed",
     "pcs stonith cleanup {detail}     # after you have fixed the cause",
     "crm_resource --cleanup --resource {detail}     # after you have fixed the cause"},
    {"fencing delay", SCOPE_CLUSTER, why_not_fencing_delayed, nullptr, "a delay on one of the two nodes",
     "or both nodes fence each other in a network split", "pcs stonith update {detail} pcmk_delay_base={value}",
     "crm_resource --resource {detail} --set-parameter pcmk_delay_base --parameter-value {value}"},
    {"resources without fencing", SCOPE_CLUSTER, why_not_others_fenced, nullptr, "a watchdog or a device",
     "or they may run on two nodes at once; see \"Fencing\" in the guide", "pcs property set stonith-enabled=true     # when there is one",
     "crm_attribute --name stonith-enabled --update true     # when there is one"},
    {"no-quorum-policy", SCOPE_CLUSTER, why_not_frozen_without_quorum, "stop", "freeze",
     "or a network outage of two seconds restarts every server", MENDS_PROPERTY},
    {"two_node", SCOPE_CLUSTER, why_not_without_two_node, nullptr, "1 for two nodes with fencing and no quorum device, otherwise not set",
     "because it lets one node keep quorum without the other",
     "on all nodes, in " COROSYNC_CONF ", section quorum: no two_node; then corosync-cfgtool -R",
     "on all nodes, in " COROSYNC_CONF ", section quorum: no two_node; then corosync-cfgtool -R"},
    {"maintenance-mode", SCOPE_CLUSTER, why_not_right_property, "false", "false", "or nothing is started, promoted or recovered",
     MENDS_PROPERTY},
    {"load-threshold", SCOPE_CLUSTER, why_not_set_property, nullptr, "10000%",
     "or a busy node runs the actions of a failover one after the other", MENDS_PROPERTY},
    {"cluster-delay", SCOPE_CLUSTER, why_not_set_property, nullptr, "10s",
     "or a failover takes a minute longer if Pacemaker's coordinator (DC) dies during it", MENDS_PROPERTY},
    {"start-failure-is-fatal", SCOPE_CLUSTER, why_not_right_property, "true", "false",
     "or a node whose start has failed once is left out until somebody cleans up", MENDS_PROPERTY},

    {"notify", SCOPE_CLONE, why_not_right_meta, "false", "true", "because elections run in notifications; set it on the clone", MENDS_META},
    {"interleave", SCOPE_CLONE, why_not_right_meta, "false", "true",
     "or a change to another clone on one node restarts the servers on all nodes", MENDS_META},
    {"failure-timeout", SCOPE_CLONE, why_not_failures_expiring, nullptr, "60s",
     "or a node that has failed too often is left out until somebody cleans up", MENDS_META},
    {"monitors of the primary", SCOPE_DATABASE, why_not_primary_monitored, nullptr, "two, each with a unique interval",
     "because Pacemaker may stop running one", "pcs resource op add {db} monitor interval={detail} timeout=20s role=Promoted --force",
     "crm configure monitor {db}:Promoted {detail}:20s"},
    {"monitors of the replicas", SCOPE_DATABASE, why_not_replicas_monitored, nullptr, "two, each with a unique interval",
     "because Pacemaker may stop running one", "pcs resource op add {db} monitor interval={detail} timeout=20s role=Unpromoted --force",
     "crm configure monitor {db}:Unpromoted {detail}:20s"},
    {"timeouts", SCOPE_DATABASE, why_not_long_timeouts, nullptr, "at least the agent's defaults",
     "or Pacemaker aborts actions that would have succeeded", "pcs resource update {db}{detail}",
     "crm configure edit {db}, and there:{detail}"},
    {"other supervisor", SCOPE_DATABASE, why_not_sole_supervisor, nullptr, "none",
     "because both resources would start and stop the same server", "pcs resource delete {detail}     # may restart the server",
     "crm resource stop {detail}; crm configure delete {detail}     # may restart the server"},
    {FINDING_COLOCATION, SCOPE_ADDRESS, why_not_address_colocated, nullptr, "with the primary", "or clients reach a replica",
     "pcs constraint colocation add {address} with Promoted {clone}",
     "crm configure colocation {address}-with-primary inf: {address} {clone}:Promoted"},
    {"restart", SCOPE_CLONE, why_not_restart_finished, nullptr, "finished", "so run the command again if it was interrupted",
     "systole {detail}", "systole {detail}"},
    {"force-quorum", SCOPE_CLONE, why_not_force_finished, nullptr, "finished", "so run the command again if it was interrupted",
     "systole force-quorum {detail}", "systole force-quorum {detail}"},
    {"role", SCOPE_CLONE, why_not_free_to_move, nullptr, "no such constraint", "because it moves the primary back to that node",
     "crm_resource --clear --resource {clone} --node {detail}", "crm_resource --clear --resource {clone} --node {detail}"},
};

#define URGENT_RULES "maintenance-mode notify role fencing restart force-quorum" /* see `now` in struct finding */

static char *quote_nothing(void *, const char *text)
{
	return str_dup(text);
}

static char *fix_command_render(const struct rule_check *check)
{
	const struct rule *rule = check->rule;
	const struct database *database = check->database;
	const struct statement_arg names[] = {
	    {"what", rule->what},
	    {"right", rule->right},
	    {"detail", check->detail ? check->detail : ""},
	    {"value", check->value ? check->value : ""},
	    {"db", database ? database->name : ""},
	    {"clone", database && database->clone ? database->clone : ""},
	    {"address", check->address ? check->address : ""},
	};
	return statement_render(check->texts->pcs ? rule->pcs : rule->plain, names, countof(names), quote_nothing, nullptr);
}

static bool rule_applies(const struct rule_check *check, const struct rule *rule)
{
	switch (rule->scope) {
	case SCOPE_CLUSTER:
		return !check->database;
	case SCOPE_DATABASE:
		return check->database;
	case SCOPE_CLONE:
		return check->database && check->database->clone;
	case SCOPE_ADDRESS:
		return check->database && check->database->clone && check->address;
	}
	return false;
}

struct listener {
	const struct rule_check *check;
	void (*tell)(void *data, const struct finding *finding);
	void *data;
};

static void hazard_tell(void *data, const struct hazard *hazard)
{
	const struct listener *listener = data;
	const struct rule_check *check = listener->check;
	_cleanup_free_ char *why = str_printf("or %s", hazard->harm);
	struct finding finding = {.what = hazard->what, .present = hazard->present, .right = hazard->right, .why = why};
	finding.now = !hazard->in_summary;
	finding.where = check->database ? check->database->name : nullptr;
	finding.command = check->texts->pcs ? hazard->pcs : hazard->plain;
	listener->tell(listener->data, &finding);
}

static size_t hazards_apply(struct listener *listener)
{
	const struct rule_check *check = listener->check;
	const struct hazard_sources sources = {rule_query_element(check, CONFIGURATION), check->texts->corosync,
					       check->texts->wants_fencing};
	const char *resource = check->database ? check->database->name : nullptr;
	return sources.configuration ? hazards_find(&sources, resource, hazard_tell, listener) : 0;
}

static size_t rules_apply(struct rule_check *check, void (*tell)(void *data, const struct finding *finding), void *data)
{
	size_t right = hazards_apply(&(struct listener){check, tell, data});
	for (size_t i = 0; i < countof(rules); i++) {
		if (!rule_applies(check, &rules[i]))
			continue;
		check->rule = &rules[i];
		_cleanup_free_ char *present = rules[i].why_not(check), *command = fix_command_render(check);
		const struct finding finding = {.what = rules[i].what,
						.where = check->database ? check->database->name : nullptr,
						.present = present,
						.right = rules[i].right,
						.why = rules[i].why,
						.command = command,
						.advice = rules[i].why_not == why_not_frozen_without_quorum,
						.now = str_in_list(URGENT_RULES, rules[i].what)};
		if (present)
			tell(data, &finding);
		right += !present;
		str_set(&check->detail, nullptr);
		str_set(&check->value, nullptr);
	}
	return right;
}

size_t rules_check(const struct rules_texts *texts, const struct overview *overview,
		   void (*tell)(void *data, const struct finding *finding), void *data)
{
	xmlDoc *document = overview->document;
	struct rule_check check = {.texts = texts, .overview = overview, .xpath = document ? xmlXPathNewContext(document) : nullptr};
	size_t right = check.xpath ? rules_apply(&check, tell, data) : 0;
	for (size_t i = 0; check.xpath && i < overview->count; i++) {
		check.database = &overview->databases[i];
		xpath_variable_set(check.xpath, "db", check.database->name);
		xpath_variable_set(check.xpath, "clone", check.database->clone);
		check.address = rule_address_find(&check);
		xpath_variable_set(check.xpath, "address", check.address);
		right += maintenance_check(check.database, tell, data);
		right += rules_apply(&check, tell, data);
		str_set(&check.address, nullptr);
	}
	xmlXPathFreeContext(check.xpath);
	return right;
}
