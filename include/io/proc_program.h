/* proc_program.h - runs a program to its end. Secrets never belong in its arguments. */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "base/error.h"
#include "io/proc.h"

#define WORDS(...) ((const char *const[]){__VA_ARGS__, nullptr})

struct words;

struct program {
	const char *const *argv;  /* an absolute path; or as for env, with root's home: variables, then a program in the system's PATH */
	const struct words *more; /* further arguments; may be NULL */
	const char *input;
	const struct proc_helper *from; /* in place of input: its output; may be NULL */
	uint64_t limit_ms;		/* 0: five minutes */
	const char *secret;		/* as in struct proc_helper */
	int harmless_status;		/* an exit status that is no failure either */
	uid_t uid;
	gid_t gid;
	char **ret_output; /* its standard output, also after a failure, which the caller frees; NULL: the transcript gets it */
	char **ret_errors; /* its standard error, if it has ended by itself; may be NULL */
	bool unlogged;	   /* the transcript does not get the command line */
};

extern FILE *program_transcript; /* of the programs and their output; NULL: none is kept */

/* Runs the program and waits for it. Fails at its time limit, if its output is too long, or with the end of its output unless it exits with status 0. */
[[nodiscard]] int program_run(const struct program *program, struct error *err);
/* Runs a program that needs no input, as program_run() does. */
[[nodiscard]] int program_call(const char *const *argv, struct error *err);

/* An administrator's program. It runs as root, and none of its processes is left behind. */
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
