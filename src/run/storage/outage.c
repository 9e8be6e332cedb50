#include "run/storage/outage.h"

#include <pthread.h>

#include "base/str.h"
#include "io/clock.h"
#include "run/storage/rclone.h"
#include "run/storage/storage.h"

enum {
	FAILURES_MAX = 3,
	PAUSE_MS = 1000,
	PAUSES_A_PROBE = 5,
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* of `noted`, which a reader's thread may set */
static struct error noted;
static char *probe_dir, *probe_name;
static storage_waiting *waiting;
static void *waiting_data;

void storage_wait_with(storage_waiting *callback, void *data)
{
	waiting = callback;
	waiting_data = data;
}

bool storage_waits(void)
{
	return waiting != nullptr;
}

int storage_check(struct error *err)
{
	pthread_mutex_lock(&lock);
	int rc = noted.code ? error_set(err, noted.code, "%s", noted.sentence) : 0;
	pthread_mutex_unlock(&lock);
	return rc;
}

void outage_note(const struct error *why)
{
	pthread_mutex_lock(&lock);
	noted = *why;
	pthread_mutex_unlock(&lock);
}

void outage_reset(const char *dir, const char *name)
{
	str_set(&probe_dir, dir);
	str_set(&probe_name, name);
	outage_note(&(struct error){0});
}

bool store_answers(void)
{
	if (!probe_dir)
		return true;
	return rclone_ask((struct rclone){.words = {"cat", probe_dir, "--files-from-raw=-", "--no-traverse"}}, probe_name, nullptr,
			  nullptr) >= 0;
}

bool outage_retry(unsigned int *failures, const struct error *why)
{
	if (!waiting || why->code != OCF_ERR_GENERIC || storage_check(nullptr))
		return false;
	if (store_answers()) {
		clock_pause_ms(PAUSE_MS);
		return ++*failures < FAILURES_MAX;
	}
	uint64_t began_ms = clock_now_ms();
	for (uint64_t pauses = 1, away_ms = 0; waiting(waiting_data, why, away_ms); pauses++, away_ms = clock_now_ms() - began_ms) {
		clock_pause_ms(PAUSE_MS);
		if (pauses % PAUSES_A_PROBE == 0 && store_answers())
			return true;
	}
	outage_note(why);
	return false;
}
