/* The pure parts of the comparison of rows: definitions, keys, suspects, the catalog, places. */
#include "unit.h"

#include "core/compare/catalog.h"
#include "core/compare/definition.h"
#include "core/compare/layout.h"
#include "core/compare/queries.h"
#include "core/compare/step.h"
#include "core/compare/suspects.h"

/* Takes a text that is to be freed. */
static void expect(char *found, const char *wanted)
{
	assert_string_equal(found ? found : "(none)", wanted ? wanted : "(none)");
	free(found);
}

struct sample {
	struct defined_column columns[4];
	struct index_part parts[5];
	struct definition definition;
};

#define PRINTED "CREATE TABLE `t` (\n  `id` int,\n  CONSTRAINT `f` FOREIGN KEY (`e`) REFERENCES `p` (`id`)\n) ENGINE=InnoDB"

static void sample_make(struct sample *sample)
{
	*sample = (struct sample){
	    .columns = {{.name = "id", .data_type = "int", .column_type = "int(11)", .extra = "auto_increment"},
			{.name = "s", .data_type = "varchar", .column_type = "varchar(9)", .charset = "utf8", .collation = "utf8_bin"},
			{.name = "e", .data_type = "enum", .column_type = "enum('a','b','c')"},
			{.name = "f", .data_type = "float", .column_type = "float", .is_nullable = true}},
	    .parts = {{.index = "PRIMARY", .column = "id", .type = "BTREE", .is_unique = true, .is_visible = true},
		      {.index = "u", .column = "s", .type = "BTREE", .is_unique = true, .is_visible = true},
		      {.index = "u", .column = "e", .type = "BTREE", .is_unique = true, .is_visible = true, .is_descending = true},
		      {.index = "k", .column = "f", .type = "BTREE", .is_visible = true},
		      {.index = "redundant", .column = "s", .type = "BTREE", .is_visible = true}},
	    .definition = {GTID_FLAVOUR_MYSQL, PRINTED, sample->columns, 4, sample->parts, 4},
	};
}

#define EXPECT_DIFFERENCE(change, wanted)                                                       \
	do {                                                                                    \
		struct sample reference, node;                                                  \
		sample_make(&reference);                                                        \
		sample_make(&node);                                                             \
		change;                                                                         \
		expect(definition_difference(&reference.definition, &node.definition), wanted); \
	} while (0)

TEST(what_a_dump_or_an_upgrade_changes_is_no_difference)
{
	EXPECT_DIFFERENCE(node.columns[0].column_type = "int", nullptr);
	EXPECT_DIFFERENCE(node.columns[1].collation = "utf8mb3_bin", nullptr);
	EXPECT_DIFFERENCE(node.columns[3].default_text = "0.1", nullptr);
	EXPECT_DIFFERENCE(node.columns[1].default_text = "?", nullptr);
	EXPECT_DIFFERENCE(node.parts[3].index = "renamed", nullptr);
	EXPECT_DIFFERENCE(node.definition.part_count = 5, nullptr);
	EXPECT_DIFFERENCE(node.definition.printed = "(\n  CONSTRAINT `g` FOREIGN KEY (`e`) REFERENCES `renamed` (`id`)\n)", nullptr);
	expect(definition_without_counter("x\n) ENGINE=InnoDB AUTO_INCREMENT=17 COMMENT='a'"), "x\n) ENGINE=InnoDB COMMENT='a'");
}

TEST(a_difference_of_definitions_is_named)
{
	EXPECT_DIFFERENCE(node.definition.column_count = 3, "the column `f` is missing");
	EXPECT_DIFFERENCE(reference.definition.column_count = 3, "it has an extra column `f`");
	EXPECT_DIFFERENCE(node.columns[1].column_type = "varchar(8)", "the column `s` is varchar(8) instead of varchar(9)");
	EXPECT_DIFFERENCE(node.columns[0].column_type = "int(11) unsigned", "the column `id` is int unsigned instead of int");
	EXPECT_DIFFERENCE(node.columns[0].extra = "", "the column `id` lacks AUTO_INCREMENT");
	EXPECT_DIFFERENCE(node.columns[3].is_nullable = false, "the column `f` does not allow NULL");
	EXPECT_DIFFERENCE(node.columns[1].default_text = "x", "the column `s` has another default");
	EXPECT_DIFFERENCE(node.definition.part_count = 3, "the index `k` is missing");
	EXPECT_DIFFERENCE(node.parts[1].prefix = "3", "the index `u` differs");
	EXPECT_DIFFERENCE(node.parts[0].index = "other", "the index `PRIMARY` is missing");
	EXPECT_DIFFERENCE(node.definition.printed = "()", "the foreign key on (`e`) is missing");
}

static void unique_layout_make(struct layout *ret)
{
	struct sample sample;
	sample_make(&sample);
	sample.parts[0].prefix = "3";
	layout_make("t", &sample.definition, ret);
}

TEST(a_range_follows_the_index)
{
	_cleanup_(layout_clear) struct layout layout;
	unique_layout_make(&layout);
	expect(layout_range(&layout, "61,2", nullptr),
	       "TRUE AND (`s` > _utf8 X'61' OR `s` = _utf8 X'61' AND (FALSE OR `e` = 0 OR `e` = 1))");
	expect(layout_range(&layout, nullptr, ",2"),
	       "TRUE AND (`s` < _utf8 X'' OR `s` = _utf8 X'' AND (FALSE OR `e` = 3) OR `s` = _utf8 X'' AND `e` = 2)");
	expect(layout_row_shown(&layout, "6162,1"), "`s` = 'ab' AND `e` = 1");
	expect(layout_row_shown(&layout, "1B27,1"), "`s` = _utf8 X'1B27' AND `e` = 1");
	expect(layout_key_above(&layout, "61,2", 10), nullptr);
}

TEST(only_a_key_that_names_each_row_is_used)
{
	for (int flaw = 0; flaw < 4; flaw++) {
		_cleanup_(layout_clear) struct layout layout;
		struct sample sample;
		sample_make(&sample);
		sample.parts[0].is_unique = false;
		sample.columns[1].is_nullable = flaw == 0;
		sample.parts[2].is_visible = flaw != 1;
		sample.parts[1].type = flaw == 2 ? "HASH" : "BTREE";
		sample.columns[2].expression = flaw == 3 ? "id + 1" : nullptr;
		layout_make("t", &sample.definition, &layout);
		assert_int_equal(layout.key_length, 0);
	}
}

TEST(the_bound_of_a_dense_chunk_is_computed_without_overflow)
{
	_cleanup_(layout_clear) struct layout layout;
	struct sample sample;
	sample_make(&sample);
	layout_make("t", &sample.definition, &layout);
	expect(layout_key_above(&layout, "5", 10), "15");
	expect(layout_key_above(&layout, "-5", 10), nullptr);
	expect(layout_key_above(&layout, "18446744073709551610", 10), nullptr);
}

static void text_random(char *text, size_t size, const char *alphabet, unsigned int *seed)
{
	size_t length = (size_t)rand_r(seed) % size;
	for (size_t i = 0; i < length; i++)
		text[i] = alphabet[(size_t)rand_r(seed) % strlen(alphabet)];
	text[length] = '\0';
}

TEST(random_keys_and_places_are_refused_or_harmless)
{
	_cleanup_(layout_clear) struct layout layout;
	unsigned int seed = 106, keys = 0, places = 0;
	char text[10];
	unique_layout_make(&layout);
	for (int round = 0; round < 200000; round++) {
		struct compare_place place;
		text_random(text, sizeof(text), "0011A,,'\\- )", &seed);
		_cleanup_free_ char *condition = layout_row(&layout, text);
		keys += condition != nullptr;
		assert_true(!condition || strspn(text, "01A,") == strlen(text));
		text_random(text, sizeof(text), "0166a..-", &seed);
		if (compare_place_parse(text, &place)) {
			places++;
			expect(compare_place_format(&place, true), text);
			compare_place_clear(&place);
		}
		text_random(text, sizeof(text), "1#:,a", &seed);
		gtid_set_free(compare_owned_parse(text));
	}
	assert_true(keys > 100 && places > 100);
}

#define UUID "3e11fa47-71ca-11e1-9e33-c80aa9429562"

TEST(owned_transactions_lose_their_sessions)
{
	_cleanup_gtid_ struct gtid_set *owned = compare_owned_parse(UUID ":5#10:6#11:9#3"), *none = compare_owned_parse("");
	expect(gtid_set_format(owned), UUID ":5-6:9");
	assert_true(gtid_set_empty(none));
	assert_null(compare_owned_parse(nullptr));
}

#define LISTING(...) ((struct listing){(char *[]){__VA_ARGS__}, sizeof((char *[]){__VA_ARGS__}) / sizeof(char *)})
#define T(text) ((char[]){text})

TEST(a_suspect_is_cleared_only_by_a_match_on_its_node)
{
	_cleanup_(suspects_clear) struct suspects suspects = {0}, later = {0};
	suspects_add(&suspects, LISTING(T("10=1"), T("2=1"), T("3=1")), LISTING(T("2=9"), T("3=1"), T("4=1")), 1);
	suspects_add(&suspects, LISTING(T("2=1")), LISTING(T("2=8")), 2);
	assert_int_equal(suspects.count, 3);
	assert_int_equal(suspects.incomplete, 0);

	later.incomplete = 1;
	suspects_narrow(&suspects, &later, 1);
	assert_int_equal(suspects.count, 3);

	later.incomplete = 0;
	suspects_add(&later, LISTING(T("2=5")), LISTING(T("2=5"), T("4=1")), 1);
	suspects_narrow(&suspects, &later, 1);
	assert_int_equal(suspects.count, 2);
	assert_string_equal(suspects.items[0].key, "2");
	assert_int_equal(suspects.items[0].nodes, 2);
	assert_string_equal(suspects.items[1].key, "4");
}

TEST(too_many_suspects_or_a_missing_checksum_leave_the_node_open)
{
	_cleanup_(suspects_clear) struct suspects suspects = {0};
	char *entries[SUSPECTS_MAX + 1];
	suspects_add(&suspects, LISTING(T("1=1")), LISTING(nullptr), 1);
	for (size_t i = 0; i < countof(entries); i++)
		entries[i] = str_printf("%zu=1", i);
	suspects_add(&suspects, (struct listing){0}, (struct listing){entries, countof(entries)}, 4);
	assert_int_equal(suspects.count, SUSPECTS_MAX);
	assert_int_equal(suspects.incomplete, 5);
	for (size_t i = 0; i < countof(entries); i++)
		free(entries[i]);
}

TEST(a_pass_meets_each_table_of_any_server_once)
{
	_cleanup_(catalog_clear) struct catalog catalog = {0};
	_cleanup_(compare_place_clear) struct compare_place place = {0};
	struct strbuf met = {0};
	catalog_add(&catalog, "b", "t");
	catalog_add(&catalog, "a", "t2");
	catalog_add(&catalog, "systole", "mark");
	catalog_add(&catalog, "#mysql50#lost+found", "x");
	catalog_sort(&catalog);
	catalog_add(&catalog, "b", "t");
	catalog_add(&catalog, "a", "t");
	catalog_add(&catalog, "SYS", "t");
	catalog_add_rows(&catalog, "b", "t#P#p0", 12000);
	catalog_sort(&catalog);
	for (const struct listed_table *table; (table = catalog_find(&catalog, &place)); compare_place_skip_table(&place)) {
		strbuf_addf(&met, "%s.%s:%u ", table->schema, table->name, catalog_permille(&catalog, table, UINT64_MAX));
		str_set(&place.schema, table->schema);
		str_set(&place.table, table->name);
	}
	expect(strbuf_take(&met), "SYS.t:125 a.t:250 a.t2:375 b.t:1000 ");
}

/* Returns how many chunks a million rows need, if a statement takes fixed_ms, and row_us for each row. */
static unsigned int chunks_needed(uint64_t fixed_ms, uint64_t row_us, uint64_t *ret_last_ms)
{
	struct chunk_cost cost = {0};
	unsigned int count = 0;
	for (uint64_t done = 0, rows = CHUNK_ROWS_FIRST; done < 1000000; count++) {
		done += rows;
		*ret_last_ms = fixed_ms + rows * row_us / 1000;
		rows = chunk_rows_next(&cost, rows, *ret_last_ms, 8, true);
	}
	return count;
}

TEST(the_fixed_cost_of_a_statement_does_not_shrink_the_chunks)
{
	uint64_t last_ms;
	for (uint64_t fixed_ms = 100; fixed_ms < 1500; fixed_ms += 20) {
		assert_true(chunks_needed(fixed_ms, 2, &last_ms) < 30);
		assert_true(last_ms < 2000);
	}
	(void)chunks_needed(1, 500, &last_ms);
	assert_true(last_ms > 40 && last_ms <= 110);
}

TEST(chunks_are_sized_by_time_and_by_the_length_of_keys)
{
	assert_int_equal(chunk_rows_next(&(struct chunk_cost){0}, 100, 0, 8, false), 1000);
	assert_int_equal(chunk_rows_next(&(struct chunk_cost){0}, 10000, 5, 8, false), 10000);
	assert_int_equal(chunk_rows_next(&(struct chunk_cost){0}, 10000, 5, 8, true), 50000);
	assert_int_equal(chunk_rows_next(&(struct chunk_cost){0}, 10000, 999, 8, true), 1000);
	assert_int_equal(chunk_rows_next(&(struct chunk_cost){0}, 1, 1999, 8, true), 1);
	assert_true(chunk_rows_next(&(struct chunk_cost){0}, 10000, 5, 6000, true) < 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(what_a_dump_or_an_upgrade_changes_is_no_difference),
	    cmocka_unit_test(a_difference_of_definitions_is_named),
	    cmocka_unit_test(a_range_follows_the_index),
	    cmocka_unit_test(only_a_key_that_names_each_row_is_used),
	    cmocka_unit_test(the_bound_of_a_dense_chunk_is_computed_without_overflow),
	    cmocka_unit_test(random_keys_and_places_are_refused_or_harmless),
	    cmocka_unit_test(owned_transactions_lose_their_sessions),
	    cmocka_unit_test(a_suspect_is_cleared_only_by_a_match_on_its_node),
	    cmocka_unit_test(too_many_suspects_or_a_missing_checksum_leave_the_node_open),
	    cmocka_unit_test(a_pass_meets_each_table_of_any_server_once),
	    cmocka_unit_test(the_fixed_cost_of_a_statement_does_not_shrink_the_chunks),
	    cmocka_unit_test(chunks_are_sized_by_time_and_by_the_length_of_keys),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
