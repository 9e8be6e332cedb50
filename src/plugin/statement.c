#include "statement.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

static bool begins(const char *at, const char *end, const char *start)
{
	return (size_t)(end - at) >= strlen(start) && strncasecmp(at, start, strlen(start)) == 0;
}

static bool is_word(const char *at, const char *end, const char *word)
{
	size_t length = strlen(word);
	return begins(at, end, word) && (at + length == end || !(isalnum((unsigned char)at[length]) || at[length] == '_'));
}

static const char *behind(const char *at, const char *end, const char *mark)
{
	const char *found = memmem(at, (size_t)(end - at), mark, strlen(mark));
	return found ? found + strlen(mark) : end;
}

static bool is_executed_comment(const char *at, const char *end)
{
	return begins(at, end, "/*!") || begins(at, end, "/*M!");
}

/* Returns where the text of an executed comment begins. */
static const char *behind_version(const char *at, const char *end)
{
	for (at = behind(at, end, "!"); at < end && isdigit((unsigned char)*at);)
		at++;
	return at;
}

/* Two dashes need a blank or a control character behind them, such as the end of the line. */
static bool begins_dashed_comment(const char *at, const char *end)
{
	return end - at > 2 && begins(at, end, "--") && (unsigned char)at[2] <= ' ';
}

static const char *next_word(const char *at, const char *end)
{
	while (at < end && !isalpha((unsigned char)*at)) {
		if (isspace((unsigned char)*at))
			at++;
		else if (begins(at, end, "/*") && !is_executed_comment(at, end))
			at = behind(at + 2, end, "*/");
		else if (*at == '#' || begins_dashed_comment(at, end))
			at = behind(at, end, "\n");
		else
			break;
	}
	return at;
}

enum kill_kind kill_read(const char *text, size_t length, const char **ret_rest)
{
	const char *end = text + length, *at = next_word(text, end);
	if (!is_word(at, end, "KILL"))
		return KILL_HARMLESS;
	at = *ret_rest = next_word(at + strlen("KILL"), end);
	size_t left = (size_t)(end - at);
	if (memchr(at, ';', left) || is_word(at, end, "HARD"))
		return KILL_HARD;
	/* Clients send the word QUERY in a comment that only newer servers execute. */
	if (is_executed_comment(at, end)) {
		at = next_word(behind_version(at, end), end);
		return is_word(at, end, "SOFT") || is_word(at, end, "HARD") ? KILL_HARD : KILL_PLAIN;
	}
	return is_word(at, end, "SOFT") ? KILL_HARMLESS : KILL_PLAIN;
}

/* Like next_word(), but it also enters a comment that the server executes. Dumps and drivers wrap whole statements in those. */
static const char *next_executed_word(const char *at, const char *end)
{
	at = next_word(at, end);
	return is_executed_comment(at, end) ? next_word(behind_version(at, end), end) : at;
}

static bool is_one_of(const char *at, const char *end, const char *const *words)
{
	for (; *words; words++)
		if (is_word(at, end, *words))
			return true;
	return false;
}

#define WORDS(...) ((const char *const[]){__VA_ARGS__, nullptr})

bool statement_is_upkeep(const char *text, size_t length)
{
	const char *end = text + length, *first = next_executed_word(text, end), *second = first;
	while (second < end && isalpha((unsigned char)*second))
		second++;
	second = next_executed_word(second, end);
	/* A user variable can take the next value of a sequence, and a change of autocommit commits. */
	if (is_word(first, end, "SET"))
		return begins(second, end, "@@") || (second < end && isalpha((unsigned char)*second) &&
						     !is_one_of(second, end, WORDS("STATEMENT", "PASSWORD", "DEFAULT", "AUTOCOMMIT")));
	if (is_word(first, end, "START"))
		return is_one_of(second, end, WORDS("SLAVE", "REPLICA", "ALL"));
	/* ANALYZE before a DELETE runs the DELETE. */
	if (is_word(first, end, "ANALYZE"))
		return is_one_of(second, end, WORDS("TABLE", "TABLES", "LOCAL", "NO_WRITE_TO_BINLOG"));
	return is_one_of(
	    first, end,
	    WORDS("SHOW", "KILL", "STOP", "CHANGE", "RESET", "PURGE", "FLUSH", "CHECK", "OPTIMIZE", "REPAIR", "INSTALL", "UNINSTALL"));
}
