#include "core/compare/compared_reads.h"

#include <stdlib.h>
#include <string.h>

#include "base/parse.h"
#include "base/str.h"

#define ROWS_MAX (1ull << 46)
#define PASSES_MAX (1ull << 14)
#define UPTIME_ERROR_S 10 /* by how much the clocks of two nodes may differ */

void compared_reads_clear(struct compared_reads *reads)
{
	for (size_t i = 0; i < reads->server_count; i++)
		free(reads->servers[i].address);
	compare_place_clear(&reads->from);
	memset(reads, 0, sizeof(*reads));
}

static uint64_t least(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

/* Returns FNV-1a of the two names. */
static uint32_t hash_of(const char *schema, const char *table)
{
	_cleanup_free_ char *names = str_printf("%s/%s", schema, table);
	uint32_t hash = 0x811c9dc5;
	for (const char *at = names; *at; at++)
		hash = (hash ^ (unsigned char)*at) * 0x01000193;
	return hash;
}

static int server_find(const struct compared_reads *reads, const char *address)
{
	for (size_t i = 0; i < reads->server_count; i++)
		if (str_equal(reads->servers[i].address, address))
			return (int)i;
	return -1;
}

static bool has_restarted(const struct server_reads *server, uint64_t uptime_s, uint64_t now)
{
	return server->since + uptime_s + UPTIME_ERROR_S < now;
}

static void column_begin(struct compared_reads *reads, int server, uint64_t since)
{
	reads->servers[server].since = since;
	reads->servers[server].passes = 0;
	for (size_t i = 0; i < reads->table_count; i++)
		reads->tables[i].rows[server] = 0;
}

/* Returns a server's column. Where there is no room for a new one, the server that was started first gives up its own. */
static int column_of(struct compared_reads *reads, const char *address, uint64_t since)
{
	int server = server_find(reads, address);
	if (server >= 0)
		return server;
	if (reads->server_count < READS_SERVERS_MAX) {
		server = (int)reads->server_count++;
	} else {
		server = 0;
		for (int i = 1; i < READS_SERVERS_MAX; i++)
			if (reads->servers[i].since < reads->servers[server].since)
				server = i;
	}
	str_set(&reads->servers[server].address, address);
	column_begin(reads, server, since);
	return server;
}

int compared_reads_server(struct compared_reads *reads, const char *address, uint64_t uptime_s, uint64_t now)
{
	if (server_find(reads, address) < 0 && reads->server_count == READS_SERVERS_MAX)
		return -1;
	uint64_t started = now - least(uptime_s, now);
	int server = column_of(reads, address, started);
	if (has_restarted(&reads->servers[server], uptime_s, now))
		column_begin(reads, server, started);
	reads->servers[server].passes++;
	return server;
}

static const struct table_reads *table_find(const struct compared_reads *reads, uint32_t hash)
{
	for (size_t i = 0; i < reads->table_count; i++)
		if (reads->tables[i].hash == hash)
			return &reads->tables[i];
	return nullptr;
}

static uint64_t most_rows(const struct table_reads *table)
{
	uint64_t most = 0;
	for (size_t i = 0; i < READS_SERVERS_MAX; i++)
		if (table->rows[i] > most)
			most = table->rows[i];
	return most;
}

/* Returns a table's row. Where there is no room for a new one, the table that was read least gives up its own, if `rows` is more. */
static struct table_reads *row_of(struct compared_reads *reads, uint32_t hash, uint64_t rows)
{
	const struct table_reads *found = table_find(reads, hash);
	if (found)
		return &reads->tables[found - reads->tables];
	struct table_reads *row = reads->tables;
	if (reads->table_count < READS_TABLES_MAX) {
		row += reads->table_count++;
	} else {
		for (size_t i = 1; i < READS_TABLES_MAX; i++)
			if (most_rows(&reads->tables[i]) < most_rows(row))
				row = &reads->tables[i];
		if (most_rows(row) >= rows)
			return nullptr;
	}
	*row = (struct table_reads){.hash = hash};
	return row;
}

static void rows_add(struct compared_reads *reads, int server, uint32_t hash, uint64_t rows)
{
	struct table_reads *row = server >= 0 && rows ? row_of(reads, hash, rows) : nullptr;
	if (row)
		row->rows[server] = least(row->rows[server] + least(rows, ROWS_MAX), ROWS_MAX);
}

void compared_reads_add(struct compared_reads *reads, int server, const char *schema, const char *table, uint64_t rows)
{
	rows_add(reads, server, hash_of(schema, table), rows);
}

void compared_reads_merge(struct compared_reads *reads, const struct compared_reads *more)
{
	for (size_t n = 0; n < more->server_count; n++) {
		const struct server_reads *theirs = &more->servers[n];
		int server = column_of(reads, theirs->address, theirs->since);
		if (has_restarted(&reads->servers[server], 0, theirs->since))
			column_begin(reads, server, theirs->since);
		reads->servers[server].passes = least(reads->servers[server].passes + theirs->passes, PASSES_MAX);
		for (size_t i = 0; i < more->table_count; i++)
			rows_add(reads, server, more->tables[i].hash, more->tables[i].rows[n]);
	}
	reads->advance = more->advance;
	str_set(&reads->from.schema, more->from.schema);
	str_set(&reads->from.table, more->from.table);
}

/* --- The warmer's side --- */

static bool is_before(const struct hot_index *index, const struct compare_place *place)
{
	if (!place->table)
		return false;
	int order = strcmp(index->schema, place->schema);
	return order < 0 || (order == 0 && strcmp(index->table, place->table) < 0);
}

/* Returns what is to be subtracted for counted reads. */
static uint64_t counted_share(uint64_t counter, uint64_t counted)
{
	/* The server has begun its counter anew, as it does when a table is rebuilt. */
	if (counter < counted / 4)
		return 0;
	/* One read left over would have 16 pages warmed, so the count is rounded up. */
	return counted + counted / 512 + 64;
}

/* Returns what is to be subtracted for a table that is not counted. A pass reads each row at most twice, and the statistics may be low. */
static uint64_t estimated_share(const struct compared_reads *reads, int server, uint64_t rows)
{
	bool may_be_small = rows / 2 < READS_SMALL_TABLE_ROWS, may_lack_room = reads->table_count == READS_TABLES_MAX;
	if (!may_be_small && !may_lack_room)
		return 0; /* no pass has come to it yet */
	return least(reads->servers[server].passes, PASSES_MAX) * (least(rows, ROWS_MAX) + 10) * 3;
}

void compared_reads_subtract(const struct compared_reads *reads, const char *address, uint64_t uptime_s, uint64_t now,
			     struct hot_indexes *hot)
{
	enum {
		READS_PER_ROW = 4,
		ROWS_UNCOUNTED = 10000 /* InnoDB's statistics may lack so many */
	};
	int server = server_find(reads, address);
	if (server < 0 || has_restarted(&reads->servers[server], uptime_s, now))
		return;
	uint64_t rows_ahead = reads->advance;
	for (size_t first = 0; first < hot->count; first = hot_table_end(hot, first)) {
		struct hot_index *clustered = &hot->items[first];
		const struct table_reads *table = table_find(reads, hash_of(clustered->schema, clustered->table));
		uint64_t share =
		    table ? counted_share(clustered->reads, table->rows[server]) : estimated_share(reads, server, clustered->rows);
		if (rows_ahead && !is_before(clustered, &reads->from)) {
			share += least(reads->advance, (least(clustered->rows, ROWS_MAX) + ROWS_UNCOUNTED) * READS_PER_ROW);
			rows_ahead -= least(rows_ahead, clustered->rows);
			clustered->may_lack_reads = true;
		}
		clustered->reads -= least(clustered->reads, share);
	}
}

/* --- As text: serial=N advance=N from=PLACE servers=ADDRESS,SINCE,PASSES,... tables=HASH:ROWS:ROWS,... --- */

char *compared_reads_format(const struct compared_reads *reads)
{
	struct strbuf out = {0};
	_cleanup_free_ char *from = compare_place_format(&reads->from, false);
	strbuf_addf(&out, "serial=%llu advance=%llu from=%s servers=", (unsigned long long)reads->serial,
		    (unsigned long long)reads->advance, from);
	for (size_t i = 0; i < reads->server_count; i++)
		strbuf_addf(&out, "%s%s,%llu,%llu", i ? "," : "", reads->servers[i].address, (unsigned long long)reads->servers[i].since,
			    (unsigned long long)reads->servers[i].passes);
	strbuf_add(&out, " tables=");
	for (size_t i = 0; i < reads->table_count; i++) {
		strbuf_addf(&out, "%s%u", i ? "," : "", (unsigned int)reads->tables[i].hash);
		for (size_t n = 0; n < reads->server_count; n++)
			strbuf_addf(&out, ":%llu", (unsigned long long)reads->tables[i].rows[n]);
	}
	return strbuf_take(&out);
}

/* Reads a separator, and the number behind it. */
static bool number_after(const char **at, char separator, uint64_t *ret)
{
	if (**at != separator)
		return false;
	(*at)++;
	return parse_digits(at, ret) && *ret <= ROWS_MAX;
}

static bool servers_parse(const char *at, struct compared_reads *reads)
{
	while (at && *at && reads->server_count < READS_SERVERS_MAX) {
		struct server_reads *server = &reads->servers[reads->server_count++];
		server->address = str_ndup(at, strcspn(at, ","));
		at += strlen(server->address);
		if (!*server->address || !number_after(&at, ',', &server->since) || !number_after(&at, ',', &server->passes))
			return false;
		at += *at == ',';
	}
	return at && !*at;
}

static bool tables_parse(const char *at, struct compared_reads *reads)
{
	while (at && *at && reads->table_count < READS_TABLES_MAX) {
		struct table_reads *table = &reads->tables[reads->table_count++];
		uint64_t hash;
		if (!parse_digits(&at, &hash) || hash > UINT32_MAX)
			return false;
		table->hash = (uint32_t)hash;
		for (size_t n = 0; n < reads->server_count; n++)
			if (!number_after(&at, ':', &table->rows[n]))
				return false;
		at += *at == ',';
	}
	return at && !*at;
}

static bool fields_read(const struct fields *fields, struct compared_reads *reads)
{
	const char *from = fields_get(fields, "from");
	reads->serial = number_or(fields_get(fields, "serial"), 0);
	reads->advance = least(number_or(fields_get(fields, "advance"), 0), ROWS_MAX);
	if (reads->serial > UINT64_MAX / 4 || !from || !compare_place_parse(from, &reads->from))
		return false;
	return servers_parse(fields_get(fields, "servers"), reads) && tables_parse(fields_get(fields, "tables"), reads);
}

void compared_reads_take_newer(struct compared_reads *newest, const char *text)
{
	struct fields fields = {0};
	struct compared_reads other = {0};
	bool is_newer = text && fields_parse(text, &fields) && fields_read(&fields, &other) && other.serial > newest->serial;
	fields_clear(&fields);
	if (!is_newer) {
		compared_reads_clear(&other);
		return;
	}
	compared_reads_clear(newest);
	*newest = other;
}
