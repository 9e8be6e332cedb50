/* relay_listing.h - reads an encrypted relay log through its server, which has the key. The events that the server lists have the values
 * of rows: none is stored or logged. */
#pragma once

#include "core/binlog/binlog.h"
#include "core/binlog/encrypted.h"
#include "run/node/context.h"

/* How far one file is read. */
struct relay_listing {
	const char *path;
	uint64_t last_at;    /* the offset of the last event that was taken; 0: none yet */
	enum binlog_end end; /* BINLOG_ENCRYPTED while more may follow */
	bool (*take)(const struct listed_event *event, void *data); /* false: the event is not understood */
	void *data;
};

/* Takes the next events, as many as the server lists in a fraction of a second. Fails if the server cannot decrypt the file. */
[[nodiscard]] int relay_listing_advance(struct context *ctx, struct relay_listing *listing, struct error *err);
