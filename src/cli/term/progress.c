#include "cli/term/progress.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "io/clock.h"
#include "run/backup/backup.h"
#include "run/backup/backup_place.h"

#define SHOW_MS 1000
#define BAR_MS 200

static void time_left_show(unsigned long long left_s)
{
	fprintf(stderr, ", %llu %s left", left_s < 120 ? left_s : left_s / 60, left_s < 120 ? "s" : "min");
}

static void line_show(uint64_t done, uint64_t all, const char *unit, uint64_t ms)
{
	fprintf(stderr, "\r%llu", (unsigned long long)done);
	if (all > done)
		fprintf(stderr, " of %llu", (unsigned long long)all);
	fprintf(stderr, " %s", unit);
	if (done && ms >= SHOW_MS) {
		unsigned long long left_s = all > done ? (all - done) * ms / done / 1000 + 1 : 0;
		fprintf(stderr, ", %llu%s/s", (unsigned long long)(done * 1000 / ms), str_starts(unit, "MB") ? " MB" : "");
		if (left_s)
			time_left_show(left_s);
	}
	fputs("\033[K", stderr);
}

static void *progress_show(void *data)
{
	struct progress *progress = data;
	uint64_t began_ms = clock_now_ms(), streamed_ms = began_ms;
	while (!clock_posted_within(&progress->end, SHOW_MS)) {
		uint64_t now_ms = clock_now_ms(), mb = backup_counted(progress->count_path) >> 20;
		if (mb) {
			line_show(mb, progress->all >> 20, "MB", now_ms - streamed_ms);
			continue;
		}
		streamed_ms = now_ms;
		if ((mb = backup_place_bytes(progress->ctx) >> 20))
			line_show(mb, progress->all >> 20, "MB in the temporary copy", now_ms - began_ms);
		else
			fputs("\rwaits for the data\033[K", stderr);
	}
	fputs("\r\033[K", stderr);
	return nullptr;
}

void progress_begin(struct progress *progress, const struct context *ctx, uint64_t all)
{
	*progress = (struct progress){.ctx = ctx, .count_path = backup_count_path(ctx), .all = all};
	progress->runs = isatty(STDERR_FILENO) && sem_init(&progress->end, 0, 0) == 0 &&
			 pthread_create(&progress->thread, nullptr, progress_show, progress) == 0;
}

void progress_end(struct progress *progress)
{
	if (progress->runs) {
		sem_post(&progress->end);
		pthread_join(progress->thread, nullptr);
	}
	free(progress->count_path);
}

void progress_count(const char *unit, uint64_t done, uint64_t all)
{
	static const char *shown;
	static uint64_t began_ms;
	if (!isatty(STDERR_FILENO))
		return;
	began_ms = str_equal(unit, shown) ? began_ms : clock_now_ms();
	shown = unit;
	if (unit)
		line_show(done, all, unit, clock_now_ms() - began_ms);
	else
		fputs("\r\033[K", stderr);
}

void progress_bar(const char *title, unsigned int permille)
{
	static const char full[] = "########################################";
	static const char *shown;
	static uint64_t began_ms, shown_ms;
	const int width = (int)sizeof(full) - 1;
	uint64_t now_ms = clock_now_ms();
	bool is_new = !str_equal(title, shown);
	if (!isatty(STDERR_FILENO) || (!is_new && now_ms - shown_ms < BAR_MS))
		return;
	began_ms = is_new ? now_ms : began_ms;
	shown = title;
	shown_ms = now_ms;
	permille = permille < 1000 ? permille : 1000;
	fputs("\r", stderr);
	if (title)
		fprintf(stderr, "%s [%-*.*s] %3u%%", title, width, (int)permille * width / 1000, full, permille / 10);
	if (title && permille && now_ms - began_ms >= SHOW_MS)
		time_left_show((1000 - permille) * (now_ms - began_ms) / permille / 1000 + 1);
	fputs("\033[K", stderr);
}
