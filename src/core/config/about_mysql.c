/* ocf:systole:mysql, as its metadata and its manual page describe it. */
#include "base/str.h"
#include "core/config/config.h"
#include "core/config/metadata.h"

static const struct action_row actions[] = {
    {"start", NULL, "120s", NULL, "starts the server as a read-only replica; initialises and provisions an empty data directory"},
    {"stop", NULL, "120s", NULL, "shuts the server down, and kills it if that takes too long"},
    {"monitor", "Promoted", "20s", "1s", "checks the primary: role, health, semi-sync replicas"},
    {"monitor", "Promoted", "20s", "10s", "the same; restores the first monitor if Pacemaker has lost it"},
    {"monitor", "Unpromoted", "20s", "2s", "checks a replica: health, replication, replication lag"},
    {"monitor", "Unpromoted", "20s", "11s", "the same; restores the first monitor if Pacemaker has lost it"},
    {"promote", NULL, "60s", NULL, "makes the server writable, after everything has been checked again"},
    {"demote", NULL, "60s", NULL, "makes the server read-only, and kills the connections of clients that have work in progress"},
    {"notify", NULL, "60s", NULL, "runs the election before a promotion, and follows the new primary after it"},
    {"validate-all", NULL, "20s", NULL,
     "checks the parameters; with OCF_CHECK_LEVEL=10, or by crm_resource --validate --resource, also this host"},
    {"reload-agent", NULL, "20s", NULL, "applies changed parameters without restarting the server"},
    {"meta-data", NULL, "5s", NULL, "prints this description"},
};

/* The manual page shows these. tests/unit/test_metadata checks that doc/how-to/pcs.md has each of them, and a cluster test runs that page. */
#define COMMANDS                                                                                           \
	"pcs host auth node1 node2 node3 -u hacluster\n"                                                   \
	"pcs cluster setup systole node1 node2 node3 totem token=1000 token_coefficient=0 \\\n"            \
	"    --start --enable --wait=120\n"                                                                \
	"pcs property set stonith-enabled=false no-quorum-policy=freeze start-failure-is-fatal=false\n"    \
	"pcs property set load-threshold=10000% cluster-delay=10s\n"                                       \
	"crm_attribute --name transition-delay --update 250ms\n"                                           \
	"pcs resource defaults update resource-stickiness=1\n"                                             \
	"pcs cluster cib db.cib\n"                                                                         \
	"pcs -f db.cib resource create db ocf:systole:mysql additional_parameters='--bind-address=*' \\\n" \
	"    sandbox=true manage_events=true prefer_row_format=true \\\n"                                  \
	"    op stop timeout=120s on-fail=ignore promotable\n"                                             \
	"pcs -f db.cib resource meta db-clone notify=true interleave=true \\\n"                            \
	"    migration-threshold=25 failure-timeout=60s\n"                                                 \
	"pcs -f db.cib resource create vip ocf:heartbeat:IPaddr2 ip=10.0.0.50 cidr_netmask=24 \\\n"        \
	"    arp_count_refresh=1 meta failure-timeout=60s op monitor interval=5s timeout=20s\n"            \
	"pcs -f db.cib constraint colocation add vip with Promoted db-clone\n"                             \
	"pcs -f db.cib constraint order promote db-clone then start vip symmetrical=false\n"               \
	"pcs -f db.cib constraint order demote db-clone then stop vip kind=Optional symmetrical=false\n"   \
	"pcs cluster cib-push db.cib --config\n"

const struct agent_about about_mysql = {
    .name = "mysql",
    .shortdesc = "MySQL and MariaDB, highly available",
    .longdesc =
	"Runs MySQL 5.7 to 9.x or MariaDB 10.5 to 11.x as a promotable clone: one primary, the others replicas by GTID and lossless "
	"semi-synchronous replication. No acknowledged write is lost when the primary dies: a node is promoted only after enough nodes "
	"have reported what they hold, and only with everything that any of them holds. A node that comes back follows the primary by "
	"itself; an empty or diverged one is provisioned from it. "
	"Before you create it, on each node: mask the server's own systemd units (systemctl mask --now mariadb mysql mysqld mariadb.socket "
	"mariadb-extra.socket), and enter two passwords in /etc/systole/credentials, the same on all nodes. Then: pcs resource create db "
	"ocf:systole:mysql additional_parameters='--bind-address=*' promotable --disabled; "
	"pcs resource meta db-clone notify=true failure-timeout=60s target-role=Started. "
	"The parameter opens the server to the network, which replication needs. Keep the default operations. Three nodes are safe with "
	"stonith-enabled=false; two need fencing or a witness. crm_resource --validate --resource db names all that a node lacks. "
	"The manual page ocf_systole_mysql(7) has a whole cluster with a virtual IP.",
    .params = param_table,
    .param_count = &param_count,
    .actions = actions,
    .action_count = ARRAY_LENGTH(actions),
    .commands = COMMANDS,
    .example =
	".PP\nThis makes three machines without fencing a cluster, with unencrypted replication. The guide's page \\(lqWith pcs only\\(rq "
	"has the steps on each node before it, and a reason for each command. \\fBsystole setup\\fR does all of it, with TLS.\n"
	".SH EXIT STATUS\nAs the "
	"OCF Resource Agent API has it; 190 and 191 say that the server runs as a replica or as the primary, but degraded. The reason is "
	"in \\fBcrm_mon\\fR(8).\n.SH SEE ALSO\n\\fBsystole\\fR(8), \\fBpcs\\fR(8), \\fBcrm_mon\\fR(8), \\fBcrm_resource\\fR(8)\n",
};
