/* signals.h - what Ctrl-C, SIGTERM and a lost terminal do to a command. */
#pragma once

enum signal_mode {
	SIGNALS_END,	/* print the message, and end the process */
	SIGNALS_CANCEL, /* end all waits, so that the step can clean up */
	SIGNALS_IGNORE,
};

/* Sets what SIGINT, SIGTERM and SIGHUP (unless under nohup) do, and their message; NULL keeps it. SIGPIPE is ignored from now on. */
void signals_set(enum signal_mode mode, const char *message);
/* Returns whether a signal has arrived under SIGNALS_CANCEL. */
bool signals_cancelled(void);
/* Makes the process print the message and exit with status 2 after that many seconds. It shares one message with signals_set(). */
void signals_time_limit(unsigned int seconds, const char *message);
