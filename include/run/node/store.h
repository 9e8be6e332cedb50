/* store.h - what a node stores of a resource: where each file is, how long it lasts, and what it means. */
#pragma once

#include <stddef.h>

#include "base/error.h"
#include "io/files.h"
#include "run/node/context.h"

enum store_lifetime {
	STORE_BOOT,	 /* gone with it */
	STORE_LASTING,	 /* until people remove it */
	STORE_WITH_DATA, /* in the data directory */
};

/* What each is stands in store.c. */
/* clang-format off */
enum note_id {
	NOTE_APPLIER, NOTE_ARCHIVER_STATUS, NOTE_BACK, NOTE_BACKUP_LOCK, NOTE_BACKUP_FAILURE, NOTE_BACKUP_OBSTACLE, NOTE_BACKUP_SERVER_DIR,
	NOTE_RESTORE_OBSTACLE, NOTE_BACKUP_STATEMENTS, NOTE_CHANGE, NOTE_CONNECTIONS, NOTE_ARRIVALS, NOTE_ROOM_KEPT,
	NOTE_COPIED, NOTE_DELAY, NOTE_DISCONNECTED, NOTE_DISK, NOTE_TRIAL,
	NOTE_STANDSTILL, NOTE_LAUNCHED, NOTE_EXPIRY, NOTE_FAILING,
	NOTE_GREY, NOTE_WATCHED, NOTE_APPLIERS, NOTE_WRITES, NOTE_DISTANCE, NOTE_PROBE, NOTE_PROBED, NOTE_UNREACHED, NOTE_READING,
	NOTE_ROTATED, NOTE_RELAY, NOTE_RELAY_LISTED, NOTE_LOOSE, NOTE_BINLOG_LIST, NOTE_UNANSWERED, NOTE_DENIED, NOTE_HELD, NOTE_INSTANCES, NOTE_KILLED,
	NOTE_GATHERS, NOTE_LED, NOTE_LISTENER, NOTE_NOTICED, NOTE_OVERRULED, NOTE_OVERRULING, NOTE_OUTSIDER, NOTE_PACE, NOTE_PREFERENCE,
	NOTE_PROGRESS, NOTE_PROMOTED, NOTE_CLAIMED, NOTE_UNPROMOTED, NOTE_PROPERTY, NOTE_PUBLISHED, NOTE_READS, NOTE_RELEASED, NOTE_RELOADED,
	NOTE_POSITION, NOTE_LOADING, NOTE_REWRITTEN, NOTE_UNCOUNTED_PREFIX, NOTE_FIRST, NOTE_ENDING, NOTE_RESERVE, NOTE_DRILLED,
	NOTE_OUTSIDE, NOTE_SUSPENDED, NOTE_ADDRESS_FAULT, NOTE_REHEARSAL, NOTE_SITE_WATCHED, NOTE_SITE_YIELDED, NOTE_HEARD, NOTE_HOOK,
	NOTE_HOOK_LOCK, NOTE_HOOK_DONE, NOTE_HOOK_FAILURE, NOTE_HOOK_SAID, NOTE_HOOK_UNSURE, NOTE_HOOK_CONFIRMED, NOTE_PEERS,
	NOTE_TRACKER, NOTE_WARM_PERMIT, NOTE_WARMTH, NOTE_FOLLOWED, NOTE_WITNESS, NOTE_WITNESSES, NOTE_CHECKED, NOTE_HOLDING, NOTE_TARGET,
	NOTE_INDEX_READS, NOTE_UPGRADE_FAILURE, NOTE_KEY_FILE, NOTE_TRUST, NOTE_TMPDIR, NOTE_OWN_SEARCHED,
	NOTE_DEGRADED_PRIMARY, NOTE_DEGRADED_REPLICA, NOTE_KEPT,
	NOTE_SYNCED, NOTE_SYNC_FAILED, NOTE_POWER_SAFE, NOTE_NOT_POWER_SAFE, NOTE_HELD_PORT, NOTE_HOLD_FAILURE, NOTE_POWER_SAFETY,
	NOTE_PRECEDING, NOTE_RELAY_LIST, NOTE_LINES, NOTE_EDITED, NOTE_REMEDY, NOTE_ROUND, NOTE_SAID, NOTE_PROBLEM,
	NOTE_SERVER_MARKER, NOTE_SESSIONS, NOTE_SETTLED, NOTE_SILENT, NOTE_SLOWED, NOTE_SOURCES, NOTE_REFUSED, NOTE_SYSVARS, NOTE_ADMITTED, NOTE_GUARDED,
	NOTE_ARGUMENTS, NOTE_OUTDATED, NOTE_SCHEDULER_DUE, NOTE_GRANT_TRIED,
	NOTE_SCHEDULER, NOTE_RESUMED, NOTE_TELLER, NOTE_TLS_LOADED, NOTE_TLS_UNTIL, NOTE_TLS_TROUBLE, NOTE_WAITING, NOTE_WORD,
	NOTE_ADDRESSES, NOTE_TLS_SERVED, NOTE_TLS_INPUTS, NOTE_TLS_SSL_CA, NOTE_TLS_CLIENT_CAS, NOTE_TLS_SELF_SIGNED, NOTE_TLS_SHORTFALL,
	NOTE_TLS_ASKS, NOTE_TLS_TAKEN, NOTE_TLS_ANSWERED, NOTE_TLS_COMMON, NOTE_TLS_RECEIVER, NOTE_TLS_OUTSIDE, NOTE_TLS_OUTSIDER,
	NOTE_BATCHING, NOTE_BATCHING_HARMED, NOTE_ADMISSION, NOTE_ADMITTED_ADDRESSES,
	NOTE_WORKER_MARKER, NOTE_RESTORE_LOCK, NOTE_RESTORE_COUNT, NOTE_RESTORE_DIR, NOTE_BACKUP_COUNT, NOTE_BACKUP_NOTES_DIR, NOTE_LOGIN_PLUGINS_DIR,
	NOTE_DONOR_NOTES_DIR, NOTE_ROLLBACK_PREFIX, NOTE_RELAY_PREFIX, NOTE_FOLLOWER_PREFIX, NOTE_ERRAND_PREFIX, NOTE_STOPPED_PREFIX,
	NOTE_LOCK_PREFIX, NOTE_LOST_ASKED, NOTE_LOST_UNTIL_BOOT, NOTE_LOST, NOTE_OLD_COROSYNC, NOTE_ARCHIVE_KNOWN, NOTE_BACKUP_PLACE,
	NOTE_RESTORE_LOG, NOTE_ASIDE, NOTE_GENERATION, NOTE_ESCAPED, NOTE_AMNESIA, NOTE_CLEAN_STOP, NOTE_HAD, NOTE_TRUNCATED,
	NOTE_DIVERGED, NOTE_DIVERGED_UNTIL_BOOT, NOTE_MISMATCH, NOTE_GAP, NOTE_INCIDENT, NOTE_LOST_WRITES, NOTE_LOST_IN_CIB, NOTE_FAILURES, NOTE_REPLACED, NOTE_REBUILDS,
	NOTE_KEYS, NOTE_OWN_GTID, NOTE_SKIPPED,
	NOTE_PAGES, NOTE_PAGE_DAMAGE, NOTE_PAGE_DAMAGE_UNTIL_BOOT, NOTE_PAGES_ANSWER, NOTE_LOG_SEARCHED, NOTE_PAGES_REPORTED,
	NOTE_TABLE_REPORTED, NOTE_READ_CRASHED, NOTE_SYSTEM_FILES,
	NOTE_REBUILD_HISTORY, NOTE_WATCH, NOTE_WATCH_FAILURE, NOTE_WRITE_COUNTS,
	NOTE_REACHED, NOTE_ACCEPT, NOTE_FOREIGN_PREFIX, NOTE_FOREIGN, NOTE_UNCOMMITTED, NOTE_LOCAL, NOTE_PARAMETERS, NOTE_SPARE,
	NOTE_OPTIONS, NOTE_WORKER_LOG, NOTE_HUNG_PREFIX, NOTE_ASIDE_PREFIX, NOTE_COPY_DIR, NOTE_FILLING_MARKER, NOTE_INIT_MARKER,
	NOTE_OBJECTS_COMPARED,
	NOTE_COMPARE_EAGER, NOTE_COMPARE_PERMIT, NOTE_COMPARED_READS, NOTE_COMPARED, NOTE_COMPARE_PLACE, NOTE_DIFFERING_KEYS, NOTE_DRIFT,
	NOTE_REPLACED_DATA, NOTE_DAMAGED_DATA,
	NOTE_DEFAULT_CREDENTIALS,
	NOTE_COUNT
};
/* clang-format on */

const char *note_path(const struct context *ctx, enum note_id note);
enum presence note_exists(const struct context *ctx, enum note_id note);
/* Returns the time since a note was last set; UINT64_MAX: never, or unknown. */
uint64_t note_age_ms(const struct context *ctx, enum note_id note);
/* Tells whether a note is there, and was last set at least so long ago. */
bool note_is_older(const struct context *ctx, enum note_id note, uint64_t ms);

/* Reads a note; *ret_text is NULL if there is none. Fails if that is unknown, or the note is longer than its row allows. The caller frees. */
[[nodiscard]] int note_read(const struct context *ctx, enum note_id note, char **ret_text, struct error *err);
/* Returns a note on which no permission depends: NULL also if it cannot be read. The caller frees. The next three read in the same way. */
char *note_get(const struct context *ctx, enum note_id note);
/* Tells whether a note is exactly this text; NULL: whether there is none. */
bool note_says(const struct context *ctx, enum note_id note, const char *text);
/* Returns the number that a note consists of, or 0. */
uint64_t note_number(const struct context *ctx, enum note_id note);
/* Returns the rest of a note that begins with this head, or NULL. The caller frees. */
char *note_after(const struct context *ctx, enum note_id note, const char *head);

[[nodiscard]] int note_set(const struct context *ctx, enum note_id note, const char *text, struct error *err);
/* The same, and on its disk when this returns. Something depends on such a note, so a failure is logged if err is NULL. */
[[nodiscard]] int note_set_durably(const struct context *ctx, enum note_id note, const char *text, struct error *err);
/* Sets a note without which the caller goes on; NULL removes it. A failure is logged only if the note's row says so. */
void note_put(const struct context *ctx, enum note_id note, const char *text);
void note_putf(const struct context *ctx, enum note_id note, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* As note_put(), but a note that says this already is left alone, and keeps its age. */
void note_keep(const struct context *ctx, enum note_id note, const char *text);
void note_remove(const struct context *ctx, enum note_id note);

/* A note can hold the numbers of a struct: one line of KEY=NUMBER, which a text may follow. Its table of fields ends with an empty row. */
struct note_field {
	const char *key;
	size_t offset, size; /* of a uint64_t, an int that is not negative, or a bool */
};
#define NOTE_FIELD(type, key, member) {key, offsetof(type, member), sizeof((type){}.member)}
/* Sets those members of *numbers that the note has. False: there is none in that form. ret_text may be NULL; the caller frees. */
bool note_load(const struct context *ctx, enum note_id note, const struct note_field *table, void *numbers, char **ret_text);
/* Writes as note_put() does. text may be NULL. */
void note_save(const struct context *ctx, enum note_id note, const struct note_field *table, const void *numbers, const char *text);

/* Gives the context the paths of this resource; nothing is made. */
void store_open(struct context *ctx, const char *resource);
/* All that is named below ctx->run_dir, ctx->state_dir and the data directory. */
void context_name_files(struct context *ctx);
void store_close(struct context *ctx);
/* The names of the resources that have been started here since the boot, or ever, with a space between them. The caller frees. */
char *store_resources(enum store_lifetime lifetime);

/* The directory, for those who make a file by other means than below. The data directory is never made. */
[[nodiscard]] int store_make(const struct context *ctx, enum store_lifetime lifetime, struct error *err);
/* A file for root only, and its directory. */
[[nodiscard]] int store_write(const struct context *ctx, const char *path, const char *text, struct error *err);
/* The same, and on its disk when this returns. A failure is logged if err is NULL. */
[[nodiscard]] int store_write_durably(const struct context *ctx, const char *path, const char *text, struct error *err);
/* For a note that nothing depends on: NULL also when it cannot be read, or is longer than max. The caller frees. */
char *store_read(const char *path, size_t max);
void store_remove(const char *path);
/* Destructive: a directory of the table with all that is in it. */
[[nodiscard]] int store_remove_tree(const char *path, struct error *err);

/* The rows of doc/internals/files.md. The caller frees. */
char *store_table(void);
