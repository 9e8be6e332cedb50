/* Of a CIB's configuration, as pcs and crm_resource leave it: how many nodes are to have an instance. */
#include <libxml/parser.h>
#include <stdio.h>

#include "../../src/io/cluster/cluster_instances.h"
#include "base/str.h"
#include "unit.h"

static bool notified;

static uint64_t wanted(const char *meta, const char *more_nodes, const char *constraints)
{
	_cleanup_free_ char *text = str_printf("<configuration><crm_config/><nodes><node id='1' uname='node1'/><node id='2' "
					       "uname='node2'/><node id='3' uname='node3' type='member'/>"
					       "%s</nodes><resources><primitive id='vip'/><clone id='db-clone'><primitive "
					       "id='db'/><meta_attributes id='m'>%s</meta_attributes>"
					       "</clone></resources><constraints>%s</constraints></configuration>",
					       more_nodes, meta, constraints);
	xmlDoc *document = xmlReadMemory(text, (int)strlen(text), nullptr, nullptr, 0);
	assert_non_null(document);
	uint64_t number = instances_wanted(xmlDocGetRootElement(document), "db", &notified);
	xmlFreeDoc(document);
	return number;
}

#define BAN(of, node, more) "<rsc_location id='x-" node "' rsc='" of "' node='" node "' score='-INFINITY' " more "/>"

TEST(all_nodes_are_to_have_one)
{
	assert_int_equal(wanted("", "", ""), 3);
}

TEST(a_node_that_the_resource_is_banned_from_is_not_counted)
{
	assert_int_equal(wanted("", "", BAN("db-clone", "node3", "role='Started'")), 2);
	assert_int_equal(wanted("", "", BAN("db", "node3", "")), 2);
	assert_int_equal(wanted("", "", BAN("db-clone", "node3", "") BAN("db", "node3", "")), 2);
}

TEST(a_ban_from_one_role_or_of_another_resource_counts_for_nothing)
{
	assert_int_equal(wanted("", "", BAN("db-clone", "node3", "role='Promoted'")), 3);
	assert_int_equal(wanted("", "", BAN("vip", "node3", "")), 3);
	assert_int_equal(wanted("", "", "<rsc_location id='x' rsc='db-clone' node='node3' score='-5'/>"), 3);
}

TEST(a_node_with_pacemaker_remote_is_not_counted)
{
	assert_int_equal(wanted("", "<node id='remote1' uname='remote1' type='remote'/>", ""), 3);
}

TEST(what_clone_max_says_holds)
{
	assert_int_equal(wanted("<nvpair id='a' name='clone-max' value='4'/>", "", ""), 4);
	assert_int_equal(wanted("<nvpair id='a' name='clone-max' value='1'/>", "", BAN("db-clone", "node3", "")), 1);
	assert_int_equal(wanted("<nvpair id='a' name='notify' value='true'/>", "", ""), 3);
}

TEST(that_one_is_left_only_an_administrator_says)
{
	assert_int_equal(wanted("", "", BAN("db-clone", "node3", "") BAN("db-clone", "node2", "")), 0);
}

#define NOTIFY(value) "<nvpair id='n' name='notify' value='" value "'/>"

/* The primitive's own meta attribute reaches its actions, and nobody is notified for it. */
TEST(only_the_clone_is_notified)
{
	wanted(NOTIFY("true"), "", "");
	assert_true(notified);
	wanted(NOTIFY("false"), "", "");
	assert_false(notified);
	wanted("</meta_attributes><meta_attributes id='o'>", "", "");
	assert_false(notified);
	wanted("", "</nodes><rsc_defaults><meta_attributes id='d'>" NOTIFY("yes") "</meta_attributes></rsc_defaults><nodes>", "");
	assert_true(notified);
}

/* What is said of the addresses in such a configuration. */
static char *asked(char *(*about)(xmlNode *configuration, const char *resource), const char *primitives, const char *constraints)
{
	_cleanup_free_ char *text = str_printf("<configuration><resources>%s<clone id='db-clone'><primitive id='db'/></clone></resources>"
					       "<constraints>%s</constraints></configuration>",
					       primitives, constraints);
	xmlDoc *document = xmlReadMemory(text, (int)strlen(text), nullptr, nullptr, 0);
	assert_non_null(document);
	char *answer = about(xmlDocGetRootElement(document), "db");
	xmlFreeDoc(document);
	return answer;
}

#define VIP "<primitive id='vip' type='IPaddr2'/>"
#define WITH(rsc, with) "<rsc_colocation id='" rsc "-" with "' rsc='" rsc "' with-rsc='" with "'"

TEST(an_address_that_may_be_with_a_replica_is_found)
{
	static const struct {
		const char *primitives, *constraints, *found;
	} rows[] = {
	    {VIP, "", "vip"},
	    {VIP, WITH("vip", "db-clone") "/>", "vip"},
	    {"<primitive id='a' provider='systole' type='address'/>", "", "a"},
	    {"<primitive id='web' type='apache'/>", "", nullptr},
	    {VIP, WITH("vip", "db-clone") " with-rsc-role='Promoted'/>", nullptr},
	    {VIP, WITH("proxy", "db-clone") " with-rsc-role='Master'/>", nullptr},
	    {VIP, WITH("vip", "web") "/>", nullptr},
	    {VIP, WITH("web", "vip") "/>", nullptr},
	    {VIP, "<rsc_location id='l' rsc='vip'><rule id='r'/></rsc_location>", nullptr},
	    {VIP, "<rsc_colocation id='s'><resource_set id='t'><resource_ref id='db-clone'/></resource_set></rsc_colocation>", nullptr},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_free_ char *found = asked(address_loose, rows[i].primitives, rows[i].constraints);
		if (!str_equal(found, rows[i].found) && (found || rows[i].found))
			fail_msg("%s %s: %s", rows[i].primitives, rows[i].constraints, found ? found : "none");
	}
}

#define IP(id, ip) "<primitive id='" id "' type='IPaddr2'><instance_attributes id='" id "-i'><nvpair id='" id "-n' name='ip' value='" ip "'/>" \
		   "<nvpair id='" id "-m' name='cidr_netmask' value='24'/></instance_attributes></primitive>"

TEST(the_addresses_that_go_with_the_primary_are_found)
{
	static const struct {
		const char *primitives, *constraints, *found;
	} rows[] = {
	    {IP("vip", "10.0.0.50"), WITH("vip", "db-clone") " with-rsc-role='Promoted' score='INFINITY'/>", "10.0.0.50"},
	    {IP("vip", "10.0.0.50") IP("six", "fd00::5"),
	     WITH("vip", "db-clone") " with-rsc-role='Master'/>" WITH("six", "db") " with-rsc-role='Promoted'/>", "10.0.0.50 fd00::5"},
	    {"<group id='g'>" IP("vip", "10.0.0.50") "<primitive id='web'/></group>", WITH("g", "db-clone") " with-rsc-role='Promoted'/>",
	     "10.0.0.50"},
	    {IP("reads", "10.0.0.51"), WITH("reads", "db-clone") " with-rsc-role='Promoted' score='-100'/>", ""},
	    {IP("vip", "10.0.0.50"), WITH("vip", "db-clone") "/>", ""},
	    {IP("vip", "10.0.0.50"), "", ""},
	    {VIP, WITH("vip", "db-clone") " with-rsc-role='Promoted'/>", ""},
	    {"", "", ""},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_free_ char *found = asked(addresses_led, rows[i].primitives, rows[i].constraints);
		if (!str_equal(found, rows[i].found))
			fail_msg("%s %s: %s", rows[i].primitives, rows[i].constraints, found ? found : "none");
	}
}

#define AGENT(id, type, pairs) \
	"<primitive id='" id "' class='ocf' type='" type "'><instance_attributes id='" id "-i'>" pairs "</instance_attributes></primitive>"
#define PAIR(name, value) "<nvpair name='" name "' value='" value "'/>"
#define GROUP(members) "<group id='vip'>" members "</group>"

TEST(the_addresses_and_interfaces_of_providers_agents_are_found)
{
	static const struct {
		const char *primitives, *led, *places;
	} rows[] = {
	    {AGENT("vip", "aws-vpc-move-ip", PAIR("ip", "10.9.0.1")), "10.9.0.1", "vip 10.9.0.1 eth0\n"},
	    {AGENT("vip", "aws-vpc-move-ip", PAIR("address", "10.9.0.2") PAIR("ip", "10.9.0.1")), "10.9.0.1", "vip 10.9.0.1 eth0\n"},
	    {AGENT("vip", "aliyun-vpc-move-ip", PAIR("address", "10.9.0.1") PAIR("interface", "ens5")), "10.9.0.1", "vip 10.9.0.1 ens5\n"},
	    {AGENT("vip", "gcp-vpc-move-route", "<rule/>" PAIR("ip", "10.9.0.1") PAIR("interface", "ens4")), "10.9.0.1", "vip 10.9.0.1 *\n"},
	    {AGENT("vip", "ocivip", PAIR("secondary_private_ip", "10.9.0.1")), "10.9.0.1", "vip 10.9.0.1\n"},
	    {AGENT("vip", "gcp-vpc-move-vip", PAIR("alias_ip", "10.9.0.1/32")), "10.9.0.1", "vip\n"},
	    {GROUP(AGENT("a", "awsvip", PAIR("secondary_private_ip", "10.9.0.1")) IP("b", "10.9.0.1")), "10.9.0.1", "b 10.9.0.1\na\n"},
	    {GROUP(AGENT("a", "azure-lb", PAIR("port", "61000")) IP("b", "10.9.0.1")), "10.9.0.1", "b 10.9.0.1\na\n"},
	    {AGENT("vip", "awseip", PAIR("elastic_ip", "192.0.2.1")), "", "vip\n"},
	    {AGENT("vip", "aws-vpc-route53", PAIR("ip", "local")), "", "vip\n"},
	    {AGENT("vip", "portblock", PAIR("ip", "10.9.0.1")), "", ""},
	    {AGENT("vip", "aws", PAIR("ip", "10.9.0.1")), "", ""},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		const char *constraint = WITH("vip", "db-clone") " with-rsc-role='Promoted'/>";
		_cleanup_free_ char *led = asked(addresses_led, rows[i].primitives, constraint),
				    *places = asked(address_places, rows[i].primitives, constraint);
		assert_string_equal(led, rows[i].led);
		assert_string_equal(places, rows[i].places);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(all_nodes_are_to_have_one),
	    cmocka_unit_test(a_node_that_the_resource_is_banned_from_is_not_counted),
	    cmocka_unit_test(a_ban_from_one_role_or_of_another_resource_counts_for_nothing),
	    cmocka_unit_test(a_node_with_pacemaker_remote_is_not_counted),
	    cmocka_unit_test(what_clone_max_says_holds),
	    cmocka_unit_test(that_one_is_left_only_an_administrator_says),
	    cmocka_unit_test(only_the_clone_is_notified),
	    cmocka_unit_test(an_address_that_may_be_with_a_replica_is_found),
	    cmocka_unit_test(the_addresses_that_go_with_the_primary_are_found),
	    cmocka_unit_test(the_addresses_and_interfaces_of_providers_agents_are_found),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
