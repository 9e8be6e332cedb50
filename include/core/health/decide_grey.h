/* decide_grey.h - half dead: a server that answers, and ends no commit; a disk that takes no write. Busy is not dead: what a load can look like moves nothing. */
#pragma once

#include "base/error.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* Its primary ends no commits, for a reason that another node need not have, and that is none of a load's: whoever can takes over. */
bool grey_hands_over(const struct config *config, const struct facts *facts);
/* A small write to its disk fails, does not end, or takes long though the disk has next to nothing else to do. */
bool facts_disk_ill(const struct facts *facts);
/* It has waited for seconds while the disk has done nothing at all: what waits for that cannot be killed. */
bool facts_disk_hangs(const struct facts *facts);
bool facts_engine_hangs(const struct facts *facts); /* no commit has ended for a while, and nothing else is the cause */
/* A replica that has had something to apply for so long, and has applied nothing, is asked why. */
#define APPLIER_STANDS_MS 1500
bool facts_replica_ill(const struct facts *facts);    /* its disk is, or its engine hangs */
bool facts_replica_locked(const struct facts *facts); /* nothing but a client's lock keeps it from applying */
/* On a primary: why clients wait for their commits. STEP_NONE: they do not, or that may be the load's. */
struct verdict decide_grey(const struct config *config, const struct facts *facts);
const char *grey_word(const struct facts *facts); /* the same for db-state */
/* Returns the word for a primary's message about stalled writes, or NULL for any other. */
const char *stall_word(enum reason id);
/* Returns the message for a lock that has been awaited for so long. holder: of sessions_head(). */
struct verdict lock_verdict(const char *who_waits, const char *holder, uint64_t ms, enum ocf_code code);
/* On a replica: why it applies nothing, or hardly anything. STEP_NONE, NULL: it does, or that may be the load's. */
struct verdict decide_grey_replica(const struct facts *facts);
const char *grey_replica_word(const struct facts *facts);
/* Why this node's disk takes no writes, with this code. STEP_NONE: it does, or nobody has asked. */
struct verdict decide_disk(const struct facts *facts, enum ocf_code code);
struct verdict decide_disk_slow(const struct facts *facts, enum ocf_code code); /* the same of one that takes hardly any */
/* Names a fault of the disk, or a disk so slow that the server has not told whether it replicates. STEP_NONE: neither. */
struct verdict decide_disk_of_replica(const struct facts *facts);

/* Tells whether a write of the agent's on this primary would end soon. */
bool facts_commits_flow(const struct facts *facts);
