/* backup_clone.h - a backup of MySQL by CLONE. Needs room for a second copy of the data, in `place`, which the server's user must reach. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "core/binlog/gtid.h"
#include "core/facts/facts.h"
#include "io/proc.h"
#include "run/node/context.h"

/* The copy goes to the writer. Returns where it was taken; NULL, with the reason, when there is none. Nothing of it is left in `place`. */
struct gtid_set *backup_clone(struct context *ctx, const struct peer_facts *donor, const char *place, uint64_t rate,
			      const struct proc_helper *writer, struct error *err);
