/* generation.h - when a primary's history is rewritten, GTIDs no longer say who has what. The primary then begins a new generation,
 * which only a copy of its data hands on. doc/internals/protocol-changes.md, rule 15. Pure. */
#pragma once

#include <stdint.h>

#include "core/binlog/gtid.h"
#include "core/facts/facts.h"

/* 0 is the first one, and later ones are the time of their beginning. This is that of a replica whose own history was rewritten,
 * or is not the primary's. */
#define GENERATION_SPOILT 1

/* before: what the same process had executed earlier. */
enum rewrite rewrite_since(const struct gtid_set *before, const struct server_facts *now);
/* MariaDB: the number of the last transaction in the set that this server wrote; 0: none. */
uint64_t sequence_own(const struct gtid_set *set, const struct server_facts *server);
/* What a person did, and how not to. */
const char *rewrite_cause(enum rewrite rewrite);
/* Says why a replica may have GTIDs without their rows, or returns NULL. The caller frees. */
char *why_rows_dropped(const struct facts *facts);
/* This node's data is of another generation than the primary's or, while there is none, of an older one than another node's. */
bool facts_outdated(const struct facts *facts);
/* Says how the data of such a node differs. */
const char *why_outdated(const struct facts *facts);
/* Its position says nothing to this node. */
bool peer_is_outdated(const struct facts *facts, const struct peer_facts *peer);

#define OUTDATED "its GTIDs cannot be compared since a RESET MASTER or a dump"
