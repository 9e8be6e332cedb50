/* packet.h - the TCP packets that make a client notice that the virtual IP has moved. Pure. */
#pragma once

#include "core/clients/connection.h"

/* The values are TCP's flags. */
enum packet_kind {
	PACKET_ACK = 0x10,     /* to the client, which answers it; the kernel resets that answer (a "tickle ACK") */
	PACKET_SYN_ACK = 0x12, /* the same, and Linux's connection tracking lets it pass whatever its sequence number is */
	PACKET_SYN = 0x02,     /* the client's unanswered SYN, to the local kernel */
};

struct packet {
	struct ip to;
	size_t length;
	uint8_t bytes[40 + TCP_HEADER_MAX]; /* from the IP header on */
};

/* Makes a packet of a connection to the server's port. It never has a payload, other flags or other ports. */
struct packet packet_make(enum packet_kind kind, const struct connection *connection, uint16_t port);
