/* The check of pages: checksums, the pages that may be wrong, the walk through a data directory, and the parsers.
 *
 * With a data directory as its argument, the program checks that instead, and prints what it finds. tests/cluster/damage does so with the
 * files of real servers, and tests/bench/pages for the rate. */
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

#include "core/compare/decide_pace.h"
#include "core/pages/page_reports.h"
#include "io/files.h"
#include "io/kernel.h"
#include "run/pages/data_files.h"
#include "run/pages/page_file.h"
#include <sys/time.h>

#include "unit.h"

enum {
	SIZE = 16384,
	PAGES = 200,
	USED = 150,
	LSN = 70000,
};

static char dir[] = "/tmp/systole-pages.XXXXXX";
static uint8_t image[PAGES][SIZE];
static crc32c_function *crc;

static void put32(uint8_t *at, uint32_t value)
{
	for (int i = 0; i < 4; i++)
		at[i] = (uint8_t)(value >> (24 - 8 * i));
}

static void bytes_randomise(uint8_t *bytes, size_t size)
{
	for (size_t i = 0; i < size; i++)
		bytes[i] = (uint8_t)random();
}

static void page_seal(uint8_t *page, uint32_t number, bool is_full_crc32)
{
	memset(page, 0, 38);
	put32(page + 4, number);
	put32(page + 20, LSN);
	page[25] = number ? 3 : 8;
	put32(page + SIZE - (is_full_crc32 ? 8 : 4), LSN);
	uint32_t split = crc(page + 4, 22) ^ crc(page + 38, SIZE - 46);
	if (is_full_crc32) {
		put32(page + SIZE - 4, crc(page, SIZE - 4));
	} else {
		put32(page, split);
		put32(page + SIZE - 8, split);
	}
}

/* Makes a tablespace whose first USED pages are in use. The others are free, and were never written. */
static void image_make(bool is_full_crc32)
{
	memset(image, 0, sizeof(image));
	for (uint32_t number = 0; number < PAGES; number++) {
		uint8_t *extent = image[0] + 150 + number / 64 * 40;
		put32(extent + 20, 2);
		extent[24 + number % 64 / 4] |= (uint8_t)((number >= USED) << (number % 4 * 2));
	}
	for (uint32_t number = 1; number < USED; number++) {
		bytes_randomise(image[number], 200);
		page_seal(image[number], number, is_full_crc32);
	}
	page_seal(image[0], 0, is_full_crc32);
}

static void file_make(const char *name, const void *bytes, size_t size)
{
	_cleanup_free_ char *path = str_printf("%s/%s", dir, name);
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
	assert_int_equal(write(fd, bytes, size), size);
	close(fd);
}

static struct page_findings image_check_as(const char *name, size_t size, const struct page_evidence *evidence)
{
	file_make(name, image, size);
	const struct page_findings found = page_file_check(dir, name, 0, UINT64_MAX, evidence);
	(void)tree_remove(dir, name, nullptr);
	return found;
}

static struct page_findings image_check(void)
{
	return image_check_as("t.ibd", sizeof(image), &(struct page_evidence){0});
}

static void expect_clean(struct page_findings found, enum page_skip skip)
{
	assert_false(found.is_damaged);
	assert_true(found.has_ended);
	assert_int_equal(found.skip, skip);
}

static void expect_damage(struct page_findings found, uint64_t page)
{
	assert_true(found.is_damaged);
	assert_int_equal(found.next, page);
}

static enum page_state state_of(uint64_t number)
{
	return page_judge(&(struct page){image[number], SIZE, number, 0}, crc, &(enum page_skip){0});
}

TEST(instructions_and_tables_give_the_standard_checksum)
{
	crc32c_function *by_tables = crc32c_choose(false);
	uint8_t bytes[300];
	assert_int_equal(by_tables((const uint8_t *)"123456789", 9), 0xE3069283);
	bytes_randomise(bytes, sizeof(bytes));
	for (size_t size = 0; size < 280; size++)
		assert_int_equal(crc(bytes + size % 9, size), by_tables(bytes + size % 9, size));
}

TEST(any_changed_bit_that_a_checksum_covers_makes_a_page_wrong)
{
	for (int is_full = 0; is_full < 2; is_full++) {
		image_make(is_full);
		assert_int_equal(state_of(7), PAGE_SOUND);
		for (size_t at = 0; at < SIZE; at += at < 64 || at > SIZE - 200 ? 1 : 97) {
			bool is_covered = is_full || at < 26 || at >= 38;
			image[7][at] ^= 4;
			assert_int_equal(state_of(7), is_covered ? PAGE_WRONG : PAGE_SOUND);
			image[7][at] ^= 4;
		}
	}
}

TEST(a_wrong_page_is_damage_only_if_it_is_in_use)
{
	image_make(true);
	expect_clean(image_check(), PAGE_SKIP_NONE);
	image[USED][100] = 1;
	memset(image[20], 0, SIZE);
	expect_clean(image_check(), PAGE_SKIP_NONE);
	image[USED - 1][100] ^= 1;
	expect_damage(image_check(), USED - 1);
}

TEST(a_sound_page_in_the_wrong_place_is_damage_except_in_the_doublewrite_buffer)
{
	image_make(false);
	memcpy(image[70], image[9], SIZE);
	expect_clean(image_check_as("ibdata1", sizeof(image), &(struct page_evidence){0}), PAGE_SKIP_NONE);
	expect_damage(image_check(), 70);
	/* The system tablespace may be in a subdirectory, and a table may have any name. */
	expect_clean(image_check_as("./ibdata1", sizeof(image), &(struct page_evidence){0}), PAGE_SKIP_NONE);
	expect_damage(image_check_as("ibdata1.ibd", sizeof(image), &(struct page_evidence){0}), 70);
}

TEST(a_damaged_first_page_is_no_other_format)
{
	image_make(false);
	bytes_randomise(image[0], 512);
	expect_damage(image_check(), 0);
}

TEST(without_its_descriptor_a_wrong_page_needs_the_servers_report)
{
	image_make(true);
	memset(image[0], 0, SIZE);
	image[9][100] ^= 1;
	expect_clean(image_check(), PAGE_SKIP_UNSURE);
	expect_damage(image_check_as("t.ibd", sizeof(image), &(struct page_evidence){.is_reported = true}), 9);
}

TEST(files_that_are_being_made_are_no_damage)
{
	image_make(true);
	expect_clean(image_check_as("t.ibd", 10 * SIZE + 4096, &(struct page_evidence){0}), PAGE_SKIP_NONE);
	expect_clean(image_check_as("t.ibd", 0, &(struct page_evidence){0}), PAGE_SKIP_NONE);
	expect_clean(page_file_check(dir, "dropped.ibd", 0, UINT64_MAX, &(struct page_evidence){0}), PAGE_SKIP_NONE);
	memset(image, 0, sizeof(image));
	expect_clean(image_check_as("t.ibd", 4 * SIZE, &(struct page_evidence){0}), PAGE_SKIP_NONE);
	expect_clean(image_check(), PAGE_SKIP_NONE);
	/* A large file that has been empty for days is named. */
	file_make("t.ibd", image, sizeof(image));
	_cleanup_free_ char *path = str_printf("%s/t.ibd", dir);
	assert_int_equal(utimes(path, (struct timeval[2]){{.tv_sec = 1}, {.tv_sec = 1}}), 0);
	expect_clean(page_file_check(dir, "t.ibd", 0, UINT64_MAX, &(struct page_evidence){0}), PAGE_SKIP_UNWRITTEN);
	(void)tree_remove(dir, "t.ibd", nullptr);
}

TEST(what_cannot_be_checked_is_named)
{
	image_make(false);
	expect_clean(image_check_as("t.isl", 20, &(struct page_evidence){0}), PAGE_SKIP_ELSEWHERE);
	image[9][25] = 15;
	expect_clean(image_check(), PAGE_SKIP_ENCRYPTED);
	bytes_randomise(image[0], 20 * SIZE);
	expect_clean(image_check(), PAGE_SKIP_FORMAT);
}

static bool is_after_checkpoint(const struct page *page, void *checkpoint)
{
	return page_awaits_rewrite(page, *(uint64_t *)checkpoint, LSN + 2000);
}

TEST(a_torn_page_is_damage_once_the_checkpoint_has_passed_it)
{
	uint64_t checkpoint = LSN - 1000;
	const struct page_evidence evidence = {.awaits_rewrite = is_after_checkpoint, .data = &checkpoint};
	image_make(true);
	memset(image[9] + SIZE / 2, 0, SIZE / 2);
	expect_clean(image_check_as("t.ibd", sizeof(image), &evidence), PAGE_SKIP_UNSURE);
	checkpoint = LSN + 1000;
	expect_damage(image_check_as("t.ibd", sizeof(image), &evidence), 9);
}

/* Stands for a server that ends its write while the page is looked at. */
static bool write_ends(const struct page *page, void *)
{
	image[page->number][100] ^= 1;
	file_make("t.ibd", image, sizeof(image));
	return false;
}

static bool table_is_dropped(const struct page *, void *)
{
	assert_int_equal(tree_remove(dir, "t.ibd", nullptr), 0);
	return false;
}

TEST(a_page_that_changes_or_is_dropped_meanwhile_is_no_damage)
{
	image_make(true);
	image[9][100] ^= 1;
	expect_clean(image_check_as("t.ibd", sizeof(image), &(struct page_evidence){.awaits_rewrite = write_ends}), PAGE_SKIP_NONE);
	image[9][100] ^= 1;
	expect_clean(image_check_as("t.ibd", sizeof(image), &(struct page_evidence){.awaits_rewrite = table_is_dropped}), PAGE_SKIP_NONE);
}

TEST(a_later_file_of_the_system_tablespace_is_checked_by_the_first_ones_descriptor)
{
	enum {
		IN_FIRST = 8
	};
	const struct page_evidence evidence = {.system_files = "one/two"};
	image_make(true);
	file_make("one", image, IN_FIRST * SIZE);
	image[USED][100] ^= 1; /* which is free */
	file_make("two", image[IN_FIRST], sizeof(image) - IN_FIRST * SIZE);
	expect_clean(page_file_check(dir, "two", 0, UINT64_MAX, &evidence), PAGE_SKIP_NONE);
	image[9][100] ^= 1;
	file_make("two", image[IN_FIRST], sizeof(image) - IN_FIRST * SIZE);
	expect_damage(page_file_check(dir, "two", 0, UINT64_MAX, &evidence), 9);
	assert_false(page_file_check(dir, "two", 1, 1, &evidence).is_damaged);
	(void)tree_remove(dir, "one", nullptr);
	expect_clean(page_file_check(dir, "two", 0, UINT64_MAX, &evidence), PAGE_SKIP_ELSEWHERE);
	(void)tree_remove(dir, "two", nullptr);
}

TEST(a_terabyte_is_checked_within_a_week_and_a_hundredth_of_a_processor)
{
	enum {
		SLICE_BYTES = 4 << 20,
		PROCESSOR_US = 2000
	};
	for (uint64_t took_ms = 2; took_ms <= 1000; took_ms++) { /* from 2 GB to 4 MB a second */
		uint64_t slice_ms = took_ms + pages_rest_ms(took_ms, PROCESSOR_US, SLICE_BYTES);
		assert_true(1000000000000 / SLICE_BYTES * slice_ms < 7 * 86400000ull);
		assert_true(slice_ms * 1000 > 100 * PROCESSOR_US);
	}
	assert_true(pages_rest_ms(20, 0, SLICE_BYTES) >= 19 * 20);
}

static char *walk_after(const char *after)
{
	_cleanup_(data_files_end) struct data_files walk = {0};
	struct strbuf out = {0};
	data_files_begin(&walk, dir, after);
	for (const char *file = data_files_next(&walk); file; file = data_files_next(&walk))
		strbuf_addf(&out, "%s ", file);
	return strbuf_take(&out);
}

TEST(a_walk_has_each_tablespace_once_and_goes_on_anywhere)
{
	static const char *const schemas[] = {"a", "many", "z", "#innodb_temp", ".systole-damaged"};
	static const char *const files[] = {"a/t#P#p0.ibd",	"a/t.frm",     "a/#sql-ib1.ibd",     "ibdata1",
					    "ibtmp1",		"ib_logfile0", "mysql.ibd",	     "undo_001",
					    "undo_1_trunc.log", "z/t.ibd",     "#innodb_temp/t.ibd", ".systole-damaged/t.ibd"};
	_cleanup_strbuf_ struct strbuf wanted = {0};
	for (size_t i = 0; i < countof(schemas); i++) {
		_cleanup_free_ char *path = str_printf("%s/%s", dir, schemas[i]);
		assert_int_equal(mkdir(path, 0700), 0);
	}
	for (size_t i = 0; i < countof(files); i++)
		file_make(files[i], "", 0);
	strbuf_add(&wanted, "a/t#P#p0.ibd ibdata1 ");
	for (int i = 0; i < 2 * DATA_BATCH_NAMES; i++) {
		_cleanup_free_ char *name = str_printf("many/t%05d.ibd", i);
		file_make(name, "", 0);
		strbuf_addf(&wanted, "%s ", name);
	}
	strbuf_add(&wanted, "mysql.ibd undo_001 z/t.ibd ");
	_cleanup_free_ char *all = walk_after(""), *rest = walk_after("many/t01499.ibd"), *end = walk_after("mysql.ibd");
	assert_string_equal(all, wanted.text);
	assert_string_equal(rest, strstr(wanted.text, "many/t01500.ibd"));
	assert_string_equal(end, "undo_001 z/t.ibd ");
}

TEST(both_servers_reports_give_the_pages_number)
{
	struct page_reports reports = {0}, again = {0};
	page_reports_find("[ERROR] InnoDB: Failed to read page 5 from file './shop/orders.ibd': Page read from tablespace is corrupted.\n"
			  "[InnoDB] Database page corruption on disk or a failed file read of page [page id: space=2, page number=9].\n"
			  "Access denied for user 'page number=99999999999' and 'page number=' and page number=9",
			  &reports);
	_cleanup_free_ char *text = page_reports_format(&reports);
	page_reports_find(text, &again);
	assert_int_equal(again.count, 2);
	assert_int_equal(again.pages[0], 9);
	assert_int_equal(again.pages[1], 5);
	for (int i = 100; i < 200; i++) {
		_cleanup_free_ char *line = str_printf("page number=%d", i);
		page_reports_find(line, &reports);
	}
	assert_int_equal(reports.count, PAGE_REPORTS_MAX);
	assert_int_equal(reports.pages[PAGE_REPORTS_MAX - 1], 199);
}

#define FULL_STATUS                                                                                                               \
	"state=damaged data=7 checked=9 took=8 percent=40 skipped=2 example=a/b.ibd why=encrypted file=c/d.ibd page=5 request=3 " \
	"answered=yes"

TEST(a_status_is_read_as_it_was_written)
{
	struct page_status status;
	assert_true(page_status_parse(FULL_STATUS, &status));
	_cleanup_free_ char *text = page_status_format(&status);
	assert_string_equal(text, FULL_STATUS);
	assert_false(page_status_parse(nullptr, &status));
	assert_false(page_status_answers(&status, 3));
	page_file_show(status.damaged_file, "a b\n\xff.ibd");
	assert_string_equal(status.damaged_file, "a?b??.ibd");
}

TEST(random_input_is_never_sound_and_breaks_no_parser)
{
	for (int round = 0; round < 3000; round++) {
		char text[] = FULL_STATUS " page number=5";
		struct page_status status, again;
		enum page_skip why;
		for (int i = 0; i < 3; i++)
			text[(size_t)random() % (sizeof(text) - 1)] = (char)random();
		page_reports_find(text, &(struct page_reports){0});
		(void)page_status_parse(text, &status);
		_cleanup_free_ char *written = page_status_format(&status);
		assert_true(page_status_parse(written, &again));
		const struct page page = {image[1], 4096, (uint64_t)random(), 0};
		bytes_randomise(image[1], page.size);
		assert_int_not_equal(page_judge(&page, crc, &why), PAGE_SOUND);
		assert_int_equal(page_size_find(page.bytes, page.size, crc, &why), 0);
		(void)page_is_doublewrite(&page, &page);
	}
}

/* Prints a line for each file: its name, the bytes that were checked, and "clean", the cause of a skip, or "damaged" with the page. */
static int datadir_check(const char *datadir)
{
	_cleanup_(data_files_end) struct data_files walk = {0};
	data_files_begin(&walk, datadir, "");
	for (const char *file = data_files_next(&walk); file; file = data_files_next(&walk)) {
		struct page_findings found = {0};
		const char *word = "clean";
		unsigned long long bytes = 0;
		while (!found.has_ended && !found.is_damaged) {
			found = page_file_check(datadir, file, found.next, UINT64_MAX, &(struct page_evidence){0});
			bytes += found.bytes;
			word = found.skip ? page_skip_word(found.skip) : word;
		}
		if (found.is_damaged)
			printf("%s %llu damaged %llu\n", file, bytes, (unsigned long long)found.next);
		else
			printf("%s %llu %s\n", file, bytes, word);
	}
	return 0;
}

int main(int argc, char **argv)
{
	static const struct CMUnitTest tests[] = {
	    cmocka_unit_test(instructions_and_tables_give_the_standard_checksum),
	    cmocka_unit_test(any_changed_bit_that_a_checksum_covers_makes_a_page_wrong),
	    cmocka_unit_test(a_wrong_page_is_damage_only_if_it_is_in_use),
	    cmocka_unit_test(a_sound_page_in_the_wrong_place_is_damage_except_in_the_doublewrite_buffer),
	    cmocka_unit_test(a_damaged_first_page_is_no_other_format),
	    cmocka_unit_test(without_its_descriptor_a_wrong_page_needs_the_servers_report),
	    cmocka_unit_test(files_that_are_being_made_are_no_damage),
	    cmocka_unit_test(what_cannot_be_checked_is_named),
	    cmocka_unit_test(a_torn_page_is_damage_once_the_checkpoint_has_passed_it),
	    cmocka_unit_test(a_page_that_changes_or_is_dropped_meanwhile_is_no_damage),
	    cmocka_unit_test(a_later_file_of_the_system_tablespace_is_checked_by_the_first_ones_descriptor),
	    cmocka_unit_test(a_terabyte_is_checked_within_a_week_and_a_hundredth_of_a_processor),
	    cmocka_unit_test(a_walk_has_each_tablespace_once_and_goes_on_anywhere),
	    cmocka_unit_test(both_servers_reports_give_the_pages_number),
	    cmocka_unit_test(a_status_is_read_as_it_was_written),
	    cmocka_unit_test(random_input_is_never_sound_and_breaks_no_parser),
	};
	if (argc > 1)
		return datadir_check(argv[1]);
	crc = crc32c_choose(kernel_has_crc32c());
	srandom(106);
	if (!mkdtemp(dir))
		return 99;
	int failed = cmocka_run_group_tests_name("pages", tests, nullptr, nullptr);
	(void)tree_remove("/tmp", dir + strlen("/tmp/"), nullptr);
	return failed;
}
