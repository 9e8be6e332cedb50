/* keyring.h - the copy of MySQL's keyring file that a second server works on. The node's own keyring is replaced only by keyring_install(). */
#pragma once

#include <sys/types.h>

#include "base/error.h"
#include "core/config/options.h"
#include "run/node/context.h"

#define KEYRING_COPY "keyring"

/* Where this node's server keeps its encryption keys. */
struct keyring {
	char *file;		 /* NULL: the server writes no keyring file */
	const char *option;	 /* the plugin's option that names the file; NULL for a component */
	char *manifest, *config; /* the global files that load and configure a component */
	char *local_manifest;	 /* the file in the data directory to which the global manifest defers, or NULL */
	char *settings;		 /* the text of the component's configuration */
	bool remote;		 /* the keys are on a key server */
};

[[nodiscard]] int keyring_find(const struct context *ctx, const struct user_options *options, struct keyring *ret, struct error *err);
void keyring_clear(struct keyring *keyring);
/* Tells whether the server's keys are on a key server. */
bool keyring_is_remote(struct context *ctx);
/* Adds advice to a failure of the backup program, which takes a key server's token from no option file. Returns -1. */
[[nodiscard]] int keyring_advise(struct context *ctx, struct error *err);
/* Copies the keyring to dir/KEYRING_COPY, unless an earlier server on the same data has left one there. For a component it also writes
 * dir/KEYRING_COPY.cnf, a configuration that names the copy. */
[[nodiscard]] int keyring_copy(const struct keyring *keyring, const char *dir, uid_t uid, gid_t gid, struct error *err);
/* Makes the copy in dir this node's keyring, because restored data may need keys that only the copy has. The old file stays as FILE.TIME.
 * The caller holds datadir_lock(). */
[[nodiscard]] int keyring_install(struct context *ctx, const char *dir, struct error *err);
