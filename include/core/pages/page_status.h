/* page_status.h - what a node knows of the pages of its data files, and its text in the attribute systole-%:pages. Pure. */
#pragma once

#include <stdint.h>

enum pages_state {
	PAGES_UNKNOWN = 0, /* this data has had no whole check, and none is under way */
	PAGES_CHECKING,	   /* its first check is under way */
	PAGES_CLEAN,	   /* its last whole check has found no damage; the next one may be under way */
	PAGES_DAMAGED,
	PAGES_STATE_COUNT
};

/* Why a file, or some of its pages, were not checked. */
enum page_skip {
	PAGE_SKIP_NONE = 0,
	PAGE_SKIP_FORMAT,
	PAGE_SKIP_COMPRESSED,
	PAGE_SKIP_ENCRYPTED,
	PAGE_SKIP_NO_CHECKSUM,
	PAGE_SKIP_ELSEWHERE,
	PAGE_SKIP_UNREADABLE,
	PAGE_SKIP_UNWRITTEN,
	PAGE_SKIP_UNSURE,
	PAGE_SKIP_COUNT
};

#define PAGE_FILE_SHOWN 128 /* bytes; a longer name is cut */

#define WHOLE_TABLE ((uint64_t)UINT32_MAX + 1) /* as a damaged page: the server cannot read a table, whose name stands for the file */

/* The files that a check has skipped, and the first of them. */
struct skipped_files {
	uint64_t count;
	char example[PAGE_FILE_SHOWN];
	enum page_skip why;
};

/* Names of files are below the data directory, such as "shop/orders.ibd". They are printable ASCII without blanks. */
struct page_status {
	enum pages_state state;
	uint64_t data;		    /* changes whenever a copy or a restore replaces the node's data; 0: the node has none */
	uint64_t checked_s;	    /* when the last whole check of this data ended, since 1970; 0: never */
	uint64_t took_s;	    /* by that check, with its rests; 0: not known */
	struct skipped_files skipped; /* by that check, or by the one of `answered` */
	bool is_running;	    /* a check is under way */
	uint64_t percent;	    /* of that check */
	char damaged_file[PAGE_FILE_SHOWN];
	uint64_t damaged_page;
	uint64_t request;  /* the request that the node works on or has answered, see run/pages/page_request.h; 0: none */
	bool answered;	   /* it has checked what that request asks for */
};

/* The caller frees. */
char *page_status_format(const struct page_status *status);
/* Returns false, and a status that is unknown, for NULL and for text that is none. A node of an older release has no such attribute. */
bool page_status_parse(const char *text, struct page_status *ret);
/* Tells whether a status is the final result of this request. Damage is one, whoever has found it. */
bool page_status_answers(const struct page_status *status, uint64_t request);
/* Stores a file's name as a status shows it. */
void page_file_show(char shown[static PAGE_FILE_SHOWN], const char *file);

/* Returns a clause such as "page 5 of shop/orders.ibd has a wrong checksum". The caller frees. */
char *damage_text(const char *file, uint64_t page);

const char *pages_state_word(enum pages_state state);
/* Returns one word for JSON, such as "compressed". */
const char *page_skip_word(enum page_skip why);
/* Returns the end of a sentence about a file, such as "it is compressed". */
const char *page_skip_text(enum page_skip why);
