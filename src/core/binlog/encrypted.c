#include "core/binlog/encrypted.h"

#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/binlog/binlog_bytes.h"

enum {
	LENGTH_AT = 9,	   /* in an event's header. These four bytes are all that is not encrypted */
	SHORT_BYTES = 256, /* the events that begin and commit a transaction are shorter */
	ZEROS_MAX = 3,	   /* an event ends in more by chance only once in 2^32 */
	SEALED_HEADER_BYTES = 512,
	SEALED_TORN_MAX = 1 << 20,
};

/* Reads "GTID 0-1-5" for a statement that stands alone, "BEGIN GTID 0-1-5" or "XA START X'61',X'',1 GTID 0-1-5". More may follow. */
static bool gtid_take(struct binlog *binlog, uint64_t offset, const char *info)
{
	const char *at = strstr(info, "GTID ");
	uint64_t domain, server, sequence;
	if (!at)
		return false;
	at += strlen("GTID ");
	if (!parse_digits(&at, &domain) || *at++ != '-' || !parse_digits(&at, &server) || *at++ != '-' || !parse_digits(&at, &sequence))
		return false;
	binlog->gtid = (struct binlog_gtid){
	    .flavour = GTID_FLAVOUR_MARIADB, .domain = (uint32_t)domain, .server = (uint32_t)server, .sequence = sequence};
	binlog->standalone = str_starts(info, "GTID ");
	binlog->begins_in = binlog->file;
	binlog->begins_at = offset;
	binlog->open = true;
	return true;
}

/* Tells whether a statement is COMMIT or ROLLBACK. The server lists it behind some settings of its session: "set unique_checks=1; COMMIT". */
static bool statement_ends(const char *info)
{
	const char *settings_end = str_starts(info, "set ") ? strchr(info, ';') : nullptr;
	const char *statement = settings_end ? settings_end + 1 + strspn(settings_end + 1, " ") : info;
	return str_equal(statement, "COMMIT") || str_equal(statement, "ROLLBACK");
}

static bool event_ends(const struct binlog *binlog, const char *type, const char *info)
{
	if (str_equal(type, "Xid") || str_equal(type, "XA_prepare"))
		return true;
	if (str_equal(type, "Query"))
		return binlog->standalone || statement_ends(info);
	return str_equal(type, "Query_compressed") && binlog->standalone;
}

bool encrypted_event_take(struct binlog *binlog, const struct listed_event *event, binlog_found *found, void *data)
{
	if (str_equal(event->type, "Gtid"))
		return gtid_take(binlog, event->offset, event->info);
	if (binlog->open && event_ends(binlog, event->type, event->info)) {
		found(binlog, data);
		binlog->open = false;
	}
	return true;
}

/* Returns the length of the event at `at`, or 0 if it is none or does not end by `end`. */
static size_t event_length(const uint8_t *bytes, size_t at, size_t end)
{
	if (end - at < HEADER_BYTES)
		return 0;
	uint64_t length = number(bytes + at + LENGTH_AT, 4);
	return length >= HEADER_BYTES && length <= end - at ? (size_t)length : 0;
}

size_t encrypted_end(const uint8_t *bytes, size_t size, size_t at)
{
	size_t length = at < size ? event_length(bytes, at, size) : 0;
	return length ? at + length : 0;
}

/* Tells whether events begin anywhere between `at` and `end`: a short one, and behind it another or the end. Encrypted bytes hardly ever
 * look like that. */
static bool has_events(const uint8_t *bytes, size_t at, size_t end)
{
	for (; at < end; at++) {
		size_t length = event_length(bytes, at, end);
		if (length && length < SHORT_BYTES && (end - at - length <= ZEROS_MAX || event_length(bytes, at + length, end)))
			return true;
	}
	return false;
}

/* Returns the length of a file without the zeros at its end, but at least `least`. */
static size_t filled_length(const uint8_t *bytes, size_t size, size_t least)
{
	while (size > least && !bytes[size - 1])
		size--;
	return size;
}

size_t encrypted_written(const uint8_t *bytes, size_t size, size_t at)
{
	size_t filled = filled_length(bytes, size, at);
	size_t end = size - filled > ZEROS_MAX ? filled + ZEROS_MAX : size;
	size_t plain = event_length(bytes, at, size); /* the event that begins the encryption may end in zeros */
	if (!plain)
		return size;
	at += plain;
	while (at < end && event_length(bytes, at, end))
		at += event_length(bytes, at, end);
	return has_events(bytes, at, end) ? size : at;
}

bool sealed_is(const uint8_t *bytes, size_t size)
{
	return size >= SEALED_HEADER_BYTES && memcmp(bytes,
						     "\xfd"
						     "bin",
						     MAGIC_BYTES) == 0;
}

/* The server lists no lengths. But the events of one transaction follow each other in the source's log too, so the length of each but the
 * first is the distance of its end from the end of the one before. */
void sealed_event_take(struct sealed_end *end, const struct listed_event *event)
{
	bool begins = str_in_list("Gtid Gtid_tagged_log_event Anonymous_Gtid", event->type);
	bool is_own = event->offset == MAGIC_BYTES || str_equal(event->type, "Previous_gtids");
	bool is_between = str_in_list("Format_desc Rotate Stop", event->type);
	if (is_own)
		end->offset = event->source_end > event->offset ? event->source_end : event->offset;
	else if (begins || is_between)
		end->offset = event->offset;
	else
		end->offset = event->offset + (uint32_t)(event->source_end - end->source_end);
	end->source_end = event->source_end;
	end->has_transactions = end->has_transactions || begins;
}

size_t sealed_written(const uint8_t *bytes, size_t size, const struct sealed_end *end)
{
	if (!sealed_is(bytes, size) || !end->offset || end->offset > size - SEALED_HEADER_BYTES)
		return size;
	size_t written = SEALED_HEADER_BYTES + (size_t)end->offset;
	return filled_length(bytes, size, written) - written > SEALED_TORN_MAX ? size : written;
}
