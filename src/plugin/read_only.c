#include "read_only.h"

#include <stdint.h>
#include <string.h>

#include "statement.h"

/* How STATEMENT_SESSION of MariaDB's dialects begins. */
#define DECLARATION "/* Systole's session */"

/* SUPER passes read_only before 10.11. */
#define PASSING (UINT64_C(1) << 33 /* READ_ONLY ADMIN */ | UINT64_C(1) << 15 /* SUPER */)

/* The plugin keeps its notes on a session in bits that the server's 40 privileges leave free, so they end when the server sets the
 * privileges anew. A withheld privilege is moved this far up, to bit 63 or 45. */
#define WITHHELD_SHIFT 30
#define DECLARED (UINT64_C(1) << 62)
#define NOTES (PASSING << WITHHELD_SHIFT | DECLARED)

/* The bytes from an account's name to its privileges, in a Security_context. That differs between versions. */
static size_t distance;

bool read_only_prepare(void)
{
	uint64_t context[1024];
	memset(context, 0xff, sizeof(context));
	context_grant_all(context);
	/* The name is the first member that this has changed. No pointer or name has all of the low bits, and none of the notes. */
	const char *name = memchr(context, '\0', sizeof(context));
	for (size_t i = 0; name && i < sizeof(context) / sizeof(*context); i++) {
		uint64_t wanted = UINT32_MAX | PASSING;
		if ((context[i] & (wanted | NOTES)) == wanted && (const char *)&context[i] > name) {
			distance = (size_t)((const char *)&context[i] - name);
			return true;
		}
	}
	return false;
}

static uint64_t *privileges_behind(char *account)
{
	void *privileges = account + distance;
	return privileges;
}

/* Between two statements of one command, the session still shows the text of the first. The second reaches the check of read_only without
 * a further stage, so a statement of upkeep must not count any more once it has ended. */
static thread_local const char *ended_text;

void read_only_ended(const char *text)
{
	ended_text = text;
}

void read_only_received(struct session *session, const char *text, size_t length)
{
	size_t ignored;
	ended_text = nullptr;
	if (length >= strlen(DECLARATION) && memcmp(text, DECLARATION, strlen(DECLARATION)) == 0)
		*privileges_behind(thd_priv_user(session, &ignored)) |= DECLARED;
}

/* Who has sent the command that this thread works on. */
struct sender {
	bool is_server, is_local, is_declared;
};

static bool keeps_privileges(const struct session *session, const struct sender *sender, const struct string *statement)
{
	if (!opt_readonly || sender->is_server)
		return true;
	bool is_unlogged = !thd_test_options(session, OPTION_LOGS_BINARY);
	if (sender->is_local ? sender->is_declared || is_unlogged : sender->is_declared && is_unlogged)
		return true;
	return statement->text && statement->text != ended_text && statement_is_upkeep(statement->text, statement->length);
}

void read_only_enforce(struct session *session)
{
	static thread_local struct sender sender;
	size_t name_length;
	char *account = thd_priv_user(session, &name_length);
	if (!account)
		return;
	uint64_t *privileges = privileges_behind(account);
	const struct string *statement = thd_query_string(session);
	/* Each command begins with a stage that has no text. Later, the account may be the definer of a routine or trigger. */
	if (!statement->text) {
		ended_text = nullptr;
		sender = (struct sender){
		    .is_server = name_length == 0, .is_local = !thd_client_ip(session), .is_declared = *privileges & DECLARED};
	}
	uint64_t passing = (*privileges | *privileges >> WITHHELD_SHIFT) & PASSING;
	if (!passing)
		return;
	uint64_t others = *privileges & ~(PASSING | PASSING << WITHHELD_SHIFT);
	*privileges = others | (keeps_privileges(session, &sender, statement) ? passing : passing << WITHHELD_SHIFT);
}
