/* sessions.h - a server's sessions: which of them write, which wait for a lock, and which is at the head of that queue. Pure. */
#pragma once

#include <stddef.h>
#include <stdint.h>

enum session_owner {
	SESSION_OF_SERVER = 0, /* an applier, a replica's connection, a daemon */
	SESSION_OF_AGENT,
	SESSION_OF_CLIENT,
};

/* What the server says of a session's locks. */
enum blocking {
	BLOCKING_UNKNOWN = 0,
	BLOCKING_SHARED, /* it uses a table for which others wait */
	BLOCKING_EXCLUSIVE,
};

/* The texts are borrowed, and never NULL. */
struct session {
	uint64_t id;
	enum session_owner owner;
	const char *user, *host, *state;
	const char *statement;	/* its beginning; "": it is idle */
	uint64_t seconds;	/* since its statement began, or its last one ended */
	uint64_t transaction_s; /* 0: none is open */
	bool has_changes, awaits_row;
	enum blocking blocking;
};

struct sessions {
	struct session *items;
	size_t count;
	bool prepared_blocks; /* a transaction without a session has a row for which others wait */
};

/* The clients' statements that have been under way for a second, or wait for a lock. */
struct pending {
	uint64_t count;	     /* with all that wait for a lock, because a transaction may begin with a read */
	uint64_t writes;     /* of those: the ones that surely write */
	uint64_t row_writes; /* INSERT, UPDATE, DELETE, REPLACE, COMMIT, and what may be their triggers */
	uint64_t waiting;    /* for anything, by their states */
	uint64_t locked;
	uint64_t overdue;	      /* of the locked: for longer than under any load */
	uint64_t barred, barred_long; /* by a lock on a table's definition, or its flush; and that for a second */
	const struct session *oldest;
};

#define HEAD_PREPARED "a prepared XA transaction"

struct pending sessions_pending(const struct sessions *sessions);
/* Returns "12 (app@10.0.0.9)" for the session at the head of a queue that is `queue_s` old, HEAD_PREPARED, or NULL. Where the server does not
 * say who holds a lock, the text says that it is a guess. The caller frees. */
char *sessions_head(const struct sessions *sessions, uint64_t queue_s);
/* Returns that text for any session. The caller frees. */
char *session_name(const struct session *session, const char *addition);
