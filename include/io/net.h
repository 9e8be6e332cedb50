/* net.h - the one door to the kernel's network: links, addresses, routes, and what is said to the neighbours. It never chooses where an address
 * belongs. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "base/str.h"
#include "core/address/address.h"

/* From now on this process sees and changes the network of this namespace of `ip netns`. */
[[nodiscard]] int net_enter(const char *name, struct error *err);

/* By its name, or by its index when name is NULL. *ret with index 0: there is none. */
[[nodiscard]] int net_link(const char *name, unsigned int index, struct net_link *ret, struct error *err);
/* An interface of this machine has this hardware address. */
bool net_is_ours(const struct hardware *hardware);
[[nodiscard]] int net_link_raise(const struct net_link *link, struct error *err);
/* All of the address's family; the caller frees the items. */
[[nodiscard]] int net_addresses(const struct ip *family, struct net_addresses *ret, struct error *err);
/* Appends the addresses of this machine, each followed by a blank, without IPv6's link-local ones. */
void net_own_addresses_add(struct strbuf *list);
/* Those of the main table that lead to a network without a gateway; the caller frees the items. */
[[nodiscard]] int net_routes(const struct ip *family, struct net_routes *ret, struct error *err);

struct net_give {
	struct ip ip, broadcast; /* broadcast.length 0: none */
	const char *label;	 /* NULL: none */
	bool no_route;
	uint32_t preferred_s; /* UINT32_MAX: for ever */
};
/* It is there already, or gone already: fine. */
[[nodiscard]] int net_address_give(struct place place, const struct net_give *give, struct error *err);
[[nodiscard]] int net_address_take(struct place place, const struct ip *ip, struct error *err);
/* Destructive: takes these addresses, which have spaces between them, off the interfaces that have them. Returns how many there were. */
unsigned int net_drop_addresses(const char *addresses);
struct interface {
	char name[16]; /* "": there is none */
	bool up, carrier;
	bool holds;  /* it has the address now */
	bool routed; /* there is none, but a route without a gateway may lead to the address */
};
/* Finds the interface for an address: the one that has it, else the one named `nic` unless that is "", else one in its subnet. */
int net_find_interface(const char *address, const char *nic, struct interface *ret);

/* Tells the link's neighbours that the address is here. *fd: the socket, or -1 to have one opened. It is the caller's to close, because
 * whoever closes the last copy of one for ARP waits some ten milliseconds for the kernel. */
[[nodiscard]] int net_announce(const struct net_link *link, const struct ip *ip, int *fd, struct error *err);
/* Does the same by the interface's name, if that has neighbours. The address need not be there yet. */
void net_announce_on(const char *interface, const struct ip *ip, int *fd);
/* Asks the link's neighbours `times` for the address, and each time waits for an answer. True: another machine has it. One that is this machine's
 * own, on another interface, is no answer. */
bool net_seek_other(const struct net_link *link, const struct ip *ip, unsigned int times, uint64_t wait_ms, struct hardware *ret);

struct sock_filter;
/* Adds or replaces a tc filter for what a link sends. `handle` is not 0. The link gets the qdisc clsact, and keeps it: others may use it. */
[[nodiscard]] int net_egress_set(unsigned int link, uint32_t handle, const struct sock_filter *code, size_t count, struct error *err);
/* Removes that filter, if it is there. */
[[nodiscard]] int net_egress_remove(unsigned int link, uint32_t handle, struct error *err);
/* Drops ARP and ICMPv6 from these addresses, in place of those of the last call with this handle. "" ends it. */
[[nodiscard]] int net_silence(const char *addresses, uint32_t handle, struct error *err);
/* Tells whether the kernel has what net_silence() needs. It tries that in an empty network namespace. */
bool net_can_silence(void);
/* Tells whether the kernel says that nftables has no such table in the family inet. */
bool net_table_is_missing(const char *name);
