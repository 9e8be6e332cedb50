/* files_environment.h - the site's variables for helper programs, such as a proxy. No message quotes a value. */
#pragma once

#include "io/files.h"

#define SITE_ENVIRONMENT "/etc/systole/environment"

/* Adds each assignment of a text as NAME=VALUE, the last one of each name. PATH, HOME and LANG are left out. */
[[nodiscard]] int environment_parse(const char *text, struct names *variables, struct error *err);
/* Tells whether NAME=VALUE looks like a secret. */
bool environment_is_secret(const char *variable);
/* Adds the variables of SITE_ENVIRONMENT, if that exists. Only root may be able to change it. */
[[nodiscard]] int site_environment_read(struct names *variables, struct error *err);
/* Fails as site_environment_read() would. */
[[nodiscard]] int site_environment_check(struct error *err);
/* Fails like site_environment_check(), and also if others can read what looks like a secret. That is no reason to stop a backup. */
[[nodiscard]] int site_environment_audit(struct error *err);
bool site_variable_is_set(const char *name);
