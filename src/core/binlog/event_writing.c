#include "core/binlog/event_writing.h"

#include <zlib.h>

#include "core/binlog/binlog_bytes.h"

enum {
	TYPE_AT = 4,
	SERVER_AT = 5,
	LENGTH_AT = 9,
	FLAGS_AT = 17,
};

void number_put(uint8_t *bytes, uint64_t value, size_t count)
{
	for (size_t i = 0; i < count; i++)
		bytes[i] = (uint8_t)(value >> 8 * i);
}

void number_add(struct strbuf *out, uint64_t value, size_t count)
{
	uint8_t bytes[sizeof(value)];
	number_put(bytes, value, sizeof(bytes));
	strbuf_addn(out, (const char *)bytes, count);
}

void event_header_add(struct strbuf *out, uint32_t time_s, unsigned int type, uint32_t server, unsigned int flags)
{
	uint8_t header[HEADER_BYTES] = {[TYPE_AT] = (uint8_t)type};
	number_put(header, time_s, 4);
	number_put(header + SERVER_AT, server, 4);
	number_put(header + FLAGS_AT, flags, 2);
	strbuf_addn(out, (const char *)header, sizeof(header));
}

void event_finish(struct strbuf *out, size_t from, bool has_checksum)
{
	uint8_t *event = (uint8_t *)out->text + from;
	const size_t length = out->length - from;
	number_put(event + LENGTH_AT, has_checksum ? length + CHECKSUM_BYTES : length, 4);
	if (has_checksum)
		number_add(out, crc32(0, event, (uInt)length), CHECKSUM_BYTES);
}
