/* signals.h - what Ctrl-C, SIGTERM and a lost terminal do to a command. */
#ifndef SYSTOLE_CLI_JOB_SIGNALS_H
#define SYSTOLE_CLI_JOB_SIGNALS_H

#include <stdbool.h>

enum signal_mode {
	SIGNALS_END,	/* print the message, and end the process */
	SIGNALS_CANCEL, /* end all waits, so that the step can clean up */
	SIGNALS_IGNORE,
};

/* Sets what a signal does from now on, and the message that it prints. NULL keeps the message. */
void signals_set(enum signal_mode mode, const char *message);
/* Returns whether a signal has arrived under SIGNALS_CANCEL. */
bool signals_cancelled(void);
/* Makes the process print the message and exit with status 2 if it still runs after that many seconds. */
void signals_time_limit(unsigned int seconds, const char *message);

#endif
