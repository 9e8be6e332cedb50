#include "kill.h"

#include <stdatomic.h>
#include <string.h>
#include <time.h>

#include "statement.h"

#define SOFT "KILL SOFT "

static bool soften(struct session *session, const char *rest, size_t length)
{
	char text[1024] = SOFT;
	if (length > sizeof(text) - strlen(SOFT))
		return false;
	memcpy(text + strlen(SOFT), rest, length);
	return !query_replace(session, text, strlen(SOFT) + length);
}

/* Until the commit that waits now has ended. This leaves a moment: one that begins to wait just after it. */
static void hold(const struct session *session)
{
	unsigned long acknowledged = rpl_semi_sync_master_yes_transactions;
	/* One that is woken in vain is not counted until it waits again. */
	for (int calm = 0; calm < 3 && acknowledged == rpl_semi_sync_master_yes_transactions && !thd_kill_level(session);) {
		calm = rpl_semi_sync_master_wait_sessions ? 0 : calm + 1;
		nanosleep(&(struct timespec){.tv_nsec = 2000000}, nullptr);
	}
}

/* This thread's command has shown a statement. Any further one belongs to a stored routine, which was parsed before. */
static thread_local bool command_has_begun;

void kill_received(struct session *session, const char *text, size_t length, bool parsed)
{
	const char *rest = nullptr;
	bool is_in_routine = command_has_begun;
	command_has_begun = true;
	enum kill_kind kind = kill_read(text, length, &rest);
	if (kind == KILL_HARMLESS)
		return;
	bool can_soften = kind == KILL_PLAIN && !parsed && !is_in_routine;
	if (!can_soften || !soften(session, rest, length - (size_t)(rest - text)))
		hold(session);
}

/* How often a hard kill has ended the wait for a replica. */
static atomic_ulong releases;

/* One session waits for a whole group of commits. When its wait ends, it announces a stage from semisync_master.cc. That is before any
 * commit of the group is visible, and before the group's other sessions wake up. The server's counters cannot tell whether the commit was
 * acknowledged all the same, because older versions count a killed wait as an acknowledged one. */
static bool is_killed_in_wait(const struct session *session, const char *source_file)
{
	return source_file && strstr(source_file, "semisync_master") && thd_kill_level(session) == KILLED_HARD;
}

/* Each session passes a stage between its commit and its answer. The server does not show which sessions were in the group, so all lose
 * their connection that were within a statement at the release. An idle session takes note of it at the first stage of its next command,
 * which has no text yet. */
void kill_stage_begins(struct session *session, const char *source_file)
{
	static thread_local unsigned long noted;
	bool is_in_statement = thd_query_string(session)->text != nullptr;
	if (!is_in_statement)
		command_has_begun = false;
	if (is_killed_in_wait(session, source_file))
		releases++;
	unsigned long before = noted;
	noted = releases;
	if (noted != before && is_in_statement)
		session_close_socket(session);
}
