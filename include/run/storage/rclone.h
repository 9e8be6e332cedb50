/* rclone.h - runs rclone, which carries files to and from a remote. Its secrets stay in its configuration file. */
#pragma once

#include <pthread.h>
#include <stdint.h>

#include "base/error.h"

#define RCLONE_WORDS 12
#define RCLONE_MISSING 1

struct rclone {
	const char *words[RCLONE_WORDS]; /* the command, the remote path, and further arguments */
	int input, output;		 /* descriptors; 0: none */
	uint64_t bytes;			 /* about how many it carries */
	bool streams;			 /* another program sets the pace */
	const char *variables;		 /* NAME=VALUE, one a line; may be NULL */
	bool (*goes_on)(void);		 /* asked every ten seconds; false ends rclone. May be NULL */
	bool lean;			 /* it only lists, or writes without reading: see storage_economize() */
};
/* Runs rclone and waits for it. Returns 0, -1, or RCLONE_MISSING for a path that does not exist, which also fills in err. */
[[nodiscard]] int rclone_run(const struct rclone *call, struct error *err);
/* Runs rclone with a text as its input, and returns its output in *ret_output, unless that is NULL. The caller frees. */
[[nodiscard]] int rclone_ask(struct rclone call, const char *input, char **ret_output, struct error *err);
/* Returns the variables for uploading a stream of about so many bytes, or NULL; see rclone_config_for_stream(). For a store that takes no
 * stream, rclone collects it in `scratch`. */
char *rclone_stream_variables(const char *path, uint64_t bytes, const char *scratch, char **ret_advice, struct error *err);

/* A file of a remote that is read or written through `fd`. */
struct rclone_stream {
	int fd, other_end;
	struct rclone call;
	pthread_t thread;
	int rc;
	struct error err;
};
/* Starts rclone, with `fd` as its input if it `writes`, else as its output. The call's texts must last until the stream is closed. */
[[nodiscard]] int rclone_stream_open(struct rclone_stream *stream, struct rclone call, bool writes, struct error *err);
/* Ends the stream, and waits for rclone. Fails if rclone has failed for another cause than this end. */
[[nodiscard]] int rclone_stream_close(struct rclone_stream *stream, struct error *err);
