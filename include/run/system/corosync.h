/* corosync.h - what this node's Corosync runs with. */
#ifndef SYSTOLE_RUN_SYSTEM_COROSYNC_H
#define SYSTOLE_RUN_SYSTEM_COROSYNC_H

#include <stdbool.h>
#include <stdint.h>

#include "core/config/totem.h"

#define COROSYNC_CONF "/etc/corosync/corosync.conf"
#define COROSYNC_CONF_MAX (1 << 20)

/* As it says; where it does not answer, by its file. */
struct totem corosync_totem(void);
/* Seconds since 1970, when a node last came or went; 0: not known. */
int64_t corosync_changed_at(void);
/* Starts it where systemd says that it has failed, and so never one that somebody has stopped. True: it did. */
bool corosync_revive(void);

#endif
