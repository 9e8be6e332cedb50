/* certificates.h - the files in the directory of the parameter certificates, and when their end is near. Pure. */
#ifndef SYSTOLE_CORE_CONFIG_CERTIFICATES_H
#define SYSTOLE_CORE_CONFIG_CERTIFICATES_H

#include <stdint.h>

#include "core/config/config.h"

#define CERTIFICATES_DIRECTORY "/etc/systole-tls" /* not in /etc/systole, which the server's user cannot enter */
#define CERTIFICATE_CA "ca.pem"
#define CERTIFICATE_CA_KEY "ca-key.pem" /* only where the CA is ours: its certificate and key */
#define CERTIFICATE_FILE "cert.pem"
#define CERTIFICATE_KEY "key.pem"

/* The file that other servers are verified by; NULL: they are not. The caller frees. */
char *certificates_ca(const struct config *config);
/* Seconds since 1970. NULL: there is time enough. The caller frees. */
char *certificate_warning(uint64_t until_s, uint64_t now_s);

/* Tells whether a text is a list of at most 4096 bytes of DNS names, wildcards and IP addresses, separated by blanks or commas. */
bool certificate_names_valid(const char *list);

#endif
