/* backup_size.h - estimates the size of a backup before it is taken. */
#pragma once

#include <stdint.h>

#include "base/error.h"

/* Adds up the tables of all engines in this node's data directory. `innodb` is the donor's figure for that engine, or 0, and counts if it
 * is larger. Fails if neither knows of any data. */
[[nodiscard]] int backup_size_estimate(const char *datadir, uint64_t innodb, uint64_t *ret_bytes, struct error *err);
