/* decide_site.h - a second cluster elsewhere has the same data (parameter other_site). While this one has no primary, its nodes replicate from there and
 * acknowledge nothing: so they are as ready for an election as ever, when a ticket or an operator allows one. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* This cluster has no primary that this node could follow. */
struct verdict decide_site(const struct config *config, const struct facts *facts);
/* Says that there is no primary here, and that the other site does not answer. */
struct verdict say_site_unreachable(const struct facts *facts);

/* A meta attribute of the clone: the nodes of the other site. */
#define OTHER_NODES "systole-other-site-nodes"
/* A primary that has died is replaced within seconds, and those are not spent elsewhere. */
#define OWN_ELECTION_MS 10000

/* Epochs count in terms of this length, and each change of the active site begins a new term. So the site that has taken over has the higher
 * epoch, however many elections the other site holds while it is cut off. */
#define SITE_TERM_EPOCHS 1000000
/* Returns the epoch with which the next term begins. */
uint64_t site_term_after(uint64_t epoch);
/* Returns the epoch that a site's nodes promise to undo a takeover: the start of a term after the last ones of both sites. */
uint64_t site_term_to_take_back(uint64_t own_epoch, uint64_t site_epoch);

/* Returns the epoch after which an election counts: `before`, or the start of the next term if the other site wrote the last epoch marker. */
uint64_t site_epoch_before(const struct facts *facts, uint64_t before);
/* Tells whether the other site's data is of a later term than `own_epoch`. */
bool site_term_is_later(uint64_t site_epoch, uint64_t own_epoch);
/* Tells whether the other site has answered, has this database, and has taken over since this node's last election and epoch marker.
 * This site's ticket is void then. */
bool site_has_taken_over(const struct facts *facts);
/* Tells whether the last primary of this site was of the term of an epoch marker, or of a later one. */
bool site_was_active_in(const struct facts *facts, uint64_t data_epoch);
/* Tells whether this node may confirm to a server of the other site that this site is its standby. That server must have all that `own`,
 * this node's server, has. Most voters here must have their data, and none may have begun an election since the other site's term began. */
bool site_is_standby_of(const struct config *config, const struct facts *facts, const struct peer_facts *own,
			const struct peer_facts *other);
/* Returns the epoch of a ticket's record, "EPOCH:LAST-GRANTED", or 0 if that is of another grant than `granted`. Either may be NULL. */
uint64_t site_grant_parse(const char *recorded, const char *granted);
/* Tells whether a grant that had a primary in `grant_epoch` (0: never) is void for an election of `epoch`. A grant holds for one term: the
 * other site has been active since, so it was revoked, and only a merged CIB has it. */
bool site_grant_is_void(uint64_t grant_epoch, uint64_t epoch);
