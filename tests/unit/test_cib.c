/* What Pacemaker's CIB says, in parts of it as 2.1.5 and 3.0 write them. */
#include "unit.h"

#include <libxml/parser.h>

#include "../../src/io/cluster/cluster_cib.h"

static xmlDoc *parsed(const char *text)
{
	xmlDoc *document = xmlReadMemory(text, (int)strlen(text), nullptr, nullptr, 0);

	assert_non_null(document);
	return document;
}

static struct cluster_node node_under(const char *constraints, const char *attributes, const char *history)
{
	_cleanup_free_ char *text =
	    str_printf("<cib><configuration><resources><clone id='db-clone'><primitive id='db'/></clone></resources>"
		       "<constraints>%s</constraints></configuration>"
		       "<status><node_state uname='node2' %s><lrm><lrm_resources><lrm_resource id='db'>%s</lrm_resource>"
		       "<lrm_resource id='other'><lrm_rsc_op operation='start' call-id='9' rc-code='0'/></lrm_resource>"
		       "</lrm_resources></lrm></node_state></status></cib>",
		       constraints, attributes, history);
	xmlDoc *document = parsed(text);
	struct cluster_nodes nodes = {0};

	cib_nodes(xmlDocGetRootElement(document), "db", &nodes);
	xmlFreeDoc(document);
	assert_int_equal(nodes.count, 1);
	struct cluster_node node = nodes.items[0];
	cluster_nodes_clear(&nodes);
	return node;
}

static struct cluster_node node_of(const char *attributes, const char *history)
{
	return node_under("", attributes, history);
}

#define OP(operation, call, rc) "<lrm_rsc_op operation='" operation "' call-id='" call "' rc-code='" rc "'/>"
#define STOPPED OP("monitor", "12", "0") OP("stop", "20", "0") OP("start", "10", "0") OP("notify", "21", "0")
#define LEFT "in_ccm='true' crmd='offline' join='down' expected='down'"

TEST(a_node_whose_pacemaker_was_stopped_in_order_is_clean)
{
	assert_true(node_of(LEFT, STOPPED).clean);
	assert_true(node_of("in_ccm='1766200000' crmd='0' join='down' expected='down'", STOPPED).clean);
	assert_true(node_of("in_ccm='false' crmd='offline' join='down' expected='down'", STOPPED).clean);
	assert_false(node_of(LEFT, STOPPED).joining);
	assert_false(node_of("in_ccm='true' crmd='offline' join='down' expected='member'", STOPPED).clean);
	assert_false(node_of("in_ccm='false' crmd='offline' join='down' expected='member'", STOPPED).clean);
	assert_false(node_of("in_ccm='true' crmd='online' join='member' expected='member'", STOPPED).clean);
}

TEST(a_node_where_the_resource_was_left_running_is_not_clean)
{
	assert_false(node_of(LEFT, OP("start", "10", "0") OP("monitor", "12", "0")).clean);
	assert_false(node_of("in_ccm='false' crmd='offline' join='down' expected='down'", OP("monitor", "5", "8")).clean);
	assert_false(node_of(LEFT, STOPPED OP("start", "-1", "193")).clean);
	assert_false(node_of(LEFT, OP("start", "10", "0") OP("stop", "20", "1")).clean);
	assert_true(node_of(LEFT, OP("monitor", "5", "7")).clean);
	assert_true(node_of(LEFT, "").clean);
}

#define MEMBER "in_ccm='true' crmd='online' join='member' expected='member'"

TEST(a_member_without_an_instance_is_idle)
{
	assert_true(node_of(MEMBER, STOPPED).idle);
	assert_true(node_of(MEMBER, OP("monitor", "5", "7")).idle);
	assert_false(node_of(MEMBER, STOPPED OP("start", "-1", "193")).idle);
	assert_false(node_of(MEMBER, OP("start", "10", "0") OP("stop", "20", "1")).idle);
	assert_false(node_of(MEMBER, OP("start", "10", "0")).idle);
	/* A recurring monitor that Pacemaker has lost; and a probe that is under way. */
	assert_true(node_of(MEMBER, STOPPED "<lrm_rsc_op operation='monitor' interval='10000' call-id='-1' rc-code='193'/>").idle);
	assert_false(
	    node_of(MEMBER, OP("start", "10", "0") "<lrm_rsc_op operation='monitor' interval='10000' call-id='-1' rc-code='193'/>").idle);
	assert_false(node_of(MEMBER, STOPPED "<lrm_rsc_op operation='monitor' interval='0' call-id='-1' rc-code='193'/>").idle);
	assert_false(node_of(MEMBER, "").idle); /* it was refreshed a moment ago */
	assert_false(node_of(LEFT, STOPPED).idle);
	assert_false(node_of("in_ccm='true' crmd='online' join='pending' expected='member'", STOPPED).idle);
}

#define UNPROBED(resource, rest) "<rsc_location rsc='" resource "' resource-discovery='never' " rest "</rsc_location>"
#define RULE(attributes, node, more) "><rule " attributes "><expression attribute='#uname' operation='eq' value='" node "'/>" more "</rule>"
#define BAN "score='-INFINITY'"

TEST(a_member_that_is_banned_and_never_probed_is_idle)
{
	assert_true(node_under(UNPROBED("db-clone", "node='node2' " BAN ">"), MEMBER, "").idle);
	assert_true(node_under(UNPROBED("db-clone", RULE(BAN, "node2", "")), MEMBER, "").idle);
	assert_false(node_under(UNPROBED("db-clone", RULE(BAN, "node2", "")), MEMBER, OP("start", "10", "0")).idle);
	assert_false(node_under(UNPROBED("db-clone", RULE(BAN, "node2", "")), LEFT, "").idle);
	assert_false(node_under(UNPROBED("db-clone", RULE(BAN, "node3", "")), MEMBER, "").idle);
	assert_false(node_under(UNPROBED("db-clone", RULE(BAN, "node2", "<date_expression/>")), MEMBER, "").idle);
	assert_false(node_under(UNPROBED("db-clone", RULE(BAN " role='Promoted'", "node2", "")), MEMBER, "").idle);
	assert_false(node_under(UNPROBED("db-clone", "role='Promoted' " RULE(BAN, "node2", "")), MEMBER, "").idle);
	assert_false(node_under(UNPROBED("db-clone", "node='node2' score='-100'>"), MEMBER, "").idle);
	assert_false(node_under(UNPROBED("other", "node='node2' " BAN ">"), MEMBER, "").idle);
	assert_false(node_under("<rsc_location rsc='db-clone' node='node2' " BAN "/>", MEMBER, "").idle); /* its probe is to come */
}

TEST(a_node_joins_while_its_pacemaker_is_there_and_not_with_the_others)
{
	assert_true(node_of("in_ccm='true' crmd='online' join='down' expected='down'", "").joining);
	assert_true(node_of("in_ccm='1766200000' crmd='1766200001' join='pending' expected='member'", "").joining);
	assert_false(node_of("in_ccm='true' crmd='online' join='member' expected='member'", "").joining);
}

#define FAILURE(id, code, at, why) \
	"<lrm_rsc_op id='" id "' operation='monitor' call-id='8' rc-code='" code "' last-rc-change='" at "' exit-reason='" why "'/>"

TEST(what_has_failed_last_is_told_and_a_degraded_result_is_no_failure)
{
	xmlDoc *document =
	    parsed("<cib><status><node_state uname='node2' " MEMBER
		   "><lrm><lrm_resources><lrm_resource id='db'>" FAILURE("db_last_0", "1", "1766390009", "over")
		       FAILURE("db_last_failure_0", "9", "1766390000", "the server is gone")
			   FAILURE("db_last_failure_0", "190", "1766390005", "behind")
			       FAILURE("db_last_failure_0", "8", "1766390006", "") "</lrm_resource><lrm_resource id='other'>" FAILURE(
				   "other_last_failure_0", "1", "1766390007", "no") "</lrm_resource></lrm_resources></lrm>"
										    "</node_state></status></cib>");
	struct cluster_nodes nodes = {0};

	cib_nodes(xmlDocGetRootElement(document), "db", &nodes);
	assert_string_equal(nodes.items[0].failure, "monitor: the server is gone");
	assert_int_equal(nodes.items[0].failed_at, 1766390000);
	cluster_nodes_clear(&nodes);
	xmlFreeDoc(document);
}

TEST(remote_and_guest_nodes_are_no_members)
{
	xmlDoc *document =
	    parsed("<cib><status><node_state remote_node='true' id='far' uname='far' in_ccm='true' node_fenced='0'/><tickets/>"
		   "</status></cib>");
	struct cluster_nodes nodes = {0};

	cib_nodes(xmlDocGetRootElement(document), "db", &nodes);
	assert_int_equal(nodes.count, 0);
	xmlFreeDoc(document);
}

#define META(name, value) "<meta_attributes><nvpair name='" name "' value='" value "'/></meta_attributes>"

static bool managed(const char *config, const char *defaults, const char *clone, const char *primitive, const char *node)
{
	_cleanup_free_ char *text = str_printf(
	    "<configuration><crm_config><cluster_property_set>%s</cluster_property_set></crm_config><nodes><node uname='node1'>"
	    "<instance_attributes>%s</instance_attributes></node></nodes><resources><primitive id='vip'>" META(
		"is-managed", "false") "</primitive>"
				       "<group id='g'><clone id='db-clone'>%s<primitive id='db'>%s</primitive></clone></group></resources>"
				       "<rsc_defaults>%s</rsc_defaults></configuration>",
	    config, node, clone, primitive, defaults);
	xmlDoc *document = parsed(text);
	bool is = cib_managed(xmlDocGetRootElement(document), "db", "node1");

	xmlFreeDoc(document);
	return is;
}

TEST(what_is_said_of_the_innermost_counts_and_defaults_where_nothing_is_said)
{
	assert_true(managed("", "", "", "", ""));
	assert_false(managed("", "", META("is-managed", "false"), "", ""));
	assert_true(managed("", "", META("is-managed", "false"), META("is-managed", "true"), ""));
	assert_false(managed("", META("is-managed", "false"), "", "", ""));
	assert_true(managed("", META("is-managed", "false"), META("is-managed", "true"), "", ""));
	assert_true(managed("", "<meta_attributes><rule/><nvpair name='is-managed' value='false'/></meta_attributes>", "", "", ""));
}

TEST(maintenance_wins_over_is_managed_wherever_it_is_said)
{
	assert_false(managed("", "", META("maintenance", "true"), META("is-managed", "true"), ""));
	assert_false(managed("", META("maintenance", "true"), "", META("is-managed", "true"), ""));
	assert_true(managed("", "", META("maintenance", "true"), META("maintenance", "false"), ""));
	assert_false(managed("", "", "", META("maintenance", "false") META("is-managed", "false"), ""));
	assert_false(managed("<nvpair name='maintenance-mode' value='true'/>", "", "", META("maintenance", "false"), ""));
	assert_false(managed("", "", "", "", "<nvpair name='maintenance' value='on'/>"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_node_whose_pacemaker_was_stopped_in_order_is_clean),
	    cmocka_unit_test(a_node_where_the_resource_was_left_running_is_not_clean),
	    cmocka_unit_test(a_member_without_an_instance_is_idle),
	    cmocka_unit_test(a_member_that_is_banned_and_never_probed_is_idle),
	    cmocka_unit_test(a_node_joins_while_its_pacemaker_is_there_and_not_with_the_others),
	    cmocka_unit_test(what_has_failed_last_is_told_and_a_degraded_result_is_no_failure),
	    cmocka_unit_test(remote_and_guest_nodes_are_no_members),
	    cmocka_unit_test(what_is_said_of_the_innermost_counts_and_defaults_where_nothing_is_said),
	    cmocka_unit_test(maintenance_wins_over_is_managed_wherever_it_is_said),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
