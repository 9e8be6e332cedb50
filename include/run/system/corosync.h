/* corosync.h - what this node's Corosync runs with. */
#pragma once

#include <stdint.h>

#include "core/health/totem.h"
#include "io/cluster.h"

#define COROSYNC_CONF_MAX (1 << 20)

/* As it says; where it does not answer, by its file. */
struct totem corosync_totem(void);
/* Returns what `corosync-quorumtool -s` prints, or "". The caller frees. */
char *corosync_quorum_status(void);
/* Tells whether Corosync has formed a later membership than the one in `status`, the output of corosync_quorum_status(). It tells quorum
 * and Pacemaker of a membership only when all members have confirmed it, so while it forms one after the other, both show the past. */
bool corosync_is_unsettled(const char *status);
/* Returns how long ago Corosync formed its last membership; UINT64_MAX: not known. */
uint64_t corosync_membership_age_ms(void);
/* Seconds since 1970, when a node last came or went; 0: not known. */
int64_t corosync_changed_at(void);
/* Tells whether systemd is about to start Pacemaker, which waits for Corosync and for `systole force-quorum --check`. */
bool pacemaker_is_starting(void);
/* Starts it where systemd says that it has failed, and so never one that somebody has stopped. True: it did. */
bool corosync_revive(void);
