#include "cli/job/signals.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/str.h"

static volatile sig_atomic_t current_mode, cancelled;
static char last_words[1024];
static pid_t owner; /* a forked child prints nothing */

static void signal_handle(int number)
{
	cancelled = 1;
	if (current_mode != SIGNALS_END)
		return;
	ssize_t ignored = getpid() == owner ? write(STDERR_FILENO, last_words, strlen(last_words)) : 0;
	(void)ignored;
	if (number == SIGALRM)
		_exit(2);
	signal(number, SIG_DFL);
	raise(number);
}

void signals_set(enum signal_mode mode, const char *message)
{
	static const int numbers[] = {SIGINT, SIGTERM, SIGHUP};
	static bool nohup;
	nohup = owner ? nohup : signal(SIGHUP, SIG_IGN) == SIG_IGN;
	current_mode = mode;
	owner = getpid();
	if (message)
		snprintf(last_words, sizeof(last_words), "\n%s\n", message);
	for (size_t i = 0; i < countof(numbers); i++)
		signal(numbers[i], mode == SIGNALS_IGNORE || (nohup && numbers[i] == SIGHUP) ? SIG_IGN : signal_handle);
	signal(SIGPIPE, SIG_IGN);
}

bool signals_cancelled(void)
{
	return cancelled;
}

void signals_time_limit(unsigned int seconds, const char *message)
{
	owner = getpid();
	snprintf(last_words, sizeof(last_words), "%s\n", message);
	signal(SIGALRM, signal_handle);
	alarm(seconds);
}
