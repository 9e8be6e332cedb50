#include "core/join/lanes.h"

#include <stdlib.h>
#include <string.h>

#include "core/binlog/binlog_bytes.h"
#include "core/binlog/event_writing.h"

enum {
	EVENT_BYTES_MAX = 64 << 10, /* an event of this size gets no further rows */
	CHANGE_WEIGHT = 400,	    /* a row costs the server as much as so many bytes do */
};
#define NONE SIZE_MAX

/* The changes of one group of tables, or of one part of a table. */
struct chain {
	size_t group, part;
	size_t first, last; /* indexes of round->changes */
	size_t weight, lane;
};

struct layout {
	const struct round *round;
	struct chain *chains;
	size_t chain_count;
	size_t *next; /* for each change, the next one of its chain */
};

static void layout_clear(struct layout *layout)
{
	free(layout->chains);
	free(layout->next);
}

/* Returns the index of a chain, which it begins if there is none. */
static size_t chain_find(struct layout *layout, size_t group, size_t part)
{
	for (size_t i = 0; i < layout->chain_count; i++)
		if (layout->chains[i].group == group && layout->chains[i].part == part)
			return i;
	layout->chains[layout->chain_count] = (struct chain){.group = group, .part = part, .first = NONE};
	return layout->chain_count++;
}

static struct layout layout_make(const struct round *round)
{
	const size_t part_count = round->table_count * LANES_MAX;
	struct layout layout = {.round = round,
				.chains = mem_grow(nullptr, part_count, sizeof(*layout.chains)),
				.next = mem_grow(nullptr, round->change_count, sizeof(*layout.next))};
	_cleanup_free_ size_t *chain_of_part = mem_grow(nullptr, part_count, sizeof(*chain_of_part));
	for (size_t i = 0; i < part_count; i++)
		chain_of_part[i] = NONE;
	for (size_t i = 0; i < round->change_count; i++) {
		const struct round_change *change = &round->changes[i];
		size_t *index = &chain_of_part[change->table * LANES_MAX + change->part];
		if (*index == NONE)
			*index = chain_find(&layout, round->tables[change->table].table->group, change->part);
		struct chain *chain = &layout.chains[*index];
		if (chain->first == NONE)
			chain->first = i;
		else
			layout.next[chain->last] = i;
		chain->last = i;
		chain->weight += CHANGE_WEIGHT + change->rows.length;
		layout.next[i] = NONE;
	}
	return layout;
}

static int weight_order(const void *a, const void *b)
{
	const struct chain *first = a, *second = b;
	return (first->weight < second->weight) - (first->weight > second->weight);
}

static int group_order(const void *a, const void *b)
{
	const struct chain *first = a, *second = b;
	return (first->group > second->group) - (first->group < second->group);
}

/* Gives each chain, the heaviest first, to the lane that has least so far. All lanes then take their groups in one order, because with
 * innodb_autoinc_lock_mode=0 the parts of a table share a lock. */
static void chains_deal(struct layout *layout, size_t lane_count)
{
	size_t weights[LANES_MAX] = {0};
	qsort(layout->chains, layout->chain_count, sizeof(*layout->chains), weight_order);
	for (struct chain *chain = layout->chains; chain < layout->chains + layout->chain_count; chain++) {
		for (size_t lane = 1; lane < lane_count; lane++)
			if (weights[lane] < weights[chain->lane])
				chain->lane = lane;
		weights[chain->lane] += chain->weight;
	}
	qsort(layout->chains, layout->chain_count, sizeof(*layout->chains), group_order);
}

/* --- The events of one lane --- */

struct writer {
	const struct round *round;
	const struct round_member *member;
	struct strbuf *out;
	size_t event_at;		  /* where the open event begins */
	const struct round_change *shape; /* the first change in it, if it has rows */
};

static uint8_t *open_body(const struct writer *writer)
{
	return (uint8_t *)writer->out->text + writer->event_at + HEADER_BYTES;
}

static void slice_add(struct writer *writer, struct slice slice)
{
	strbuf_addn(writer->out, writer->round->bytes.text + slice.at, slice.length);
}

static void event_open(struct writer *writer, unsigned int type)
{
	const struct binlog_gtid *gtid = &writer->member->gtid;
	writer->event_at = writer->out->length;
	event_header_add(writer->out, writer->member->time_s, type,
			 gtid->flavour == GTID_FLAVOUR_MARIADB ? gtid->server : writer->round->writer, 0);
}

static void event_close(struct writer *writer)
{
	event_finish(writer->out, writer->event_at, writer->round->checksums);
}

static void event_write(struct writer *writer, unsigned int type, struct slice body)
{
	event_open(writer, type);
	slice_add(writer, body);
	event_close(writer);
}

/* Marks the lanes as committed together. */
static void mariadb_gtid_write(struct writer *writer, uint64_t commit_id)
{
	event_open(writer, EVENT_GTID);
	slice_add(writer, (struct slice){writer->member->numbering.at, GTID_BYTES - 1});
	number_add(writer->out, GTID_GROUP_COMMIT | GTID_TRANSACTIONAL | GTID_ALLOW_PARALLEL, 1);
	number_add(writer->out, commit_id, 8);
	event_close(writer);
}

/* Numbers the lanes like the round's first transactions, and lets each wait for all that precedes the round. The numbers of the others
 * remain unused. After such a gap MySQL waits for all earlier transactions, so whatever follows the round waits for its lanes. */
static void mysql_gtid_write(struct writer *writer, size_t lane)
{
	event_open(writer, EVENT_MYSQL_GTID);
	slice_add(writer, writer->member->numbering);
	number_put(open_body(writer) + MYSQL_LAST_COMMITTED_AT, writer->round->first_clock - 1, 8);
	number_put(open_body(writer) + MYSQL_SEQUENCE_NUMBER_AT, writer->round->first_clock + lane, 8);
	event_close(writer);
	event_write(writer, EVENT_QUERY, writer->member->begin);
}

static bool lane_has_group(const struct layout *layout, size_t lane, size_t group)
{
	for (const struct chain *chain = layout->chains; chain < layout->chains + layout->chain_count; chain++)
		if (chain->lane == lane && chain->group == group)
			return true;
	return false;
}

static void maps_write(struct writer *writer, const struct layout *layout, size_t lane)
{
	for (size_t i = 0; i < writer->round->table_count; i++) {
		if (!lane_has_group(layout, lane, writer->round->tables[i].table->group))
			continue;
		event_open(writer, EVENT_TABLE);
		number_add(writer->out, i + 1, TABLE_ID_BYTES);
		slice_add(writer, writer->round->tables[i].map);
		event_close(writer);
	}
}

/* Tells whether a change's rows can be appended to the open event. Without a primary key they cannot: MySQL then looks for all rows of an
 * event in one scan, and misses a row that the event changes twice. */
static bool event_has_room_for(const struct writer *writer, const struct round_change *change)
{
	const struct round_change *open = writer->shape;
	const char *bytes = writer->round->bytes.text;
	if (!open || open->table != change->table || open->type != change->type || open->shape.length != change->shape.length)
		return false;
	if (!writer->round->tables[change->table].table->has_primary_key || writer->out->length - writer->event_at >= EVENT_BYTES_MAX)
		return false;
	return memcmp(bytes + open->shape.at, bytes + change->shape.at, change->shape.length) == 0;
}

static void change_write(struct writer *writer, const struct round_change *change)
{
	if (!event_has_room_for(writer, change)) {
		if (writer->shape)
			event_close(writer);
		writer->shape = change;
		event_open(writer, change->type);
		number_add(writer->out, change->table + 1, TABLE_ID_BYTES);
		number_add(writer->out, 0, ROWS_HEAD_BYTES - TABLE_ID_BYTES);
		slice_add(writer, change->shape);
	}
	slice_add(writer, change->rows);
	slice_add(writer, change->new_row);
}

static void statement_write(struct writer *writer, const struct layout *layout, size_t lane)
{
	const struct chain *end = layout->chains + layout->chain_count;
	maps_write(writer, layout, lane);
	for (const struct chain *chain = layout->chains; chain < end; chain++)
		for (size_t i = chain->first; chain->lane == lane && i != NONE; i = layout->next[i])
			change_write(writer, &layout->round->changes[i]);
	open_body(writer)[TABLE_ID_BYTES] = ROWS_STATEMENT_END;
	event_close(writer);
}

static size_t least(size_t a, size_t b)
{
	return a < b ? a : b;
}

struct lanes lanes_make(const struct round *round, size_t most, uint32_t serial)
{
	if (!round->member_count)
		return (struct lanes){0};
	_cleanup_(layout_clear) struct layout layout = layout_make(round);
	const size_t leaving_a_gap = round->member_count > 1 ? round->member_count - 1 : 1;
	struct lanes lanes = {.count = least(least(most, LANES_MAX), least(layout.chain_count, leaving_a_gap))};
	const size_t first_member = round->member_count - lanes.count;
	const uint64_t commit_id = UINT64_C(1) << 62 | serial; /* no server's own ids come near that bit */
	chains_deal(&layout, lanes.count);
	for (size_t lane = 0; lane < lanes.count; lane++) {
		const struct round_member *member = &round->last_members[(first_member + lane) % LANES_MAX];
		struct writer writer = {.round = round, .member = member, .out = &lanes.items[lane].events};
		lanes.items[lane].gtid = member->gtid;
		if (member->gtid.flavour == GTID_FLAVOUR_MARIADB)
			mariadb_gtid_write(&writer, commit_id);
		else
			mysql_gtid_write(&writer, lane);
		statement_write(&writer, &layout, lane);
		event_write(&writer, EVENT_XID, member->xid);
	}
	return lanes;
}

void lanes_clear(struct lanes *lanes)
{
	for (size_t i = 0; i < lanes->count; i++)
		strbuf_clear(&lanes->items[i].events);
	lanes->count = 0;
}
