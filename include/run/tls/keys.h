/* keys.h - makes and renews this node's keys and certificates. It never replaces a certificate that the cluster's CA has not signed. */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "base/error.h"
#include "run/node/context.h"

/* The CA that signs the nodes' client certificates. Unless the administrator has brought one, it signs the servers' too. */
struct cluster_ca {
	char *path;
	char *secret;	    /* its certificate and key; NULL: this node has none */
	char *certificate;  /* "": the same */
	uint32_t checksum;  /* of that; 0: the same */
	bool is_derived;    /* a node has made it of Corosync's key, and no person has put it there */
	bool signs_servers; /* ca.pem trusts it */
};
struct cluster_ca cluster_ca_read(const struct config *config);
void cluster_ca_clear(struct cluster_ca *ca);

/* Makes what is missing or due: the CA, if Corosync has a key; the server's certificate; the client certificate. The CA takes
 * seconds. Unless `may_wait`, it is made in the background, and this call fails. */
[[nodiscard]] int keys_provide(const struct context *ctx, bool may_wait, struct error *err);
/* Keeps a copy of a file that is about to be replaced, as PATH.before-TIME, for root only. */
[[nodiscard]] int secret_retire(const char *path, struct error *err);
/* Destructive: replaces a derived CA, and the certificate that it has signed, by the CA of another node. trusted: that node's ca.pem. */
[[nodiscard]] int cluster_ca_replace(const struct context *ctx, const char *secret, const char *trusted, struct error *err);
/* Returns the names that this node's certificate must have, the one that the others connect to first. The caller frees. */
char *certificate_names_wanted(const struct context *ctx);
/* Writes a file that only root and the server can read. */
[[nodiscard]] int server_secret_write(const struct config *config, const char *path, const char *text, struct error *err);
