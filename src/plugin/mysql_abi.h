/* mysql_abi.h - what the plugin needs of MySQL's binary interface, from 5.7 to 9: one file serves them all. */
#pragma once

#include <stdint.h>

#include "common.h"

enum {
	AUDIT_INTERFACE = 0x0401,
	AUDIT_PARSE = 2,
	AUDIT_BEFORE_PARSING = 1,
	AUDIT_COMMAND = 8,
	AUDIT_COMMAND_BEGINS = 1,
	AUDIT_CLASSES = 32, /* more than any version has */
	ACCOUNTS_INTERFACE = 0x0100,
};

/* Its beginning. */
struct parse_event {
	int kind;
	int *flags;
	char *query; /* the server parses this very text */
	size_t query_length;
};

struct audit {
	int interface;
	void (*release)(struct session *session);
	int (*notify)(struct session *session, int class, const void *event);
	unsigned long kinds[AUDIT_CLASSES];
};

struct status {
	const char *name;
	const void *value;
	int type, scope;
};

struct plugin_tail {
	int (*end)(void *plugin);
	unsigned int version;
	const struct status *status;
	struct text_option **options;
	void *reserved;
	unsigned long flags;
};

struct plugin {
	int type;
	struct audit *audit;
	const char *name, *author, *description;
	int license;
	int (*begin)(void *plugin);
	union {
		struct plugin_tail tail_57;
		struct {
			int (*may_uninstall)(void *plugin);
			struct plugin_tail tail;
		};
	};
};

/* The service security_context_service. */
struct accounts {
	char (*of_session)(struct session *session, void **ret_account);
	void (*others[5])(void);
	char (*attribute)(void *account, const char *name, void *ret);
};

struct binlog_observer {
	uint32_t size;
	int (*after_flush)(void *parameters, const char *file, unsigned long long position);
	int (*after_sync)(void *parameters, const char *file, unsigned long long position);
};

int register_binlog_storage_observer(struct binlog_observer *observer, void *plugin);
int unregister_binlog_storage_observer(struct binlog_observer *observer, void *plugin);

/* These are exported, and no part of that interface. */
unsigned long thd_get_thread_id(const struct session *session);
extern char opt_plugin_dir[];
/* Set when a shutdown begins. MySQL 5.7 has only the first, and later versions only the second. */
extern volatile char abort_loop __attribute__((weak));
extern volatile int32_t connection_events_loop_aborted_flag __attribute__((weak));
