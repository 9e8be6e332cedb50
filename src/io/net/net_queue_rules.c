/* net_queue_rules.c - the nftables rules that fill a queue. They are sent as netlink messages, because a table that `nft` had made would
 * belong to the socket of `nft`. In its words they are:
 *
 *     table inet NAME { flags owner; chain output { type filter hook output priority -450;
 *         meta l4proto != tcp accept
 *         tcp dport != PORT accept
 *         meta skgid nogroup accept                                         unless that is the user's group
 *         meta skuid USER tcp flags syn queue num QUEUE
 *         meta skuid USER tcp doff 5 @th,160,8 >= 0 queue num QUEUE         and so on, for each length of a TCP header
 *     } }
 */
#include "io/net_queue.h"

#include <arpa/inet.h>
#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/xt_NFQUEUE.h>
#include <string.h>

#include "io/kernel_account.h"

#define CHAIN "output"

enum {
	TABLE_OWNER = 0x2, /* NFT_TABLE_F_OWNER, which headers before Linux 5.12 lack */
	PRIORITY = -450,   /* before a NAT rule can change the port */
	BATCH_BYTES = 16384,
	TCP_PORT_AT = 2, /* that of the other end */
	TCP_WORDS_AT = 12,
	TCP_FLAGS_AT = 13,
	TCP_SYN = 0x02,
	TCP_WORDS_MIN = 5, /* the header's length, in units of four bytes */
	TCP_WORDS_MAX = 15,
};

/* Distributions have both ways to a queue. Some kernels lack the first, and RHEL 10 is giving up the second. */
enum queue_way {
	QUEUE_BY_NFTABLES,
	QUEUE_BY_IPTABLES_TARGET,
};

/* Messages that the kernel carries out all, or not at all. */
struct batch {
	alignas(struct nlmsghdr) char bytes[BATCH_BYTES];
	struct nlmsghdr *message;   /* the last one */
	struct nlattr *expressions; /* of that message, if it is a rule */
};

static struct nlmsghdr *message_add(struct batch *batch, uint16_t type, uint16_t flags)
{
	void *end = batch->message ? mnl_nlmsg_get_payload_tail(batch->message) : batch->bytes;
	struct nlmsghdr *message = batch->message = mnl_nlmsg_put_header(end);
	struct nfgenmsg *header = mnl_nlmsg_put_extra_header(message, sizeof(*header));
	message->nlmsg_type = type;
	message->nlmsg_flags = NLM_F_REQUEST | flags;
	header->nfgen_family = NFPROTO_INET;
	header->res_id = htons(NFNL_SUBSYS_NFTABLES);
	return message;
}

static struct nlmsghdr *command_add(struct batch *batch, enum nf_tables_msg_types command, uint16_t flags)
{
	return message_add(batch, (uint16_t)(NFNL_SUBSYS_NFTABLES << 8 | command), flags);
}

static void number_put(struct batch *batch, uint16_t attribute, uint32_t number)
{
	mnl_attr_put_u32(batch->message, attribute, htonl(number));
}

static void value_put(struct batch *batch, uint16_t attribute, const void *value, size_t size)
{
	struct nlattr *nest = mnl_attr_nest_start(batch->message, attribute);
	mnl_attr_put(batch->message, NFTA_DATA_VALUE, size, value);
	mnl_attr_nest_end(batch->message, nest);
}

/* Ends a batch, sends it, and reads the answers, which the kernel gives before the call returns. Returns -1 with errno. */
static int batch_send(int owner, struct batch *batch)
{
	/* With an address, the kernel asks only for the sender's privileges. Whoever has opened the socket has none. */
	const struct sockaddr_nl kernel = {.nl_family = AF_NETLINK};
	alignas(struct nlmsghdr) char answer[BATCH_BYTES];
	batch->message->nlmsg_flags |= NLM_F_ACK;
	size_t size = (size_t)((char *)mnl_nlmsg_get_payload_tail(message_add(batch, NFNL_MSG_BATCH_END, 0)) - batch->bytes);
	while (recv(owner, answer, sizeof(answer), MSG_DONTWAIT) > 0)
		continue; /* answers to a sender that has died */
	if (sendto(owner, batch->bytes, size, 0, (const struct sockaddr *)&kernel, sizeof(kernel)) < 0)
		return -1;
	ssize_t length = recv(owner, answer, sizeof(answer), MSG_DONTWAIT);
	return length < 0 || mnl_cb_run(answer, (size_t)length, 0, 0, nullptr, nullptr) == MNL_CB_ERROR ? -1 : 0;
}

/* --- Expressions. Each works on the first register, and a rule ends at the first one that fails. --- */

struct expression {
	struct nlattr *element, *data;
};

static struct expression expression_begin(struct batch *batch, const char *name)
{
	struct expression expression = {.element = mnl_attr_nest_start(batch->message, NFTA_LIST_ELEM)};
	mnl_attr_put_strz(batch->message, NFTA_EXPR_NAME, name);
	expression.data = mnl_attr_nest_start(batch->message, NFTA_EXPR_DATA);
	return expression;
}

static void expression_end(struct batch *batch, struct expression expression)
{
	mnl_attr_nest_end(batch->message, expression.data);
	mnl_attr_nest_end(batch->message, expression.element);
	mnl_attr_nest_end(batch->message, batch->expressions);
}

static void meta_load(struct batch *batch, enum nft_meta_keys key)
{
	struct expression expression = expression_begin(batch, "meta");
	number_put(batch, NFTA_META_KEY, key);
	number_put(batch, NFTA_META_DREG, NFT_REG_1);
	expression_end(batch, expression);
}

/* Loads bytes of a segment, counted from its TCP header. That fails if the segment ends before them. */
static void segment_load(struct batch *batch, uint32_t at, uint32_t size)
{
	struct expression expression = expression_begin(batch, "payload");
	number_put(batch, NFTA_PAYLOAD_BASE, NFT_PAYLOAD_TRANSPORT_HEADER);
	number_put(batch, NFTA_PAYLOAD_OFFSET, at);
	number_put(batch, NFTA_PAYLOAD_LEN, size);
	number_put(batch, NFTA_PAYLOAD_DREG, NFT_REG_1);
	expression_end(batch, expression);
}

static void compare(struct batch *batch, enum nft_cmp_ops operation, const void *value, size_t size)
{
	struct expression expression = expression_begin(batch, "cmp");
	number_put(batch, NFTA_CMP_SREG, NFT_REG_1);
	number_put(batch, NFTA_CMP_OP, operation);
	value_put(batch, NFTA_CMP_DATA, value, size);
	expression_end(batch, expression);
}

/* Requires that those bits of a segment's byte which are in the mask have a value. */
static void bits_require(struct batch *batch, uint32_t at, uint8_t mask, uint8_t value)
{
	segment_load(batch, at, 1);
	struct expression expression = expression_begin(batch, "bitwise");
	number_put(batch, NFTA_BITWISE_SREG, NFT_REG_1);
	number_put(batch, NFTA_BITWISE_DREG, NFT_REG_1);
	number_put(batch, NFTA_BITWISE_LEN, 1);
	value_put(batch, NFTA_BITWISE_MASK, &mask, 1);
	value_put(batch, NFTA_BITWISE_XOR, &(uint8_t){0}, 1);
	expression_end(batch, expression);
	compare(batch, NFT_CMP_EQ, &value, 1);
}

static void user_require(struct batch *batch, uint32_t user)
{
	meta_load(batch, NFT_META_SKUID);
	compare(batch, NFT_CMP_EQ, &user, sizeof(user));
}

static void packet_accept(struct batch *batch)
{
	struct expression expression = expression_begin(batch, "immediate");
	number_put(batch, NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT);
	struct nlattr *data = mnl_attr_nest_start(batch->message, NFTA_IMMEDIATE_DATA);
	struct nlattr *verdict = mnl_attr_nest_start(batch->message, NFTA_DATA_VERDICT);
	number_put(batch, NFTA_VERDICT_CODE, NF_ACCEPT);
	mnl_attr_nest_end(batch->message, verdict);
	mnl_attr_nest_end(batch->message, data);
	expression_end(batch, expression);
}

static void packet_queue(struct batch *batch, uint16_t queue, enum queue_way way)
{
	struct expression expression = expression_begin(batch, way == QUEUE_BY_NFTABLES ? "queue" : "target");
	if (way == QUEUE_BY_NFTABLES) {
		mnl_attr_put_u16(batch->message, NFTA_QUEUE_NUM, htons(queue));
	} else {
		const struct xt_NFQ_info_v3 target = {.queuenum = queue, .queues_total = 1};
		mnl_attr_put_strz(batch->message, NFTA_TARGET_NAME, "NFQUEUE");
		number_put(batch, NFTA_TARGET_REV, 3);
		mnl_attr_put(batch->message, NFTA_TARGET_INFO, sizeof(target), &target);
	}
	expression_end(batch, expression);
}

/* --- The table --- */

/* Begins a batch with the table. One that is there already stays as it is. */
static void table_begin(struct batch *batch, const char *table)
{
	message_add(batch, NFNL_MSG_BATCH_BEGIN, 0);
	mnl_attr_put_strz(command_add(batch, NFT_MSG_NEWTABLE, NLM_F_CREATE), NFTA_TABLE_NAME, table);
	number_put(batch, NFTA_TABLE_FLAGS, TABLE_OWNER);
}

/* Adds the chain, without the rules that it may have. */
static void chain_add(struct batch *batch, const char *table)
{
	mnl_attr_put_strz(command_add(batch, NFT_MSG_NEWCHAIN, NLM_F_CREATE), NFTA_CHAIN_TABLE, table);
	mnl_attr_put_strz(batch->message, NFTA_CHAIN_NAME, CHAIN);
	mnl_attr_put_strz(batch->message, NFTA_CHAIN_TYPE, "filter");
	struct nlattr *hook = mnl_attr_nest_start(batch->message, NFTA_CHAIN_HOOK);
	number_put(batch, NFTA_HOOK_HOOKNUM, NF_INET_LOCAL_OUT);
	number_put(batch, NFTA_HOOK_PRIORITY, (uint32_t)PRIORITY);
	mnl_attr_nest_end(batch->message, hook);

	mnl_attr_put_strz(command_add(batch, NFT_MSG_DELRULE, 0), NFTA_RULE_TABLE, table);
	mnl_attr_put_strz(batch->message, NFTA_RULE_CHAIN, CHAIN);
}

static void rule_begin(struct batch *batch, const char *table)
{
	mnl_attr_put_strz(command_add(batch, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND), NFTA_RULE_TABLE, table);
	mnl_attr_put_strz(batch->message, NFTA_RULE_CHAIN, CHAIN);
	batch->expressions = mnl_attr_nest_start(batch->message, NFTA_RULE_EXPRESSIONS);
}

static int rules_send(int owner, const struct queue_rules *rules, enum queue_way way)
{
	const uint16_t port = htons(rules->port);
	const uint32_t guests = NOBODY_ID;
	struct batch batch = {0};
	table_begin(&batch, rules->table);
	chain_add(&batch, rules->table);

	rule_begin(&batch, rules->table);
	meta_load(&batch, NFT_META_L4PROTO);
	compare(&batch, NFT_CMP_NEQ, &(uint8_t){IPPROTO_TCP}, 1);
	packet_accept(&batch);

	rule_begin(&batch, rules->table);
	segment_load(&batch, TCP_PORT_AT, sizeof(port));
	compare(&batch, NFT_CMP_NEQ, &port, sizeof(port));
	packet_accept(&batch);

	if (rules->group != guests) {
		rule_begin(&batch, rules->table);
		meta_load(&batch, NFT_META_SKGID);
		compare(&batch, NFT_CMP_EQ, &guests, sizeof(guests));
		packet_accept(&batch);
	}

	rule_begin(&batch, rules->table);
	user_require(&batch, rules->user);
	bits_require(&batch, TCP_FLAGS_AT, TCP_SYN, TCP_SYN);
	packet_queue(&batch, rules->queue, way);

	/* A segment has data if a byte follows its header. The flag PSH does not tell: the first part of a split segment lacks it. */
	for (unsigned int words = TCP_WORDS_MIN; words <= TCP_WORDS_MAX; words++) {
		rule_begin(&batch, rules->table);
		bits_require(&batch, TCP_WORDS_AT, 0xf0, (uint8_t)(words << 4));
		segment_load(&batch, words * 4u, 1);
		compare(&batch, NFT_CMP_GTE, &(uint8_t){0}, 1);
		user_require(&batch, rules->user);
		packet_queue(&batch, rules->queue, way);
	}
	return batch_send(owner, &batch);
}

int net_queue_rules_set(int owner, const struct queue_rules *rules, struct error *err)
{
	int rc = rules_send(owner, rules, QUEUE_BY_NFTABLES);
	if (rc && errno == ENOENT)
		rc = rules_send(owner, rules, QUEUE_BY_IPTABLES_TARGET);
	return rc ? error_set(err, OCF_ERR_INSTALLED, "the kernel refuses the rules for a packet queue: %s", strerror(errno)) : 0;
}

int net_queue_rules_remove(int owner, const char *table, struct error *err)
{
	struct batch batch = {0};
	table_begin(&batch, table);
	mnl_attr_put_strz(command_add(&batch, NFT_MSG_DELTABLE, 0), NFTA_TABLE_NAME, table);
	return batch_send(owner, &batch) ? error_set(err, OCF_ERR_GENERIC, "cannot remove the table %s: %s", table, strerror(errno)) : 0;
}
