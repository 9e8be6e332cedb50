#include "run/compare/sessions.h"

#include <stdlib.h>

#include "base/str.h"
#include "core/dialect/dialect_mark.h"
#include "core/dialect/dialect_text.h"
#include "io/clock.h"
#include "run/tls/peer_session.h"

enum {
	CONNECT_MS = 2000,
	RETRY_MS = 3000,  /* after an attempt to connect that has used up its time */
	ANSWER_MS = 2500, /* a server ends a statement after 2 s */
	READ_MS = 200,	  /* for an answer that is read only after another server has used up the time */
	LIST_MS = 20000,
	STALE_MS = 500, /* a session that was not used for so long may have been ended */
	FAR_MS = 15,	/* of a round trip */
	RESTING_S = 28800,
	ENGINE_ERROR = 1030, /* also of a full tmpdir */
};

static void session_close(struct session *session)
{
	sql_close(session->sql);
	session->sql = nullptr;
	session->in_transaction = session->has_table_lock = false;
	sql_rows_clear(&session->answer);
}

static void session_blame(struct session *session, enum uncompared_cause cause, const char *detail)
{
	session->cause = cause;
	str_set(&session->detail, detail);
}

/* Takes note of how a statement has ended. Returns whether it has succeeded. */
static bool session_note(struct session *session, enum sql_outcome outcome, const struct error *err)
{
	if (outcome == SQL_OK) {
		session->answered_ms = clock_now_ms();
	} else if (outcome == SQL_REFUSED) {
		session->refusal = sql_errno(session->sql);
		/* The server's own message may quote a key. */
		_cleanup_free_ char *detail = str_printf("error %u on %.100s", session->refusal, session->peer.name);
		session_blame(session, compare_cause_of_error(session->refusal), detail);
		if (session->cause == UNCOMPARED_UNREADABLE && session->refusal != ENGINE_ERROR)
			session->unreadable = session->refusal;
	} else {
		session_blame(session, UNCOMPARED_NO_ANSWER, err->sentence);
		session_close(session);
	}
	return outcome == SQL_OK;
}

static bool session_send(struct session *session, const char *statement, uint64_t deadline_ms)
{
	_cleanup_free_ char *marked = str_printf(COMPARE_MARK "%s", statement);
	struct error err;
	sql_rows_clear(&session->answer);
	session->refusal = 0;
	session->sent_ms = clock_now_ms();
	if (!session->sql)
		session->cause = UNCOMPARED_NO_ANSWER;
	return session->sql && session_note(session, sql_send(session->sql, marked, deadline_ms, &err), &err);
}

static bool session_receive(struct session *session, uint64_t deadline_ms)
{
	struct error err;
	if (clock_left_ms(deadline_ms) < READ_MS)
		deadline_ms = clock_now_ms() + READ_MS;
	enum sql_outcome outcome = sql_receive(session->sql, deadline_ms, &session->answer, &err);
	uint64_t took_ms = clock_now_ms() - session->sent_ms;
	if (took_ms < session->round_trip_ms)
		session->round_trip_ms = took_ms;
	return session_note(session, outcome, &err);
}

static bool session_query(struct session *session, enum compare_query query)
{
	_cleanup_free_ char *statement = compare_query(&session->version, query, nullptr, 0);
	uint64_t deadline_ms = clock_now_ms() + ANSWER_MS;
	return session_send(session, statement, deadline_ms) && session_receive(session, deadline_ms);
}

bool session_read(struct session *session, const char *statement)
{
	if (!session->sql)
		return false;
	_cleanup_free_ char *limited = statement_limited(dialect_for(&session->version), statement, LIST_MS);
	uint64_t deadline_ms = clock_now_ms() + LIST_MS + READ_MS;
	return session_send(session, limited, deadline_ms) && session_receive(session, deadline_ms);
}

bool session_list(struct session *session, enum compare_query query)
{
	_cleanup_free_ char *statement = compare_query(&session->version, query, nullptr, 0);
	return session_read(session, statement);
}

struct sql_rows session_answer_take(struct session *session)
{
	struct sql_rows answer = session->answer;
	session->answer = (struct sql_rows){0};
	return answer;
}

const char *session_found(const struct session *session)
{
	return sql_value(&session->answer, 0, "found");
}

/* --- Connecting --- */

/* Prepares a new session. An account that may not read all tables is not even shown the others, so a pass would seem complete. */
static bool session_prepare(struct session *session)
{
	const char *info = sql_server_info(session->sql);
	if (!info || !server_version_parse(info, &session->version) || !dialect_for(&session->version)) {
		session_blame(session, UNCOMPARED_SERIES, nullptr);
		return false;
	}
	session->round_trip_ms = ANSWER_MS;
	/* init_connect may have begun a transaction. */
	if (!session_query(session, QUERY_END) || !session_query(session, QUERY_SESSION))
		return false;
	return session_query(session, QUERY_PRIVILEGE) || session->refusal == 1049 || session->refusal == 1146;
}

static bool session_connect(struct sessions *sessions, struct session *session)
{
	struct error err = {.sentence = "its address is not known"};
	uint64_t began_ms = clock_now_ms();
	if (session->sql && began_ms - session->answered_ms > STALE_MS && session_query(session, QUERY_PING))
		sessions->waited_ms += session->round_trip_ms;
	if (session->sql)
		return true;
	if (clock_left_ms(session->retry_ms)) {
		session->cause = UNCOMPARED_NO_ANSWER;
		return false;
	}
	uint64_t deadline_ms = clock_now_ms() + CONNECT_MS;
	if (!session->peer.address || context_connect_peer(sessions->ctx, &session->peer, deadline_ms, &session->sql, &err) != SQL_OK)
		session_blame(session, UNCOMPARED_NO_ANSWER, err.sentence);
	else if (!session_prepare(session))
		session_close(session);
	if (!session->sql && !clock_left_ms(deadline_ms))
		session->retry_ms = clock_now_ms() + RETRY_MS;
	sessions->waited_ms += clock_now_ms() - began_ms;
	return session->sql != nullptr;
}

void sessions_drop(struct sessions *sessions, uint64_t nodes, enum uncompared_cause cause, const char *detail)
{
	FOR_EACH_NODE (i, nodes)
		session_blame(&sessions->nodes[i], cause, detail);
}

uint64_t sessions_reference_failed(struct sessions *sessions, uint64_t nodes)
{
	enum uncompared_cause cause = sessions->reference.cause;
	sessions_drop(sessions, nodes, cause == UNCOMPARED_NO_ANSWER ? UNCOMPARED_NO_REFERENCE : cause, sessions->reference.detail);
	return 0;
}

static bool same_series(const struct server_version *one, const struct server_version *other)
{
	return one->flavour == other->flavour && one->major == other->major && one->minor == other->minor;
}

uint64_t sessions_connect(struct sessions *sessions, uint64_t nodes)
{
	uint64_t left = 0;
	if (!session_connect(sessions, &sessions->reference))
		return sessions_reference_failed(sessions, nodes);
	FOR_EACH_NODE (i, nodes) {
		struct session *node = &sessions->nodes[i];
		if (!session_connect(sessions, node))
			continue;
		if (same_series(&node->version, &sessions->reference.version))
			left |= NODE_BIT(i);
		else
			session_blame(node, UNCOMPARED_SERIES, nullptr);
	}
	return left;
}

void sessions_disconnect(struct sessions *sessions)
{
	session_close(&sessions->reference);
	for (size_t i = 0; i < SESSION_NODES_MAX; i++)
		session_close(&sessions->nodes[i]);
}

uint64_t sessions_far(const struct sessions *sessions, uint64_t nodes)
{
	uint64_t far = 0;
	FOR_EACH_NODE (i, nodes)
		if (sessions->nodes[i].round_trip_ms >= FAR_MS || sessions->reference.round_trip_ms >= FAR_MS)
			far |= NODE_BIT(i);
	return far;
}

/* --- Asking --- */

/* Returns the nodes that have answered. *reference: whether it is asked too, and afterwards whether it has answered. */
static uint64_t exchange(struct sessions *sessions, bool *reference, uint64_t nodes, const char *statement)
{
	uint64_t deadline_ms = clock_now_ms() + ANSWER_MS, sent = 0, answered = 0;
	if (*reference)
		*reference = session_send(&sessions->reference, statement, deadline_ms);
	FOR_EACH_NODE (i, nodes)
		if (session_send(&sessions->nodes[i], statement, deadline_ms))
			sent |= NODE_BIT(i);
	if (*reference)
		*reference = session_receive(&sessions->reference, deadline_ms);
	FOR_EACH_NODE (i, sent)
		if (session_receive(&sessions->nodes[i], deadline_ms))
			answered |= NODE_BIT(i);
	uint64_t longest_ms = *reference ? sessions->reference.round_trip_ms : 0;
	FOR_EACH_NODE (i, answered)
		if (sessions->nodes[i].round_trip_ms > longest_ms)
			longest_ms = sessions->nodes[i].round_trip_ms;
	sessions->waited_ms += longest_ms;
	return answered;
}

uint64_t sessions_ask(struct sessions *sessions, uint64_t nodes, enum asked asked, const char *statement)
{
	bool reference = asked & ASK_REFERENCE;
	if (!nodes)
		return 0;
	uint64_t answered = exchange(sessions, &reference, asked & ASK_NODES ? nodes : 0, statement);
	bool reference_is_broken = (asked & ASK_REFERENCE) && !reference && sessions->reference.unreadable;
	if (reference_is_broken)
		sessions->better_off |= asked & ASK_NODES ? answered : exchange(sessions, &reference, nodes, statement);
	if ((asked & ASK_REFERENCE) && !reference)
		return sessions_reference_failed(sessions, nodes);
	return asked & ASK_NODES ? answered : nodes;
}

uint64_t sessions_query(struct sessions *sessions, uint64_t nodes, enum asked asked, enum compare_query query,
			const struct statement_arg *args)
{
	size_t count = 0;
	if (!nodes)
		return 0;
	while (args && args[count].name)
		count++;
	_cleanup_free_ char *statement = compare_query(&sessions->reference.version, query, args, count);
	if (statement)
		return sessions_ask(sessions, nodes, asked, statement);
	sessions_drop(sessions, nodes, UNCOMPARED_UNKNOWN, "this server has no statement for that");
	return 0;
}

uint64_t sessions_demand(struct sessions *sessions, uint64_t nodes, const char *found, enum uncompared_cause cause)
{
	uint64_t left = 0;
	FOR_EACH_NODE (i, nodes)
		if (str_equal(session_found(&sessions->nodes[i]), found))
			left |= NODE_BIT(i);
	sessions_drop(sessions, nodes & ~left, cause, nullptr);
	return left;
}

/* --- Transactions --- */

static char *idle_limit(const struct sessions *sessions, unsigned int idle_s)
{
	_cleanup_free_ char *seconds = str_printf("%u", idle_s);
	return compare_query(&sessions->reference.version, QUERY_IDLE_LIMIT, &(struct statement_arg){"seconds", seconds}, 1);
}

uint64_t sessions_begin(struct sessions *sessions, uint64_t nodes, enum asked asked, enum compare_query query, unsigned int idle_s)
{
	_cleanup_free_ char *limit = idle_limit(sessions, idle_s);
	if (nodes && (asked & ASK_REFERENCE))
		sessions->reference.in_transaction = true;
	if (asked & ASK_NODES)
		FOR_EACH_NODE (i, nodes)
			sessions->nodes[i].in_transaction = true;
	nodes = sessions_ask(sessions, nodes, asked, limit);
	return sessions_query(sessions, nodes, asked, query, nullptr);
}

uint64_t sessions_end(struct sessions *sessions, uint64_t nodes)
{
	_cleanup_free_ char *end = compare_query(&sessions->reference.version, QUERY_END, nullptr, 0),
			    *limit = idle_limit(sessions, RESTING_S);
	bool reference_began = sessions->reference.in_transaction, reference_ended = reference_began;
	uint64_t began = 0, connected = 0;
	for (size_t i = 0; i < SESSION_NODES_MAX; i++)
		if (sessions->nodes[i].in_transaction)
			began |= NODE_BIT(i);
	uint64_t ended = exchange(sessions, &reference_ended, began, end);
	if (reference_ended && sessions->reference.has_table_lock)
		reference_ended = session_query(&sessions->reference, QUERY_UNLOCK);
	ended = exchange(sessions, &reference_ended, ended, limit);

	/* A transaction that could not be ended goes with its session. */
	sessions->reference.in_transaction = sessions->reference.has_table_lock = false;
	if (reference_began && !reference_ended)
		session_close(&sessions->reference);
	FOR_EACH_NODE (i, began | nodes) {
		sessions->nodes[i].in_transaction = false;
		if (began & ~ended & NODE_BIT(i))
			session_close(&sessions->nodes[i]);
		if (sessions->nodes[i].sql)
			connected |= NODE_BIT(i);
	}
	return sessions->reference.sql ? nodes & connected : sessions_reference_failed(sessions, nodes);
}

void sessions_pause(struct sessions *sessions, uint64_t ms)
{
	uint64_t began_ms = clock_now_ms();
	clock_pause_ms(ms + began_ms * 7919 % (ms + 1));
	sessions->waited_ms += clock_now_ms() - began_ms;
}
