#include "run/tls/keys.h"

#include <limits.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>
#include <zlib.h>

#include "base/str.h"
#include "core/config/certificates.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/kernel.h"
#include "io/log.h"
#include "io/proc_program.h"
#include "run/node/store.h"
#include "run/system/cluster_key.h"

#define NO_KEY "Corosync has no key"
#define PEM_MAX (1 << 20)
#define DERIVED "Derived from Corosync's key.\n" /* the first line of such a CA's file */

static char *directory_read(const struct config *config, const char *name)
{
	_cleanup_free_ char *path = certificates_path(config, name);
	return store_read(path, PEM_MAX);
}

static bool directory_lacks(const struct config *config, const char *name)
{
	_cleanup_free_ char *path = certificates_path(config, name);
	return path_exists(path) == PRESENCE_NO;
}

struct cluster_ca cluster_ca_read(const struct config *config)
{
	struct cluster_ca ca = {0};
	bool is_default = str_equal(certificates_directory(config), CERTIFICATES_DIRECTORY);
	bool is_empty = directory_lacks(config, CERTIFICATE_CA) && directory_lacks(config, CERTIFICATE_FILE) &&
			directory_lacks(config, CERTIFICATE_KEY);
	bool is_ours = !directory_lacks(config, CERTIFICATE_CA_KEY) || (is_default && is_empty);
	ca.path = is_ours ? certificates_path(config, CERTIFICATE_CA_KEY) : str_dup(CERTIFICATE_CLIENT_CA_KEY);
	ca.secret = store_read(ca.path, PEM_MAX);
	ca.certificate = certificates_of(ca.secret);
	ca.checksum = *ca.certificate ? (uint32_t)crc32(0, (const Bytef *)ca.certificate, (uInt)strlen(ca.certificate)) | 1u : 0;
	ca.is_derived = str_starts(ca.secret, DERIVED);
	_cleanup_free_ char *trusted = directory_read(config, CERTIFICATE_CA);
	ca.signs_servers = is_ours && (directory_lacks(config, CERTIFICATE_CA) || certificates_trust(trusted, ca.secret));
	return ca;
}

void cluster_ca_clear(struct cluster_ca *ca)
{
	secret_free(&ca->secret);
	str_set(&ca->path, nullptr);
	str_set(&ca->certificate, nullptr);
}

char *certificate_names_wanted(const struct context *ctx)
{
	const char *address = config_address(&ctx->config), *node = ctx->config.instance.node;
	_cleanup_free_ char *virtual_ips = note_get(ctx, NOTE_ADDRESSES);
	_cleanup_strbuf_ struct strbuf names = {0};
	strbuf_add(&names, address);
	if (!str_equal(address, node))
		strbuf_addf(&names, " %s", node);
	if (!str_empty(virtual_ips) && certificate_names_valid(virtual_ips))
		strbuf_addf(&names, " %s", virtual_ips);
	return certificate_names_join(names.text, &ctx->config);
}

static int server_let_read(const struct config *config, const char *path, struct error *err)
{
	uid_t uid;
	gid_t gid;
	if (account_ids(config->user, config->group, &uid, &gid, err))
		return -1;
	gid_t before = 0;
	if (path_owner(path, &uid, &before, err) == 0 && before != 0 && before != gid)
		return error_set(err, OCF_ERR_PERM, "%s belongs to another group than %s", path, config->group);
	return lchown(path, 0, gid) ? error_set(err, OCF_ERR_PERM, "cannot give %s to the group %s", path, config->group) : 0;
}

int server_secret_write(const struct config *config, const char *path, const char *text, struct error *err)
{
	return file_write_durably(path, text, 0640, err) ? -1 : server_let_read(config, path, err);
}

static int ca_derive(const char *path, struct error *err)
{
	_cleanup_free_ char *key = cluster_key_path();
	_cleanup_(secret_free) char *pair = key ? channel_output(WORDS("derive", key), nullptr, err) : nullptr;
	if (!pair)
		return key ? -1 : error_set(err, OCF_ERR_CONFIGURED, NO_KEY);
	_cleanup_(secret_free) char *text = str_printf(DERIVED "%s", pair);
	if (path_exists(path) != PRESENCE_NO) /* somebody has put one there meanwhile */
		return 0;
	log_info("the cluster's CA is derived from %s, and kept in %s", key, path);
	return file_write_durably(path, text, 0600, err);
}

static void ca_derive_later(void *path)
{
	struct error err;
	log_close();
	(void)kernel_close_range(3, INT_MAX); /* the action's connections and locks must end with it */
	if (ca_derive(path, &err))
		log_warning("the cluster's CA cannot be derived: %s", err.sentence);
}

/* Has another process derive the CA, and fails. An election would wait for a monitor that did it itself. */
static int ca_derive_in_background(const char *path, struct error *err)
{
	_cleanup_free_ char *key = cluster_key_path();
	if (key && proc_later(ca_derive_later, (char *)path, err))
		return -1;
	return error_set(err, OCF_ERR_CONFIGURED, key ? "the cluster's CA is being derived" : NO_KEY);
}

/* The key stays the same, so a server that starts meanwhile finds a pair that fits. */
static int server_certificate_provide(const struct context *ctx, const struct cluster_ca *ca, struct error *err)
{
	const struct config *config = &ctx->config;
	_cleanup_free_ char *trusted = certificates_path(config, CERTIFICATE_CA), *file = certificates_path(config, CERTIFICATE_FILE),
			    *key = certificates_path(config, CERTIFICATE_KEY), *names = certificate_names_wanted(ctx);
	if (path_exists(trusted) == PRESENCE_NO && file_write_durably(trusted, ca->certificate, 0644, err))
		return -1;
	_cleanup_(secret_free) char *pair = channel_output(WORDS("renew", ca->path, file, key, names), nullptr, err);
	if (str_empty(pair))
		return pair ? 0 : -1;
	_cleanup_free_ char *certificate = certificates_of(pair);
	_cleanup_(secret_free) char *key_before = store_read(key, PEM_MAX);
	const char *key_now = pair + strlen(certificate);
	log_info("a TLS certificate is made for: %s", names);
	if (str_equal(key_now, key_before) ? server_let_read(config, key, err) : server_secret_write(config, key, key_now, err))
		return -1;
	return file_write_durably(file, certificate, 0644, err);
}

static int client_certificate_provide(const struct config *config, const struct cluster_ca *ca, struct error *err)
{
	_cleanup_(secret_free) char *pair = channel_output(WORDS("client", ca->path, CERTIFICATE_CLIENT), nullptr, err);
	if (!pair)
		return -1;
	return *pair ? server_secret_write(config, CERTIFICATE_CLIENT, pair, err) : server_let_read(config, CERTIFICATE_CLIENT, err);
}

static int keys_provide_locked(const struct context *ctx, bool may_wait, struct error *err)
{
	_cleanup_(cluster_ca_clear) struct cluster_ca before = cluster_ca_read(&ctx->config);
	if (path_exists(before.path) == PRESENCE_NO && (may_wait ? ca_derive : ca_derive_in_background)(before.path, err))
		return -1;
	_cleanup_(cluster_ca_clear) struct cluster_ca ca = cluster_ca_read(&ctx->config);
	if (ca.signs_servers && server_certificate_provide(ctx, &ca, err))
		return -1;
	return client_certificate_provide(&ctx->config, &ca, err);
}

int keys_provide(const struct context *ctx, bool may_wait, struct error *err)
{
	int directory = -1;
	if (dir_make(CERTIFICATES_DIRECTORY, 0755, 0, 0, err) || dir_open(CERTIFICATES_DIRECTORY, &directory, err))
		return -1;
	/* Two databases on one node share the files. */
	(void)flock(directory, LOCK_EX);
	int rc = keys_provide_locked(ctx, may_wait, err);
	close(directory);
	return rc;
}

int secret_retire(const char *path, struct error *err)
{
	char stamp[17];
	clock_stamp(stamp);
	_cleanup_(secret_free) char *text = store_read(path, PEM_MAX);
	_cleanup_free_ char *kept = str_printf("%s.before-%s", path, stamp);
	return text ? file_write_durably(kept, text, 0600, err) : 0;
}

int cluster_ca_replace(const struct context *ctx, const char *secret, const char *trusted, struct error *err)
{
	_cleanup_(cluster_ca_clear) struct cluster_ca ca = cluster_ca_read(&ctx->config);
	_cleanup_free_ char *ca_file = certificates_path(&ctx->config, CERTIFICATE_CA),
			    *file = certificates_path(&ctx->config, CERTIFICATE_FILE), *own = certificates_of(secret);
	if (!ca.is_derived || !*own)
		return error_set(err, OCF_ERR_GENERIC, "only a derived CA is replaced, and only by a CA");
	if (ca.signs_servers && (secret_retire(file, err) || secret_retire(ca_file, err)))
		return -1;
	/* The key comes last, so that the node asks again after an interruption. */
	if (ca.signs_servers &&
	    (file_remove(file, err) || file_write_durably(ca_file, certificates_trust(trusted, secret) ? trusted : own, 0644, err)))
		return -1;
	return file_write_durably(ca.path, secret, 0600, err);
}
