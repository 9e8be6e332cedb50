/* setup_certificates.h - the servers' TLS certificates on the nodes, over ssh. A node's key is made on that node, and never leaves it. All of
 * it is in the directory of the parameter certificates, or else in CERTIFICATES_DIRECTORY. */
#ifndef SYSTOLE_CLI_SETUP_SETUP_CERTIFICATES_H
#define SYSTOLE_CLI_SETUP_SETUP_CERTIFICATES_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "core/config/config.h"
#include "core/setup/setup.h"

/* Both NULL: there is none yet. */
struct authority {
	char *trusted; /* the text of ca.pem */
	char *secret;  /* certificate and key of the cluster's own CA; NULL: the CA is the administrator's */
};
void authority_clear(struct authority *authority);
bool authority_is_foreign(const struct authority *authority);

/* What these nodes have. Changes nothing. -1: they differ. */
int authority_find(const struct words *nodes, const struct config *config, struct authority *ret, struct error *err);
/* -1, with the reason: somebody relies on certificates of another CA, or would need one of ours. */
int certificates_may_be_ours(const struct words *nodes, const struct config *config, struct error *err);
/* Gives the node the CA, which is made if there is none, and a new certificate for these names. */
int node_certify(const char *node, const char *names, const struct config *config, struct authority *authority, struct error *err);
/* Whether the other nodes would take its files for that address, and until when. */
int node_inspect(const char *node, const char *address, const struct config *config, uint64_t *ret_until_s, struct error *err);

#endif
