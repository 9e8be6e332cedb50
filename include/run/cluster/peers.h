/* peers.h - what the other nodes say, in their attributes and over SQL. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

void peers_observe(struct context *ctx, struct facts *facts);
/* Their states alone, and nothing is published or stored. */
int peers_glance(struct context *ctx, struct facts *facts);
/* Returns the numeric addresses of the other nodes, with blanks between them. The caller frees. */
char *peers_addresses(const struct facts *facts, bool voters_only);
/* The same for all peers, with the addresses of their names. A replication_address need not be the one from which a node connects. */
char *peers_own_addresses(const struct facts *facts);
/* What this server answers: position, purged, uuid, and how many commits wait. */
[[nodiscard]] int peer_ask(struct context *ctx, struct sql *sql, unsigned int look, struct peer_facts *peer, struct error *err);
/* Reads the identity and the highest epoch marker in the data of a server at the other site. Fails if it has no marker. */
[[nodiscard]] int site_ask(struct context *ctx, struct sql *sql, struct peer_facts *site, struct error *err);
void clean_observe(struct context *ctx, struct facts *facts);
void primary_observe(struct context *ctx, unsigned int look, struct facts *facts);
