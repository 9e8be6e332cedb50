/* secrets.c - what the nodes make of the key that Corosync has on all of them. Each use has a key of its own, by HKDF with a label. */
#include <gnutls/crypto.h>
#include <gnutls/gnutls.h>
#include <stdio.h>
#include <string.h>

#include "base/str.h"
#include "channel.h"

enum {
	KEY_MIN = 32,
	SUM_BYTES = 32, /* SHA-256 */
	NONCE_BYTES = 12,
	TAG_BYTES = 16,
	PASSWORD_BYTES = 14, /* in hexadecimal, behind PASSWORD_START: the 32 characters that MySQL's replication takes */
};
#define PASSWORD_START "Aa1-" /* a character of each class that password policies ask for */

void datum_forget(gnutls_datum_t *datum)
{
	if (datum->data)
		gnutls_memset(datum->data, 0, datum->size);
	gnutls_free(datum->data);
}

int key_derive(const char *path, const char *label, uint8_t *ret, size_t size)
{
	_cleanup_(datum_forget) gnutls_datum_t shared = {0};
	uint8_t extracted[SUM_BYTES];
	const gnutls_datum_t salt = {(unsigned char *)"systole", sizeof("systole") - 1}, key = {extracted, sizeof(extracted)},
			     info = {(unsigned char *)label, (unsigned int)strlen(label)};
	bool made = gnutls_load_file(path, &shared) >= 0 && shared.size >= KEY_MIN &&
		    gnutls_hkdf_extract(GNUTLS_MAC_SHA256, &shared, &salt, extracted) >= 0 &&
		    gnutls_hkdf_expand(GNUTLS_MAC_SHA256, &key, &info, ret, size) >= 0;
	gnutls_memset(extracted, 0, sizeof(extracted));
	return made ? 0 : complain("%s cannot be read, or is too short for a key", path);
}

/* Lets nodes compare a secret without telling it: whoever lacks their key learns nothing from its seal, and cannot try guesses. */
int seal(char **args)
{
	_cleanup_(datum_forget) gnutls_datum_t key = {0}, secret = {0};
	uint8_t sum[SUM_BYTES];
	bool made = gnutls_load_file(args[0], &key) >= 0 && key.size >= KEY_MIN && gnutls_load_file(args[1], &secret) >= 0 &&
		    gnutls_hmac_fast(GNUTLS_MAC_SHA256, key.data, key.size, secret.data, secret.size, sum) >= 0;
	if (!made)
		return complain("no seal can be made with %s", args[0]);
	/* Enough for a typing error, and too little to tell one password from all others, should the key get known. */
	printf("%02x%02x", sum[0], sum[1]);
	return fflush(stdout);
}

/* Prints the password that the key args[0] gives for the label args[1]. */
int password(char **args)
{
	uint8_t bytes[PASSWORD_BYTES];
	_cleanup_free_ char *label = str_printf("password %s", args[1]);
	if (key_derive(args[0], label, bytes, sizeof(bytes)))
		return -1;
	fputs(PASSWORD_START, stdout);
	for (size_t i = 0; i < sizeof(bytes); i++)
		printf("%02x", bytes[i]);
	return fflush(stdout);
}

static void cipher_close(gnutls_aead_cipher_hd_t *cipher)
{
	if (*cipher)
		gnutls_aead_cipher_deinit(*cipher);
}

static int cipher_open(const char *path, gnutls_aead_cipher_hd_t *ret)
{
	uint8_t bytes[SUM_BYTES];
	if (key_derive(path, "handover", bytes, sizeof(bytes)))
		return -1;
	int rc = gnutls_aead_cipher_init(ret, GNUTLS_CIPHER_AES_256_GCM, &(gnutls_datum_t){bytes, sizeof(bytes)});
	gnutls_memset(bytes, 0, sizeof(bytes));
	return rc < 0 ? complain("%s", gnutls_strerror(rc)) : 0;
}

/* Prints the file args[1] encrypted for those who have the key args[0]: the nonce, the text and its tag, in hexadecimal. */
int wrap(char **args)
{
	_cleanup_(cipher_close) gnutls_aead_cipher_hd_t cipher = nullptr;
	_cleanup_(datum_forget) gnutls_datum_t plain = {0}, hex = {0};
	if (cipher_open(args[0], &cipher) || gnutls_load_file(args[1], &plain) < 0)
		return complain("the secret cannot be encrypted");
	size_t size = plain.size + TAG_BYTES;
	_cleanup_free_ uint8_t *wrapped = mem_alloc(NONCE_BYTES + size);
	if (gnutls_rnd(GNUTLS_RND_RANDOM, wrapped, NONCE_BYTES) < 0 ||
	    gnutls_aead_cipher_encrypt(cipher, wrapped, NONCE_BYTES, nullptr, 0, TAG_BYTES, plain.data, plain.size, wrapped + NONCE_BYTES,
				       &size) < 0 ||
	    gnutls_hex_encode2(&(gnutls_datum_t){wrapped, (unsigned int)(NONCE_BYTES + size)}, &hex) < 0)
		return complain("the secret cannot be encrypted");
	return write_all(fileno(stdout), (const char *)hex.data, hex.size);
}

/* Undoes wrap(). It prints nothing of a text that was changed, or was encrypted with another key. */
int unwrap(char **args)
{
	_cleanup_(cipher_close) gnutls_aead_cipher_hd_t cipher = nullptr;
	_cleanup_(datum_forget) gnutls_datum_t hex = {0}, wrapped = {0};
	if (cipher_open(args[0], &cipher) || gnutls_load_file(args[1], &hex) < 0 || gnutls_hex_decode2(&hex, &wrapped) < 0 ||
	    wrapped.size < NONCE_BYTES + TAG_BYTES)
		return complain("that is no encrypted secret");
	size_t size = wrapped.size;
	_cleanup_free_ char *plain = mem_alloc(size);
	if (gnutls_aead_cipher_decrypt(cipher, wrapped.data, NONCE_BYTES, nullptr, 0, TAG_BYTES, wrapped.data + NONCE_BYTES,
				       wrapped.size - NONCE_BYTES, plain, &size) < 0)
		return complain("the secret was not encrypted with %s", args[0]);
	int rc = write_all(fileno(stdout), plain, size);
	gnutls_memset(plain, 0, size);
	return rc;
}
