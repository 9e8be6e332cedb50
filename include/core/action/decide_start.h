/* decide_start.h - start: a running, read-only replica, whatever the node was before. Stop: nothing running, whatever it takes. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

struct verdict decide_end(const struct facts *facts); /* of a server that was killed */
struct verdict decide_stranger(const struct facts *facts);
