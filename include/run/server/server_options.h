/* server_options.h - what the server is to be started with, and whether this node can start it. It starts none. */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "base/error.h"
#include "core/binlog/log_files.h"
#include "core/config/options.h"
#include "run/node/context.h"
#include "run/node/store.h"

char **argv_append(char **argv, const char *option);				      /* Grows it by a copy */
[[nodiscard]] int server_options(struct context *ctx, struct user_options *ret, struct error *err); /* the caller clears */
/* Runs the server's program with --help or --validate-config, as the server's user. Even so, MySQL creates a missing keyring file, before it
 * heeds --user. If root owned that file, the server could not open it. The caller frees the output. */
[[nodiscard]] int server_program_ask(const struct config *config, char *const *argv, uint64_t limit_ms, int *ret_status, char **ret_stdout,
				     char **ret_stderr, struct error *err);
/* Makes those that the server needs; the data directory is given to its user. */
[[nodiscard]] int server_directories(const struct context *ctx, uid_t uid, gid_t gid, struct error *err);
/* Checks binary, user, directories, the option file. */
[[nodiscard]] int server_validate(struct context *ctx, struct error *err);
/* Appends a tmpdir of the server's own, if this node has other resources. Call it after server_directories(): of two resources that start
 * together, at least one then sees the other. */
char **server_tmpdir_add(const struct context *ctx, const struct user_options *options, char **argv);
/* Makes that directory again if it has been removed. */
[[nodiscard]] int server_tmpdir_tend(const struct context *ctx, struct error *err);

/* Asks the server's program which files it would use if it were launched now. That works while the server is down, and changes nothing.
 * The caller clears. */
[[nodiscard]] int log_files_ask(struct context *ctx, struct log_files *ret, struct error *err);
/* Stores that answer in NOTE_BINLOG_LIST and NOTE_RELAY_LIST, for a server that is being launched. */
[[nodiscard]] int log_files_note(struct context *ctx, struct error *err);
/* Returns the index of a running server, of which `shown` is the variable and `note` one of those notes. The variable is wrong if the index has
 * an extension of the user's own. NULL if shown is. The caller frees. */
char *log_index_running(const struct context *ctx, const char *shown, enum note_id note);
