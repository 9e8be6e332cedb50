/* site.h - the part that a cluster has in a pair of sites: active or standby, whether a standby is healthy, and its lag. Pure. */
#pragma once

#include "cli/view/overview.h"

/* The prefixes of the constraints by which `systole site --standby-of` keeps all servers down, and all but the first. The resource's name
 * follows. */
#define SITE_STOP_ID "systole-site-stop-"
#define SITE_FIRST_ID "systole-site-first-"

/* Returns the identity of the database in the nodes' data, or 0 if no node has published one. */
uint64_t database_identity(const struct database *database);

/* Tells whether the cluster is the standby of another site, and so is meant to have no primary. A site that had the last primary of both,
 * and has only lost its ticket, is none. It needs no answer of a server. */
bool database_is_standby(const struct database *database);
/* Returns "active" or "standby"; "inactive" for a site that is neither; NULL if there is no other site. */
const char *site_role(const struct database *database);
/* Tells whether a node replicates from the other site, and reports nothing that bears on that. */
bool node_follows_site(const struct node_view *node);
/* Tells whether such a node would also vote in an election at this site. */
bool node_counts_at_standby(const struct node_view *node);
/* Returns how many voters with data an election at this site needs. */
uint64_t site_nodes_needed(const struct database *database);
/* Returns the names of the database nodes and their addresses for replication, for the other site's list. The caller frees. */
char *site_hosts(const struct database *database);
/* Returns how many reports an election needs because some voters are not named in the epoch record, or 0 if all are. It counts as if the
 * node `leaving` had left, and `joining` had come. Both may be NULL. */
uint64_t site_reports_needed(const struct database *database, const char *leaving, const char *joining);
/* Returns the other site's nodes as `systole site` has stored them, or NULL for sites that were set up by hand. The caller frees. */
char *other_site_nodes(const struct overview *overview, const struct database *database);
/* Returns why a standby site could not take over with what it receives, or NULL if it is healthy: it has quorum, and a majority of its
 * voters replicate from the other site. It needs no answer of a server. The caller frees. */
char *why_not_standby_healthy(const struct overview *overview, const struct database *database);
/* Returns how many transactions the standby site lacks, or UINT64_MAX if that is not known. At the standby it is the lag of its best
 * node, after positions_gather(). At the active site it is that of the server at other_site, after other_site_gather(). */
uint64_t site_lag(const struct database *database);
/* Returns the position that the nodes replicate towards: the primary's, the old primary's of an adoption, or the other site's. NULL: unknown. */
const struct gtid_set *database_source_position(const struct database *database);
/* Tells whether the other site has answered, and has been promoted since this one last was. */
bool other_site_is_later(const struct database *database);
/* Returns all that the servers of this site have executed, or NULL if none has answered. Of a site that has diverged from the other one, it
 * returns only its own history. The caller frees. */
struct gtid_set *nodes_position(const struct database *database);
/* Returns the same without the errant transactions of single nodes: what clients may have been told is committed. The caller frees. */
struct gtid_set *site_position(const struct database *database);
/* Returns the sentences that say how many transactions each of two sites has that the other lacks. The caller frees. */
char *split_text(const struct gtid_set *own, const struct gtid_set *other);
/* Tells whether the running voters with transactions that the other site lacks, and the witness, are enough for an election. */
bool site_can_elect_own_history(const struct database *database, const struct gtid_set *other);
/* Returns why an election at this site could fail, or choose the other site's history over this site's own, or NULL. The caller frees. */
char *why_not_own_history(const struct database *database, const struct gtid_set *other);

/* Returns the first lines of `systole status` for a site that has no primary for want of its ticket, else NULL. The caller frees. */
char *site_summary(const struct overview *overview, const struct database *database);
/* Returns a sentence about the other site for a cluster that has a primary, or NULL if there is no other site. The caller frees. */
char *other_site_text(const struct database *database);
