/* source.h - the archive that a command reads. */
#ifndef SYSTOLE_CLI_RESTORE_SOURCE_H
#define SYSTOLE_CLI_RESTORE_SOURCE_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "cli/commands/command.h"
#include "cli/view/overview.h"
#include "core/facts/identity.h"
#include "run/archive/archive.h"

/* The parameter archive; NULL: it is not set. */
const char *source_directory(const struct database *database);
/* Returns the cluster's identity: the primary's, else another node's, else the stored one of this node. Zeroes: it has none. */
struct identity source_identity(const struct database *database);
/* Returns 0 if this cluster may write to the archive. Until the cluster has an identity, that is one without an owner which it has used before. */
int source_check(const struct database *database, const struct archive *archive, struct error *err);
/* That of --from, or the database's own, which must pass source_check().
 * Its primary is asked to archive what it has, unless all up to needed_s is there; after a while without
 * an answer *ret_behind says so. */
int source_open(const struct request *request, const struct database *database, uint64_t needed_s, struct archive *ret, bool *ret_behind,
		struct error *err);
/* Of --history; 0: it is not given. */
int source_history(const struct request *request, uint64_t *ret, struct error *err);
/* Says why a command has failed, and returns its exit status. */
int failure_print(const char *outcome, const struct error *err);

#endif
