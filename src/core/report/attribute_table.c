#include "core/report/attribute_table.h"

#include <string.h>

#include "base/str.h"
#include "base/text.h"

/* clang-format off */
const struct attribute_row attribute_rows[] = {
    [ATTRIBUTE_STATE_WORD] = {"%-state", .meaning = "[The state of the node](../reference/states.md#the-state-of-a-node)", .in_cib = true},
    [ATTRIBUTE_READS] = {"%-reads", .in_cib = true, .meaning =
	"1 if the node [may serve reads](../how-to/load-balancers.md#an-address-for-reads)"},
    [ATTRIBUTE_SLOWED] = {"%-slowed", .in_cib = true, .meaning =
	"Set on the primary while [writes are throttled](../explanation/by-itself.md#write-throttling)"},
    [ATTRIBUTE_HOOK_FAILURE] = {"%-hook", .in_cib = true, .meaning =
	"Set while the node's [on_role_change](../how-to/load-balancers.md#when-it-fails) fails: why"},
    [ATTRIBUTE_PROBLEM] = {"%-problem", .in_cib = true, .meaning =
	"The message of a problem that [has lasted for 50 seconds](../reference/states.md#what-crm_mon-shows)"},
    [ATTRIBUTE_CHANGE] = {"%-change", .in_cib = true, .meaning =
	"The last change of the primary, for three seconds. An alert agent of your own can select it"},
    [ATTRIBUTE_SCORE] = {"master-%", .meaning = "The promotion score, on each node that may be promoted", .in_cib = true},
    [ATTRIBUTE_STATE] = {"systole-%", .meaning = "The state that the node publishes to the other nodes, with the version of its agent"},
    [ATTRIBUTE_STATE_ESCAPED] = {"systole:%", .meaning =
	"The same, of a resource whose name ends like another attribute, such as db-report"},
    [ATTRIBUTE_REPORT] = {"systole-%-report", .meaning = "The node's report in an election"},
    [ATTRIBUTE_SYNCED] = {"systole-%-synced", .meaning =
	"1 once the node has noted the other nodes' promises. It is gone when the node leaves the cluster"},
    [ATTRIBUTE_COPY] = {"systole-%-copy", .meaning = "During provisioning: a node's request for a copy"},
    [ATTRIBUTE_DONOR] = {"systole-%-donor", .meaning = "The donor's answer"},
    [ATTRIBUTE_FILL] = {"systole-%-fill", .in_cib = true},
    [ATTRIBUTE_FIRST] = {"systole-%:first", .meaning =
	"At the first start: the node's address, and 16 bits of an HMAC of the [replication] account, keyed with /etc/corosync/authkey."
	" Without that key, differing passwords are reported only once a server refuses one"},
    [ATTRIBUTE_HANDOVER] = {"systole-%:handover", .meaning =
	"While [a new node asks for them](../how-to/security.md#new-nodes): the CA and the passwords, encrypted with Corosync's key"},
    [ATTRIBUTE_ADDRESSES] = {"systole-%:addresses", .copy = "addresses-said", .stays = true, .is_list = true, .meaning =
	"The addresses from which the node may [log in to the others](../how-to/security.md#accounts)"},
    [ATTRIBUTE_DRILL] = {"systole-%:drill", .meaning = "The request of `systole drill` to the primary"},
    [ATTRIBUTE_RUN_ALONE] = {"systole-%-run-alone", .meaning = "The request of `systole run-alone` to the primary"},
    [ATTRIBUTE_ARCHIVE_NOW] = {"systole-%:archive-now", .meaning =
	"Each change makes the primary archive to a remote at once, and the replicas read it again"},
    [ATTRIBUTE_PROBE] = {"systole-%:probe", .meaning = "For the primary: whether this node reaches it through the virtual IP"},
    [ATTRIBUTE_HEARS] = {"systole-%:hears", .meaning = "Set while Corosync is unstable and this node still receives from the primary"},
    [ATTRIBUTE_HOOK_INTERRUPTED] = {"systole-%:hook-interrupted", .meaning =
	"The epoch of a call for the role primary that the node did not finish in time. The present primary repeats its own"},
    [ATTRIBUTE_HOOK] = {"systole-%:hook", .meaning = "How the node's call of on_role_change stands"},
    [ATTRIBUTE_LINKS] = {"systole-%:links", .meaning = "This node's Corosync links that are down or lose packets"},
    [ATTRIBUTE_DRAINED] = {"systole-%:drained", .meaning =
	"For `systole switchover`: how long its last draining took, and how many connections it aborted"},
    [ATTRIBUTE_TROUBLE] = {"systole-%:trouble", .meaning = "What is wrong", .copy = "trouble", .reset = true},
    [ATTRIBUTE_UNFIT] = {"systole-%:unfit", .meaning = "Why the node cannot be promoted", .copy = "unfit", .reset = true},
    [ATTRIBUTE_NOTE] = {"systole-%:note", .meaning = "What is worth knowing, and no trouble", .copy = "note"},
    [ATTRIBUTE_UNREADY] = {"systole-%:unready", .copy = "unready", .meaning =
	"What the [rehearsal](../explanation/by-itself.md#what-a-failover-needs) found missing"},
    [ATTRIBUTE_STALL] = {"systole-%:stall", .meaning = "The role, the message id, and what is stalled on the node now", .copy = "stall", .reset = true},
    [ATTRIBUTE_WORKERS] = {"systole-%:workers", .meaning = "Which of its processes should run, and does not", .copy = "workers-said"},
    [ATTRIBUTE_WARMTH] = {"systole-%:warmth", .copy = "warmth-said", .meaning =
	"Whether its buffer pool is [cold](../explanation/by-itself.md#warm-replicas)"},
    [ATTRIBUTE_PAGES] = {"systole-%:pages", .copy = "pages-said", .meaning =
	"When the pages of its data files were last checked, what was skipped, and which page is [damaged](../runbooks/nodes-differ.md#a-page-is-damaged)"},
    [ATTRIBUTE_UNREADABLE] = {"systole-%:unreadable", .meaning = "Which node could not read which table, in a comparison that ran on this node"},
    [ATTRIBUTE_COMPARED] = {"systole-%:compared", .meaning = "How far the comparison of rows is, and what it has found"},
    [ATTRIBUTE_COMPARED_BY_HAND] = {"systole-%:compared-by-hand", .meaning = "The same, as `systole compare` or a comparison of accounts and routines has left it"},
    [ATTRIBUTE_COMPARED_READS] = {"systole-%:compared-reads", .meaning =
	"How many rows the comparisons have read of each table, so that the replicas are not warmed with those"},
    [ATTRIBUTE_CHOSEN] = {"systole-%:chosen", .meaning =
	"During `systole switchover NODE`: the primary's epoch and the node, if that is known to [differ](../runbooks/nodes-differ.md)"},
    [ATTRIBUTE_UNTRACKED] = {"systole-%:untracked", .copy = "tracker-said", .meaning =
	"Why it could not reset the connections of an old primary"},
    [ATTRIBUTE_ARCHIVE] = {"systole-%:archive", .copy = "archive-said", .meaning =
	"Whether archiving works, and the time of the newest backup"},
    [ATTRIBUTE_VERIFIED] = {"systole-%:verified", .meaning = "The time of the newest backup that has passed its verification, or 0"},
    [ATTRIBUTE_SINCE] = {"systole-%:since", .meaning = "The epoch and the time of the node's promotion", .copy = "primary-since"},
    [ATTRIBUTE_RECEIVES] = {"systole-%:receives", .copy = "receives", .reset = true, .meaning =
	"When the replica was last seen receiving (100 times the epoch, plus the number of voters), or no"},
    [ATTRIBUTE_REASON] = {"systole-%:reason", .copy = "reason", .reset = true, .meaning =
	"The [message ids](../reference/messages.md) of :trouble and :unfit, separated by a comma"},
    [ATTRIBUTE_FAILURE] = {"systole-%:failure", .meaning = "Why the last start failed", .copy = "failure", .stays = true},
    [ATTRIBUTE_ASIDE] = {"systole-%:aside", .copy = "asides", .reset = true, .stays = true, .meaning =
	"The directories of saved transactions on the node"},
    [ATTRIBUTE_KEPT] = {"systole-%:kept", .copy = "kept-said", .stays = true, .is_list = true, .meaning =
	"The sizes and directories of the node's [kept data](../runbooks/kept-data.md)"},
    [ATTRIBUTE_REBUILDS] = {"systole-%:rebuilds", .copy = "rebuilds-said", .stays = true, .is_list = true, .meaning =
	"The times and causes of the node's rebuilds"},
    [ATTRIBUTE_ROW_ERROR] = {"systole-%:row-error", .copy = "row-error-said", .reset = true, .meaning =
	"The error with which replication has stopped because a row is there already or is missing, without values"},
    [ATTRIBUTE_CERTIFICATE] = {"systole-%:certificate", .copy = "tls-said", .stays = true, .meaning =
	"When the node's certificate expires"},
    [ATTRIBUTE_LOST] = {"systole-%:lost", .copy = "lost-said", .stays = true, .meaning =
	"Which acknowledged writes are [lost, or may be](../runbooks/kept-data.md#acknowledged-writes-are-lost)"},
    [ATTRIBUTE_LOST_WRITES] = {"systole-%-lost-writes", .meaning =
	"A permanent attribute that is true meanwhile, so that the alert goes on when the node is off"},
    [ATTRIBUTE_TOLD] = {"systole-%:told", .meaning =
	"Which troubles have been [told](../how-to/monitoring.md#notifications) or were resolved, whether this node still sees them,"
	" and the last change of the primary that was told"},
};
/* clang-format on */
static_assert(countof(attribute_rows) == ATTRIBUTE_COUNT, "every attribute has a row");

/* A resource db has its reports in systole-db-report. One that is called db-report has its states elsewhere, under a name that no resource can
 * have: in one attribute they would write over each other, and each election would hide the other's nodes. */
static bool name_is_met(const char *resource)
{
	static const char *const suffixes[] = {"-report", "-synced", "-fill", "-copy", "-donor"};
	for (size_t i = 0; i < countof(suffixes); i++)
		if (text_ends(resource + 1, suffixes[i]))
			return true;
	return false;
}

char *attribute_name(const char *resource, enum attribute attribute)
{
	if (attribute == ATTRIBUTE_STATE && *resource && name_is_met(resource))
		attribute = ATTRIBUTE_STATE_ESCAPED;
	const char *name = attribute_rows[attribute].name, *mark = strchr(name, '%');
	return str_printf("%.*s%s%s", (int)(mark - name), name, resource, mark + 1);
}

char *attributes_manual(void)
{
	struct strbuf out = {0};
	strbuf_add(&out, "| Attribute | Content |\n|---|---|\n");
	for (enum attribute i = 0; i < ATTRIBUTE_COUNT; i++) {
		_cleanup_free_ char *name = attribute_name("db", i);
		if (attribute_rows[i].meaning)
			strbuf_addf(&out, "| %s | %s |\n", name, attribute_rows[i].meaning);
	}
	return strbuf_take(&out);
}
