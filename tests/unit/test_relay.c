/* A relay log that is more than one action can read, with a made-up server that says where it is. */
#include <stdio.h>
#include <unistd.h>

#include "unit.h"

#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"
#include "run/binlog/relay.h"
#include "run/node/context.h"

static enum sql_outcome fake_query(struct context *ctx, struct sql *sql, enum statement statement, struct sql_rows *ret, struct error *err,
				   ...);
#define context_query fake_query
#include "../../src/run/binlog/relay.c"

/* Of the seed "last": where its one transaction begins, and where that one's commit does. */
enum {
	BEGINS = 691,
	COMMITS = 828
};
#define ALL "0-1-25,3-1-4"

static char dir[] = "/tmp/systole-relay-XXXXXX", *seeds;

static enum sql_outcome fake_query(struct context *ctx, struct sql *sql, enum statement statement, struct sql_rows *ret, struct error *err,
				   ...)
{
	(void)ctx;
	(void)sql;
	(void)err;
	assert_int_equal(statement, STATEMENT_RELAY_LIST);
	*ret = (struct sql_rows){.rows = 1, .columns = 2, .names = mem_alloc(2 * sizeof(char *)), .values = mem_alloc(2 * sizeof(char *))};
	ret->names[0] = str_dup("list");
	ret->values[0] = str_printf("%s/list", dir);
	ret->names[1] = str_dup("directory");
	ret->values[1] = str_dup(dir);
	return SQL_OK;
}

/* The seed without the bytes between from and to. */
static void put(const char *name, const char *seed, size_t from, size_t to)
{
	_cleanup_free_ char *path = str_printf("%s/%s", seeds, seed);
	struct file_map map = {0};
	assert_int_equal(file_map(path, &map, NULL), 0);
	FILE *file = fopen(name, "wb");
	assert_non_null(file);
	for (size_t i = 0; i < map.size; i++)
		if (i < from || i >= to)
			fputc(map.bytes[i], file);
	fclose(file);
	file_unmap(&map);
}

/* The last transaction begins in the second file, and ends in the third. */
static int three_files(void **state)
{
	(void)state;
	put("1", "rotated", 0, 0);
	put("2", "last", COMMITS, SIZE_MAX);
	put("3", "last", BEGINS, COMMITS);
	return file_remove("./note", NULL) || file_write("./list", "1\n2\n3\n", 0600, NULL);
}

/* wanted: NULL for not known. */
static void assert_action_finds(uint64_t time_ms, const char *wanted)
{
	static const struct server_version version = {GTID_FLAVOUR_MARIADB, 10, 11, 19};
	char note[] = "./note";
	struct context ctx = {.dialect = dialect_for(&version), .relay_file = note, .deadline_ms = clock_now_ms() + time_ms};
	_cleanup_gtid_ struct gtid_set *found = NULL, *set = gtid_set_parse(GTID_FLAVOUR_MARIADB, wanted);
	assert_true(relay_received(&ctx, &found));
	if (wanted)
		assert_int_equal(gtid_set_compare(found, set), GTID_EQUAL);
	else
		assert_null(found);
	gtid_set_free(ctx.relay_received);
	free(ctx.relay_state);
}

TEST(actions_without_time_read_on_where_the_last_one_has_ended)
{
	assert_action_finds(0, NULL);
	assert_action_finds(0, NULL);
	assert_action_finds(0, ALL);
	assert_action_finds(0, ALL);
}

TEST(of_a_relay_log_that_was_begun_anew_nothing_is_remembered)
{
	assert_action_finds(60000, ALL);
	put("1", "last", BEGINS, SIZE_MAX);
	put("2", "last", 0, 0);
	put("3", "last", BEGINS, SIZE_MAX);
	assert_action_finds(60000, "3-1-4");
}

TEST(a_note_that_is_cut_off_or_damaged_counts_for_nothing)
{
	_cleanup_free_ char *whole = NULL;
	unsigned int seed = 26;
	assert_action_finds(60000, ALL);
	assert_int_equal(file_read("./note", 4096, &whole, NULL), 0);
	for (size_t i = 0; i < 2 * strlen(whole); i++) {
		_cleanup_free_ char *note = str_dup(whole);
		note[i / 2] = i % 2 ? '\0' : (char)(':' + rand_r(&seed) % 190);
		assert_int_equal(file_write("./note", note, 0600, NULL), 0);
		assert_action_finds(60000, ALL);
	}
}

int main(void)
{
	static const char *const made[] = {"1", "2", "3", "list", "note"};
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup(actions_without_time_read_on_where_the_last_one_has_ended, three_files),
	    cmocka_unit_test_setup(of_a_relay_log_that_was_begun_anew_nothing_is_remembered, three_files),
	    cmocka_unit_test_setup(a_note_that_is_cut_off_or_damaged_counts_for_nothing, three_files),
	};
	_cleanup_free_ char *path = str_printf("%s/tests/fuzz/seeds/binlog", getenv("srcdir") ? getenv("srcdir") : ".");
	seeds = realpath(path, NULL);
	if (!seeds || !mkdtemp(dir) || chdir(dir))
		return 1;
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	for (size_t i = 0; i < ARRAY_LENGTH(made); i++)
		unlink(made[i]);
	rmdir(dir);
	free(seeds);
	return failed;
}
