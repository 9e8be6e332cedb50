#include "core/archive/event_summary.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/str.h"
#include "core/binlog/binlog.h"
#include "core/binlog/binlog_bytes.h"

enum {
	SUMMARY_MAX = 200, /* bytes of a statement that are shown */
	TABLE_AT = 8,	   /* of the schema's name in an EVENT_TABLE: its length, the name and a zero; then the same of the table */
};

static bool starts_with_word(const char *text, size_t length, const char *word)
{
	return length >= strlen(word) && strncasecmp(text, word, strlen(word)) == 0;
}

/* Returns the text as one shortened line without control characters, safe for a terminal. The caller frees. */
static char *printable_line(const char *text, size_t length)
{
	struct strbuf out = {0};
	size_t i = 0;
	for (; i < length && (out.length < SUMMARY_MAX || (text[i] & 0xc0) == 0x80); i++) {
		bool control = (unsigned char)text[i] <= ' ' || text[i] == 0x7f;
		if (text[i] == '\xc2' && i + 1 < length && (text[i + 1] & 0xe0) == 0x80)
			i++;
		else if (!control || (out.length && out.text[out.length - 1] != ' '))
			strbuf_addn(&out, control ? " " : text + i, 1);
	}
	strbuf_add(&out, i < length ? " ..." : "");
	return strbuf_take(&out);
}

static char *table_event_summary(const struct binlog_event *event)
{
	const uint8_t *schema = event->body + TABLE_AT;
	if (event->body_length < TABLE_AT + 1 || event->body_length < TABLE_AT + 3u + *schema)
		return NULL;
	const uint8_t *table = schema + *schema + 2;
	if (event->body_length < TABLE_AT + 3u + *schema + *table)
		return NULL;
	_cleanup_free_ char *text = str_printf("changes rows of %.*s.%.*s", *schema, schema + 1, *table, table + 1);
	return printable_line(text, strlen(text));
}

/* Returns how many bytes of a statement precede IDENTIFIED or PASSWORD, at most 4 * SUMMARY_MAX. MariaDB logs a password as typed. */
static size_t length_before_secret(const char *text, size_t length)
{
	size_t i = 0;
	while (i < length && i < 4 * SUMMARY_MAX && !starts_with_word(text + i, length - i, "IDENTIFIED") &&
	       !starts_with_word(text + i, length - i, "PASSWORD"))
		i++;
	return i;
}

char *event_summary(const struct binlog_event *event)
{
	const char *text, *schema;
	size_t length;
	if (event->type == EVENT_TABLE)
		return table_event_summary(event);
	if (event->type == EVENT_MYSQL_PAYLOAD || event->type == EVENT_QUERY_COMPRESSED)
		return str_dup("(compressed)");
	if (!binlog_statement(event, &text, &length, &schema) || (length == strlen("BEGIN") && starts_with_word(text, length, "BEGIN")))
		return NULL;
	size_t shown = length_before_secret(text, length);
	_cleanup_free_ char *line = printable_line(text, shown), *in = printable_line(schema, strlen(schema));
	return str_printf("%s%s%s%s", in, *in ? "> " : "", line, shown < length && !strstr(line, " ...") ? "..." : "");
}

/* --- A statement, word by word --- */

/* Advances *at past white space and SQL comments. The body of a versioned comment is code, and is not skipped. */
static void blanks_skip(const char **at)
{
	for (;;) {
		const char *end;
		*at += strspn(*at, " \t\r\n");
		if (**at == '#' || str_starts(*at, "-- "))
			*at += strcspn(*at, "\n");
		else if (str_starts(*at, "/*!"))
			*at += 3 + strspn(*at + 3, "0123456789");
		else if (str_starts(*at, "*/"))
			*at += 2;
		else if (str_starts(*at, "/*") && (end = strstr(*at + 2, "*/")))
			*at = end + 2;
		else
			return;
	}
}

static bool is_name_character(char c)
{
	return isalnum((unsigned char)c) || c == '_' || c == '$' || (c & 0x80);
}

/* Advances *at past blanks, and tells whether the keyword or punctuation `word` comes next, ignoring case. If so, it skips that too. */
static bool keyword_skip(const char **at, const char *word)
{
	size_t length = strlen(word);
	blanks_skip(at);
	if (strncasecmp(*at, word, length) != 0 || (is_name_character(*word) && is_name_character((*at)[length])))
		return false;
	*at += length;
	return true;
}

static char *name_parse(const char **at)
{
	struct strbuf name = {0};
	blanks_skip(at);
	char quote = **at == '`' || **at == '"' ? *(*at)++ : '\0';
	for (; quote ? **at : is_name_character(**at); ++*at) {
		if (**at == quote && *++*at != quote)
			break;
		strbuf_addn(&name, *at, 1);
	}
	return strbuf_take(&name);
}

struct table {
	char *schema, *name; /* schema NULL: any */
};

static void table_clear(struct table *table)
{
	free(table->schema);
	free(table->name);
}

static struct table table_parse(const char **at, const char *schema)
{
	char *first = name_parse(at);
	return keyword_skip(at, ".") ? (struct table){first, name_parse(at)} : (struct table){str_dup(schema), first};
}

/* Tells whether the name that the user has typed means this table or, if `name` is NULL, this schema or one of its tables. People leave
 * out the quotes, so any dot of an unquoted name may be the one behind the schema. */
static bool argument_matches(const char *text, const char *schema, const char *name)
{
	const char *dot = strchr(text, '.');
	if (strspn(text, "`\"") || (dot && strspn(dot + 1, "`\""))) {
		_cleanup_(table_clear) struct table wanted = table_parse(&text, NULL);
		if (!wanted.schema)
			return !strcasecmp(wanted.name, name ? name : schema);
		return !strcasecmp(wanted.schema, schema) && (!name || !strcasecmp(wanted.name, name));
	}
	size_t length = strlen(schema);
	bool in_schema = !strncasecmp(text, schema, length) && text[length] == '.';
	return !strcasecmp(text, name ? name : schema) || (in_schema && (!name || !strcasecmp(text + length + 1, name)));
}

/* Tells whether the comma-separated list of tables at `at` has the wanted table. `schema` is the default schema. */
static bool table_list_has(const char *at, const char *schema, const char *wanted)
{
	do {
		_cleanup_(table_clear) struct table table = table_parse(&at, schema);
		if (argument_matches(wanted, table.schema, table.name))
			return true;
	} while (keyword_skip(&at, ","));
	return false;
}

bool event_destroys_table(const struct binlog_event *event, const char *table)
{
	const char *bytes, *schema;
	size_t length;
	if (!event->ends || !binlog_statement(event, &bytes, &length, &schema))
		return false;
	_cleanup_free_ char *text = str_ndup(bytes, length);
	const char *at = text;
	bool drops = keyword_skip(&at, "DROP"), of_schema = drops && (keyword_skip(&at, "DATABASE") || keyword_skip(&at, "SCHEMA"));
	bool truncates = !drops && keyword_skip(&at, "TRUNCATE");
	bool replaces = !drops && !truncates && keyword_skip(&at, "CREATE") && keyword_skip(&at, "OR") && keyword_skip(&at, "REPLACE");
	bool of_table = !of_schema && (keyword_skip(&at, "TABLE") || keyword_skip(&at, "TABLES"));
	if (!of_schema && !truncates && !((drops || replaces) && of_table))
		return false;
	if (!table)
		return true;
	if (keyword_skip(&at, "IF"))
		(void)keyword_skip(&at, "EXISTS");
	_cleanup_free_ char *dropped = of_schema ? name_parse(&at) : NULL;
	return dropped ? argument_matches(table, dropped, NULL) : table_list_has(at, schema, table);
}
