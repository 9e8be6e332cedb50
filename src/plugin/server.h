/* server.h - what the plugin needs of MariaDB's binary interface, which is the same from 10.5 to 13: one file serves them all. */
#ifndef SYSTOLE_PLUGIN_SERVER_H
#define SYSTOLE_PLUGIN_SERVER_H

#include <stdbool.h>
#include <stddef.h>

enum {
	PLUGIN_INTERFACE = 0x0100,
	PLUGIN_OF_AUDIT = 5,
	PLUGIN_GPL = 1,
	PLUGIN_STABLE = 5,
	/* A server accepts its own minor version and later ones, so this is the newest that was checked. MariaDB has 0x0302 up to 11.8.
	 * 0x0303 and 0x0304 add members only behind those of struct audit_event. */
	AUDIT_INTERFACE = 0x0304,
	AUDIT_GENERAL = 0,
	AUDIT_RECEIVED = 0, /* a command, before it is parsed */
};

struct session;

/* Its beginning. */
struct audit_event {
	unsigned int kind;
	int error;
	unsigned long session_id;
	const char *user;
	unsigned int user_length;
	const char *command;
	unsigned int command_length;
	const char *query;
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
	void *status, *variables;
	const char *version_text;
	unsigned int maturity;
};

int thd_kill_level(const struct session *session);

/* These are exported, and no part of that interface. A server that lacks one does not load the plugin; the name of a function has its types. */
#if __SIZEOF_SIZE_T__ == 8
bool query_replace(struct session *session, const char *text, size_t length) __asm__("_Z11alloc_queryP3THDPKcm");
#else
bool query_replace(struct session *session, const char *text, size_t length) __asm__("_Z11alloc_queryP3THDPKcj");
#endif
extern volatile unsigned long rpl_semi_sync_master_wait_sessions, rpl_semi_sync_master_yes_transactions;

#endif
