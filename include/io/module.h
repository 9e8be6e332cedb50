/* module.h - parts of the agent that bring large libraries along, and are loaded by the actions that need them. Each is a file,
 * SYSTOLE_MODULEDIR/NAME.so, that exports one symbol: a struct which begins with a module_head. */
#pragma once

#include <stdint.h>

#include "base/error.h"

struct module_head {
	uint32_t version; /* raised with every change of the struct or of what a call means */
	uint32_t size;	  /* of the whole struct */
};

/* The bytes of the structs that its calls pass are part of a version: a field that is added to one of them raises it. */
#define MODULE_VERSION(number, bytes) ((uint32_t)((number) + (((bytes) + sizeof(struct error)) << 8)))

/* A package manager replaces one file after the other: for a moment the agent is new already, and a module is not, or not there yet. */
enum {
	MODULE_REPLACED_MS = 1000
};

/* Opens a module's file without loading it, so that module_load() finds this very file after an upgrade. -1: it cannot be opened. */
int module_open(const char *name);
/* The module's struct, for the rest of this process; NULL, with the sentence in err, when it cannot be loaded or belongs to another version,
 * and stays so. kept: a descriptor of module_open(), which is tried first; -1: none. */
const void *module_load(const char *name, int kept, const char *symbol, const struct module_head *wanted, struct error *err);
