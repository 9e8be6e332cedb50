/* automatic.h - lets one node take an automatic backup, and other backups wait for it. */
#pragma once

#include "cli/job/job.h"

/* Tells whether a backup is due and this node takes it. Then no other node begins one until this process ends. */
bool automatic_begins(struct job *job);
/* Waits until no automatic backup runs, unless this is one, and keeps the next from beginning. */
void automatic_await(struct job *job);
