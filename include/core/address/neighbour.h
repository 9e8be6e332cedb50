/* neighbour.h - ARP, as RFC 826 and RFC 5227 have it, and the neighbour messages of ICMPv6 (RFC 4861). */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/address/address.h"

struct message neighbour_say(enum saying saying, const struct net_link *link, const struct ip *ip);
/* True: somebody says that the address is at this hardware address. */
bool neighbour_claims(const uint8_t *bytes, size_t length, const struct ip *ip, struct hardware *ret);
