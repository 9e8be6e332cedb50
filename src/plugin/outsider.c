#include "outsider.h"

#include <stdatomic.h>
#include <string.h>
#include <strings.h>

#include "admission.h"

char *replication_account;

static struct text_option account_option = {.flags = OPTION_STARTUP_TEXT,
					    .name = "replication_account",
					    .help = "Only replicas of this account acknowledge commits",
					    .value = &replication_account};

struct text_option *outsider_options[] = {&account_option, &site_account_option, &admission_file_option, nullptr};

/* The IDs of outsiders' sessions, each at its remainder. An entry is needed only for the few statements with which a replica begins. */
#define PLACES 1024
static atomic_ulong outsiders[PLACES];

static bool begins(const char *text, size_t length, const char *start)
{
	return length >= strlen(start) && strncasecmp(text, start, strlen(start)) == 0;
}

/* Every replica says this before it asks. An administrator or a monitoring program does not, and gets a true answer to the same question. */
static bool announces_replica(const char *text, size_t length)
{
	return begins(text, length, "SET @master_binlog_checksum") || begins(text, length, "SET @source_binlog_checksum");
}

void outsider_received(struct session *session, unsigned long session_id, char *text, size_t length)
{
	static const char variable[] = "rpl_semi_sync_";
	atomic_ulong *place = &outsiders[session_id % PLACES];
	if (replication_account && announces_replica(text, length)) {
		const char *account = session_account(session);
		if (!account || strcmp(account, replication_account) != 0)
			*place = session_id;
		return;
	}
	/* A program that offers acknowledgements by SET, without asking, expects their protocol. Systole's monitor kills its connection. */
	if (session_id == 0 || *place != session_id || begins(text, length, "SET "))
		return;
	char *name = memmem(text, length, variable, strlen(variable));
	if (name)
		*name = 'x';
}
