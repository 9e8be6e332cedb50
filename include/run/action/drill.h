/* drill.h - the primary's part in `systole drill`. The command asks by a private node attribute, which only root can set. The blow is
 * struck only while the command's probes arrive: one that was interrupted leaves nothing that goes off later. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* drill: its number, as text; NULL takes the request back. epoch: of the primary that is meant. */
[[nodiscard]] int drill_ask(const struct context *ctx, const char *drill, uint64_t epoch, bool node, struct error *err);
/* Returns whether a node has a request for a drill that was made at this time or later, in seconds since 1970. */
bool drill_asked_since(const struct context *ctx, uint64_t since_s);
/* For a monitor that has looked at the others, as the primary's does twice a minute. */
void drill_tend(struct context *ctx, const struct facts *facts);
