/* encrypted.h - what can be known of encrypted logs without their key. Pure; hostile input. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/binlog/binlog.h"

/* One row of SHOW RELAYLOG EVENTS. */
struct listed_event {
	uint64_t offset;
	uint64_t source_end; /* where it ends in the log of the server that has written it first, modulo 2^32 */
	const char *type;
	const char *info; /* may have the values of rows */
};

/* MariaDB encrypts each event by itself, and leaves its length readable. */

/* Follows the transactions through one event, as binlog_read() does through its bytes. False: the event begins a transaction whose number
 * cannot be read. */
bool encrypted_event_take(struct binlog *binlog, const struct listed_event *event, binlog_found *found, void *data);
/* Returns where the event at `at` ends, or 0 if it is incomplete. */
size_t encrypted_end(const uint8_t *bytes, size_t size, size_t at);
/* Does what binlog_written() does, for a file whose events are encrypted behind the one at `at`. It leaves out only the last event, because
 * the beginning of its transaction cannot be seen. */
size_t encrypted_written(const uint8_t *bytes, size_t size, size_t at);

/* MySQL encrypts all of a file behind a header, and its offsets do not count that header. */

bool sealed_is(const uint8_t *bytes, size_t size);

/* Where the events that were listed so far end. Zeroed at first. */
struct sealed_end {
	uint64_t offset;     /* nothing that the applier needs is behind it */
	uint64_t source_end; /* of the last event */
	bool has_transactions;
};
void sealed_event_take(struct sealed_end *end, const struct listed_event *event);
/* Does what binlog_written() does, for a file that its server could list only up to `end`. A torn event cannot be told from other damage
 * here, so it returns `size` if more than a megabyte would be left out, zeros apart. */
size_t sealed_written(const uint8_t *bytes, size_t size, const struct sealed_end *end);
