/* clock.h - the only clock: monotonic milliseconds, and a bounded pause. Wall time is for file names, log lines and what Pacemaker says in it. */
#pragma once

#include <semaphore.h>
#include <stdint.h>

uint64_t clock_now_ms(void);			   /* CLOCK_MONOTONIC */
void clock_pause_ms(uint64_t ms);		   /* continues after signals */
bool clock_posted_within(sem_t *sem, uint64_t ms); /* waits; continues after signals */
uint64_t clock_left_ms(uint64_t deadline_ms);	   /* 0 when it has passed */
uint64_t clock_processor_us(void);		   /* what this process has used of a processor */
uint64_t clock_wall_s(void);			   /* seconds since 1970 */
/* Of a time as ctime() writes it, "Tue Dec 22 03:07:00 2026"; 0: it is none. */
uint64_t clock_parse(const char *text);
/* "20261121T141503Z" into buf, for file names. */
void clock_stamp(char buf[static 17]);
/* "2026-12-22 03:07:00.123", local time, for the lines of a trace. */
void clock_local(char buf[static 24]);
