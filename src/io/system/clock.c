#include "io/clock.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

uint64_t clock_now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

uint64_t clock_processor_us(void)
{
	struct timespec used;

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
	return (uint64_t)used.tv_sec * 1000000 + (uint64_t)used.tv_nsec / 1000;
}

/* An absolute end, so that signals cannot prolong a pause by rounding. */
static struct timespec end_of(clockid_t clock, uint64_t ms)
{
	struct timespec end;

	clock_gettime(clock, &end);
	end.tv_sec += (time_t)(ms / 1000);
	end.tv_nsec += (long)(ms % 1000) * 1000000;
	if (end.tv_nsec >= 1000000000) {
		end.tv_sec++;
		end.tv_nsec -= 1000000000;
	}
	return end;
}

void clock_pause_ms(uint64_t ms)
{
	struct timespec end = end_of(CLOCK_MONOTONIC, ms);

	while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, nullptr) == EINTR)
		;
}

#if __GLIBC_PREREQ(2, 30)
#define SEMAPHORE_CLOCK CLOCK_MONOTONIC
#else /* a clock that is set back makes one wait longer, and a post still ends it */
#define SEMAPHORE_CLOCK CLOCK_REALTIME
#define sem_clockwait(sem, clock, end) sem_timedwait(sem, end)
#endif

bool clock_posted_within(sem_t *sem, uint64_t ms)
{
	struct timespec end = end_of(SEMAPHORE_CLOCK, ms);
	int rc;

	do
		rc = sem_clockwait(sem, SEMAPHORE_CLOCK, &end);
	while (rc && errno == EINTR);
	return rc == 0;
}

uint64_t clock_left_ms(uint64_t deadline_ms)
{
	uint64_t now = clock_now_ms();

	return deadline_ms > now ? deadline_ms - now : 0;
}

uint64_t clock_wall_s(void)
{
	return (uint64_t)time(nullptr);
}

uint64_t clock_parse(const char *text)
{
	struct tm local = {.tm_isdst = -1};
	time_t seconds = strptime(text, "%a %b %d %H:%M:%S %Y", &local) ? mktime(&local) : 0;

	return seconds > 0 ? (uint64_t)seconds : 0;
}

void clock_stamp(char buf[static 17])
{
	time_t now = time(nullptr);
	struct tm utc;

	gmtime_r(&now, &utc);
	strftime(buf, 17, "%Y%m%dT%H%M%SZ", &utc);
}

void clock_local(char buf[static 24])
{
	struct timespec now;
	struct tm local;

	clock_gettime(CLOCK_REALTIME, &now);
	localtime_r(&now.tv_sec, &local);
	strftime(buf, 24, "%Y-%m-%d %H:%M:%S", &local);
	snprintf(buf + strlen(buf), 5, ".%03u", (unsigned int)(now.tv_nsec / 1000000) % 1000);
}
