#include "run/pages/page_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdalign.h>
#include <string.h>
#include <sys/stat.h>

#include "base/str.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/files_links.h"
#include "io/kernel.h"
#include "run/pages/data_files.h"

enum {
	ALIGNMENT = 4096, /* of O_DIRECT, on any usual disk */
	READ_BYTES = 1 << 20,
	CALL_BYTES = 4 << 20,
	USUAL_PAGE_BYTES = 16384,
	HEAD_BYTES = 4 * PAGE_SIZE_MAX,
	DAY_S = 86400,
	REREADS = 5,
	REREAD_MS = 200,
};

static alignas(ALIGNMENT) uint8_t buffer[READ_BYTES];
static alignas(ALIGNMENT) uint8_t other_page[PAGE_SIZE_MAX];

struct page_file {
	int fd;
	const char *datadir, *name;
	const char *system_files; /* NULL unless it is one of them */
	uint64_t begin;		  /* how many bytes of its tablespace are in the files before it */
	size_t page_size, logical_size;
	bool is_new; /* it was changed within a day */
	uint64_t bytes;	   /* with those */
	size_t head_bytes; /* so many of its first bytes are in the buffer */
	crc32c_function *crc;
};

/* Reads past the page cache, which may hide what the disk has. A file system that cannot do that is read as usual. */
static ssize_t bytes_read(const struct page_file *file, uint8_t *into, size_t size, uint64_t offset)
{
	ssize_t got = pread(file->fd, into, size, (off_t)offset);
	if (got < 0 && errno == EINVAL && fcntl(file->fd, F_SETFL, 0) == 0)
		got = pread(file->fd, into, size, (off_t)offset);
	return got;
}

/* Goes through the files of the system tablespace that precede this one, up to that with the byte at `offset`. Returns its path, or NULL
 * if the byte is in none of them. *ret_begin: the size of those that were passed; UINT64_MAX if one is missing. The caller frees. */
static char *earlier_file_find(const struct page_file *file, uint64_t offset, uint64_t *ret_begin)
{
	_cleanup_free_ char *names = str_dup(file->system_files);
	const char *own = basename(file->name);
	*ret_begin = 0;
	for (char *rest = names, *name; (name = strsep(&rest, "/")) && !str_equal(name, own);) {
		_cleanup_free_ char *path = str_printf("%s/%.*s%s", file->datadir, (int)(own - file->name), file->name, name);
		uint64_t bytes;
		if (!file_size(path, &bytes)) {
			*ret_begin = UINT64_MAX;
			return nullptr;
		}
		if (offset < *ret_begin + bytes)
			return str_dup(path);
		*ret_begin += bytes;
	}
	return nullptr;
}

/* Reads from the tablespace, which may be in an earlier file at that offset. */
static ssize_t space_read(const struct page_file *file, uint8_t *into, size_t size, uint64_t offset)
{
	if (offset >= file->begin)
		return bytes_read(file, into, size, offset - file->begin);
	uint64_t begin;
	_cleanup_free_ char *path = earlier_file_find(file, offset, &begin);
	int fd = path ? path_open(path, O_RDONLY | O_NONBLOCK, 0) : -1;
	if (fd < 0)
		return -1;
	ssize_t got = pread(fd, into, size, (off_t)(offset - begin));
	close(fd);
	return got;
}

/* Reads one more page beside those in the buffer. Returns false if it is not there. */
static bool other_read(const struct page_file *file, uint64_t number, struct page *ret)
{
	*ret = (struct page){other_page, file->page_size, number, file->logical_size};
	return space_read(file, other_page, file->page_size, number * file->page_size) == (ssize_t)file->page_size;
}

static enum page_skip page_size_read(struct page_file *file)
{
	static const size_t lengths[] = {USUAL_PAGE_BYTES, HEAD_BYTES};
	enum page_skip why = PAGE_SKIP_NONE;
	/* A small file is read whole, and only once. */
	for (size_t i = file->bytes <= HEAD_BYTES ? 1 : 0; i < countof(lengths) && !file->page_size; i++) {
		ssize_t got = space_read(file, buffer, lengths[i], 0);
		if (got < 0)
			return PAGE_SKIP_UNREADABLE;
		file->head_bytes = (size_t)got;
		const struct page compressed = page_compressed_first(buffer, file->head_bytes, file->crc);
		why = PAGE_SKIP_NONE;
		file->logical_size = compressed.logical_size;
		file->page_size = compressed.size ? compressed.size : page_size_find(buffer, file->head_bytes, file->crc, &why);
	}
	/* A new table may be in the server's memory and redo log only. Nothing of it is left out then. */
	return why == PAGE_SKIP_UNWRITTEN && (file->bytes <= HEAD_BYTES || file->is_new) ? PAGE_SKIP_NONE : why;
}

/* Leaves page_size 0 if there is nothing to check, and returns whether that is worth naming. The caller closes file->fd. */
static enum page_skip file_open(const char *datadir, const char *name, const char *system_files, struct page_file *file)
{
	static crc32c_function *crc;
	struct stat st;
	if (!crc)
		crc = crc32c_choose(kernel_has_crc32c());
	_cleanup_free_ char *path = str_printf("%s/%s", datadir, name);
	*file = (struct page_file){.fd = path_open(path, O_RDONLY | O_NONBLOCK, 0), .datadir = datadir, .name = name, .crc = crc};
	if (system_files_have(system_files, basename(name))) /* innodb_data_home_dir may name a subdirectory */
		file->system_files = system_files ? system_files : SYSTEM_FILES_USUAL;
	if (file->fd < 0 && errno == ENOENT)
		return PAGE_SKIP_NONE;
	if (file->fd < 0)
		return errno == ELOOP ? PAGE_SKIP_ELSEWHERE : PAGE_SKIP_UNREADABLE;
	if (str_equal(strrchr(name, '.'), ".isl"))
		return PAGE_SKIP_ELSEWHERE;
	if (fstat(file->fd, &st) < 0 || !S_ISREG(st.st_mode))
		return PAGE_SKIP_UNREADABLE;
	free(earlier_file_find(file, UINT64_MAX, &file->begin));
	if (file->begin == UINT64_MAX)
		return PAGE_SKIP_ELSEWHERE;
	file->bytes = file->begin + (uint64_t)st.st_size;
	file->is_new = (uint64_t)st.st_mtime + DAY_S > clock_wall_s();
	(void)fcntl(file->fd, F_SETFL, O_DIRECT);
	return page_size_read(file);
}

static bool stays_the_same(const struct page_file *file, const struct page *page)
{
	struct page again;
	struct stat st;
	for (int i = 0; i < REREADS; i++) {
		clock_pause_ms(REREAD_MS);
		if (!other_read(file, page->number, &again) || memcmp(again.bytes, page->bytes, page->size) != 0)
			return false;
	}
	return fstat(file->fd, &st) == 0 && st.st_nlink > 0;
}

/* Applies the rules of page_file.h to a wrong page. UNKNOWN: *ret_why says why that cannot be told. */
static enum tri is_damage(const struct page_file *file, const struct page *page, const struct page_evidence *evidence,
			  enum page_skip *ret_why)
{
	struct page other;
	*ret_why = PAGE_SKIP_UNREADABLE;
	if (file->system_files && !other_read(file, PAGE_DOUBLEWRITE_LIST, &other))
		return TRI_UNKNOWN;
	if (file->system_files && page_is_doublewrite(page, &other))
		return TRI_NO;
	if (!other_read(file, page_descriptor_number(page), &other))
		return TRI_UNKNOWN;
	enum tri is_in_use = page_is_in_use(page, &other, file->crc);
	if (is_in_use == TRI_NO)
		return TRI_NO;
	*ret_why = PAGE_SKIP_UNSURE;
	bool is_use_unknown = is_in_use == TRI_UNKNOWN && !evidence->is_reported;
	if (is_use_unknown || (evidence->awaits_rewrite && evidence->awaits_rewrite(page, evidence->data)))
		return TRI_UNKNOWN;
	return tri_of(stays_the_same(file, page));
}

/* Checks the pages of one read, up to the first damaged one. */
static void pages_check(const struct page_file *file, uint64_t count, const struct page_evidence *evidence, struct page_findings *findings)
{
	for (uint64_t i = 0; i < count; i++, findings->next++) {
		const struct page page = {buffer + i * file->page_size, file->page_size, findings->next, file->logical_size};
		enum page_skip why;
		enum page_state state = page_judge(&page, file->crc, &why);
		enum tri damage = state == PAGE_WRONG ? is_damage(file, &page, evidence, &why) : TRI_NO;
		if (state == PAGE_UNCHECKED || damage == TRI_UNKNOWN)
			findings->skip = why;
		findings->is_damaged = damage == TRI_YES;
		if (findings->is_damaged)
			return;
		findings->bytes += file->page_size;
	}
}

struct page_findings page_file_check(const char *datadir, const char *name, uint64_t first, uint64_t count,
				     const struct page_evidence *evidence)
{
	struct page_file file;
	struct page_findings findings = {.next = first, .skip = file_open(datadir, name, evidence->system_files, &file)};
	findings.has_ended = !file.page_size;
	if (file.page_size && first < file.begin / file.page_size)
		findings.next = file.begin / file.page_size;
	while (!findings.has_ended && !findings.is_damaged && findings.next - first < count && findings.bytes < CALL_BYTES) {
		uint64_t left = count - (findings.next - first), most = READ_BYTES / file.page_size, wanted = left < most ? left : most;
		bool is_in_buffer = findings.next == 0 && file.head_bytes == file.bytes && file.bytes <= wanted * file.page_size;
		ssize_t got =
		    is_in_buffer ? (ssize_t)file.bytes : space_read(&file, buffer, wanted * file.page_size, findings.next * file.page_size);
		/* An error may be the storage's for a moment, so it proves no damage. The check goes on behind it. */
		if (got < 0) {
			findings.skip = PAGE_SKIP_UNREADABLE;
			findings.next += wanted;
			findings.bytes += wanted * file.page_size;
		} else {
			/* A part of a page at the end is one that is being appended. */
			pages_check(&file, (size_t)got / file.page_size, evidence, &findings);
		}
		findings.has_ended = findings.next >= file.bytes / file.page_size || (got >= 0 && (size_t)got < wanted * file.page_size);
	}
	if (file.fd >= 0)
		close(file.fd);
	return findings;
}
