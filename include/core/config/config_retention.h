/* config_retention.h - the least span of retention. It is no rule of config_load(), because a cluster that has less must go on. Pure. */
#pragma once

#include <stdint.h>

#include "base/error.h"

/* Refuses a backups_kept_for of less than a day, which comes from a wrong unit. 0 passes. */
[[nodiscard]] int retention_span_check(uint64_t kept_s, struct error *err);
