/* GTIDs as a binary log has them, and as text. */
#include <stdio.h>
#include <string.h>

#include "base/str.h"
#include "core/binlog/binlog.h"
#include "core/binlog/binlog_bytes.h"
#include "core/binlog/gtid.h"

/* MySQL 8.3: the lowest bits of the first byte count the bytes that follow. */
static bool varying_read(const uint8_t **at, const uint8_t *end, uint64_t *ret)
{
	size_t more = 0;
	if (*at == end)
		return false;
	while (more < 8 && (**at >> more & 1))
		more++;
	if (more >= (size_t)(end - *at))
		return false;
	*ret = more == 8 ? number(*at + 1, 8) : number(*at, more + 1) >> (more + 1);
	*at += more + 1;
	return true;
}

static bool tag_read(const uint8_t **at, const uint8_t *end, char ret[static 33])
{
	uint64_t length;
	if (!varying_read(at, end, &length) || length > 32 || length > (uint64_t)(end - *at))
		return false;
	memcpy(ret, *at, (size_t)length);
	ret[length] = '\0';
	*at += length;
	return strspn(ret, "abcdefghijklmnopqrstuvwxyz0123456789_") == length;
}

static bool field_is(const uint8_t **at, const uint8_t *end, uint64_t wanted)
{
	uint64_t id;
	return varying_read(at, end, &id) && id == wanted;
}

/* Version, size, the last field that must be known; then fields, each behind its number: flags, uuid, sequence with a sign, tag. */
static const uint8_t *tagged_read(const uint8_t *body, size_t length, struct binlog_gtid *ret)
{
	const uint8_t *at = body, *end = body + length;
	struct binlog_gtid gtid = {.flavour = GTID_FLAVOUR_MYSQL};
	uint64_t value = 0;
	bool read = field_is(&at, end, 1) && varying_read(&at, end, &value) && varying_read(&at, end, &value) && field_is(&at, end, 0) &&
		    varying_read(&at, end, &value) && field_is(&at, end, 1);
	for (size_t i = 0; read && i < sizeof(gtid.uuid); i++) {
		read = varying_read(&at, end, &value) && value <= UINT8_MAX;
		gtid.uuid[i] = (uint8_t)value;
	}
	if (!read || !field_is(&at, end, 2) || !varying_read(&at, end, &value) || (value & 1) || !field_is(&at, end, 3) ||
	    !tag_read(&at, end, gtid.tag))
		return nullptr;
	gtid.sequence = value >> 1;
	*ret = gtid;
	return at;
}

bool binlog_tagged_read(const uint8_t *body, size_t length, struct binlog_gtid *ret)
{
	return tagged_read(body, length, ret) != nullptr;
}

/* Reads the microseconds of this server's commit, and those of the original one, which follow if they differ. */
uint64_t binlog_commit_time(unsigned int type, const uint8_t *body, size_t length)
{
	enum { TIME_AT = MYSQL_GTID_BYTES + 17, TIME_BYTES = 7, FIELD_IMMEDIATE = 6, FIELD_ORIGINAL = 7 };
	const uint64_t more = 1ull << 55;
	uint64_t micros = 0, id, value;
	if (type == EVENT_MYSQL_GTID && length >= TIME_AT + TIME_BYTES) {
		micros = number(body + TIME_AT, TIME_BYTES);
		value = (micros & more) && length >= TIME_AT + 2 * TIME_BYTES ? number(body + TIME_AT + TIME_BYTES, TIME_BYTES) : 0;
		micros = value ? value : micros & ~more;
	}
	const uint8_t *at = type == EVENT_MYSQL_TAGGED ? tagged_read(body, length, &(struct binlog_gtid){0}) : nullptr;
	while (at && varying_read(&at, body + length, &id) && id <= FIELD_ORIGINAL && varying_read(&at, body + length, &value))
		micros = id >= FIELD_IMMEDIATE && value ? value : micros;
	return micros / 1000000;
}

static void uuid_format(const uint8_t *uuid, char ret[static 37])
{
	snprintf(ret, 37, "%02x%02x%02x%02x-%02x%02x-%02x%02x-%02x%02x-%02x%02x%02x%02x%02x%02x", uuid[0], uuid[1], uuid[2], uuid[3],
		 uuid[4], uuid[5], uuid[6], uuid[7], uuid[8], uuid[9], uuid[10], uuid[11], uuid[12], uuid[13], uuid[14], uuid[15]);
}

void binlog_gtid_format(const struct binlog_gtid *gtid, char ret[static BINLOG_GTID_TEXT])
{
	char uuid[37];
	*ret = '\0';
	switch (gtid->flavour) {
	case GTID_FLAVOUR_MARIADB:
		snprintf(ret, BINLOG_GTID_TEXT, "%u-%u-%llu", gtid->domain, gtid->server, (unsigned long long)gtid->sequence);
		break;
	case GTID_FLAVOUR_MYSQL:
		uuid_format(gtid->uuid, uuid);
		snprintf(ret, BINLOG_GTID_TEXT, "%s:%s%s%llu", uuid, gtid->tag, *gtid->tag ? ":" : "", (unsigned long long)gtid->sequence);
		break;
	case GTID_FLAVOUR_UNKNOWN:
		break;
	}
}

void binlog_gtid_append(const struct binlog_gtid *gtid, struct strbuf *list)
{
	char text[BINLOG_GTID_TEXT];
	binlog_gtid_format(gtid, text);
	if (list->length)
		strbuf_add(list, ",");
	strbuf_add(list, text);
}

struct gtid_set *binlog_gtid_set(const struct binlog_gtid *gtid)
{
	char text[BINLOG_GTID_TEXT];
	binlog_gtid_format(gtid, text);
	return gtid_set_parse(gtid->flavour, text);
}

/* Number of servers 8; of each: uuid 16, number of intervals 8; of each: first 8, one behind the last 8. With tags the first number has its
 * highest and lowest byte set to 1, and a tag follows each uuid. */
static struct gtid_set *mysql_previous(const struct binlog *binlog)
{
	_cleanup_strbuf_ struct strbuf text = {0};
	if (binlog->previous_length < 8)
		return nullptr;
	const uint8_t *at = binlog->previous, *end = at + binlog->previous_length;
	bool tagged = at[7] == 1;
	uint64_t servers = tagged ? number(at + 1, 6) : number(at, 8);
	for (at += 8; servers > 0; servers--) {
		char uuid[37], tag[33] = "";
		if (end - at < 16)
			return nullptr;
		uuid_format(at, uuid);
		at += 16;
		if ((tagged && !tag_read(&at, end, tag)) || end - at < 8)
			return nullptr;
		uint64_t intervals = number(at, 8);
		at += 8;
		if (intervals > (uint64_t)(end - at) / 16)
			return nullptr;
		strbuf_addf(&text, "%s%s%s%s", text.length ? "," : "", uuid, *tag ? ":" : "", tag);
		for (; intervals > 0; intervals--, at += 16)
			strbuf_addf(&text, ":%llu-%llu", (unsigned long long)number(at, 8), (unsigned long long)number(at + 8, 8) - 1);
	}
	return at == end ? gtid_set_parse(GTID_FLAVOUR_MYSQL, text.text ? text.text : "") : nullptr;
}

/* Number of entries 4, of which the highest four bits are flags; of each: domain 4, server 4, sequence 8. */
static struct gtid_set *mariadb_previous(const struct binlog *binlog)
{
	_cleanup_strbuf_ struct strbuf text = {0};
	uint64_t count = binlog->previous_length < 4 ? 0 : number(binlog->previous, 4) & 0xfffffff;
	if (binlog->previous_length < 4 || count > (binlog->previous_length - 4) / 16)
		return nullptr;
	for (const uint8_t *at = binlog->previous + 4; count > 0; count--, at += 16)
		strbuf_addf(&text, "%s%llu-%llu-%llu", text.length ? "," : "", (unsigned long long)number(at, 4),
			    (unsigned long long)number(at + 4, 4), (unsigned long long)number(at + 8, 8));
	return gtid_set_parse(GTID_FLAVOUR_MARIADB, text.text ? text.text : "");
}

struct gtid_set *binlog_previous(const struct binlog *binlog)
{
	if (!binlog->previous)
		return nullptr;
	return binlog->previous_flavour == GTID_FLAVOUR_MARIADB ? mariadb_previous(binlog) : mysql_previous(binlog);
}
