/* backup.h - what a backup says of itself: a line in front of the data, and one behind them. Pure; what is read may come from anywhere.
 *
 *     systole-backup=1 database=db/IDENTITY node=node2 server=10.11.19-MariaDB form=stream taken=1797939086
 *     blocks of data: four bytes with the length, the most significant first, and so many bytes; the length 0 ends them
 *     sum=SHA-256 position=0-1-20
 *
 * The sum is that of everything in front of its line. The position stands in the data, too. The identity has no field of its
 * own, because released versions compute the sum from the fields that they know.
 *
 * Format 2 is a zstd file: each of the two lines is in a skippable frame, and the data is one frame between them. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"

enum {
	BACKUP_LINE_MAX = 1024, /* bytes of the first line */
	BACKUP_END_MAX = GTID_TEXT_MAX + 128,
	BACKUP_BLOCK_MAX = 1 << 20,
	BACKUP_SUM_TEXT = 64,
	BACKUP_FRAME_BYTES = 8,
};

enum backup_form {
	BACKUP_UNKNOWN = 0,
	BACKUP_STREAM, /* as the server's own backup program streams its files */
	BACKUP_TREE,   /* a whole data directory, by tar */
};

struct backup {
	char database[256], node[256]; /* of what, and whose copy it is */
	uint64_t identity;	       /* of the database; 0: not known */
	struct server_version server;
	enum backup_form form;
	uint64_t taken_s; /* since 1970 */
	bool compressed; /* format 2 */
	char keys[256];  /* format 2: where the keys of encrypted tables were; "": the server had none */
};

/* Notes where the keys are, as one word. Released versions refuse a longer field, so "..." replaces the middle of a path that is too long. */
void backup_keys_set(struct backup *backup, const char *node, const char *file);
/* Without a newline; the caller frees. */
char *backup_format(const struct backup *backup);
bool backup_parse(const char *line, struct backup *ret);

struct backup_end {
	char sum[BACKUP_SUM_TEXT + 1];
	char *position; /* owned */
	uint64_t bytes; /* of the data, uncompressed; 0 in format 1 */
};
/* position: a set of GTIDs without blanks or newlines. The caller frees. */
char *backup_end_format(const char *sum, uint64_t bytes, const char *position);
bool backup_end_parse(const char *line, struct backup_end *ret);

/* Reads the first line of a backup's bytes. */
bool backup_head(const uint8_t *bytes, size_t size, struct backup *ret);
/* Reads the last line of a backup's bytes. */
bool backup_tail(const uint8_t *bytes, size_t size, struct backup_end *ret);
/* Appends a line as it stands in the file: with its newline and, if `compressed`, in a skippable frame. */
void backup_line_add(struct strbuf *out, const char *line, bool compressed);
/* Returns the line that backup_line_add() has made exactly these bytes of, or NULL. The caller frees. */
char *backup_line_read(const uint8_t *bytes, size_t size, bool compressed);

/* False for another kind of server, for one that is older than the one it was taken from, and for one that cannot read its redo log. */
bool backup_fits(const struct backup *backup, const struct server_version *server);
