/* setup_nodes.h - what `systole setup` does on the nodes themselves, over ssh: the file with the passwords, and what they need before pcs can make
 * a cluster of them. */
#ifndef SYSTOLE_CLI_SETUP_SETUP_NODES_H
#define SYSTOLE_CLI_SETUP_SETUP_NODES_H

#include <stdbool.h>

#include "base/error.h"
#include "cli/setup/local_node.h"
#include "core/setup/setup.h"

/* Runs a program with this text as its input, and shows what it says; loud: also when all went well. Passwords belong into the text only. */
int program_run(char *const *argv, const char *input, bool loud, struct error *err);
/* A script for sh, on this node or over ssh as root. ret_output: may be NULL; the caller frees. */
int node_run(const char *node, const char *script, char **ret_output, struct error *err);
/* The same for what people have typed: it may take hours, and what it says is shown. */
int node_run_long(const char *node, const char *script, struct error *err);
/* Puts a file for root only in place there, whole or not at all. */
int node_put(const char *node, const char *path, const char *text, struct error *err);

/* Returns a random password of 32 characters, the most that replication takes. Upper case, digits, lower case and punctuation alternate, so it
 * has eight of each for a password policy and no dictionary word. It needs no quoting. The caller wipes and frees. */
char *secret_make(void);
/* Wipes and frees, and leaves NULL. */
void secret_free(char **text);

/* Brings the credentials file of this node to all of them; when one has other passwords, none is touched. bare: they are no cluster yet, so the
 * cluster that Debian's packages have made of each machine alone is destroyed, pcsd runs, and the nodes know each other. */
int nodes_prepare(const struct setup *setup, const char *credentials, bool bare, struct error *err);

/* Prints the command that stops this node's own server and masks its units, if there are any; apply: runs it. */
int units_mask(const struct setup *setup, bool apply, struct error *err);
/* Runs that on all nodes; without ssh on this one, and says what to type on the others. */
int nodes_mask(const struct setup *setup, bool ssh, struct error *err);

#endif
