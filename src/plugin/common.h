/* common.h - what the binary interfaces for plugins of MariaDB and of MySQL have in common. The plugins use no header of a server. */
#pragma once

#include <stddef.h>

#define EXPORTED(name) __asm__(name) __attribute__((visibility("default")))

enum {
	PLUGIN_INTERFACE = 0x0100,
	PLUGIN_OF_AUDIT = 5,
	PLUGIN_GPL = 1,
	PLUGIN_VERSION = 0x0200, /* 2.0, which STATEMENT_UNGUARDED asks for */
	/* A text that is read from the command line, and is no variable of the server. */
	OPTION_STARTUP_TEXT = 0x0005 | 0x0200 | 0x0400,
};

struct session;

struct string {
	const char *text;
	size_t length;
};

struct text_option {
	int flags;
	const char *name, *help;
	void (*check)(void), (*update)(void);
	char **value;
	const char *preset;
};
