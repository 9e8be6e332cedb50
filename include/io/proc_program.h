/* proc_program.h - runs an administrator's program as root. It leaves none of the program's processes behind. */
#ifndef SYSTOLE_IO_PROC_PROGRAM_H
#define SYSTOLE_IO_PROC_PROGRAM_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"

struct user_program {
	char *const *argv; /* argv[0] has passed program_trust() */
	const char *tag;   /* "NAME=value" for its environment, by which program_sweep() finds what it has started */
	uint64_t limit_ms;
	bool (*goes_on)(void *data); /* is asked ten times a second; false kills the program */
	void *data;
};

enum program_end {
	PROGRAM_FAILED = 0,
	PROGRAM_TIMED_OUT,
	PROGRAM_CANCELLED, /* by goes_on */
	PROGRAM_SUCCEEDED,
};

/* Runs the program to its end. After a failure or a timeout, err says how it ended and what it printed last. */
enum program_end user_program_run(const struct user_program *program, struct error *err);
/* Kills every process that has the tag in its environment, and its process group. That finds those whose parent was killed, too. */
void program_sweep(const char *tag);

#endif
