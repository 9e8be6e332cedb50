/* source.h - the archive that a command reads. */
#pragma once

#include "base/error.h"
#include "cli/job/request.h"
#include "cli/view/overview.h"
#include "core/facts/identity.h"
#include "run/archive/archive.h"

/* Returns the database's parameter archive, or NULL if it is not set. */
const char *source_directory(const struct database *database);
/* Returns the cluster's identity: the primary's, else a running node's, else the stored one of this node. Zeroes: it has none. */
struct identity source_identity(const struct database *database);
/* Returns 0 if this cluster may write to the archive. Until the cluster has an identity, that is one without an owner which it has used before. */
[[nodiscard]] int source_check(const struct database *database, const struct archive *archive, struct error *err);
/* Opens the archive of --from, or the database's own, which must pass source_check(). If the own one is incomplete up to needed_s (now at
 * most), it asks a primary to archive and waits up to 15 s, or 60 s for a remote. *ret_behind says whether it is still incomplete, which is no error. */
[[nodiscard]] int source_open(const struct request *request, const struct database *database, uint64_t needed_s, struct archive *ret,
			      bool *ret_behind, struct error *err);
/* Asks the primary for a round of archiving, and does not wait. */
void source_hurry(const struct database *database);
/* Parses the number of --history, which is 0 if the option is not given. */
[[nodiscard]] int source_history(const struct request *request, uint64_t *ret, struct error *err);
