#include "cli/term/progress.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "io/clock.h"
#include "run/backup/backup.h"

#define SHOW_MS 1000

static void *progress_show(void *data)
{
	struct progress *progress = data;
	uint64_t began_ms = clock_now_ms(), all = progress->all;
	while (!clock_posted_within(&progress->end, SHOW_MS)) {
		uint64_t bytes = backup_counted(progress->count_path), ms = clock_now_ms() - began_ms;
		if (!bytes) { /* the donor makes a copy first, or has not seen the request yet */
			fputs("\rwaits for the data\033[K", stderr);
			began_ms = clock_now_ms();
			continue;
		}
		fprintf(stderr, "\r%llu MB", (unsigned long long)bytes >> 20);
		if (all > bytes)
			fprintf(stderr, " of %llu", (unsigned long long)all >> 20);
		fprintf(stderr, ", %llu MB/s\033[K", (unsigned long long)(bytes * 1000 / (ms + 1)) >> 20);
	}
	fputs("\r\033[K", stderr);
	return NULL;
}

void progress_begin(struct progress *progress, const struct context *ctx, uint64_t all)
{
	*progress = (struct progress){.count_path = backup_count_path(ctx), .all = all};
	progress->runs = isatty(STDERR_FILENO) && sem_init(&progress->end, 0, 0) == 0 &&
			 pthread_create(&progress->thread, NULL, progress_show, progress) == 0;
}

void progress_end(struct progress *progress)
{
	if (progress->runs) {
		sem_post(&progress->end);
		pthread_join(progress->thread, NULL);
	}
	free(progress->count_path);
}

void progress_count(const char *unit, uint64_t done, uint64_t all)
{
	if (!isatty(STDERR_FILENO))
		return;
	fputs("\r", stderr);
	if (unit && all)
		fprintf(stderr, "%llu of %llu %s", (unsigned long long)done, (unsigned long long)all, unit);
	else if (unit)
		fprintf(stderr, "%llu %s", (unsigned long long)done, unit);
	fputs("\033[K", stderr);
}
