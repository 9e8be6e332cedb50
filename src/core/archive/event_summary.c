#include "core/archive/event_summary.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/str.h"
#include "core/binlog/binlog.h"
#include "core/binlog/binlog_bytes.h"

enum {
	WORDS_MAX = 200, /* bytes of a statement that are shown */
	TABLE_AT = 8,	 /* of the schema's name in an EVENT_TABLE: its length, the name and a zero; then the same of the table */
};

static bool begins(const char *text, size_t length, const char *word)
{
	return length >= strlen(word) && strncasecmp(text, word, strlen(word)) == 0;
}

/* Nothing in it controls a terminal. */
static char *line_of(const char *text, size_t length)
{
	struct strbuf out = {0};
	size_t i = 0;
	for (; i < length && (out.length < WORDS_MAX || (text[i] & 0xc0) == 0x80); i++) {
		bool control = (unsigned char)text[i] <= ' ' || text[i] == 0x7f;
		if (text[i] == '\xc2' && i + 1 < length && (text[i + 1] & 0xe0) == 0x80)
			i++;
		else if (!control || (out.length && out.text[out.length - 1] != ' '))
			strbuf_addn(&out, control ? " " : text + i, 1);
	}
	strbuf_add(&out, i < length ? " ..." : "");
	return strbuf_take(&out);
}

static char *rows_words(const struct binlog_event *event)
{
	const uint8_t *schema = event->body + TABLE_AT;
	if (event->body_length < TABLE_AT + 1 || event->body_length < TABLE_AT + 3u + *schema)
		return NULL;
	const uint8_t *table = schema + *schema + 2;
	if (event->body_length < TABLE_AT + 3u + *schema + *table)
		return NULL;
	_cleanup_free_ char *text = str_printf("changes rows of %.*s.%.*s", *schema, schema + 1, *table, table + 1);
	return line_of(text, strlen(text));
}

/* MariaDB logs a password as it was typed. */
static size_t secret_at(const char *text, size_t length)
{
	size_t i = 0;
	while (i < length && i < 4 * WORDS_MAX && !begins(text + i, length - i, "IDENTIFIED") && !begins(text + i, length - i, "PASSWORD"))
		i++;
	return i;
}

char *event_summary(const struct binlog_event *event)
{
	const char *text, *schema;
	size_t length;
	if (event->type == EVENT_TABLE)
		return rows_words(event);
	if (event->type == EVENT_MYSQL_PAYLOAD || event->type == EVENT_QUERY_COMPRESSED)
		return str_dup("(compressed)");
	if (!binlog_statement(event, &text, &length, &schema) || (length == strlen("BEGIN") && begins(text, length, "BEGIN")))
		return NULL;
	size_t shown = secret_at(text, length);
	_cleanup_free_ char *line = line_of(text, shown), *in = line_of(schema, strlen(schema));
	return str_printf("%s%s%s%s", in, *in ? "> " : "", line, shown < length && !strstr(line, " ...") ? "..." : "");
}

/* --- A statement, word by word --- */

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

static bool is_letter(char c)
{
	return isalnum((unsigned char)c) || c == '_' || c == '$' || (c & 0x80);
}

static bool word_take(const char **at, const char *word)
{
	size_t length = strlen(word);
	blanks_skip(at);
	if (strncasecmp(*at, word, length) != 0 || (is_letter(*word) && is_letter((*at)[length])))
		return false;
	*at += length;
	return true;
}

static char *name_take(const char **at)
{
	struct strbuf name = {0};
	blanks_skip(at);
	char quote = **at == '`' || **at == '"' ? *(*at)++ : '\0';
	for (; quote ? **at : is_letter(**at); ++*at) {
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

static struct table table_take(const char **at, const char *schema)
{
	char *first = name_take(at);
	return word_take(at, ".") ? (struct table){first, name_take(at)} : (struct table){str_dup(schema), first};
}

/* People leave out the quotes around a name with a dash. */
static struct table table_wanted(const char *text)
{
	const char *dot = strchr(text, '.');
	if (strspn(text, "`\"") || (dot && strspn(dot + 1, "`\"")))
		return table_take(&text, NULL);
	return dot ? (struct table){str_ndup(text, (size_t)(dot - text)), str_dup(dot + 1)} : (struct table){NULL, str_dup(text)};
}

static bool tables_name(const char *at, const char *schema, const struct table *wanted)
{
	do {
		_cleanup_(table_clear) struct table table = table_take(&at, schema);
		if (!strcasecmp(table.name, wanted->name) && (!wanted->schema || !strcasecmp(table.schema, wanted->schema)))
			return true;
	} while (word_take(&at, ","));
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
	bool drops = word_take(&at, "DROP"), of_schema = drops && (word_take(&at, "DATABASE") || word_take(&at, "SCHEMA"));
	bool truncates = !drops && word_take(&at, "TRUNCATE");
	bool replaces = !drops && !truncates && word_take(&at, "CREATE") && word_take(&at, "OR") && word_take(&at, "REPLACE");
	bool of_table = !of_schema && (word_take(&at, "TABLE") || word_take(&at, "TABLES"));
	if (!of_schema && !truncates && !((drops || replaces) && of_table))
		return false;
	if (!table)
		return true;
	if (word_take(&at, "IF"))
		(void)word_take(&at, "EXISTS");
	_cleanup_(table_clear) struct table wanted = table_wanted(table);
	_cleanup_free_ char *dropped = of_schema ? name_take(&at) : NULL;
	return dropped ? !strcasecmp(dropped, wanted.schema ? wanted.schema : wanted.name) : tables_name(at, schema, &wanted);
}
