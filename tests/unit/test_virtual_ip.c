/* Where `systole` says that the virtual IP is, when the CIB has actions of it on two nodes. */
#include "cli/view/outage.h"
#include "cli/view/overview.h"
#include "cli/view/virtual_ip.h"
#include "monitors.h"
#include "unit.h"

#define ACTION(operation, interval, call, code)                                                                                            \
	"<lrm_rsc_op id='" operation interval "' operation='" operation "' interval='" interval "' call-id='" call "' rc-code='" code "'/" \
																      ">"
#define STARTED ACTION("start", "0", "5", "0") ACTION("monitor", "5000", "6", "0")
#define STOPPED ACTION("stop", "0", "7", "0")
#define FOUND_BY_PROBE ACTION("monitor", "0", "2", "0")

/* Returns a cluster of three whose primary is n2, with these actions of the virtual IP on the nodes. */
static struct overview cluster_of(const char *first, const char *primary, const char *third)
{
	const char *const actions[] = {first, primary, third};
	_cleanup_strbuf_ struct strbuf cib = {0};
	struct overview overview;
	strbuf_add(&cib, "<cib have-quorum='1'><configuration><crm_config/><nodes><node uname='n1'/><node uname='n2'/><node uname='n3'/>"
			 "</nodes><resources><primitive id='vip' class='ocf' provider='heartbeat' type='IPaddr2'><instance_attributes>"
			 "<nvpair name='ip' value='10.0.0.50'/></instance_attributes></primitive><clone id='db-clone'><primitive id='db' "
			 "class='ocf' provider='systole' type='mysql'>" MONITOR_OPERATIONS
			 "</primitive></clone></resources><constraints><rsc_colocation rsc='vip' "
			 "with-rsc='db-clone' with-rsc-role='Promoted' score='INFINITY'/></constraints></configuration><status>");
	for (size_t i = 0; i < countof(actions); i++)
		strbuf_addf(&cib,
			    "<node_state uname='n%zu' in_ccm='true' crmd='online' join='member'><lrm><lrm_resources>"
			    "<lrm_resource id='vip'>%s</lrm_resource></lrm_resources></lrm></node_state>",
			    i + 1, actions[i]);
	strbuf_add(&cib, "</status></cib>");
	assert_int_equal(overview_read(cib.text, &overview, nullptr), 0);
	overview.databases->nodes[1].published.role = ROLE_PRIMARY;
	return overview;
}

/* Checks the end of the line about the virtual IP, and why clients cannot write; "": they can. */
static void assert_shown(struct overview overview, const char *place, const char *outage)
{
	_cleanup_free_ char *line = virtual_ip_text(&overview, overview.databases), *why = why_not_serving(&overview, overview.databases),
			    *wanted = str_printf("The virtual IP 10.0.0.50 is %s.\n", place);
	overview_clear(&overview);
	assert_string_equal(why ? why : "", outage);
	assert_string_equal(line, wanted);
}

TEST(what_a_former_primary_ran_before_its_boot_is_no_outage)
{
	assert_shown(cluster_of(STARTED, STARTED, ""), "on n2", "");
	assert_shown(cluster_of("", STARTED, STARTED), "on n2", "");
}

TEST(an_address_that_a_probe_has_found_on_a_second_node_is_an_outage)
{
	assert_shown(cluster_of("", STARTED, FOUND_BY_PROBE), "on both n2 and n3",
		     "the resource vip also runs on n3, which may get their connections");
	assert_shown(cluster_of(FOUND_BY_PROBE, FOUND_BY_PROBE, ""), "on both n2 and n1",
		     "the resource vip also runs on n1, which may get their connections");
}

TEST(an_address_that_has_not_reached_the_primary_is_an_outage)
{
	assert_shown(cluster_of(STARTED, STOPPED, ""), "on n1", "the resource vip has not started yet");
	assert_shown(cluster_of(STOPPED, FOUND_BY_PROBE, ""), "on n2", "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(what_a_former_primary_ran_before_its_boot_is_no_outage),
	    cmocka_unit_test(an_address_that_a_probe_has_found_on_a_second_node_is_an_outage),
	    cmocka_unit_test(an_address_that_has_not_reached_the_primary_is_an_outage),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
