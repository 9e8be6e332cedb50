/* Lets nodes compare a secret without telling it: whoever lacks their key learns nothing from its seal, and cannot try guesses. */
#include <gnutls/crypto.h>
#include <gnutls/gnutls.h>
#include <stdbool.h>
#include <stdio.h>

#include "channel.h"

enum {
	KEY_MIN = 32,
	SUM_BYTES = 32, /* SHA-256 */
};

static void forget(gnutls_datum_t *secret)
{
	if (secret->data)
		gnutls_memset(secret->data, 0, secret->size);
	gnutls_free(secret->data);
}

int seal(char **args)
{
	gnutls_datum_t key = {0}, secret = {0};
	uint8_t sum[SUM_BYTES];
	bool made = gnutls_load_file(args[0], &key) >= 0 && key.size >= KEY_MIN && gnutls_load_file(args[1], &secret) >= 0 &&
		    gnutls_hmac_fast(GNUTLS_MAC_SHA256, key.data, key.size, secret.data, secret.size, sum) >= 0;
	forget(&key);
	forget(&secret);
	if (!made)
		return complain("no seal can be made with %s", args[0]);
	/* Enough for a typing error, and too little to tell one password from all others, should the key get known. */
	printf("%02x%02x", sum[0], sum[1]);
	return fflush(stdout);
}
