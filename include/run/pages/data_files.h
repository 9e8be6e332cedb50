/* data_files.h - goes through InnoDB's files in a data directory, in an order that does not change, and with memory that does not grow. */
#pragma once

#include <limits.h>
#include <stddef.h>

#define DATA_FILE_MAX (2 * NAME_MAX + 2) /* bytes of "schema/table.ibd" */
#define DATA_BATCH_NAMES 1024
#define SYSTEM_FILES_USUAL "ibdata1"

/* The next entries of one directory, in the order of their bytes. */
struct data_batch {
	char *names[DATA_BATCH_NAMES];
	size_t count, used;
	char last[NAME_MAX + 1]; /* the entry that was handed out last */
};

struct data_files {
	const char *datadir;
	const char *system_files; /* see system_files_load(); set it after data_files_begin() */
	struct data_batch top, schema;
	bool is_in_schema; /* in that of top.last */
	char file[DATA_FILE_MAX];
};

/* Tells whether a file, named without its directory, is one of the system tablespace's. */
bool system_files_have(const char *system_files, const char *name);

/* Begins a walk at the first file behind `after`; "" for all files. */
void data_files_begin(struct data_files *walk, const char *datadir, const char *after);
/* Returns the next file, as it is named below the data directory, or NULL at the end. A directory that cannot be read is returned too,
 * so that it gets named. The text holds until the next call. */
const char *data_files_next(struct data_files *walk);
void data_files_end(struct data_files *walk);
