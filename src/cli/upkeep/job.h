/* job.h - what the commands share that change a running cluster step by step: they check, show their plan, ask, and wait for each step. */
#ifndef SYSTOLE_CLI_UPKEEP_JOB_H
#define SYSTOLE_CLI_UPKEEP_JOB_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "cli/commands/command.h"
#include "cli/view/overview.h"

struct job {
	const struct request *request;
	struct overview *overview; /* of the last look */
	struct database *database; /* in that: each look replaces it, and its nodes */
	bool agreed;
	uint64_t wanted; /* for a condition that waits for a number */
	struct error err;
};

/* Runs a command's work, and says how it has ended. Returns an exit status. */
int job_run(const struct request *request, struct overview *overview, int (*work)(struct job *job));
int job_run_without_primary(const struct request *request, struct overview *overview, int (*work)(struct job *job));
/* Asks the cluster anew. False: it does not answer, and the last look stands. */
bool job_look(struct job *job);
/* Prints the plan. False: it is a dry run, or nobody agrees; the work returns -1 then. */
bool job_agreed(struct job *job, const char *plan);
void job_say(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* A script for sh on this node. Names in it are the CIB's, which job_run() has seen to be plain. */
int job_do(struct job *job, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Of letters, digits and .-_ only: it may stand in a script. */
bool job_name_is_plain(const char *name);
/* Root gets into that node. */
int job_reaches(struct job *job, const char *node);
/* Systole is installed there, and is new enough to have that command. */
int job_knows(struct job *job, const char *node, const char *command);
/* What an XPath expression finds in the CIB; NULL: nothing. The caller frees. */
char *job_find(const struct job *job, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* What is not so yet; NULL: it is. The caller frees. */
typedef char *job_condition(const struct job *job, const struct node_view *node);
/* Looks until that is so, and shows each change. It gives up after so long, not counting a recovery, a copy or catching up. */
int job_await(struct job *job, const char *node, job_condition *missing, uint64_t patience_ms);
/* Returns whether the node reports a trouble that bears on replication, and so holds a command up. */
bool job_is_troubled(const struct node_view *node);
/* It is the primary, or replicates without any trouble. */
char *job_in_sync(const struct job *job, const struct node_view *node);
char *job_may_stop(const struct job *job, const struct node_view *node);
/* Or its start has failed. */
char *job_started(const struct job *job, const struct node_view *node);
char *job_stopped(const struct job *job, const struct node_view *node);

enum {
	JOB_SOON_MS = 60000, /* monitors look at everything twice in this time */
};

#endif
