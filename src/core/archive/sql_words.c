#include "core/archive/sql_words.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/str.h"

/* Advances *at past white space and SQL comments. The body of a versioned comment is code, and is not skipped. */
static void blanks_skip(const char **at)
{
	for (;;) {
		const char *end;
		*at += strspn(*at, " \t\r\n");
		if (**at == '#' || (str_starts(*at, "--") && (unsigned char)(*at)[2] <= ' '))
			*at += strcspn(*at, "\n");
		else if (str_starts(*at, "/*!"))
			*at += 3 + strspn(*at + 3, "0123456789");
		else if (str_starts(*at, "/*M!"))
			*at += 4 + strspn(*at + 4, "0123456789");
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

bool keywords_skip(const char **at, const char *words)
{
	blanks_skip(at);
	for (size_t length; (length = strcspn(words, " ")); words += length + (words[length] == ' '))
		if (strncasecmp(*at, words, length) == 0 && !(is_name_character(*words) && is_name_character((*at)[length]))) {
			*at += length;
			return true;
		}
	return false;
}

bool token_skip(const char **at)
{
	blanks_skip(at);
	char first = **at;
	if (!first)
		return false;
	++*at;
	while (is_name_character(first) && is_name_character(**at))
		++*at;
	if (!strchr("'\"`", first))
		return true;
	while (**at && **at != first)
		*at += **at == '\\' && first != '`' && (*at)[1] ? 2 : 1;
	*at += **at != '\0';
	return true;
}

bool keywords_find(const char **at, const char *words)
{
	const char *next = *at;
	for (size_t depth = 0; depth || !keywords_skip(&next, words);) {
		if (keywords_skip(&next, "("))
			depth++;
		else if (depth && keywords_skip(&next, ")"))
			depth--;
		else if (!token_skip(&next))
			return false;
	}
	*at = next;
	return true;
}

struct table table_parse(const char **at, const char *schema)
{
	char *first = name_parse(at);
	if (keywords_skip(at, "."))
		return (struct table){first, name_parse(at)};
	return (struct table){str_dup(schema), first};
}

static bool has_quotes(const char *typed)
{
	const char *dot = strchr(typed, '.');
	return strspn(typed, "`\"") || (dot && strspn(dot + 1, "`\""));
}

struct table table_typed(const char *text, const char *schema)
{
	const char *dot = strchr(text, '.'), *rest = has_quotes(text) ? text : "";
	struct table table;
	if (*rest)
		table = table_parse(&rest, schema);
	else
		table = (struct table){dot ? str_ndup(text, (size_t)(dot - text)) : str_dup(schema), str_dup(dot ? dot + 1 : text)};
	if (*rest || str_empty(table.schema) || str_empty(table.name))
		table_clear(&table);
	return table;
}

void table_clear(struct table *table)
{
	str_set(&table->schema, nullptr);
	str_set(&table->name, nullptr);
}

/* Compares a typed name with a table. People leave out the quotes, so any dot of an unquoted name may be the one behind the schema. */
bool table_matches(const struct table *table, const char *typed)
{
	const char *schema = table->schema, *name = table->name;
	if (has_quotes(typed)) {
		_cleanup_(table_clear) struct table wanted = table_parse(&typed, nullptr);
		if (!wanted.schema)
			return !strcasecmp(wanted.name, name ? name : schema);
		return !strcasecmp(wanted.schema, schema) && (!name || !strcasecmp(wanted.name, name));
	}
	size_t length = strlen(schema);
	bool in_schema = !strncasecmp(typed, schema, length) && typed[length] == '.';
	return !strcasecmp(typed, name ? name : schema) || (in_schema && (!name || !strcasecmp(typed + length + 1, name)));
}

char *table_quoted(const struct table *table)
{
	_cleanup_free_ char *schema = name_quoted(table->schema), *name = name_quoted(table->name);
	return str_printf("%s.%s", schema, name);
}

char *table_shown(const struct table *table)
{
	if (!table->name)
		return str_dup(table->schema);
	bool plain = !strpbrk(table->schema, ".,`\"") && !strpbrk(table->name, ".,`\"");
	return plain ? str_printf("%s.%s", table->schema, table->name) : table_quoted(table);
}
