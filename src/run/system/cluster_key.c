#include "run/system/cluster_key.h"

#include <string.h>

#include "base/str.h"
#include "config.h"
#include "core/setup/nodelist.h"
#include "core/setup/setup.h"
#include "core/setup/setup_words.h"
#include "io/files.h"
#include "io/proc_program.h"
#include "run/system/corosync.h"

#define CHANNEL_MS 90000 /* to derive a CA takes some seconds of a processor, which a busy machine may be slow to give */

static bool is_switched_on(const char *conf, const char *key, const char *off)
{
	_cleanup_free_ char *value = corosync_value(conf, key);
	return value && !str_equal(value, off);
}

char *cluster_key_path(void)
{
	_cleanup_(secret_free) char *conf = nullptr;
	if (file_read(COROSYNC_CONF, COROSYNC_CONF_MAX, &conf, nullptr) || !conf)
		return nullptr;
	if (!is_switched_on(conf, "/totem/crypto_hash", "none") && !is_switched_on(conf, "/totem/secauth", "off"))
		return nullptr;
	_cleanup_free_ char *named = corosync_value(conf, "/totem/keyfile");
	const char *path = named ? named : "/etc/corosync/authkey";
	return path_exists(path) == PRESENCE_YES ? str_dup(path) : nullptr;
}

char *channel_output(const char *const *arguments, const char *secret, struct error *err)
{
	_cleanup_(words_clear) struct words more = {0};
	_cleanup_free_ char *errors = nullptr;
	char *output = nullptr;
	for (; *arguments; arguments++)
		words_add_one(&more, *arguments);
	const struct program channel = {.argv = WORDS(SYSTOLE_MODULEDIR "/channel"),
					.more = &more,
					.secret = secret,
					.limit_ms = CHANNEL_MS,
					.ret_output = &output,
					.ret_errors = &errors};
	if (program_run(&channel, err) == 0)
		return output ? output : str_dup("");
	/* The sentence of program_run() may quote the output. */
	error_set(err, OCF_ERR_GENERIC, "%.*s", errors ? (int)strcspn(errors, "\n") : 0, errors ? errors : "");
	secret_free(&output);
	return nullptr;
}

static char *password_derive(const char *account)
{
	_cleanup_free_ char *key = cluster_key_path();
	return key ? channel_output(WORDS("password", key, account), nullptr, &(struct error){0}) : nullptr;
}

char *cluster_key_fill(const char *credentials)
{
	_cleanup_(secret_free) char *first = password_derive("administration"), *second = password_derive("replication");
	return first && second ? credentials_fill(credentials, (char *[]){first, second}, 2) : nullptr;
}

bool cluster_key_has_made(const char *replication_password)
{
	/* Where only one password was empty, it has got the first. */
	_cleanup_(secret_free) char *first = password_derive("administration"), *second = password_derive("replication");
	return replication_password && (str_equal(replication_password, first) || str_equal(replication_password, second));
}
