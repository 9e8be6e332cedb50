/* page_request.h - has a node check its pages now, and at full speed.
 *
 * The request is a lock in the node's server, which its next monitor sees at no extra cost. Its number is that of the session which holds
 * the lock, so it ends with whoever has asked. The node tells its progress and its result in the attribute systole-%:pages. A node of an
 * older release, and one on which no monitor runs, never takes a request up. */
#pragma once

#include "core/pages/page_status.h"
#include "run/node/context.h"

struct page_request {
	struct sql *sql;
	uint64_t number; /* see page_status_answers() */
};

/* Asks a node, this one too. table: only the files of the tables with this name, in any schema, are needed; NULL: all. Fails if another
 * request is under way. */
[[nodiscard]] int page_request_begin(struct context *ctx, const struct peer_facts *node, const char *table, struct page_request *ret,
				     struct error *err);
/* Withdraws a request, answered or not. One that has not begun is fine. */
void page_request_end(struct page_request *request);

/* For the node that is asked: tells whether the request in its server is for single tables only. */
bool page_request_is_limited(struct context *ctx);
/* Tells whether such a request needs this file, which is named as below the data directory. */
bool page_request_needs(struct context *ctx, const char *file);
