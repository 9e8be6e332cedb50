/* progress.h - shows the progress of a long step, on a terminal only. */
#pragma once

#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>

#include "run/node/context.h"

/* A thread that shows how many bytes of a backup have been transferred. */
struct progress {
	const struct context *ctx;
	char *count_path;
	uint64_t all; /* bytes; 0: not known */
	sem_t end;
	pthread_t thread;
	bool runs;
};

/* Starts a thread that shows a backup's bytes until progress_end(), if stderr is a terminal. `all` is the expected size, or 0. */
void progress_begin(struct progress *progress, const struct context *ctx, uint64_t all);
void progress_end(struct progress *progress);

/* Replaces a terminal's progress line with "DONE of ALL UNIT", or "DONE UNIT" if `all` is 0, the rate and the time left. A NULL unit erases the line. */
void progress_count(const char *unit, uint64_t done, uint64_t all);
/* Replaces a terminal's progress line with a title, a bar and the time left. A NULL title erases the line. */
void progress_bar(const char *title, unsigned int permille);
