#include "cli/check/check_address.h"

#include "base/str.h"
#include "cli/view/hook.h"
#include "cli/view/virtual_ip.h"
#include "io/net.h"

char *why_not_routed_here(const struct overview *overview, const struct database *database)
{
	if (hook_program(database) || virtual_ip_has_provider(overview, database))
		return nullptr;
	for (size_t nth = 1;; nth++) {
		_cleanup_free_ char *ip = virtual_ip_nth(overview, database, nth);
		struct interface interface;
		if (!ip)
			return nullptr;
		if (net_find_interface(ip, "", &interface) == 0 && !*interface.name && !interface.routed)
			return str_printf(
			    "%s is in none of this node's networks. If clients reach it through a router, something must move "
			    "that route at a failover: see \"Clouds and routed networks\" in the guide",
			    ip);
	}
}
