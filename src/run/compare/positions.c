#include "run/compare/positions.h"

#include "base/str.h"
#include "core/binlog/gtid.h"
#include "io/clock.h"

#define CATCH_UP_S "1"
#define HELD_S "0.1"
enum {
	HELD_MS = 100,
	POLL_MS = 1,
};

static bool has_query(const struct sessions *sessions, enum compare_query query)
{
	_cleanup_free_ char *text = compare_query(&sessions->reference.version, query, &(struct statement_arg){"set", ""}, 1);
	return text != nullptr;
}

/* Reads into *ret the transactions whose rows may be visible on one server: the reference, or the only one of `nodes`. Those that are
 * being committed are read first, because they move on into the position. */
static uint64_t visible_read(struct sessions *sessions, uint64_t nodes, struct session *server, struct gtid_set **ret)
{
	bool is_reference = server == &sessions->reference, has_owned = has_query(sessions, QUERY_OWNED);
	enum asked asked = is_reference ? ASK_REFERENCE : ASK_NODES;
	_cleanup_gtid_ struct gtid_set *owned = nullptr;
	if (has_owned) {
		nodes = sessions_query(sessions, nodes, asked, QUERY_OWNED, nullptr);
		owned = compare_owned_parse(session_found(server));
	}
	nodes = sessions_query(sessions, nodes, asked, is_reference ? QUERY_POSITION : QUERY_APPLIED, nullptr);
	*ret = gtid_set_parse(server->version.flavour, session_found(server));
	if (*ret && (!has_owned || gtid_set_add(*ret, owned)))
		return nodes;
	sessions_drop(sessions, nodes, UNCOMPARED_UNKNOWN, "a position cannot be read");
	return 0;
}

static uint64_t position_await(struct sessions *sessions, uint64_t nodes, const char *set, const char *seconds)
{
	uint64_t began_ms = clock_now_ms(), waited_ms = sessions->waited_ms;
	nodes = sessions_query(sessions, nodes, ASK_NODES, QUERY_AWAIT, (struct statement_arg[]){{"set", set}, {"seconds", seconds}, {0}});
	sessions->waited_ms = waited_ms + clock_now_ms() - began_ms;
	return sessions_demand(sessions, nodes, "1", UNCOMPARED_LAG);
}

static uint64_t position_poll(struct sessions *sessions, uint64_t nodes, const char *set)
{
	uint64_t deadline_ms = clock_now_ms() + HELD_MS, reached = 0;
	for (;;) {
		nodes = sessions_query(sessions, nodes, ASK_NODES, QUERY_REACHED, (struct statement_arg[]){{"set", set}, {0}});
		reached |= sessions_demand(sessions, nodes, "1", UNCOMPARED_LAG);
		nodes &= ~reached;
		if (!nodes || !clock_left_ms(deadline_ms))
			return reached;
		sessions_pause(sessions, POLL_MS);
	}
}

uint64_t positions_await(struct sessions *sessions, uint64_t nodes)
{
	nodes = sessions_query(sessions, nodes, ASK_REFERENCE, QUERY_POSITION, nullptr);
	const char *set = session_found(&sessions->reference);
	return position_await(sessions, nodes, set ? set : "", CATCH_UP_S);
}

uint64_t positions_await_held(struct sessions *sessions, uint64_t nodes)
{
	_cleanup_gtid_ struct gtid_set *visible = nullptr;
	nodes = visible_read(sessions, nodes, &sessions->reference, &visible);
	if (!nodes)
		return 0;
	_cleanup_free_ char *set = gtid_set_format(visible);
	return has_query(sessions, QUERY_REACHED) ? position_poll(sessions, nodes, set) : position_await(sessions, nodes, set, HELD_S);
}

/* The reference's history leaves out what MySQL calls owned. If the reference has become a replica, its applier owns a transaction while
 * it waits for the very row that is held, and the node may have that transaction already. */
static uint64_t contained_await(struct sessions *sessions, size_t index)
{
	_cleanup_gtid_ struct gtid_set *visible = nullptr;
	uint64_t node = visible_read(sessions, NODE_BIT(index), &sessions->nodes[index], &visible), deadline_ms = clock_now_ms() + HELD_MS;
	while (sessions_query(sessions, node, ASK_REFERENCE, QUERY_HISTORY, nullptr)) {
		_cleanup_gtid_ struct gtid_set *history =
		    gtid_set_parse(sessions->reference.version.flavour, session_found(&sessions->reference));
		if (gtid_set_contains(history, visible))
			return node;
		if (!clock_left_ms(deadline_ms)) {
			sessions_drop(sessions, node, UNCOMPARED_OTHER_SOURCE, nullptr);
			break;
		}
		sessions_pause(sessions, POLL_MS);
	}
	return 0;
}

uint64_t positions_await_contained(struct sessions *sessions, uint64_t nodes)
{
	uint64_t left = 0;
	FOR_EACH_NODE (i, nodes)
		left |= contained_await(sessions, i);
	return left;
}

uint64_t positions_trusted(struct sessions *sessions, uint64_t nodes)
{
	if (!nodes)
		return 0;
	const char *stopped = dialect_statement(dialect_for(&sessions->reference.version), STATEMENT_REPLICATION_STOPPED);
	nodes = sessions_ask(sessions, nodes, ASK_NODES, stopped);
	nodes = sessions_demand(sessions, nodes, nullptr, UNCOMPARED_LAG);
	nodes = sessions_query(sessions, nodes, ASK_NODES, QUERY_FILTERED, nullptr);
	return sessions_demand(sessions, nodes, "0", UNCOMPARED_FILTERED);
}
