/* ocf:systole:mysql, as its metadata and its manual page describe it. */
#include "base/str.h"
#include "core/config/config.h"
#include "core/config/metadata.h"

static const struct action_row actions[] = {
    {"start", nullptr, "120s", nullptr, "starts the server as a read-only replica; initialises and provisions an empty data directory"},
    {"stop", nullptr, "120s", nullptr, "shuts the server down, and kills it if that takes too long"},
    {"monitor", "Promoted", "20s", "1s", "checks the primary: role, health, semi-sync replicas"},
    {"monitor", "Promoted", "20s", "10s", "the same; restores the first monitor if Pacemaker has lost it"},
    {"monitor", "Unpromoted", "20s", "2s", "checks a replica: health, replication, replication lag"},
    {"monitor", "Unpromoted", "20s", "11s", "the same; restores the first monitor if Pacemaker has lost it"},
    {"promote", nullptr, "60s", nullptr, "makes the server writable, after everything has been checked again"},
    {"demote", nullptr, "60s", nullptr, "makes the server read-only, and kills the connections of clients that have work in progress"},
    {"notify", nullptr, "60s", nullptr, "runs the election before a promotion, and follows the new primary after it"},
    {"validate-all", nullptr, "20s", nullptr,
     "checks the parameters; with OCF_CHECK_LEVEL=10, or by crm_resource --validate --resource, also this host"},
    {"reload-agent", nullptr, "20s", nullptr, "applies changed parameters without restarting the server"},
    {"meta-data", nullptr, "5s", nullptr, "prints this description"},
};

/* The one recipe. tests/unit/test_metadata checks that README.md and doc/how-to/pcs.md have these three blocks, and tests/cluster/machines
 * types them. NEXT stands between two commands, and MORE within a long one: `pcs resource describe` shows no line breaks. */
/* clang-format off */
#define ON_EACH_NODE(NEXT) \
	"systemctl mask --now mariadb mysql mysqld mariadb.socket mariadb-extra.socket" NEXT \
	"pcs cluster destroy" NEXT \
	"passwd hacluster" NEXT \
	"systemctl enable --now pcsd"
#define CLUSTER(NEXT, MORE) \
	"pcs host auth node1 node2 node3 -u hacluster" NEXT \
	"pcs cluster setup systole node1 node2 node3 totem token=1000 token_coefficient=0" MORE \
	"--start --enable --wait=120" NEXT \
	"pcs property set stonith-enabled=false no-quorum-policy=freeze" MORE \
	"start-failure-is-fatal=false load-threshold=10000% cluster-delay=10s" NEXT \
	"crm_attribute --name transition-delay --update 250ms"
#define DATABASE(NEXT, MORE) \
	"pcs resource create db ocf:systole:mysql additional_parameters='--bind-address=*'" MORE \
	"op stop timeout=120s on-fail=ignore promotable --disabled" NEXT \
	"pcs resource create vip ocf:heartbeat:IPaddr2 ip=10.0.0.50 cidr_netmask=24" MORE \
	"arp_count_refresh=1 meta failure-timeout=60s op monitor interval=5s timeout=20s" NEXT \
	"pcs constraint colocation add vip with Promoted db-clone" NEXT \
	"pcs constraint order promote db-clone then start vip symmetrical=false" NEXT \
	"pcs constraint order demote db-clone then stop vip kind=Optional symmetrical=false" NEXT \
	"pcs resource meta db-clone notify=true interleave=true migration-threshold=25" MORE \
	"failure-timeout=60s target-role=Started"

#define CONTINUED " \\\n    "
#define RECIPE_AS_LINES \
	"# On each of three new machines. This removes any cluster that they have.\n" ON_EACH_NODE("\n") "\n\n" \
	"# On one of them, the cluster.\n" CLUSTER("\n", CONTINUED) "\n\n" \
	"# Then the database, with a free address for its clients.\n" DATABASE("\n", CONTINUED) "\n"
#define RECIPE_AS_TEXT \
	"On each of three new machines (this removes any cluster that they have): " ON_EACH_NODE("; ") ". " \
	"On one of them, the cluster: " CLUSTER("; ", " ") ". " \
	"Then the database, with a free address for its clients: " DATABASE("; ", " ") "."
/* clang-format on */

const struct agent_about about_mysql = {
    .name = "mysql",
    .shortdesc = "MySQL and MariaDB, highly available",
    .longdesc =
	"Runs MySQL 5.7 to 9.x or MariaDB 10.5 to 11.x as a promotable clone: one primary, the others replicas by GTID and lossless "
	"semi-synchronous replication. No acknowledged write is lost when the primary dies: a node is promoted only after enough nodes "
	"have reported what they hold, and only with everything that any of them holds. A node that comes back follows the primary by "
	"itself; an empty or diverged one is provisioned from it. Three nodes are safe without fencing; two need it, or a witness. "
	"crm_mon names harmful settings, and crm_resource --validate --resource db all that a node lacks.",
    .params = param_table,
    .param_count = &param_count,
    .actions = actions,
    .action_count = countof(actions),
    .commands = RECIPE_AS_LINES,
    .commands_as_text = RECIPE_AS_TEXT,
    .example =
	".PP\nThe guide's page \\(lqWith pcs only\\(rq has the reason for each setting. \\fBsystole setup\\fR does the same.\n"
	".SH EXIT STATUS\nAs the "
	"OCF Resource Agent API has it; 190 and 191 say that the server runs as a replica or as the primary, but degraded. The reason is "
	"in \\fBcrm_mon\\fR(8).\n.SH SEE ALSO\n\\fBsystole\\fR(8), \\fBpcs\\fR(8), \\fBcrm_mon\\fR(8), \\fBcrm_resource\\fR(8)\n",
};
