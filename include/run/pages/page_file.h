/* page_file.h - reads the pages of one data file from the disk, and decides whether one of them is damaged. It changes nothing.
 *
 * A false alarm starts a rebuild. So a wrong page is damage only if all of this holds:
 *
 * 1. It is not in the doublewrite buffer.
 * 2. The file says that it is in use.
 * 3. It is not a write that a crash has interrupted, and that the server will repeat.
 * 4. It stays the same for a second, in a file that still has its name. A read that meets a write may see parts of both. */
#pragma once

#include <stdint.h>

#include "core/pages/page.h"

/* What else is known of a page that is found wrong. */
struct page_evidence {
	bool is_reported; /* the server has failed to read it, so it is in use unless the file says otherwise */
	/* Tells whether the server may still write this page anew, see page_awaits_rewrite(). NULL: it will not. */
	bool (*awaits_rewrite)(const struct page *page, void *data);
	void *data;
	const char *system_files; /* see system_files_load() */
};

struct page_findings {
	uint64_t next;	/* the page behind those that were checked */
	uint64_t bytes; /* of these */
	bool has_ended; /* the file has no more pages, is gone, or cannot be checked */
	enum page_skip skip;
	bool is_damaged; /* the page `next` is */
};

/* Checks up to `count` pages of a file from the page `first`, and at most a few megabytes. The pages of the system tablespace are numbered
 * through all its files. The file is not kept open, so a dropped table
 * gives its room back, and the disk can be unmounted. */
struct page_findings page_file_check(const char *datadir, const char *name, uint64_t first, uint64_t count,
				     const struct page_evidence *evidence);
