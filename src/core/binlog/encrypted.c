#include "core/binlog/encrypted.h"

#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/binlog/binlog_bytes.h"

enum {
	LENGTH_AT = 9,	   /* in an event's header. These four bytes are all that is not encrypted */
	SHORT_BYTES = 256, /* the events that begin and commit a transaction are shorter */
	ZEROS_MAX = 3,	   /* an event ends in more by chance only once in 2^32 */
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
	const char *settings_end = str_starts(info, "set ") ? strchr(info, ';') : NULL;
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

bool encrypted_event_take(struct binlog *binlog, uint64_t offset, const char *type, const char *info, binlog_found *found, void *data)
{
	if (str_equal(type, "Gtid"))
		return gtid_take(binlog, offset, info);
	if (binlog->open && event_ends(binlog, type, info)) {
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

size_t encrypted_written(const uint8_t *bytes, size_t size, size_t at)
{
	size_t filled = size;
	while (filled > at && !bytes[filled - 1])
		filled--;
	size_t end = size - filled > ZEROS_MAX ? filled + ZEROS_MAX : size;
	size_t plain = event_length(bytes, at, size); /* the event that begins the encryption may end in zeros */
	if (!plain)
		return size;
	at += plain;
	while (at < end && event_length(bytes, at, end))
		at += event_length(bytes, at, end);
	return has_events(bytes, at, end) ? size : at;
}
