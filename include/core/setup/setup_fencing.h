/* setup_fencing.h - whether the way to fence that was chosen is safe in this cluster. Pure. */
#pragma once

#include "base/error.h"
#include "core/setup/setup.h"

/* Pacemaker waits twice as long as the watchdog. pcs's own trial of a watchdog may reset the machine, and refuses softdog. */
#define WATCHDOG_ENABLE "pcs stonith sbd enable SBD_WATCHDOG_TIMEOUT=5 --no-watchdog-validation"
#define WATCHDOG_PROPERTY "stonith-watchdog-timeout=10"

[[nodiscard]] int setup_fencing_check(const struct setup *setup, const struct setup_way *way, struct error *err);
