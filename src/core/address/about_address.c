/* ocf:systole:address, as its metadata and its manual page describe it. */
#include "base/str.h"
#include "core/address/address.h"
#include "core/config/metadata.h"

static const struct action_row actions[] = {
    {"start", nullptr, "20s", nullptr, "adds the address to this node, and announces it to the network"},
    {"stop", nullptr, "20s", nullptr, "removes the address"},
    {"monitor", nullptr, "20s", "10s", "checks that the address is here, its interface is up, and no other machine has it"},
    {"validate-all", nullptr, "20s", nullptr, "checks the parameters; with OCF_CHECK_LEVEL=10 also this host"},
    {"meta-data", nullptr, "5s", nullptr, "prints this description"},
};

const struct agent_about about_address = {
    .name = "address",
    .shortdesc = "An IPv4 or IPv6 address that moves, in milliseconds",
    .longdesc =
	"Gives an address to a node and takes it away, without starting other programs. It has IPaddr2's parameters and takes such a "
	"resource's place when its type is changed. Clones (one address on several nodes) and LVS are IPaddr2's: their parameters are "
	"refused. "
	"When another machine has the address as well, the monitor names its hardware address.",
    .params = address_params,
    .param_count = &address_param_count,
    .actions = actions,
    .action_count = countof(actions),
    .example = ".SH EXAMPLE\n.nf\npcs resource create vip ocf:systole:address ip=10.0.0.50 cidr_netmask=24 op monitor interval=5s\n.fi\n"
	       ".SH EXIT STATUS\nAs the OCF Resource Agent API has it; 190 says that another machine has the address, too. "
	       "The reason is in \\fBcrm_mon\\fR(8).\n.SH SEE ALSO\n\\fBpcs\\fR(8), \\fBcrm_mon\\fR(8), \\fBip\\-address\\fR(8)\n",
};
