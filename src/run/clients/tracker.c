#include "run/clients/tracker.h"

#include <errno.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>

#include "core/facts/topology.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "io/log.h"
#include "io/net_packets.h"
#include "io/proc_clients.h"
#include "run/clients/exchange.h"
#include "run/clients/takeover.h"
#include "run/node/store.h"

enum {
	ADDRESSES_MAX = 16,
	TICK_MS = 1000,
	ROUND_MS = 4000,
	UNHEARD_MS = 30000,
	ELECTION_MS = 20, /* between looks for an election, while the primary leaves */
	RECEIVE_MS = 25,  /* datagrams collect for so long, because waking for each would cost more than all else */
};

struct tracker {
	struct context *ctx;
	char *led; /* the addresses as text */
	char *hook_state; /* of hook_done_file */
	struct virtual_ip addresses[ADDRESSES_MAX];
	size_t count;
	struct exchange exchange;
	int events;
	int refused; /* errno of a socket that cannot be opened; 0: none */
	uint64_t tick_ms, round_ms, receive_ms;
};

/* Passes new connections on at once, with their SYNs if a switchover holds those. On a node's only address it stays for a moment, because
 * that costs less than a poll() for each. */
static void syn_handle(const struct tracker *tracker, struct virtual_ip *address)
{
	uint64_t until_ms = address->held && tracker->count == 1 ? clock_now_ms() + RECEIVE_MS : 0;
	bool holds = access(tracker->ctx->held_file, F_OK) == 0;
	struct connection connection;
	do {
		if (!net_syn_read(address->syns, &address->ip, until_ms != 0, &connection))
			return;
		if (!address->held) {
			takeover_collect(address, &connection);
			return;
		}
		connection.syn_length = holds ? connection.syn_length : 0;
		exchange_send(&tracker->exchange, &connection, 1);
	} while (clock_left_ms(until_ms));
}

/* Sends all open connections as a new round. During a switchover they are added to the last one, which has the held SYNs. */
static void round_send(struct tracker *tracker)
{
	_cleanup_(connections_clear) struct connections open = {0};
	for (size_t i = 0; i < tracker->count; i++)
		if (tracker->addresses[i].held)
			proc_list_connections(&tracker->addresses[i].ip, tracker->exchange.port, &open);
	tracker->exchange.round += path_exists(tracker->ctx->held_file) != PRESENCE_YES;
	tracker->exchange.newcomer = false;
	tracker->round_ms = clock_now_ms() + ROUND_MS;
	if (open.count)
		exchange_send(&tracker->exchange, open.items, open.count);
}

/* Returns why this node could not reset connections, or "". The caller frees. */
static char *fault_text(const struct tracker *tracker)
{
	const struct exchange *exchange = &tracker->exchange;
	if (exchange->fd < 0)
		return str_printf("it cannot use UDP port %u: %s", exchange->port, strerror(tracker->refused));
	if (tracker->refused)
		return str_printf("it cannot open a raw socket: %s", strerror(tracker->refused));
	struct strbuf out = {0};
	for (const struct exchange_peer *peer = exchange->peers; peer < exchange->peers + exchange->count; peer++)
		if (peer->current && clock_now_ms() - peer->awaited_ms > UNHEARD_MS)
			strbuf_addf(&out, "%s%.64s", out.length ? ", " : "it hears nothing from ", peer->name);
	if (out.length)
		strbuf_addf(&out, " on UDP port %u. Open that port between the nodes, and run one version of Systole on all",
			    exchange->port);
	return strbuf_take(&out);
}

static void sockets_open(struct tracker *tracker)
{
	int raw = net_packets_open(&tracker->addresses[0].ip);
	tracker->refused = raw < 0 ? errno : 0;
	if (raw >= 0)
		close(raw);
	tracker->exchange.fd = net_datagrams_open(tracker->exchange.port);
	if (tracker->exchange.fd < 0)
		tracker->refused = errno;
}

/* Does what is due once a second. Returns false if this tracker is to end; after an upgrade or a change of the addresses, the next
 * monitor starts a new one. */
static bool tracker_tick(struct tracker *tracker)
{
	const struct context *ctx = tracker->ctx;
	_cleanup_free_ char *led = store_read(ctx->led_file, 4096), *peers = store_read(ctx->peers_file, 32768);
	if (!detached_is_current(ctx->tracker_marker) || !str_equal(led, tracker->led))
		return false;
	if (tracker->exchange.fd < 0)
		sockets_open(tracker);
	exchange_peers_set(&tracker->exchange, peers);
	exchange_send(&tracker->exchange, NULL, 0);
	for (size_t i = 0; (!tracker->tick_ms || tracker->events < 0) && i < tracker->count; i++)
		(void)takeover_observe(&tracker->addresses[i], &tracker->exchange, false);
	_cleanup_free_ char *fault = fault_text(tracker), *before = store_read(ctx->tracker_file, 1024);
	/* At first, an earlier tracker may still have the port. */
	if (tracker->tick_ms && !str_equal(fault, before))
		(void)store_write(ctx, ctx->tracker_file, fault, NULL);
	tracker->tick_ms = clock_now_ms() + TICK_MS;
	return true;
}

/* Tells whether this node has just promised an epoch as the candidate. That has superseded the old primary (protocol.md, rule 10). */
static bool is_candidate(const struct context *ctx)
{
	uint64_t age_ms;
	return file_age_ms(ctx->round_file, &age_ms) && age_ms < TICK_MS;
}

/* Tells whether on_role_change has succeeded since the last call. */
static bool hook_has_succeeded(struct tracker *tracker)
{
	_cleanup_free_ char *state = path_exists(tracker->ctx->hook_done_file) == PRESENCE_YES ? file_state(tracker->ctx->hook_done_file) : NULL;
	bool fresh = state && !str_equal(state, tracker->hook_state);
	str_set(&tracker->hook_state, state);
	return fresh;
}

/* Waits for a packet, an address or a time, and does what that calls for. */
static void events_handle(struct tracker *tracker)
{
	struct exchange *exchange = &tracker->exchange;
	struct pollfd fds[2 + ADDRESSES_MAX] = {{.fd = exchange->fd, .events = POLLIN}, {.fd = tracker->events, .events = POLLIN}};
	bool leaves = !tracker->addresses[0].held && exchange_holder_leaves(exchange);
	uint64_t until_ms = leaves ? clock_now_ms() + ELECTION_MS : clock_now_ms() + TICK_MS / 4;
	until_ms = tracker->tick_ms < until_ms ? tracker->tick_ms : until_ms;
	if (clock_left_ms(tracker->receive_ms)) {
		fds[0].fd = -1;
		until_ms = tracker->receive_ms < until_ms ? tracker->receive_ms : until_ms;
	}
	for (size_t i = 0; i < tracker->count; i++) {
		const struct virtual_ip *address = &tracker->addresses[i];
		fds[2 + i] = (struct pollfd){.fd = address->syns, .events = POLLIN};
		until_ms = address->due_ms && address->due_ms < until_ms ? address->due_ms : until_ms;
	}
	(void)poll(fds, 2 + tracker->count, (int)clock_left_ms(until_ms));
	if (fds[0].revents || fds[1].revents) {
		exchange_receive(exchange);
		tracker->receive_ms = clock_now_ms() + RECEIVE_MS;
	}
	if (fds[1].revents)
		net_discard(tracker->events);
	bool routed = hook_has_succeeded(tracker);
	for (size_t i = 0; i < tracker->count; i++) {
		struct virtual_ip *address = &tracker->addresses[i];
		if (routed)
			takeover_repeat(address);
		if (fds[2 + i].revents)
			syn_handle(tracker, address);
		if (fds[1].revents && takeover_observe(address, exchange, true))
			tracker->round_ms = 0;
		if (leaves && is_candidate(tracker->ctx))
			takeover_expect(address, exchange);
		takeover_tend(address, exchange);
	}
	if (exchange->newcomer || !clock_left_ms(tracker->round_ms))
		round_send(tracker);
}

static int tracker_main(void *data)
{
	struct tracker *tracker = data;
	prctl(PR_SET_NAME, "systole-tracker");
	(void)setpriority(PRIO_PROCESS, 0, PRIO_MIN);
	credentials_clear(&tracker->ctx->credentials);
	log_open(tracker->ctx->config.instance.resource, "tracker", NULL, NULL);
	tracker->events = net_address_events_open();
	(void)hook_has_succeeded(tracker);
	while (clock_left_ms(tracker->tick_ms) || tracker_tick(tracker))
		events_handle(tracker);
	return 0;
}

static void tracker_start(struct context *ctx)
{
	_cleanup_free_ char *led = store_read(ctx->led_file, 4096);
	struct tracker tracker = {.ctx = ctx, .led = led};
	struct error err;
	tracker.exchange =
	    (struct exchange){.fd = -1, .port = (uint16_t)ctx->config.port, .sender = datagram_sender(ctx->config.instance.node)};
	for (const char *at = led; at && *(at += strspn(at, " ")) && tracker.count < ADDRESSES_MAX; at += strcspn(at, " ")) {
		_cleanup_free_ char *word = str_ndup(at, strcspn(at, " "));
		if (ip_parse(word, &tracker.addresses[tracker.count].ip))
			tracker.addresses[tracker.count++].syns = -1;
	}
	store_remove(ctx->tracker_file);
	if (!tracker.count)
		return;
	context_disconnect(ctx); /* a connection is not shared with a child */
	cluster_close();
	if (proc_detach(ctx->tracker_marker, ctx->worker_log, tracker_main, &tracker, &err))
		(void)store_write(ctx, ctx->tracker_file, err.sentence, NULL);
}

void tracker_tend(struct context *ctx)
{
	if (!ctx->config.instance.clustered || ctx->config.instance.by_hand)
		return;
	if (!ctx->config.reset_connections || facts_lone(&ctx->config))
		tracker_end(ctx);
	else if (!detached_runs(ctx->tracker_marker))
		tracker_start(ctx);
}

void tracker_end(const struct context *ctx)
{
	store_remove(ctx->tracker_marker);
	store_remove(ctx->tracker_file);
}
