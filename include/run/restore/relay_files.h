/* relay_files.h - writes the files of a scratch server's relay log. */
#pragma once

#include <stdio.h>

#include "run/archive/archive.h"
#include "run/provision/scratch_server.h"

/* The files of one batch, by their numbers; zeroes: none. */
struct relay_span {
	unsigned int first, last;
};

/* Zeroed at first, but for `scratch`. */
struct relay_files {
	const struct scratch_server *scratch;
	FILE *file;
	unsigned int made, listed; /* how many files */
	uint64_t rotations;
	struct strbuf head;	 /* of the last transaction's piece */
	struct strbuf next_head; /* of the next one's, if that is another */
	bool announced;		 /* the file has that head, and a rotation behind it */
	off_t last_at;	    /* where its last transaction begins; 0: that is its only one */
};

/* Takes the format description that the following transactions belong to. */
void relay_files_describe(struct relay_files *relay, const uint8_t *description, size_t length);
/* Prepares relay->file for a transaction. */
[[nodiscard]] int relay_files_extend(struct relay_files *relay, struct error *err);
/* Ends the files since the last call, and lists them in the server's index. */
[[nodiscard]] int relay_files_list(struct relay_files *relay, struct relay_span *ret, struct error *err);
/* Returns the name by which the server knows a file. The caller frees. */
char *relay_files_name(unsigned int number);
/* Copies the transactions that `executed` lacks from the files of an interrupted run into new ones. Adds their GTIDs to a list. */
[[nodiscard]] int relay_files_resume(struct relay_files *relay, struct relay_span span, const struct gtid_set *executed,
				     struct strbuf *gtids, struct error *err);
void relay_files_clear(struct relay_files *relay);
/* Deletes all relay logs but `kept` from the data of a scratch server that does not run. Destructive. */
[[nodiscard]] int relay_files_remove(const struct scratch_server *scratch, struct relay_span kept, struct error *err);
