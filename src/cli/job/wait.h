/* wait.h - how commands wait, and the states of a node that they wait for. */
#pragma once

#include "cli/job/job.h"

enum {
	WAIT_ANSWER_MS = 10000,	  /* for a question to Pacemaker or a server */
	WAIT_SOON_MS = 60000,	  /* monitors look at everything twice in this time */
	WAIT_ACTION_MS = 3600000, /* for a stop or a start, on which Pacemaker has its own limits */
};

/* For: for (struct wait wait = {.limit_ms = ...}; wait_more(&wait);) */
struct wait {
	uint64_t limit_ms;
	uint64_t every_ms; /* 0: a second */
	uint64_t since_ms; /* from which the limit counts; 0: it has not begun */
	bool uncancellable; /* it undoes what a cancelled step has begun */
};

/* Pauses and returns true, or returns false at once after the limit or a cancellation. With since_ms 0 it begins, without a pause. */
bool wait_more(struct wait *wait);

/* Returns NULL if the node is in the awaited state, else the reason why not, which the caller frees. */
typedef char *job_why_not(const struct job *job, const struct node_view *node);
/* Calls job_refresh() until why_not returns NULL for the node, which may be NULL. Prints its reason in a long wait, and fails with it after
 * limit_ms, a cancellation or several failed starts. The limit begins anew while the node starts, recovers, is provisioned or catches up. */
int job_wait(struct job *job, const char *node, job_why_not *why_not, uint64_t limit_ms);
/* Returns whether the node reports a trouble that bears on replication, and so holds a command up. */
bool node_is_troubled(const struct node_view *node);
/* Returns NULL if the node has no trouble, and is the primary or replicates, at a standby site from the other one; else what is wrong. */
job_why_not why_not_in_sync;
/* Returns NULL if writes would go on without the node's server, or if a command keeps that down already, else why it must run. */
job_why_not why_not_stoppable;
/* Returns NULL once the start of the node's server has ended, well or not, else what is still awaited. */
job_why_not why_not_started;
job_why_not why_not_stopped;
job_why_not why_not_online;
/* Returns NULL once the primary has its addresses and its on_role_change has succeeded, else what is awaited. It needs no node. */
job_why_not why_not_reachable;
