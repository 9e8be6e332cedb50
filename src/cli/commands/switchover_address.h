/* switchover_address.h - the end of a switchover where a provider or a program leads the clients to the new primary. */
#pragma once

#include "cli/job/job.h"

/* Waits until the address resources run on the new primary and its on_role_change has succeeded, and prints how long that took. Fails
 * after three minutes or a signal. Without a provider's agent or a program it returns at once. */
int clients_arrival_wait(struct job *job, const char *primary);
/* Fails if that node is no longer the primary. A switchover must then stop waiting, because its constraint holds up the failover. */
int new_primary_check(struct job *job, const char *primary);
