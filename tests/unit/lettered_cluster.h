/* lettered_cluster.h - makes the overview of a cluster from a letter for each node. */
#pragma once

#include "cli/query/gather.h"
#include "cli/view/judge.h"
#include "core/facts/verdict.h"
#include "monitors.h"
#include "unit.h"

#define NOW 1800000000
#define START "<lrm><lrm_resources><lrm_resource id='db'><lrm_rsc_op operation='start' rc-code='0' last-rc-change='1799999913'/>"

static struct overview overview;
static struct database *database;
static struct node_view *nodes;

static void record_set(const char *mode)
{
	_cleanup_free_ char *text = str_printf("5.1:%s:%zu:n1", mode, database->count);
	assert_true(record_parse(text, &database->record));
	for (size_t i = 0; i < database->count; i++) {
		_cleanup_free_ char *name = str_printf("%s%s", nodes[i].witness ? "witness:" : "", nodes[i].name);
		assert_true(record_name(&database->record, name));
	}
	for (size_t i = 0; i < database->count; i++)
		nodes[i].published.record = database->record;
}

static void cib_read(const char *kinds)
{
	_cleanup_strbuf_ struct strbuf xml = {0};
	strbuf_add(&xml, "<cib have-quorum='1'><configuration><nodes>");
	for (size_t id = 1; id <= strlen(kinds); id++)
		strbuf_addf(&xml, "<node id='%zu' uname='n%zu'/>", id, id);
	strbuf_add(&xml, "</nodes><resources><primitive id='fence' class='stonith'/><primitive id='vip' class='ocf' provider='heartbeat' "
			 "type='IPaddr2'/><primitive id='db' class='ocf' provider='systole' type='mysql'>" MONITOR_OPERATIONS
			 "</primitive></resources><constraints>");
	if (*kinds == 'V')
		strbuf_add(&xml, "<rsc_colocation rsc='vip' with-rsc='db' with-rsc-role='Promoted'/>");
	strbuf_add(&xml, "</constraints></configuration><status>");
	for (size_t i = 0; kinds[i]; i++)
		strbuf_addf(&xml,
			    "<node_state uname='n%zu' in_ccm='1' crmd='%d' join='%s'>" START
			    "</lrm_resource></lrm_resources></lrm></node_state>",
			    i + 1, kinds[i] != '-', strchr("-j", kinds[i]) ? "down" : "member");
	strbuf_add(&xml, "</status></cib>");
	overview_clear(&overview);
	assert_int_equal(overview_read(xml.text, &overview, nullptr), 0);
	database = overview.databases;
	nodes = database->nodes;
}

static void word_set(struct node_view *node, const char *word)
{
	str_set(&node->word, word);
	node->state = node_state_parse(word);
}

static void reports(struct node_view *node, const char *state, enum reason reason, const char *trouble)
{
	word_set(node, state);
	str_set(&node->trouble, trouble);
	node->trouble_id = reason;
}

static void node_make(struct node_view *node, char kind)
{
	node->stopped = kind == 'd';
	node->witness = kind == 'W';
	if (strchr("-jd", kind))
		return;
	node->published = (struct peer_facts){.name = str_dup(node->name), .role = ROLE_REPLICA, .promised = 5};
	node->receives = tri_of(strchr("RS", kind) != nullptr);
	if (strchr("PAV", kind)) {
		node->published.role = ROLE_PRIMARY;
		node->published.epoch = 5;
	}
	if (kind == 'W')
		node->published.role = ROLE_WITNESS;
	word_set(node, kind == 'S' ? STATE_SECOND : node_role(node));
	if (kind == 'A')
		reports(node, STATE_ALONE, REASON_NO_REPLICA_ACKNOWLEDGES, "running without replicas");
	if (kind == 'b')
		reports(node, "broken: replication stopped", REASON_REPLICATION_STOPPED, "error 1590");
}

/* Makes a cluster with a node for each letter. P is the primary, A one that runs without replicas, V one whose virtual IP has not started,
 * R a replica, S one of the other site, and W a witness. b is a broken replica, d has its server down, j is joining, and - is offline. */
static void cluster_make(const char *kinds)
{
	cib_read(kinds);
	database->durability = DURABILITY_ADAPTIVE;
	for (size_t i = 0; kinds[i]; i++)
		node_make(&nodes[i], kinds[i]);
	if (strchr(kinds, 'S'))
		database->site.address = str_dup("10.0.1.50");
	record_set(*kinds == 'A' ? "alone" : "majority");
}
