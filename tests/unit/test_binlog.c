#include "core/binlog/binlog.h"
#include "core/binlog/encrypted.h"
#include "core/binlog/gtid.h"
#include "core/binlog/tail.h"
#include "core/facts/facts.h"

#include <stdio.h>
#include <zlib.h>

#include "unit.h"

/* Two files as a MariaDB 10.11 replica has written them, the second still open: tests/fuzz/seeds/binlog. */
struct file {
	uint8_t *bytes;
	size_t size;
};

static struct file seed(const char *name)
{
	const char *source = getenv("srcdir");
	_cleanup_free_ char *path = str_printf("%s/tests/fuzz/seeds/binlog/%s", source ? source : ".", name);
	struct file file = {.bytes = mem_alloc(1 << 16)};
	FILE *stream = fopen(path, "rb");
	if (!stream)
		fail_msg("there is no %s", path);
	file.size = fread(file.bytes, 1, 1 << 16, stream);
	fclose(stream);
	return file;
}

/* "0-1-19@0:858 ..." */
static void note(const struct binlog *binlog, void *data)
{
	char gtid[BINLOG_GTID_TEXT];
	binlog_gtid_format(&binlog->gtid, gtid);
	strbuf_addf(data, "%s%s@%zu:%llu", ((struct strbuf *)data)->length ? " " : "", gtid, binlog->begins_in,
		    (unsigned long long)binlog->begins_at);
}

static void assert_read(struct binlog *binlog, const uint8_t *bytes, size_t size, enum binlog_end end, const char *found)
{
	_cleanup_strbuf_ struct strbuf text = {0};
	/* In memory of its own size: a sanitizer sees one byte too far. */
	uint8_t *copy = mem_alloc(size ? size : 1);
	memcpy(copy, bytes, size);
	enum binlog_end seen = binlog_read(binlog, copy, size, note, &text);
	free(copy);
	assert_string_equal(text.text ? text.text : "", found);
	assert_int_equal(seen, end);
}

#define ROTATED "3-1-2@0:691 0-1-19@0:858 0-1-20@0:1026 0-1-21@0:1309 0-1-22@0:1485 0-1-23@0:1660 0-1-24@0:1814 0-1-25@0:2016 3-1-3@0:2161"

TEST(every_transaction_of_a_relay_log_is_found_where_it_begins)
{
	struct file rotated = seed("rotated"), last = seed("last");
	struct binlog binlog = {0};
	assert_read(&binlog, rotated.bytes, rotated.size, BINLOG_WHOLE, ROTATED);
	assert_read(&binlog, last.bytes, last.size, BINLOG_WHOLE, "3-1-4@1:691");
	free(rotated.bytes);
	free(last.bytes);
}

/* The transaction 3-1-4 ends at the end of the file, with a commit of 31 bytes. */
TEST(a_transaction_whose_commit_is_torn_off_is_not_there)
{
	struct file last = seed("last");
	for (size_t size = 692; size < last.size; size++) {
		struct binlog binlog = {0};
		bool between = size == 733 || size == 828; /* after a whole event */
		assert_read(&binlog, last.bytes, size, between ? BINLOG_WHOLE : BINLOG_TORN, "");
	}
	free(last.bytes);
}

TEST(nothing_behind_a_damaged_byte_is_believed)
{
	struct file rotated = seed("rotated");
	struct binlog binlog = {0};
	rotated.bytes[1100] ^= 1; /* in 0-1-20 */
	assert_read(&binlog, rotated.bytes, rotated.size, BINLOG_TORN, "3-1-2@0:691 0-1-19@0:858");
	free(rotated.bytes);
}

/* As after a power cut: the file has its length, and not its contents. */
TEST(zeros_are_no_events)
{
	struct file last = seed("last");
	struct binlog binlog = {0};
	memset(last.bytes + last.size, 0, 4096);
	assert_read(&binlog, last.bytes, last.size + 4096, BINLOG_TORN, "3-1-4@0:691");
	free(last.bytes);
}

TEST(only_what_a_crash_has_interrupted_is_cut_off)
{
	struct file file = seed("last");
	assert_int_equal(binlog_written(nullptr, 0), 0);
	assert_int_equal(binlog_written(file.bytes, 100), 100);
	assert_int_equal(binlog_written(file.bytes, file.size), file.size);
	assert_int_equal(binlog_written(file.bytes, 5000), file.size);
	for (size_t size = 692; size < file.size; size++)
		assert_int_equal(binlog_written(file.bytes, size), size == 733 || size == 828 ? size : 691);
	for (size_t at = 0; at < 828; at++) {
		file.bytes[at] ^= 0x10;
		assert_int_equal(binlog_written(file.bytes, file.size), file.size);
		file.bytes[at] ^= 0x10;
	}
	file.bytes[4096] = 1; /* a later page has reached the disk */
	for (size_t at = file.size - 1; at >= 691; at--) {
		file.bytes[at] = 0;
		assert_int_equal(binlog_written(file.bytes, file.size), 691);
		assert_int_equal(binlog_written(file.bytes, 4096), 691);
		assert_int_equal(binlog_written(file.bytes, 4097), 4097);
	}
	free(file.bytes);
}

TEST(a_description_without_checksums_may_have_a_stale_one)
{
	struct file file = seed("last");
	size_t head = binlog_head(file.bytes, file.size);
	file.bytes[4 + 19 + 52] ^= 1; /* the time of its creation */
	assert_read(&(struct binlog){0}, file.bytes, head, BINLOG_TORN, "");
	file.bytes[head - 5] = 0;
	assert_read(&(struct binlog){0}, file.bytes, head, BINLOG_WHOLE, "");
	free(file.bytes);
}

TEST(a_transaction_may_begin_in_one_file_and_end_in_the_next)
{
	struct file last = seed("last");
	struct binlog binlog = {0};
	uint8_t second[1024];
	/* The second has the first's description, and then the commit. */
	memcpy(second, last.bytes, 256);
	memcpy(second + 256, last.bytes + 828, last.size - 828);
	assert_read(&binlog, last.bytes, 828, BINLOG_WHOLE, "");
	assert_read(&binlog, second, 256 + last.size - 828, BINLOG_WHOLE, "3-1-4@0:691");
	free(last.bytes);
}

TEST(what_is_no_relay_log_is_not_read)
{
	static const uint8_t empty[1] = {0}, text[] = "not a relay log", encrypted[] = {0xfd, 'b', 'i', 'n', 0, 0, 0, 0};
	struct file last = seed("last");
	struct binlog binlog = {0};
	assert_read(&binlog, empty, 0, BINLOG_TORN, "");
	assert_read(&binlog, last.bytes, 3, BINLOG_TORN, "");
	assert_read(&binlog, last.bytes, 4, BINLOG_WHOLE, "");
	assert_read(&binlog, text, sizeof(text), BINLOG_FOREIGN, "");
	assert_read(&binlog, encrypted, sizeof(encrypted), BINLOG_FOREIGN, "");
	free(last.bytes);
}

/* An event of a type and body of the test's own, with its checksum, behind the description of the seed. */
static size_t event_put(uint8_t *bytes, size_t at, uint8_t type, const uint8_t *body, size_t length)
{
	uint32_t whole = (uint32_t)(19 + length + 4);
	memset(bytes + at, 0, 19);
	bytes[at + 4] = type;
	bytes[at + 5] = 7; /* server */
	for (unsigned int i = 0; i < 4; i++)
		bytes[at + 9 + i] = (uint8_t)(whole >> (8 * i));
	memcpy(bytes + at + 19, body, length);
	uLong sum = crc32(crc32(0, nullptr, 0), bytes + at, (uInt)(19 + length));
	for (unsigned int i = 0; i < 4; i++)
		bytes[at + 19 + length + i] = (uint8_t)(sum >> (8 * i));
	return at + whole;
}

TEST(an_encrypted_relay_log_is_recognised)
{
	static const uint8_t scheme[] = {1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0};
	struct file last = seed("last");
	struct binlog binlog = {0};
	size_t size = event_put(last.bytes, 256, 164, scheme, sizeof(scheme));
	assert_read(&binlog, last.bytes, size, BINLOG_ENCRYPTED, "");
	free(last.bytes);
}

/* Appends an event of which only the length can be read. */
static size_t encrypted_put(uint8_t *bytes, size_t at, uint8_t length)
{
	memset(bytes + at, 0xa5, length);
	memcpy(bytes + at + 9, (const uint8_t[]){length, 0, 0, 0}, 4);
	return at + length;
}

TEST(an_encrypted_file_loses_only_an_event_that_was_not_all_written)
{
	static const uint8_t scheme[17] = {1};
	uint8_t bytes[1024] = {0};
	struct file last = seed("last");
	memcpy(bytes, last.bytes, 256);
	free(last.bytes);
	size_t first = event_put(bytes, 256, 164, scheme, sizeof(scheme)), second = encrypted_put(bytes, first, 42);
	size_t third = encrypted_put(bytes, second, 60), end = encrypted_put(bytes, third, 31);
	assert_int_equal(binlog_written(bytes, first), first);
	assert_int_equal(binlog_written(bytes, end), end);
	assert_int_equal(binlog_written(bytes, sizeof(bytes)), end);
	for (size_t size = third; size < end; size++)
		assert_int_equal(binlog_written(bytes, size), third);
	/* A damaged length hides the events behind it, and they stay. */
	bytes[first + 11] = 1;
	assert_int_equal(binlog_written(bytes, end), end);
	bytes[first + 11] = 0;
	/* A whole event may end in a few zeros by chance. */
	memset(bytes + end - 3, 0, 3);
	assert_int_equal(binlog_written(bytes, sizeof(bytes)), end);
	bytes[end - 4] = 0;
	assert_int_equal(binlog_written(bytes, sizeof(bytes)), third);
	assert_int_equal(binlog_written(bytes, end), third);
	memset(bytes + first, 0, end - first);
	assert_int_equal(binlog_written(bytes, sizeof(bytes)), first);
}

TEST(a_file_that_mysql_has_encrypted_keeps_all_that_its_server_has_listed_of_transactions)
{
	/* An event, and where the file may be cut if it is the last one. The source's offsets wrap around. */
	static const struct {
		struct listed_event event;
		size_t end;
	} rows[] = {{{4, 126, "Format_desc", ""}, 126},	  {{126, 157, "Previous_gtids", ""}, 157}, {{157, 0, "Rotate", ""}, 157},
		    {{201, 126, "Format_desc", ""}, 201}, {{323, 4294967200, "Gtid", ""}, 323},	   {{402, 4294967280, "Query", ""}, 482},
		    {{482, 15, "Xid", ""}, 513}};
	enum {
		HEADER = 512,
		SIZE = 2 << 20
	};
	_cleanup_free_ uint8_t *bytes = mem_alloc(SIZE);
	struct sealed_end end = {0};
	memcpy(bytes, (const uint8_t[]){0xfd, 'b', 'i', 'n'}, 4);
	assert_int_equal(sealed_written(bytes, SIZE, &end), SIZE);
	for (size_t i = 0; i < countof(rows); i++) {
		sealed_event_take(&end, &rows[i].event);
		assert_int_equal(sealed_written(bytes, SIZE, &end), HEADER + rows[i].end);
		assert_int_equal(end.has_transactions, i >= 4);
	}
	assert_int_equal(sealed_written(bytes, HEADER + 500, &end), HEADER + 500);
	bytes[SIZE - 1] = 1;
	assert_int_equal(sealed_written(bytes, SIZE, &end), SIZE);
}

static size_t gtid_put(uint8_t *bytes, size_t at, uint8_t sequence, uint8_t flags)
{
	uint8_t body[19] = {[0] = sequence, [12] = flags};
	return event_put(bytes, at, 162, body, sizeof(body));
}

static size_t query_put(uint8_t *bytes, size_t at, const char *text)
{
	uint8_t body[128] = {[8] = 2 /* the schema's name */, [11] = 3 /* variables */};
	memcpy(body + 13 + 3, "d1", 3);
	memcpy(body + 13 + 3 + 3, text, strlen(text));
	return event_put(bytes, at, 2, body, 13 + 3 + 3 + strlen(text));
}

/* With the variables that MySQL 9.7 writes for it. */
static size_t definition_put(uint8_t *bytes, size_t at, const char *text, uint8_t xid)
{
	const uint8_t variables[] = {0, 0,   0, 0,  0, 1,   0,	 0, 0x20, 0x50, 0, 0, 0, 0, 6, 3, 's', 't', 'd', 4, 8,	0, 8,
				     0, 255, 0, 12, 1, 'd', '1', 0, xid,  9,	0, 0, 0, 0, 0, 0, 0,   18,  255, 0, 20, 0};
	uint8_t body[128] = {[8] = 2, [11] = sizeof(variables)};
	memcpy(body + 13, variables, sizeof(variables));
	memcpy(body + 13 + sizeof(variables), "d1", 3);
	memcpy(body + 13 + sizeof(variables) + 3, text, strlen(text));
	return event_put(bytes, at, 2, body, 13 + sizeof(variables) + 3 + strlen(text));
}

TEST(a_transaction_ends_with_its_commit_and_a_statement_that_stands_alone_with_itself)
{
	struct file last = seed("last");
	struct binlog binlog = {0};
	size_t at = gtid_put(last.bytes, 256, 1, 0);
	at = query_put(last.bytes, at, "INSERT INTO t VALUES ('COMMIT')");
	at = query_put(last.bytes, at, "COMMIT");
	at = gtid_put(last.bytes, at, 2, 1);
	at = event_put(last.bytes, at, 13, (const uint8_t[8]){0}, 8); /* RAND(), of the statement that follows */
	at = query_put(last.bytes, at, "CREATE TABLE x (a INT)");
	at = gtid_put(last.bytes, at, 3, 0);
	at = query_put(last.bytes, at, "INSERT INTO t VALUES (1)");
	at = query_put(last.bytes, at, "ROLLBACK");
	at = gtid_put(last.bytes, at, 4, 0);
	at = event_put(last.bytes, at, 38, (const uint8_t[8]){0}, 8); /* XA PREPARE */
	at = gtid_put(last.bytes, at, 5, 0);
	at = query_put(last.bytes, at, "INSERT INTO t VALUES (2)");
	_cleanup_strbuf_ struct strbuf text = {0};
	assert_int_equal(binlog_read(&binlog, last.bytes, at, note, &text), BINLOG_WHOLE);
	assert_string_equal(text.text, "0-7-1@0:256 0-7-2@0:419 0-7-3@0:556 0-7-4@0:714");
	assert_true(binlog.open);
	free(last.bytes);
}

static void note_harmless(const struct binlog *binlog, void *data)
{
	strbuf_add(data, binlog->harmless ? "1" : "0");
}

/* As replicas of MariaDB 10.11 and MySQL 9.7 write them. */
TEST(a_statement_that_changes_no_data_is_told_from_one_that_does)
{
	static const struct {
		const char *text;
		bool alone, harmless;
	} statements[] = {
	    {"flush privileges", true, true},
	    {" OPTIMIZE  TABLE app.i", true, true},
	    {"analyze table app.i", true, true},
	    {"ANALYZE TABLES a, b", true, true},
	    {"TRUNCATE TABLE `app`.`m` /* generated by server for memory table after a restart */", true, true},
	    {"TRUNCATE TABLE `x`.`m` /* generated by server, implicitly emptying in-memory table */", true, true},
	    {"DROP TEMPORARY TABLE IF EXISTS `app`.`t` /* generated by server */", true, true},
	    {"DROP /*!40005 TEMPORARY */ TABLE IF EXISTS `t`", true, true},
	    {"DROP TABLE `app`.`t` /* generated by server */", true, false},
	    {"TRUNCATE TABLE `app`.`m`", true, false},
	    {"REPAIR TABLE app.m", true, false},
	    {"ANALYZE UPDATE app.i SET a = 1", true, false},
	    {"FLUSHED", true, false},
	    {"", true, false},
	    {"CREATE USER u", true, false},
	};
	struct file last = seed("last");
	struct binlog binlog = {0};
	_cleanup_strbuf_ struct strbuf text = {0}, expected = {0};
	size_t at = 256;
	for (size_t i = 0; i < countof(statements); i++) {
		at = gtid_put(last.bytes, at, (uint8_t)(i + 1), statements[i].alone);
		at = query_put(last.bytes, at, statements[i].text);
		strbuf_add(&expected, statements[i].harmless ? "1" : "0");
	}
	/* Not alone: what a transaction did is not told by its end. */
	at = gtid_put(last.bytes, at, 100, 0);
	at = query_put(last.bytes, at, "FLUSH STATUS");
	at = query_put(last.bytes, at, "COMMIT");
	strbuf_add(&expected, "0");
	assert_int_equal(binlog_read(&binlog, last.bytes, at, note_harmless, &text), BINLOG_WHOLE);
	assert_string_equal(text.text, expected.text);
	free(last.bytes);
}

TEST(a_binary_log_of_mariadb_says_what_stands_before_it)
{
	static const uint8_t list[] = {2, 0, 0, 0x10, 0, 0, 0, 0, 7, 0, 0, 0, 20, 1, 0, 0, 0, 0,
				       0, 0, 1, 0,    0, 0, 3, 0, 0, 0, 4, 0, 0,  0, 0, 0, 0, 0};
	static const uint8_t later[] = {0, 0, 0, 0};
	struct file last = seed("last");
	struct binlog binlog = {0};
	_cleanup_strbuf_ struct strbuf text = {0};
	size_t first = event_put(last.bytes, 256, 163, list, sizeof(list)),
	       second = event_put(last.bytes, first, 163, later, sizeof(later));
	assert_int_equal(binlog_read(&binlog, last.bytes, second, note, &text), BINLOG_WHOLE);
	_cleanup_gtid_ struct gtid_set *previous = binlog_previous(&binlog);
	_cleanup_free_ char *shown = gtid_set_format(previous);
	assert_string_equal(shown, "0-7-276,1-3-4");
	assert_int_equal(binlog_read(&binlog, last.bytes, event_put(last.bytes, 256, 163, list, sizeof(list) - 1), note, &text),
			 BINLOG_WHOLE);
	assert_null(binlog_previous(&binlog));
	free(last.bytes);
}

#define UUID "734ed2b2-e995-11f1-96bd-6e8429ef7c1e"
#define HELD "73491eea-e995-11f1-bf0e-0a04b05c9187:1-3890,7354e13d-e995-11f1-a505-0281d088c9b4:1-563," UUID ":1-"

TEST(a_binary_log_of_mysql_says_what_stands_before_it)
{
	struct file mysql = seed("mysql");
	struct binlog binlog = {0};
	assert_read(&binlog, mysql.bytes, mysql.size, BINLOG_WHOLE,
		    UUID ":3065@0:278 " UUID ":3066@0:609 " UUID ":3067@0:942 " UUID ":3068@0:1275");
	/* assert_read() reads from a copy that is gone. */
	binlog = (struct binlog){0};
	_cleanup_strbuf_ struct strbuf text = {0};
	binlog_read(&binlog, mysql.bytes, mysql.size, note, &text);
	_cleanup_gtid_ struct gtid_set *previous = binlog_previous(&binlog);
	_cleanup_free_ char *shown = gtid_set_format(previous);
	assert_string_equal(shown, "73491eea-e995-11f1-bf0e-0a04b05c9187:433-3890," UUID
				   ":2342-3064,7354e13d-e995-11f1-a505-0281d088c9b4:416-563");
	assert_int_equal(binlog_head(mysql.bytes, mysql.size), 127);
	free(mysql.bytes);
}

static size_t mysql_gtid_put(uint8_t *bytes, size_t at, uint8_t type, uint8_t sequence)
{
	uint8_t body[42] = {[1] = 0xaa, [17] = sequence};
	return event_put(bytes, at, type, body, sizeof(body));
}

/* MySQL does not say beforehand that a statement stands alone. */
TEST(transactions_of_mysql_begin_and_end_in_their_own_ways)
{
	struct file mysql = seed("mysql");
	struct binlog binlog = {0};
	_cleanup_strbuf_ struct strbuf text = {0};
	size_t at = mysql_gtid_put(mysql.bytes, 127, 33, 1), second, third, fourth, fifth, sixth;
	at = second = query_put(mysql.bytes, at, "CREATE TABLE x (a INT)");
	at = mysql_gtid_put(mysql.bytes, at, 33, 2);
	at = query_put(mysql.bytes, at, "BEGIN");
	at = query_put(mysql.bytes, at, "INSERT INTO t VALUES (1)");
	at = third = query_put(mysql.bytes, at, "COMMIT");
	at = mysql_gtid_put(mysql.bytes, at, 33, 3);
	at = fourth = event_put(mysql.bytes, at, 40, (const uint8_t[8]){0}, 8); /* compressed */
	at = mysql_gtid_put(mysql.bytes, at, 34, 0);
	at = fifth = query_put(mysql.bytes, at, "DROP TABLE x");
	at = mysql_gtid_put(mysql.bytes, at, 42, 0);
	at = sixth = query_put(mysql.bytes, at, "DROP TABLE y");
	at = mysql_gtid_put(mysql.bytes, at, 33, 4);
	at = query_put(mysql.bytes, at, "BEGIN");
	at = query_put(mysql.bytes, at, "INSERT INTO t VALUES (2)");
	_cleanup_free_ char *expected =
	    str_printf("aa000000-0000-0000-0000-000000000000:1@0:127 aa000000-0000-0000-0000-000000000000:2@0:%zu "
		       "aa000000-0000-0000-0000-000000000000:3@0:%zu @0:%zu @0:%zu",
		       second, third, fourth, fifth);
	assert_int_equal(binlog_read(&binlog, mysql.bytes, at, note, &text), BINLOG_WHOLE);
	assert_string_equal(text.text, expected);
	assert_true(binlog.open && binlog.begins_at == sixth);
	assert_null(binlog_previous(&binlog));
	free(mysql.bytes);
}

static void assert_tail(const struct file *file, const char *held, enum tail_state state, uint64_t at, const char *gtids)
{
	struct tail tail;
	_cleanup_gtid_ struct gtid_set *set = gtid_set_parse(GTID_FLAVOUR_MYSQL, held);
	assert_non_null(set);
	tail_find(file->bytes, file->size, set, &tail);
	assert_int_equal(tail.state, state);
	assert_true((tail.state == TAIL_OTHER) == (tail.reason != nullptr));
	assert_int_equal(tail.at, at);
	if (gtids)
		assert_string_equal(tail.gtids, gtids);
	else
		assert_null(tail.gtids);
	free(tail.gtids);
}

TEST(a_tail_is_cut_only_where_the_primary_has_all_before_it_and_nothing_of_it)
{
	struct file mysql = seed("mysql");
	assert_tail(&mysql, HELD "3068", TAIL_NONE, 0, nullptr);
	assert_tail(&mysql, HELD "3067", TAIL_CUT, 1275, UUID ":3068");
	assert_tail(&mysql, HELD "3065", TAIL_CUT, 609, UUID ":3066," UUID ":3067," UUID ":3068");
	assert_tail(&mysql, HELD "3064", TAIL_CUT, 278, UUID ":3065," UUID ":3066," UUID ":3067," UUID ":3068");
	/* In older files, too; in the middle. */
	assert_tail(&mysql, HELD "3063", TAIL_OTHER, 0, nullptr);
	assert_tail(&mysql, "", TAIL_OTHER, 0, nullptr);
	assert_tail(&mysql, HELD "3065:3067-3068", TAIL_OTHER, 0, nullptr);
	/* The last event is torn off: what was not written as a whole counts for nothing. */
	mysql.size -= 1;
	assert_tail(&mysql, HELD "3066", TAIL_CUT, 942, UUID ":3067");
	mysql.bytes[3] = 'x';
	assert_tail(&mysql, HELD "3066", TAIL_OTHER, 0, nullptr);
	free(mysql.bytes);
}

TEST(a_transaction_without_a_number_is_never_cut_off)
{
	struct file mysql = seed("mysql");
	mysql.size = mysql_gtid_put(mysql.bytes, mysql.size, 34, 0);
	mysql.size = query_put(mysql.bytes, mysql.size, "DROP TABLE x");
	assert_tail(&mysql, HELD "3067", TAIL_OTHER, 0, nullptr);
	free(mysql.bytes);
}

/* What is not undone by itself when the binary log does not have it would differ without a trace. */
TEST(a_definition_is_cut_off_only_where_it_is_undone)
{
	struct file mysql = seed("mysql");
	size_t at = mysql_gtid_put(mysql.bytes, mysql.size, 33, 1);
	assert_tail(&(struct file){mysql.bytes, definition_put(mysql.bytes, at, "CREATE TABLE x (a INT)", 17)}, HELD "3068", TAIL_CUT,
		    mysql.size, "aa000000-0000-0000-0000-000000000000:1");
	assert_tail(&(struct file){mysql.bytes, definition_put(mysql.bytes, at, "CREATE TABLE x (a INT)", 9)}, HELD "3068", TAIL_OTHER, 0,
		    nullptr);
	assert_tail(&(struct file){mysql.bytes, definition_put(mysql.bytes, at, "CREATE TABLE x (a INT)", 99)}, HELD "3068", TAIL_OTHER, 0,
		    nullptr);
	mysql.size = mysql_gtid_put(mysql.bytes, mysql.size, 33, 1);
	mysql.size = query_put(mysql.bytes, mysql.size, "CREATE TABLE x (a INT)");
	assert_tail(&mysql, HELD "3067", TAIL_OTHER, 0, nullptr);
	assert_tail(&mysql, HELD "3068", TAIL_OTHER, 0, nullptr);
	assert_tail(&mysql, HELD "3068,aa000000-0000-0000-0000-000000000000:1", TAIL_NONE, 0, nullptr);
	free(mysql.bytes);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(every_transaction_of_a_relay_log_is_found_where_it_begins),
	    cmocka_unit_test(only_what_a_crash_has_interrupted_is_cut_off),
	    cmocka_unit_test(a_description_without_checksums_may_have_a_stale_one),
	    cmocka_unit_test(a_transaction_whose_commit_is_torn_off_is_not_there),
	    cmocka_unit_test(nothing_behind_a_damaged_byte_is_believed),
	    cmocka_unit_test(zeros_are_no_events),
	    cmocka_unit_test(a_transaction_may_begin_in_one_file_and_end_in_the_next),
	    cmocka_unit_test(what_is_no_relay_log_is_not_read),
	    cmocka_unit_test(an_encrypted_relay_log_is_recognised),
	    cmocka_unit_test(an_encrypted_file_loses_only_an_event_that_was_not_all_written),
	    cmocka_unit_test(a_file_that_mysql_has_encrypted_keeps_all_that_its_server_has_listed_of_transactions),
	    cmocka_unit_test(a_transaction_ends_with_its_commit_and_a_statement_that_stands_alone_with_itself),
	    cmocka_unit_test(a_statement_that_changes_no_data_is_told_from_one_that_does),
	    cmocka_unit_test(a_binary_log_of_mariadb_says_what_stands_before_it),
	    cmocka_unit_test(a_binary_log_of_mysql_says_what_stands_before_it),
	    cmocka_unit_test(transactions_of_mysql_begin_and_end_in_their_own_ways),
	    cmocka_unit_test(a_tail_is_cut_only_where_the_primary_has_all_before_it_and_nothing_of_it),
	    cmocka_unit_test(a_transaction_without_a_number_is_never_cut_off),
	    cmocka_unit_test(a_definition_is_cut_off_only_where_it_is_undone),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
