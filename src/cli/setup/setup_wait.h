/* setup_wait.h - the end of `systole setup --apply`: it is done when what it has configured is seen to run. */
#ifndef SYSTOLE_CLI_SETUP_SETUP_WAIT_H
#define SYSTOLE_CLI_SETUP_SETUP_WAIT_H

#include "base/error.h"
#include "core/setup/setup.h"

/* Waits for a primary, the virtual IP and the fencing devices, and says so. -1: one of them has failed, or is still missing after minutes. */
int setup_wait(const struct setup *setup, struct error *err);

#endif
