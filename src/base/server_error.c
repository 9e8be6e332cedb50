#include "base/server_error.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/str.h"

#define OF_STATEMENT "Error '"
#define OF_ROWS "Error executing row event: '"
#define ON_QUERY "' on query"
#define QUERY_BEGINS "'. Query: '"

enum {
	STATEMENT_HEAD_MAX = 100
};

/* How the causes begin that quote only names: of tables, columns, files, variables and accounts. */
static const char *const naming_causes[] = {
    "Access denied",
    "Can't create ",
    "Can't drop database",
    "Can't find file",
    "Can't find record in",
    "Column ",
    "Coordinator stopped",
    "Data too long for column",
    "Disk full",
    "Duplicate column name",
    "Duplicate key name",
    "Error writing file",
    "Field '",
    "Multi-row statements required",
    "Multi-statement transaction required",
    "Operation ",
    "Out of range value for column",
    "Table '",
    "The table '",
    "The user specified as a definer",
    "Unknown collation",
    "Unknown column '",
    "Unknown database '",
    "Unknown storage engine",
    "Unknown system variable",
    "Unknown table '",
    "View '",
};

/* Returns the offset of a mark in the first `length` bytes of a text, or `length`. */
static size_t length_before(const char *text, size_t length, const char *mark)
{
	const char *found = strstr(text, mark);
	return found && (size_t)(found - text) < length ? (size_t)(found - text) : length;
}

/* Skips a part that begins with `start`, up to and with `end`. */
static const char *part_skip(const char *at, const char *start, const char *end)
{
	const char *found = str_starts(at, start) ? strstr(at, end) : NULL;
	return found ? found + strlen(end) : at;
}

/* Returns where the cause begins, behind the error's number, the worker's transaction and the table of a row event. */
static const char *cause_find(const char *error)
{
	const char *at = part_skip(part_skip(error, "error ", ": "), "ERROR ", ": ");
	return part_skip(part_skip(at, "Worker ", "; "), "Could not execute ", "; ");
}

static bool only_names(const char *cause)
{
	for (size_t i = 0; i < ARRAY_LENGTH(naming_causes); i++)
		if (str_starts(cause, naming_causes[i]))
			return true;
	return false;
}

/* Returns the length of a cause up to its first quote, or to a value without one, as in "has no partition for value 7". */
static size_t length_before_values(const char *cause, size_t length)
{
	size_t kept = 0;
	for (; kept < length && cause[kept] != '"'; kept++) {
		bool is_apostrophe = kept && isalpha((unsigned char)cause[kept - 1]) && str_starts(cause + kept, "'t ");
		if (cause[kept] == '\'' && !is_apostrophe)
			break;
	}
	size_t value_at = length_before(cause, kept, " for value ");
	return value_at < kept ? value_at + strlen(" for value") : kept;
}

/* Returns the length of a statement's beginning that names its table, and has no values yet. */
static size_t statement_head_length(const char *statement)
{
	static const char *const clauses[] = {" VALUE", " SET ", " WHERE ", " SELECT ", "/*", "-- ", "#"};
	size_t length = strcspn(statement, "(='\"<>\r\n");
	for (size_t i = 0; i < ARRAY_LENGTH(clauses); i++) {
		const char *clause = strcasestr(statement, clauses[i]);
		if (clause && (size_t)(clause - statement) < length)
			length = (size_t)(clause - statement);
	}
	return length < STATEMENT_HEAD_MAX ? length : STATEMENT_HEAD_MAX;
}

static void trimmed_add(struct strbuf *out, const char *text, size_t length)
{
	while (length && strchr(" :(", text[length - 1]))
		length--;
	strbuf_addn(out, text, length);
}

/* Tells whether an error is of SIGNAL, whose whole text is the application's. */
static bool is_signal(const char *error)
{
	return strncasecmp(error, "error 1644", strlen("error 1644")) == 0 || strncasecmp(error, "error 1643", strlen("error 1643")) == 0;
}

char *server_error_without_values(const char *error)
{
	struct strbuf out = {0};
	const char *cause = cause_find(error), *query = NULL;
	strbuf_addn(&out, error, (size_t)(cause - error));
	if (str_starts(cause, OF_STATEMENT)) {
		cause += strlen(OF_STATEMENT);
		query = strstr(cause, ON_QUERY);
	} else if (str_starts(cause, OF_ROWS)) {
		cause += strlen(OF_ROWS);
	}
	cause += strspn(cause, " ");
	/* A row event lists all its conditions, each with its code. Only the first is looked at. */
	size_t length = length_before(cause, length_before(cause, strcspn(cause, "\r\n"), ON_QUERY), ", Error_code: ");
	if (is_signal(error))
		strbuf_add(&out, "SIGNAL of a routine or trigger");
	else
		trimmed_add(&out, cause, only_names(cause) ? length : length_before_values(cause, length));

	const char *statement = query ? strstr(query, QUERY_BEGINS) : NULL;
	size_t head = statement ? statement_head_length(statement + strlen(QUERY_BEGINS)) : 0;
	if (head) {
		strbuf_add(&out, " in ");
		trimmed_add(&out, statement + strlen(QUERY_BEGINS), head);
	}
	return strbuf_take(&out);
}
