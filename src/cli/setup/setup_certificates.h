/* setup_certificates.h - makes and checks the servers' TLS certificates on the nodes. A node's key is made there, and never leaves it. */
#pragma once

#include "base/error.h"
#include "cli/job/job.h"
#include "core/config/certificates.h"
#include "core/config/config.h"
#include "core/setup/setup.h"

struct authority {
	const struct config *config; /* the caller's */
	char *trusted;		     /* the text of ca.pem; NULL: there is no CA yet */
	char *secret;		     /* certificate and key of the cluster's own CA; NULL: none, or the CA is the administrator's */
	const char *new_address;     /* the replication address of the one node that is being added; else NULL */
	uint64_t inspected_until_s;  /* see certificate_inspect() */
};

/* Returns the level that all running servers offer, which is what an unset parameter tls comes to. */
enum tls database_tls(const struct database *database);
void authority_clear(struct authority *authority);
bool authority_is_foreign(const struct authority *authority);
/* Reads the nodes' CA certificate and key into authority; each stays NULL if no node has it. Fails if two nodes have different ones. */
[[nodiscard]] int authority_find(const struct words *nodes, struct authority *authority, struct error *err);
/* Fails if Systole must not use a CA of its own: somebody relies on another CA's certificates, or would need one of ours. */
[[nodiscard]] int own_authority_check(const struct words *nodes, struct authority *authority, struct error *err);
/* Fails if a node's server has yaSSL, whose TLS 1.1 today's client libraries refuse. */
[[nodiscard]] int tls_library_check(const struct words *nodes, const struct config *config, struct error *err);
/* Gives the node the CA, which is made if there is none, and a new certificate for these names. */
[[nodiscard]] int certificate_make(const char *node, const char *names, struct authority *authority, struct error *err);
/* Checks that the other nodes would accept the node's certificate for that address, and stores its expiry in inspected_until_s. */
[[nodiscard]] int certificate_inspect(const char *node, const char *address, struct authority *authority, struct error *err);
