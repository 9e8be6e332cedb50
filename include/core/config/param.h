/* param.h - a parameter of an agent is one row of its table: from it come the typed value, the metadata and the manual page. Pure. */
#pragma once

#include <stddef.h>

#include "base/error.h"

enum param_type {
	PARAM_STRING,	/* char *: an empty value is the default */
	PARAM_PATH,	/* char *: absolute */
	PARAM_PORT,	/* uint64_t */
	PARAM_DURATION, /* uint64_t, milliseconds */
	PARAM_BOOL,	/* bool */
	PARAM_TLS,	/* enum tls */
	PARAM_CHOICE,	/* an enum, one of the row's words */
	PARAM_SYSVARS,	/* struct sysvars */
	PARAM_NUMBER,	/* uint64_t, up to a million */
	PARAM_SIZE,	/* uint64_t, bytes */
	PARAM_HOSTS,	/* struct followers */
	PARAM_HOST,	/* struct follower */
};

enum tls {
	TLS_OFF = 0,
	TLS_ENCRYPT, /* "true": whoever answers is believed */
	TLS_VERIFY,
	TLS_UNSET, /* the best that the servers can do: see run/tls/tls_mode.h */
};

struct param {
	const char *name;
	enum param_type type;
	const char *fallback; /* the default, in the same text that an administrator would write; "" for none */
	const char *choices;  /* PARAM_CHOICE: "majority async", in the order of the enum from 1 */
	size_t offset;	      /* of the field in the agent's struct */
	bool required;	      /* it has no default */
	bool unique;	      /* no two resources of a node may share the value */
	bool reloadable;      /* takes effect without a restart of the server */
	bool at_start;	      /* Pacemaker restarts nothing for it, but it takes effect only at the server's next start */
	const char *shortdesc;
	const char *longdesc;
};
/* Checks the value and stores it in the field, but for PARAM_SYSVARS, PARAM_HOSTS and PARAM_HOST, whose text core/config/config.c reads. 0, or -1 with
 * the parameter, the value and what would be right. */
[[nodiscard]] int param_parse(const struct param *param, const char *value, void *field, struct error *err);
int param_error(const struct param *param, const char *value, const char *wanted, struct error *err);

/* The value of a variable in env, NULL when unset. Owned by env. */
const char *env_get(char *const *env, const char *name);

/* Without control characters. */
bool text_is_clean(const char *text);
