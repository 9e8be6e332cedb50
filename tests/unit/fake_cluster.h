/* fake_cluster.h - a cluster in memory, in place of Pacemaker, ssh, the servers and the clock. The command runs on node1, and node2 is the
 * primary, unless the cluster is "single" or a "standby-site". */
#pragma once

#define FAKE_CHANGED "(the cluster was changed)\n"

/* Runs "[SITUATION...] systole WORD..." in a child process. Returns its output, FAKE_CHANGED if it has changed anything, and how it has ended.
 * With interrupt_at, Ctrl-C is pressed at that change, counted from 1. The caller frees. */
char *fake_run(const char *line, unsigned int interrupt_at);
/* Tells whether the situation has this word. */
bool fake_is(const char *word);
