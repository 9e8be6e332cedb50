/* cluster_cmap.h - reads Corosync's keys and statistics, over connections that stay open. Part of the module. */
#pragma once

#include "base/error.h"

/* Does the work of cluster_keys(). */
[[nodiscard]] int cmap_keys_print(const char *pattern, char **ret_text, struct error *err);
void cmap_maps_close(void);
