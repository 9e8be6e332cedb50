#include "cli/setup/local_node.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "core/facts/facts.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "run/system/corosync.h"

#define ANSWER_MS 5000

bool corosync_is_alone(const char *corosync)
{
	const char *first = strstr(corosync, "\tring0_addr:");
	return first && !strstr(first + 1, "\tring0_addr:") && strstr(first, "127.0.0.1");
}

/* Asks Pacemaker whether that node is the local one, and keeps its first answer. The cluster of Debian's package is not asked, because it calls
 * every machine node1. */
static enum tri pacemaker_says(const char *node)
{
	static char *local;
	static struct cluster_nodes nodes;
	if (!local) {
		_cleanup_free_ char *corosync = NULL;
		struct error ignored;
		uint64_t id, deadline_ms = clock_now_ms() + ANSWER_MS;
		if (file_read(COROSYNC_CONF, 1 << 20, &corosync, &ignored) || !corosync || corosync_is_alone(corosync))
			return TRI_UNKNOWN;
		if (cluster_node_local(&local, &id, deadline_ms, &ignored) == 0)
			(void)cluster_nodes_query(NULL, &nodes, deadline_ms, &ignored);
		cluster_close();
	}
	if (local && strcasecmp(node, local) == 0)
		return TRI_YES;
	for (size_t i = 0; i < nodes.count; i++)
		if (strcasecmp(node, nodes.items[i].name) == 0)
			return TRI_NO;
	return TRI_UNKNOWN;
}

/* Compares an address with an interface's. The loopback interface has all of 127/8, where Debian puts the host name. */
static bool interface_has(const struct sockaddr *own, const struct sockaddr *address)
{
	if (!own || own->sa_family != address->sa_family)
		return false;
	if (address->sa_family == AF_INET6) {
		const struct sockaddr_in6 *one = (const void *)own, *other = (const void *)address;
		return memcmp(&one->sin6_addr, &other->sin6_addr, sizeof(one->sin6_addr)) == 0;
	}
	const struct sockaddr_in *one = (const void *)own, *other = (const void *)address;
	return one->sin_addr.s_addr == other->sin_addr.s_addr || ntohl(other->sin_addr.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

static enum tri resolves_here(const char *name)
{
	struct addrinfo *found = NULL;
	struct ifaddrs *interfaces = NULL;
	enum tri here = TRI_UNKNOWN;
	if (getaddrinfo(name, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &found))
		return here;
	if (getifaddrs(&interfaces) == 0) {
		here = TRI_NO;
		for (const struct addrinfo *one = found; one; one = one->ai_next)
			for (const struct ifaddrs *own = interfaces; own; own = own->ifa_next)
				here = interface_has(own->ifa_addr, one->ai_addr) ? TRI_YES : here;
		freeifaddrs(interfaces);
	}
	freeaddrinfo(found);
	return here;
}

static bool is_short_for(const char *name, const char *qualified)
{
	return strncasecmp(name, qualified, strlen(name)) == 0 && qualified[strlen(name)] == '.';
}

/* The address counts before the short name, because db1.other-site is not the host db1. */
bool node_is_here(const char *node)
{
	char host[256] = "";
	(void)gethostname(host, sizeof(host) - 1);
	enum tri here = pacemaker_says(node);
	if (here == TRI_UNKNOWN)
		here = strcasecmp(node, host) == 0 ? TRI_YES : resolves_here(node);
	return here == TRI_UNKNOWN ? is_short_for(node, host) || is_short_for(host, node) : here == TRI_YES;
}
