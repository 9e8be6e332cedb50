#include "core/clients/packet.h"

enum {
	PROTOCOL_TCP = 6,
	HOP_LIMIT = 64,
	WINDOW = 1234, /* as in CTDB's tickles, which people know from packet captures */
};

static void word_put(uint8_t *at, size_t word)
{
	at[0] = (uint8_t)(word >> 8);
	at[1] = (uint8_t)word;
}

/* Writes an IP header, which in both versions ends with the addresses, and returns its length. The kernel adds IPv4's checksum. */
static size_t ip_header_put(uint8_t *at, const struct ip *from, const struct ip *to, size_t payload)
{
	bool v4 = from->length == 4;
	size_t length = v4 ? 20 : 40;
	at[0] = v4 ? 0x45 : 0x60;
	word_put(at + (v4 ? 2 : 4), v4 ? length + payload : payload);
	at[v4 ? 9 : 6] = PROTOCOL_TCP;
	at[v4 ? 8 : 7] = HOP_LIMIT;
	memcpy(at + length - 2 * (size_t)from->length, from->bytes, from->length);
	memcpy(at + length - to->length, to->bytes, to->length);
	return length;
}

/* Sets the checksum of a TCP header that follows its two addresses. */
static void checksum_put(uint8_t *tcp, size_t length, size_t address_length)
{
	size_t sum = PROTOCOL_TCP + length;
	word_put(tcp + 16, 0);
	for (const uint8_t *at = tcp - 2 * address_length; at < tcp + length; at += 2)
		sum += (size_t)at[0] << 8 | at[1];
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	word_put(tcp + 16, ~sum);
}

struct packet packet_make(enum packet_kind kind, const struct connection *connection, uint16_t port)
{
	bool inward = kind == PACKET_SYN;
	size_t length = inward && connection->syn_length ? connection->syn_length : TCP_HEADER_MIN;
	struct packet packet = {.to = inward ? connection->server : connection->client};
	packet.length = ip_header_put(packet.bytes, inward ? &connection->client : &connection->server, &packet.to, length);
	uint8_t *tcp = packet.bytes + packet.length;
	if (inward)
		memcpy(tcp, connection->syn, length);
	else
		word_put(tcp + 14, WINDOW);
	word_put(tcp, inward ? connection->port : port);
	word_put(tcp + 2, inward ? port : connection->port);
	tcp[12] = (uint8_t)(length / 4 << 4);
	tcp[13] = (uint8_t)kind;
	checksum_put(tcp, length, packet.to.length);
	packet.length += length;
	return packet;
}
