/* redact_config.h - removes secrets from the CIB and from configuration files. Pure. A value is shown only if it is known to be harmless. */
#pragma once

#include "cli/report/redact.h"

/* Adds the passwords and keys in an option file, or a file like it, to the redactor's secrets. */
void redactor_learn_settings(struct redactor *redactor, const char *text);
/* Adds the passwords and keys in a CIB to the redactor's secrets, and its nodes and resources to the names. */
void redactor_learn_cib(struct redactor *redactor, const char *text);

/* Redacts an option file or corosync.conf, and drops its comments. The caller frees. */
char *redact_settings(const struct redactor *redactor, const char *text);
/* Redacts a CIB. What is no XML is hidden whole. The caller frees. */
char *redact_cib(const struct redactor *redactor, const char *text);
