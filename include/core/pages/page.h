/* page.h - what the bytes of an InnoDB page say of it. Pure; hostile input.
 *
 * A page passes if any checksum that MariaDB or MySQL has ever written for it is right. Which one a server would insist on does not matter:
 * damage makes none of them right. */
#pragma once

#include "core/facts/facts.h"
#include "core/pages/crc32c.h"
#include "core/pages/page_status.h"

#define PAGE_SIZE_MAX 65536
#define PAGE_DOUBLEWRITE_LIST 5 /* the page of the system tablespace that says where the doublewrite buffer is */

struct page {
	const uint8_t *bytes;
	size_t size;
	uint64_t number;     /* by its place in the file */
	size_t logical_size; /* with ROW_FORMAT=COMPRESSED: the server's page size. Otherwise 0 */
};

enum page_state {
	PAGE_UNCHECKED = 0, /* its format has no checksum that can be checked here */
	PAGE_EMPTY,	    /* it was never written, or has been punched out */
	PAGE_SOUND,
	PAGE_WRONG, /* its checksum is wrong, or it is another page. Only a page that is in use is damaged then */
};

/* *ret_why says why a page is PAGE_UNCHECKED. */
enum page_state page_judge(const struct page *page, crc32c_function *crc, enum page_skip *ret_why);

/* Returns the first page of a table with ROW_FORMAT=COMPRESSED, if that page is sound. Otherwise its size is 0. */
struct page page_compressed_first(const uint8_t *head, size_t length, crc32c_function *crc);
/* Returns the size of any other file's pages: that with which one of its first pages is sound. The flags in the first page will not do, because
 * that page may be the damaged one. Returns 0 if there is none; *ret_why is PAGE_SKIP_UNWRITTEN if all these bytes are zero. */
size_t page_size_find(const uint8_t *head, size_t length, crc32c_function *crc, enum page_skip *ret_why);

/* Returns the number of the page that says whether this one is in use. */
uint64_t page_descriptor_number(const struct page *page);
/* Tells by that page whether this one is in use. A server never reads a free page, and may leave anything in it. */
enum tri page_is_in_use(const struct page *page, const struct page *descriptor, crc32c_function *crc);
/* Tells whether a page of the system tablespace is in the doublewrite buffer, which holds copies of the pages of any file. list: the page
 * PAGE_DOUBLEWRITE_LIST. */
bool page_is_doublewrite(const struct page *page, const struct page *list);
/* Tells whether a wrong page looks like a write that a crash has interrupted, and that the server has yet to repeat: its two ends are of
 * different writes, and one of these was after the checkpoint. A compressed page has no end that would tell, so it may always be. */
bool page_awaits_rewrite(const struct page *page, uint64_t checkpoint_lsn, uint64_t current_lsn);
