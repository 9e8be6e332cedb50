/* Made-up transactions are joined, and the lanes are read again: every row is there once, and in its place. */
#include <stdlib.h>
#include <string.h>

#include "core/binlog/binlog_bytes.h"
#include "core/binlog/event_writing.h"
#include "core/binlog/rows.h"
#include "core/join/lanes.h"
#include "core/join/net_changes.h"
#include "unit.h"

enum {
	SEEDS = 300,
	TABLES = 6,
	ROWS_MAX = 4096,
	KEYS = 8,
	NO_FOREIGN_KEY_CHECKS = 0x2,
};

/* The table b refers to a, and c to b. The table e has no primary key, and v is versioned. */
static const char *const names[] = {"a", "b", "c", "d", "e", "f", "v"};
static const size_t group_of[TABLES] = {0, 0, 0, 1, 2, 3};

static struct table_groups groups;
static struct round tested = {.groups = &groups};
static struct round_offer offer;
static enum gtid_flavour flavour;
static unsigned int seed;
static bool spoils; /* a random byte of some events is changed, or they are cut */

static unsigned int draw(unsigned int below)
{
	return (unsigned int)rand_r(&seed) % below;
}

static struct grouped_table *table(const char *name)
{
	return table_groups_find(&groups, "s", name);
}

static void tables_add(void)
{
	for (size_t i = countof(names); i-- > 0;)
		table_groups_add(&groups, "s", names[i], *names[i] != 'v');
	table_groups_sort(&groups);
	for (size_t i = 0; i < countof(names); i++)
		table(names[i])->has_primary_key = *names[i] != 'e';
	table_groups_link(&groups, table("b"), table("a"));
	table_groups_link(&groups, table("c"), table("b"));
}

static int prepare(void **)
{
	tables_add();
	table_groups_settle(&groups);
	flavour = GTID_FLAVOUR_MARIADB;
	spoils = false;
	return 0;
}

static int forget(void **)
{
	round_clear(&tested);
	table_groups_clear(&groups);
	return 0;
}

/* Offers an event from memory of exactly its size, so that a sanitizer sees a read past its end. */
static void event_offer(unsigned int type, struct strbuf *body, bool is_omitted)
{
	size_t length = spoils && !draw(30) ? draw((unsigned int)body->length) : body->length;
	_cleanup_free_ uint8_t *bytes = memcpy(mem_alloc(length ? length : 1), body->text, length);
	if (spoils && length && !draw(10))
		bytes[draw((unsigned int)length)] = (uint8_t)draw(256);
	round_offer_event(&offer, &(struct binlog_event){.type = type, .body = bytes, .body_length = length}, is_omitted);
	strbuf_clear(body);
}

static void statement(const char *text)
{
	struct strbuf body = {0};
	strbuf_addn(&body, (char[QUERY_BYTES + 1]){0}, QUERY_BYTES + 1);
	strbuf_add(&body, text);
	event_offer(EVENT_QUERY, &body, false);
}

static void begin(uint64_t sequence, unsigned int flags)
{
	struct strbuf body = {0};
	offer = round_offer_begin(&tested, &(struct binlog){.gtid = {.flavour = flavour, .server = 1, .sequence = sequence}});
	if (flavour == GTID_FLAVOUR_MARIADB) {
		number_add(&body, sequence, 8);
		number_add(&body, 0, 4);
		number_add(&body, flags, 1);
		event_offer(EVENT_GTID, &body, false);
		return;
	}
	strbuf_addn(&body, (char[MYSQL_GTID_BYTES - 8]){0}, MYSQL_GTID_BYTES - 8);
	number_add(&body, sequence, 8);
	number_add(&body, 2, 1);
	number_add(&body, 0, 8);
	number_add(&body, sequence, 8);
	event_offer(EVENT_MYSQL_GTID, &body, false);
	statement("BEGIN");
}

/* Inserts or deletes one row of a table whose only column is an INT. The table's id is a random one, as it is after a restart. */
static void change(const char *name, uint32_t value, unsigned int flags, bool is_omitted)
{
	struct strbuf body = {0};
	const unsigned int id = draw(3);
	number_add(&body, id, ROWS_HEAD_BYTES);
	strbuf_addn(&body, (char[]){1, 's', 0, 1, *name, 0, 1, 3, 0, 0}, 10);
	event_offer(EVENT_TABLE, &body, is_omitted);
	number_add(&body, id, TABLE_ID_BYTES);
	number_add(&body, flags | ROWS_STATEMENT_END, 2);
	strbuf_addn(&body, (char[]){1, 1, 0}, 3);
	number_add(&body, value, 4);
	event_offer(EVENT_ROWS_V1 + (value % 5 ? ROWS_INSERTED : ROWS_DELETED), &body, false);
}

static bool commit(void)
{
	struct strbuf body = {0};
	number_add(&body, 7, 8);
	event_offer(EVENT_XID, &body, false);
	return round_offer_end(&offer);
}

/* What the lanes have. A row's value is its number. */
struct found {
	char table_of_row[ROWS_MAX];
	uint32_t last_of_group[TABLES];
	const struct lane *lane_of_group[TABLES];
};

static void rows_check(const struct rows *rows, char name, const struct lane *lane, struct found *found)
{
	const size_t group = group_of[name - 'a'];
	assert_true(name != 'e' || rows->end - rows->images == 5);
	assert_true(!found->lane_of_group[group] || found->lane_of_group[group] == lane);
	found->lane_of_group[group] = lane;
	for (size_t later = group + 1; later < TABLES; later++)
		assert_ptr_not_equal(found->lane_of_group[later], lane);
	for (const uint8_t *row = rows->images; row < rows->end; row += 5) {
		const uint32_t value = (uint32_t)number(row + 1, 4);
		assert_in_range(value, found->last_of_group[group] + 1, ROWS_MAX - 1);
		assert_int_equal(rows->kind, value % 5 ? ROWS_INSERTED : ROWS_DELETED);
		found->last_of_group[group] = value;
		found->table_of_row[value] = name;
	}
}

/* Expects one whole transaction of one statement. Its rows are judged unless `found` is NULL. */
static void lane_read(const struct lane *lane, struct found *found)
{
	const uint8_t *bytes = (const uint8_t *)lane->events.text - MAGIC_BYTES;
	const size_t size = lane->events.length + MAGIC_BYTES;
	struct binlog reader = {0};
	struct binlog_event event = {0};
	char name_of_id[TABLES + 1] = {0};
	size_t statement_ends = 0;
	for (size_t at = MAGIC_BYTES; at < size;) {
		struct table_map map;
		struct rows rows;
		assert_int_equal(binlog_next(&reader, bytes, size, &at, &event), BINLOG_WHOLE);
		assert_int_equal(event.ends, at == size);
		if (table_map_read(&event, &map))
			name_of_id[map.id] = *map.name;
		if (!rows_read(&event, &rows))
			continue;
		assert_int_equal(statement_ends, 0);
		statement_ends += event.body[TABLE_ID_BYTES] & ROWS_STATEMENT_END;
		if (found)
			rows_check(&rows, name_of_id[rows.table_id], lane, found);
	}
	assert_int_equal(statement_ends, 1);
	assert_true(!found || reader.gtid.sequence == lane->gtid.sequence);
}

/* Offers random transactions, of which some must be refused. Returns the sequence number of the last that was taken. */
static uint64_t round_fill(char table_of_row[static ROWS_MAX])
{
	uint64_t last = 0;
	uint32_t value = 1;
	for (uint64_t sequence = 1, count = 1 + draw(60); sequence <= count; sequence++) {
		const uint32_t first = value;
		const bool is_refused = !draw(8);
		begin(sequence, GTID_TRANSACTIONAL);
		for (unsigned int left = 1 + draw(4); left > 0; left--, value++) {
			table_of_row[value] = *names[draw(TABLES)];
			change(&table_of_row[value], value, 0, false);
			if (!draw(9))
				change("m", ROWS_MAX, 0, true);
		}
		if (is_refused)
			change("v", value, 0, false);
		const bool is_taken = commit();
		assert_true(spoils || is_taken != is_refused);
		if (is_taken)
			last = sequence;
		else
			memset(table_of_row + first, 0, value - first);
	}
	return last;
}

static void rounds_try(void)
{
	for (unsigned int i = 1; i <= SEEDS; i++) {
		char wanted[ROWS_MAX] = {0};
		struct found found = {0};
		seed = i;
		flavour = i % 2 ? GTID_FLAVOUR_MARIADB : GTID_FLAVOUR_MYSQL;
		const uint64_t last = round_fill(wanted);
		const size_t most = 1 + draw(12);
		_cleanup_(lanes_clear) struct lanes lanes = lanes_make(&tested, most, i);
		assert_in_range(lanes.count, last ? 1 : 0, last ? most : 0);
		for (size_t lane = 0; lane < lanes.count; lane++) {
			lane_read(&lanes.items[lane], spoils ? nullptr : &found);
			assert_true(lane == 0 || lanes.items[lane].gtid.sequence > lanes.items[lane - 1].gtid.sequence);
		}
		assert_true(!last || lanes.items[lanes.count - 1].gtid.sequence == last);
		assert_true(spoils || memcmp(found.table_of_row, wanted, sizeof(wanted)) == 0);
		round_clear(&tested);
	}
}

static void lanes_have_every_row_once_and_keep_the_order_of_a_group(void **)
{
	rounds_try();
}

static void damaged_events_give_whole_lanes_or_none(void **)
{
	spoils = true;
	rounds_try();
}

static void independent_tables_get_a_lane_each(void **)
{
	for (uint32_t i = 1; i <= 12; i++) {
		begin(i, GTID_TRANSACTIONAL | GTID_WAITED);
		change(names[i % TABLES], i, 0, false);
		assert_true(commit());
	}
	_cleanup_(lanes_clear) struct lanes lanes = lanes_make(&tested, LANES_MAX, 0);
	assert_int_equal(lanes.count, 4);
}

static void the_lanes_of_mysql_wait_for_all_before_them_and_leave_a_gap(void **)
{
	flavour = GTID_FLAVOUR_MYSQL;
	for (uint32_t i = 0; i < 3; i++) {
		begin(10 + i, 0);
		change(names[3 + i], 1 + i, 0, false);
		assert_true(commit());
	}
	_cleanup_(lanes_clear) struct lanes lanes = lanes_make(&tested, LANES_MAX, 0);
	assert_int_equal(lanes.count, 2);
	for (size_t lane = 0; lane < lanes.count; lane++) {
		const uint8_t *body = (const uint8_t *)lanes.items[lane].events.text + HEADER_BYTES;
		assert_int_equal(number(body + MYSQL_LAST_COMMITTED_AT, 8), 9);
		assert_int_equal(number(body + MYSQL_SEQUENCE_NUMBER_AT, 8), 10 + lane);
	}
}

/* The table d, as a server has it: (id INT PRIMARY KEY, n INT). An n of 0 stands for a row that is not there. */
struct model {
	uint32_t n[KEYS];
	bool was_inserted[KEYS], has_failed;
	const struct lane *lane[KEYS];
	size_t writes;
};

static void model_change(struct model *model, enum rows_kind kind, uint32_t id, uint32_t new_id, uint32_t n)
{
	model->has_failed |= (model->n[id] == 0) != (kind == ROWS_INSERTED) || (new_id != id && model->n[new_id]);
	model->was_inserted[id] |= kind == ROWS_INSERTED;
	model->n[id] = 0;
	model->n[new_id] = kind == ROWS_DELETED ? 0 : n;
	model->writes++;
}

static void image_add(struct strbuf *body, uint32_t id, uint32_t n)
{
	number_add(body, 0, 1);
	number_add(body, id, 4);
	number_add(body, n, 4);
}

/* Offers a random change of d that the model can apply. With `is_wild`, it may also be one that fails, or that changes a key. */
static void keyed_change(struct model *model, bool is_wild)
{
	struct strbuf body = {0};
	const uint32_t id = draw(KEYS), n = 1 + draw(1000);
	const enum rows_kind kind = is_wild ? draw(3) : !model->n[id] ? ROWS_INSERTED : draw(3) ? ROWS_UPDATED : ROWS_DELETED;
	const uint32_t new_id = is_wild && kind == ROWS_UPDATED ? draw(KEYS) : id;
	number_add(&body, 1, ROWS_HEAD_BYTES);
	strbuf_addn(&body, (char[]){1, 's', 0, 1, 'd', 0, 2, 3, 3, 0, 0}, 11);
	event_offer(EVENT_TABLE, &body, false);
	number_add(&body, 1, ROWS_HEAD_BYTES);
	strbuf_addn(&body, (char[]){2, 3, 3}, kind == ROWS_UPDATED ? 3 : 2);
	if (kind != ROWS_INSERTED)
		image_add(&body, id, model->n[id]);
	if (kind != ROWS_DELETED)
		image_add(&body, new_id, n);
	event_offer(EVENT_ROWS_V1 + kind, &body, false);
	model_change(model, kind, id, new_id, n);
}

static void model_apply(struct model *model, const struct lane *lane)
{
	const uint8_t *bytes = (const uint8_t *)lane->events.text - MAGIC_BYTES;
	const size_t size = lane->events.length + MAGIC_BYTES;
	struct binlog reader = {0};
	struct binlog_event event = {0};
	for (size_t at = MAGIC_BYTES; at < size;) {
		struct rows rows;
		assert_int_equal(binlog_next(&reader, bytes, size, &at, &event), BINLOG_WHOLE);
		if (!rows_read(&event, &rows))
			continue;
		for (const uint8_t *row = rows.images; row < rows.end;) {
			const uint8_t *last = rows.kind == ROWS_UPDATED ? row + 9 : row;
			const uint32_t id = (uint32_t)number(row + 1, 4);
			assert_true(!model->lane[id] || model->lane[id] == lane);
			model->lane[id] = lane;
			model_change(model, rows.kind, id, (uint32_t)number(last + 1, 4), (uint32_t)number(last + 5, 4));
			row = last + 9;
		}
	}
}

/* Fills a round with changes of d, and makes its lanes. One of the changes is wild if the seed is odd. */
static struct lanes keyed_lanes(unsigned int first_seed, struct model *logged)
{
	seed = first_seed;
	table("d")->key_columns = 1;
	for (unsigned int sequence = 1, count = 1 + draw(400), wild = first_seed % 2 * (1 + draw(count)); sequence <= count; sequence++) {
		begin(sequence, GTID_TRANSACTIONAL);
		keyed_change(logged, sequence == wild);
		assert_true(commit() || spoils);
	}
	round_net_changes(&tested, LANES_MAX);
	const struct lanes lanes = lanes_make(&tested, LANES_MAX, 0);
	round_clear(&tested);
	return lanes;
}

static void net_changes_give_the_same_rows_or_fail_too(void **)
{
	for (unsigned int i = 1; i <= 10 * SEEDS; i++) {
		struct model logged = {.n = {5, 6, 7, 8}}, netted = logged;
		_cleanup_(lanes_clear) struct lanes lanes = keyed_lanes(i, &logged);
		for (size_t lane = 0; lane < lanes.count; lane++)
			model_apply(&netted, &lanes.items[lane]);
		assert_true(i % 2 || logged.writes < 200 || lanes.count > 1);
		assert_int_equal(netted.has_failed, logged.has_failed);
		if (logged.has_failed)
			continue;
		assert_memory_equal(netted.n, logged.n, sizeof(logged.n));
		assert_memory_equal(netted.was_inserted, logged.was_inserted, sizeof(logged.was_inserted));
		assert_true(i % 2 || netted.writes <= 3 * KEYS);
	}
}

static void damaged_rows_give_whole_lanes_of_net_changes(void **)
{
	spoils = true;
	for (unsigned int i = 1; i <= 10 * SEEDS; i++) {
		_cleanup_(lanes_clear) struct lanes lanes = keyed_lanes(i, &(struct model){0});
		for (size_t lane = 0; lane < lanes.count; lane++)
			lane_read(&lanes.items[lane], nullptr);
	}
}

static void a_foreign_key_or_a_missing_primary_key_ties_rows_together(void **)
{
	for (size_t i = 0; i < TABLES; i++)
		assert_int_equal(table(names[i])->has_independent_rows, strchr("df", *names[i]) != nullptr);
}

static void what_is_not_understood_is_refused(void **)
{
	begin(1, GTID_TRANSACTIONAL);
	change("a", 1, NO_FOREIGN_KEY_CHECKS, false);
	assert_false(commit());
	begin(2, GTID_TRANSACTIONAL | GTID_DDL);
	change("a", 1, 0, false);
	assert_false(commit());
	begin(3, GTID_TRANSACTIONAL);
	change("x", 1, 0, false);
	assert_false(commit());
	begin(4, GTID_TRANSACTIONAL);
	statement("SAVEPOINT `s`");
	change("a", 1, 0, false);
	statement("ROLLBACK TO `s`");
	assert_false(commit());
	begin(5, GTID_TRANSACTIONAL);
	change("a", 1, 0, false);
	assert_false(round_offer_end(&offer));
	begin(6, GTID_TRANSACTIONAL);
	statement("SAVEPOINT `s`");
	change("a", 1, 0, false);
	assert_true(commit());
}

static void a_table_is_plain_only_if_its_whole_group_is(void **)
{
	tables_add();
	table_groups_link(&groups, table("v"), table("c"));
	table_groups_settle(&groups);
	assert_false(table("a")->is_plain);
	assert_true(table("d")->is_plain);
}

static void a_key_to_a_missing_table_leaves_one_group(void **)
{
	tables_add();
	table_groups_link(&groups, table("d"), table("gone"));
	table_groups_settle(&groups);
	assert_int_equal(table("a")->group, table("f")->group);
	assert_true(table("a")->is_plain);
	assert_false(table("f")->has_independent_rows);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(lanes_have_every_row_once_and_keep_the_order_of_a_group, prepare, forget),
	    cmocka_unit_test_setup_teardown(damaged_events_give_whole_lanes_or_none, prepare, forget),
	    cmocka_unit_test_setup_teardown(independent_tables_get_a_lane_each, prepare, forget),
	    cmocka_unit_test_setup_teardown(the_lanes_of_mysql_wait_for_all_before_them_and_leave_a_gap, prepare, forget),
	    cmocka_unit_test_setup_teardown(net_changes_give_the_same_rows_or_fail_too, prepare, forget),
	    cmocka_unit_test_setup_teardown(damaged_rows_give_whole_lanes_of_net_changes, prepare, forget),
	    cmocka_unit_test_setup_teardown(a_foreign_key_or_a_missing_primary_key_ties_rows_together, prepare, forget),
	    cmocka_unit_test_setup_teardown(what_is_not_understood_is_refused, prepare, forget),
	    cmocka_unit_test_teardown(a_table_is_plain_only_if_its_whole_group_is, forget),
	    cmocka_unit_test_teardown(a_key_to_a_missing_table_leaves_one_group, forget),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
