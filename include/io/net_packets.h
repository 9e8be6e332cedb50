/* net_packets.h - raw TCP packets, datagrams and address events. No call blocks unless told to. Opening returns -1 on failure, with errno. */
#pragma once

#include "core/clients/packet.h"

/* Opens a socket that is readable whenever an address is added or removed. */
int net_address_events_open(void);
/* Discards all that a socket has received. */
void net_discard(int fd);

/* Opens a socket for copies of the SYNs to a local address and port that have passed the firewall. */
int net_syns_open(const struct ip *ip, uint16_t port);
/* Opens one for those that arrive on an interface, before the firewall, to an address that need not be local. */
int net_link_syns_open(const char *interface, const struct ip *ip, uint16_t port);
/* Reads the next packet of either socket, for which it may wait 12 ms. Returns false if there is none, or if it is no SYN to this address. */
bool net_syn_read(int fd, const struct ip *ip, bool waits, struct connection *ret);

/* Opens a socket that sends packets of an address's family. */
int net_packets_open(const struct ip *family);
void net_packet_send(int fd, const struct packet *packet);

/* Opens a UDP socket on a port of all addresses, of IPv6 too if the kernel has it. */
int net_datagrams_open(uint16_t port);
void net_datagram_send(int fd, const struct ip *to, uint16_t port, const struct datagram *datagram);
bool net_datagram_read(int fd, struct datagram *ret);
