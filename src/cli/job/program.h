/* program.h - runs a program on this node. Secrets belong in its input, never in its arguments. */
#ifndef SYSTOLE_CLI_JOB_PROGRAM_H
#define SYSTOLE_CLI_JOB_PROGRAM_H

#include <stdint.h>
#include <sys/types.h>

#include "base/error.h"
#include "core/setup/setup.h"
#include "io/proc.h"

#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

struct program {
	const char *const *argv;  /* as for env: variables, then a program in the system's PATH */
	const struct words *more; /* further arguments; may be NULL */
	const char *input;
	int input_fd;			/* in place of input; 0: none */
	const struct proc_helper *from; /* in place of input: its output; may be NULL */
	uint64_t limit_ms;		/* 0: five minutes */
	uid_t uid;
	gid_t gid;
	char **ret_output; /* its standard output, also after a failure, which the caller frees; NULL: --verbose prints it */
	bool unlogged;	   /* --verbose does not print the command line */
};

extern bool program_verbose;

/* Runs the program and waits for it. Fails at its time limit, or with the end of its output unless it exits with status 0. */
int program_run(const struct program *program, struct error *err);
/* Runs a program that needs no input, as program_run() does. */
int program_call(const char *const *argv, struct error *err);

#endif
