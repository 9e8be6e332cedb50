/* certificates.h - the files in the directory of the parameter certificates, and when their end is near. Pure. */
#pragma once

#include <stdint.h>

#include "core/config/config.h"

#define CERTIFICATES_DIRECTORY "/etc/systole-tls" /* not in /etc/systole, which the server's user cannot enter */
#define CERTIFICATE_CA "ca.pem"
#define CERTIFICATE_CA_KEY "ca-key.pem" /* only where the CA is ours: its certificate and key */
#define CERTIFICATE_FILE "cert.pem"
#define CERTIFICATE_KEY "key.pem"
/* These two are Systole's, whatever directory the parameter names. */
#define CERTIFICATE_CLIENT CERTIFICATES_DIRECTORY "/client.pem"		      /* with its key: what the node logs in to the others with */
#define CERTIFICATE_CLIENT_CA_KEY CERTIFICATES_DIRECTORY "/client-ca-key.pem" /* signs that where the CA is the administrator's */
#define CERTIFICATE_CLIENT_NAME "Systole node"
/* The clause of an account that only nodes can use. It names no issuer, so it holds through a change of the CA, and in a restored copy. */
#define REQUIRE_NODE "REQUIRE SUBJECT '/CN=" CERTIFICATE_CLIENT_NAME "'"

const char *certificates_directory(const struct config *config);
/* Returns the path of a file in that directory. The caller frees. */
char *certificates_path(const struct config *config, const char *name);
/* Returns the certificates of a text in PEM, without its keys and comments. The caller frees. */
char *certificates_of(const char *text);
/* Tells whether the text of ca.pem has the certificate that the text of ca-key.pem begins with. Either may be NULL. */
bool certificates_trust(const char *trusted, const char *authority);
/* Returns a list of names, followed by those of the parameter certificate_names. The caller frees. */
char *certificate_names_join(const char *names, const struct config *config);
/* Seconds since 1970. NULL: there is time enough. The caller frees. */
char *certificate_warning(uint64_t until_s, uint64_t now_s);

/* Tells whether a text is a list of at most 4096 bytes of DNS names, wildcards and IP addresses, separated by blanks or commas. */
bool certificate_names_valid(const char *list);
