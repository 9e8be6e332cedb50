#include "run/restore/expansion.h"

#include <string.h>
#include <zlib.h>

#include "base/str.h"
#include "core/binlog/binlog_bytes.h"
#include "core/binlog/rows.h"
#include "io/files_zstd.h"

enum {
	FIELD_END = 0,
	FIELD_ALGORITHM = 2,
	ALGORITHM_ZSTD = 0,
	DEFLATE_RATIO_MAX = 1100,
};

static int damage_report(struct error *err)
{
	return error_set(err, OCF_ERR_GENERIC, "a compressed event is damaged");
}

/* Expands a transaction of MySQL: fields with a type and a length, and then its events, without checksums. */
static int payload_expand(const struct binlog_event *event, event_visit *visit, void *data, struct error *err)
{
	_cleanup_(file_unmap) struct file_map unpacked = {0};
	const uint8_t *at = event->body, *end = at + event->body_length;
	bool packed = false;
	for (uint64_t field, length; packed_read(&at, end, &field) && field != FIELD_END; at += length) {
		if (!packed_read(&at, end, &length) || !length || length > (uint64_t)(end - at))
			return damage_report(err);
		packed = packed || (field == FIELD_ALGORITHM && *at == ALGORITHM_ZSTD);
	}
	const struct file_map payload = {at, (size_t)(end - at)}, *events = packed ? &unpacked : &payload;
	if (packed && file_decompress(&payload, true, &unpacked, err))
		return error_wrap(err, "a compressed transaction cannot be read");
	for (size_t from = 0, length; from < events->size; from += length) {
		const uint8_t *header = events->bytes + from;
		length = events->size - from < HEADER_BYTES ? 0 : (size_t)number(header + 9, 4);
		if (length < HEADER_BYTES || length > events->size - from)
			return damage_report(err);
		visit(&(struct binlog_event){.type = header[4], .body = header + HEADER_BYTES, .body_length = length - HEADER_BYTES}, data);
	}
	return 0;
}

/* Expands an event of MariaDB whose body is compressed from `at` on: a byte with the size of the length, the length, and a zlib stream. */
static int deflated_expand(struct binlog_event plain, const uint8_t *at, event_visit *visit, void *data, struct error *err)
{
	const uint8_t *end = plain.body + plain.body_length;
	size_t kept = (size_t)(at - plain.body);
	uLongf length = 0;
	for (unsigned int left = at < end ? *at++ & 7u : 0; left > 0 && at < end; left--)
		length = length << 8 | *at++;
	if (length / DEFLATE_RATIO_MAX >= (size_t)(end - at))
		return damage_report(err);
	_cleanup_free_ uint8_t *body = memcpy(mem_alloc(kept + length), plain.body, kept);
	if (uncompress(body + kept, &length, at, (uLong)(end - at)) != Z_OK)
		return damage_report(err);
	plain.body = body;
	plain.body_length = kept + length;
	visit(&plain, data);
	return 0;
}

int event_expand(const struct binlog_event *event, event_visit *visit, void *data, struct error *err)
{
	struct binlog_event plain = *event;
	const char *text = nullptr, *schema = nullptr;
	struct rows rows;
	if (event->type == EVENT_MYSQL_PAYLOAD)
		return payload_expand(event, visit, data, err);
	if (event->type == EVENT_QUERY_COMPRESSED) {
		plain.type = EVENT_QUERY;
		bool read = binlog_statement(&plain, &text, &(size_t){0}, &schema);
		return read ? deflated_expand(plain, (const uint8_t *)text, visit, data, err) : damage_report(err);
	}
	if (event->type >= EVENT_ROWS_V1_COMPRESSED && event->type <= EVENT_ROWS_COMPRESSED + 2) {
		plain.type -=
		    event->type < EVENT_ROWS_COMPRESSED ? EVENT_ROWS_V1_COMPRESSED - EVENT_ROWS_V1 : EVENT_ROWS_COMPRESSED - EVENT_ROWS;
		return rows_read(&plain, &rows) ? deflated_expand(plain, rows.images, visit, data, err) : damage_report(err);
	}
	visit(event, data);
	return 0;
}

/* The reader of the piece has verified these events, so they are only taken apart. */
int transaction_expand(const struct opened_piece *piece, event_visit *visit, void *data, struct error *err)
{
	const size_t overhead = HEADER_BYTES + (piece->binlog.checksums ? CHECKSUM_BYTES : 0);
	for (size_t at = (size_t)piece->binlog.begins_at, length; at < piece->at; at += length) {
		const uint8_t *header = piece->map.bytes + at;
		length = (size_t)number(header + 9, 4);
		const struct binlog_event event = {.type = header[4],
						   .time_s = (uint32_t)number(header, 4),
						   .body = header + HEADER_BYTES,
						   .body_length = length - overhead,
						   .ends = at + length == piece->at};
		if (event_expand(&event, visit, data, err))
			return -1;
	}
	return 0;
}
