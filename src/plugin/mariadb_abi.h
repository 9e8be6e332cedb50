/* mariadb_abi.h - what the plugin needs of MariaDB's binary interface, which is the same from 10.5 to 13: one file serves them all. */
#pragma once

#include <stddef.h>

#include "common.h"

enum {
	PLUGIN_STABLE = 5,
	/* A server accepts its own minor version and later ones, so this is the newest that was checked. MariaDB has 0x0302 up to 11.8.
	 * 0x0303 and 0x0304 add members only behind those of struct audit_event. */
	AUDIT_INTERFACE = 0x0304,
	AUDIT_GENERAL = 0,
	AUDIT_RECEIVED = 0, /* a command, before it is parsed */
	AUDIT_ENDED = 3,    /* a statement, also one of several in a command */
	AUDIT_CONNECTION = 1, /* its event begins with a kind too */
	AUDIT_DISCONNECTED = 1,
	KILLED_HARD = 100,  /* of thd_kill_level() */
	OPTION_LOGS_BINARY = 1 << 18,
};

/* Its beginning. */
struct audit_event {
	unsigned int kind;
	int error;
	unsigned long session_id;
	const char *user;
	unsigned int user_length;
	const char *command;
	unsigned int command_length;
	char *query; /* the server parses this very text */
	unsigned int query_length;
};

struct audit {
	int interface;
	void (*release)(struct session *session);
	void (*notify)(struct session *session, unsigned int class, const void *event);
	unsigned long classes;
};

struct plugin {
	int type;
	struct audit *audit;
	const char *name, *author, *description;
	int license;
	int (*begin)(void *plugin);
	int (*end)(void *plugin);
	unsigned int version;
	void *status;
	struct text_option **options;
	const char *version_text;
	unsigned int maturity;
};

int thd_kill_level(const struct session *session);
long long thd_test_options(const struct session *session, long long options);
const char *set_thd_proc_info(void *session, const char *stage, const char *function, const char *source_file, unsigned int line);

/* These are exported, and no part of that interface. A server that lacks one does not load the plugin; the name of a function has its types. */
#if __SIZEOF_SIZE_T__ == 8
bool query_replace(struct session *session, const char *text, size_t length) __asm__("_Z11alloc_queryP3THDPKcm");
#else
bool query_replace(struct session *session, const char *text, size_t length) __asm__("_Z11alloc_queryP3THDPKcj");
#endif
struct session *session_current(void) __asm__("_current_thd");
/* Takes no lock, and does nothing for a session without a client. */
void session_close_socket(struct session *session) __asm__("_ZN3THD16close_active_vioEv");
/* The statement that runs now, also within a stored routine. Its text is NULL between commands. */
const struct string *thd_query_string(const struct session *session);
/* The name of the account whose privileges count now: within a stored routine, that can be the definer. It lies in a Security_context. */
char *thd_priv_user(struct session *session, size_t *ret_length);
/* NULL for a client at the unix socket. */
const char *thd_client_ip(const struct session *session);
/* Gives a Security_context all privileges, and an empty name. */
void context_grant_all(void *context) __asm__("_ZN16Security_context11skip_grantsEv");
extern volatile unsigned long rpl_semi_sync_master_wait_sessions, rpl_semi_sync_master_yes_transactions;
/* From MariaDB 12 on this is a number, of which the plugin reads the lowest byte. */
extern volatile char opt_readonly;

/* The table of functions through which the server reports to the performance schema, also when that is off. None of those near start_stage
 * has more than four arguments. */
typedef void *instrument(void *, const char *, void *, void *);
extern instrument **PSI_server;
