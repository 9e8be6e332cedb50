/* table.h - the table of commands. The parser, the help, the manual page, the completion and doc/reference/commands.md are made from it. */
#pragma once

#include "cli/job/job.h"

#define COMMAND_OPTIONS 24

struct command_option {
	const char *typed; /* "--yes" sets a bool; "--to NODE", or an operand "NODE", a text */
	size_t offset;	   /* of that field in struct request */
	const char *does;  /* NULL: only Systole itself uses the option, so no help shows it */
	const char *needs, *excludes; /* lists of options and the operand: one of these must be given with it, none of those */
	const char *choices;	      /* a list of its values; NULL: any */
	char letter;
	bool secret; /* its value may hold a password */
};

struct command {
	const char *name, *arguments;
	const char *does; /* at most 65 characters */
	/* One of these three. show gets the overview; it and run return an exit status. */
	int (*show)(const struct request *request, struct overview *overview);
	int (*run)(const struct request *request);
	int (*job)(struct job *job);
	const char *more; /* sentences; may be NULL */
	struct command_option operand, options[COMMAND_OPTIONS];
	const char *needs; /* a list of options and the operand, of which one must be given, or else an option that is not shown */
	const char *exits, *example;
	const char *over_ssh; /* what it does on other nodes, if it has the option --ssh */
	const char *page; /* below doc/ */
};

/* Each list ends with an empty row. The first command is the default. */
extern const struct command commands[];
extern const struct command_option common_options[];

/* Runs the command with a parsed request, and returns its exit status. */
int command_run(const struct command *command, struct request *request);
