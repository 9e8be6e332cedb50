#include "proc_diag.h"

#include <linux/inet_diag.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <stdalign.h>
#include <string.h>
#include <sys/socket.h>

#include "proc_child.h"

#define CONNECTED (1 << 1) /* a set of the kernel's states */

static uint64_t connection_sent(struct nlmsghdr *message, unsigned int port)
{
	struct inet_diag_msg *connection = NLMSG_DATA(message);
	struct tcp_info info = {0};
	long left = (long)message->nlmsg_len - (long)NLMSG_LENGTH(sizeof(*connection));

	if (left < 0 || ntohs(connection->id.idiag_dport) != port)
		return 0;
	for (struct rtattr *part = (void *)(connection + 1); RTA_OK(part, left); part = RTA_NEXT(part, left))
		if (part->rta_type == INET_DIAG_INFO)
			memcpy(&info, RTA_DATA(part), RTA_PAYLOAD(part) < sizeof(info) ? RTA_PAYLOAD(part) : sizeof(info));
	return info.tcpi_bytes_acked;
}

static uint64_t family_sent(uint8_t family, unsigned int port)
{
	const struct {
		struct nlmsghdr head;
		struct inet_diag_req_v2 wanted;
	} question = {
	    {.nlmsg_len = sizeof(question), .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP},
	    {.sdiag_family = family, .sdiag_protocol = IPPROTO_TCP, .idiag_ext = 1 << (INET_DIAG_INFO - 1), .idiag_states = CONNECTED},
	};
	_cleanup_close_ int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_SOCK_DIAG);
	alignas(struct nlmsghdr) char answer[16384];
	uint64_t bytes = 0;

	if (fd < 0 || send(fd, &question, sizeof(question), 0) < 0)
		return 0;
	/* Each part of the answer is ready when the call before it returns. */
	for (int64_t left; (left = recv(fd, answer, sizeof(answer), 0)) > 0;)
		for (struct nlmsghdr *message = (void *)answer; NLMSG_OK(message, left); message = NLMSG_NEXT(message, left))
			if (message->nlmsg_type == SOCK_DIAG_BY_FAMILY)
				bytes += connection_sent(message, port);
	return bytes;
}

uint64_t diag_sent(unsigned int port)
{
	return family_sent(AF_INET, port) + family_sent(AF_INET6, port);
}
