/* append.h - appends the transactions that a history lacks, from this node's binary logs. It reads the files, and holds nothing that
 * the server could wait for. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "core/binlog/gtid.h"
#include "io/files.h"
#include "run/archive/archive.h"
#include "run/node/context.h"

/* The server's binary logs, and how much of them is committed. A transaction that waits for its acknowledgement is already in the
 * files. */
struct committed_logs {
	struct names files;
	struct gtid_set *limit, *purged;
	uint64_t end; /* the last file is committed up to this offset; MariaDB counts a waiting transaction as executed */
	bool writable;
};

/* Asks the connected local server for its binary logs, and for the position up to which they are committed. On MariaDB, if the newest log
 * has no transaction yet, it waits 100 ms and fails if commits wait for a replica. The caller clears. */
[[nodiscard]] int committed_logs_observe(struct context *ctx, struct committed_logs *ret, struct error *err);
void committed_logs_clear(struct committed_logs *logs);
/* Returns the GTID position at the start of the newest binary log, or NULL with an error. The caller frees. */
struct gtid_set *committed_logs_start(const struct committed_logs *logs, struct error *err);

/* Tells whether these binary logs are those that a history was archived from: they have its last transaction, or begin exactly behind it. */
bool committed_logs_continue(const struct committed_logs *logs, const struct piece *tip);

/* Where the last archive_append() stopped reading, so that the next call need not read that file from its start. */
struct read_cursor {
	char *key; /* identifies the file and the tip for which `at` is valid */
	size_t at;
};

struct append_result {
	bool diverged;		  /* the server has another transaction in the place of the history's last */
	struct gtid_set *missing; /* the history has a gap up to this position, which the files cannot fill; the caller frees */
};

/* Writes the committed transactions after the tip into new pieces of the history, and advances tip and cursor. A gap or a divergence is no
 * error, and is reported in *ret. Fails if another archiver was faster, the newest binary log is encrypted, or one is damaged at its start. Later damage
 * shows as a gap, except in MariaDB's newest log, where it is an error. */
[[nodiscard]] int archive_append(const struct committed_logs *logs, const struct archive_history *history, struct tip *tip,
				 struct read_cursor *cursor, struct append_result *ret, struct error *err);
