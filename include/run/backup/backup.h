/* backup.h - a copy of the data as one stream of bytes, and back into an empty data directory, where the next start takes it for its own. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "core/backup/backup.h"
#include "core/binlog/gtid.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

struct backup_order {
	const struct peer_facts *donor; /* whose data it is; another node's come as copies between nodes do */
	bool here;			/* that is this node */
	const char *place;		/* a directory with room for a copy, where CLONE needs one */
	uint64_t rate;			/* MiB/s, 0 for no limit */
	uint64_t bytes;			/* of the data, roughly */
	int output;			/* a descriptor */
};
/* Returns whether a backup could leave an errant transaction on the donor. The context has been connected before. */
bool backup_disturbs(struct context *ctx, const struct peer_facts *donor);
/* about: names what it is; the rest is filled in. Only a whole one has its last line. *ret_position: where it was taken; the caller frees. */
[[nodiscard]] int backup_make(struct context *ctx, const struct backup_order *order, struct backup *about, char **ret_position,
			      struct error *err);

/* The first line. */
[[nodiscard]] int backup_open(int input, struct backup *ret, struct error *err);
/* Reads what follows it, and compares the checksum. */
[[nodiscard]] int backup_check(const struct context *ctx, const struct backup *about, int input, struct error *err);
/* What follows it becomes a data directory in dir, an empty one of the server's user. Returns where it was taken, or NULL. */
struct gtid_set *backup_unpack(struct context *ctx, const struct backup *about, int input, const char *dir, struct error *err);

/* Makes a data directory in dir, by backup_unpack() and whatever else. With a SCRATCH_CHECKPOINT beside it, dir is kept for the next call. */
typedef int backup_maker(void *data, const char *dir, struct error *err);
/* What it makes becomes the data of this node when it is started next. Refused unless the directory is empty and no server works there; what was
 * made by then is removed. */
[[nodiscard]] int backup_restore(struct context *ctx, backup_maker *maker, void *data, struct error *err);
/* The same in two steps. This one may be taken while the server runs. */
[[nodiscard]] int backup_prepare(struct context *ctx, backup_maker *maker, void *data, struct error *err);
/* Moves a complete copy that waits to be placed, and data that a rebuild has replaced, to OWN_DAMAGED, where nothing removes them. After a
 * restore they may hold transactions that no node has. The caller holds datadir_lock(). */
[[nodiscard]] int backup_leftovers_keep(const struct context *ctx, struct error *err);
/* For the holder of datadir_lock(): the next start places what was prepared, as any copy. */
[[nodiscard]] int backup_adopt(struct context *ctx, struct error *err);

/* Bytes so far, of a backup that is made or unpacked; may be asked from another thread. */
uint64_t backup_counted(const char *count_path);
char *backup_count_path(const struct context *ctx); /* the caller frees */
/* Returns the form that a backup taken on this node has. The dialect must be known. */
enum backup_form backup_form_choose(const struct context *ctx);
