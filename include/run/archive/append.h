/* append.h - the transactions of this node's binary logs that a history lacks become its next pieces. It reads the files, and holds nothing
 * that the server could wait for. */
#ifndef SYSTOLE_RUN_ARCHIVE_APPEND_H
#define SYSTOLE_RUN_ARCHIVE_APPEND_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "core/binlog/gtid.h"
#include "io/files.h"
#include "run/archive/archive.h"
#include "run/node/context.h"

/* What the server has, and how much of it is committed: a transaction that waits for its acknowledgement is in the files already. */
struct committed_logs {
	struct names files;
	struct gtid_set *limit, *purged;
	uint64_t end; /* MariaDB counts such a one as executed: nothing behind this place in the last file is committed */
	bool writable;
};

int committed_logs_observe(struct context *ctx, struct committed_logs *ret, struct error *err);
void committed_logs_clear(struct committed_logs *logs);
/* All that comes before the last file; NULL, with the reason: it cannot be read. The caller frees. */
struct gtid_set *committed_logs_start(const struct committed_logs *logs, struct error *err);

/* Tells whether these binary logs are those that a history was archived from: they have its last transaction, or begin exactly behind it. */
bool committed_logs_continue(const struct committed_logs *logs, const struct piece *tip);

/* Where the last harvest has ended, so that the next one need not read that file from its beginning. */
struct read_cursor {
	char *of; /* which file, for which tip */
	size_t at;
};

struct append_result {
	bool diverged;		  /* the server has another transaction in the place of the history's last */
	struct gtid_set *missing; /* the history does not get as far as this, and the files go on from there; the caller frees */
};

int archive_append(const struct committed_logs *logs, const struct archive_history *history, struct tip *tip, struct read_cursor *cursor,
		   struct append_result *ret, struct error *err);

#endif
