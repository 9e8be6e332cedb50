/* net_queue.h - has the kernel queue what one user sends to a TCP port, until a listener releases it. Without a listener the kernel drops
 * those packets. It never reads what they carry.
 *
 * The rules are in an nftables table that belongs to a netlink socket, its *owner*. No other socket can change that table, `nft flush
 * ruleset` leaves it alone, and it ends when the owner is closed. That needs Linux 5.12. */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "base/error.h"

struct queue_rules {
	const char *table;
	uid_t user;
	gid_t group;
	uint16_t port; /* at the other end */
	uint16_t queue;
};

/* Replaces the table's rules in one step. They queue each SYN, and each segment with data, of IPv4 and IPv6.
 * They spare the user's guests (kernel_become_guest), so that a probe of the source does not depend on the queue. */
[[nodiscard]] int net_queue_rules_set(int owner, const struct queue_rules *rules, struct error *err);
/* Removes the table, if it is there. */
[[nodiscard]] int net_queue_rules_remove(int owner, const char *table, struct error *err);

/* A queue's listener. Its packets are numbered in the order of their arrival. */
struct net_queue {
	int fd;
	uint16_t number;
	bool has_packets; /* some were taken, and are not released yet */
	bool has_syn;	  /* one of them may begin a connection */
	uint32_t last_id;
};

/* Becomes the listener of a queue. Fails while it has another one. The caller closes ret->fd, which drops what is queued. */
[[nodiscard]] int net_queue_open(uint16_t number, struct net_queue *ret, struct error *err);
/* Takes note of the packets that have arrived, without waiting. They stay in the kernel. */
[[nodiscard]] int net_queue_take(struct net_queue *queue, struct error *err);
/* Lets all packets go that were taken. */
[[nodiscard]] int net_queue_release(struct net_queue *queue, struct error *err);
