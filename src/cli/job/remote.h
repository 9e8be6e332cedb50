/* remote.h - the door to the machines: runs a function of scripts/, or a program, as root on this node or over ssh.
 * The call travels on standard input, so a function's arguments may be secrets. */
#pragma once

#include "base/error.h"
#include "core/setup/setup.h"
#include "io/proc.h"

#define OR_EMPTY(text) ((text) ? (text) : "")

/* Allows or forbids ssh for this process. With user NULL, ssh's configuration chooses the account. */
void remote_configure(bool ssh, const char *user);
/* Returns whether the host is this machine, or ssh is allowed. */
bool remote_is_allowed(const char *host);
/* Runs the call on the host for up to five minutes; another host needs --ssh. ret_output, unless NULL, gets its output, to be freed. */
[[nodiscard]] int remote_run(const char *host, const char *const *call, char **ret_output, struct error *err);
/* Tells whether the last remote_run() has failed because no machine has answered at all. */
bool login_was_unanswered(void);
/* Runs the call on each host in turn, and stops at the first failure. */
[[nodiscard]] int remote_run_each(const struct words *hosts, const char *const *call, struct error *err);
/* Runs the call on the host for up to a day, and then prints its output. */
[[nodiscard]] int remote_run_long(const char *host, const char *const *call, struct error *err);
/* The same, but returns the output, to be freed. */
[[nodiscard]] int remote_ask_long(const char *host, const char *const *call, char **ret_output, struct error *err);
/* Runs a command line as root on any host, for up to a day, with the output of a local program as its input. remote_run() must have reached
 * the host before. */
[[nodiscard]] int remote_pipe(const char *host, const char *command, const struct proc_helper *from, struct error *err);
/* The same with a text as its input. */
[[nodiscard]] int remote_input(const char *host, const char *command, const char *text, struct error *err);
