#include "core/objects/printed.h"

#include <stdlib.h>
#include <string.h>

#include "base/str.h"

#define DIGITS "0123456789"
#define WORD_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_$" DIGITS

/* What is left out, some of it with the word or the quoted text that follows. */
static const struct {
	const char *text;
	bool has_operand;
} omissions[] = {
    /* A column's character set is printed if somebody has named it, as a dump does. definition_difference() compares the real ones. */
    {"CHARACTER SET ", true},
    {"COLLATE ", true},
    /* Defaults, which are printed or not by the way in which the table was last altered. */
    {"DEFAULT NULL", false},
    {"ON DELETE RESTRICT", false},
    {"ON UPDATE RESTRICT", false},
    {"ON DELETE NO ACTION", false},
    {"ON UPDATE NO ACTION", false},
    /* How a node stores the table. */
    {"/* mariadb-5.3 */", false},
    {"DATA DIRECTORY", true},
    {"INDEX DIRECTORY", true},
    {"TABLESPACE", true},
    {"ENCRYPTION=", true},
    /* The marks around what only some releases read. */
    {"/*!", true},
    {"*/", false},
};

/* Returns the length of the quoted text, the word or the single character at `text`. */
static size_t token_length(const char *text)
{
	char quote = *text;
	size_t length = strspn(text, WORD_CHARACTERS);
	if (quote != '\'' && quote != '`')
		return length ? length : quote != '\0';
	for (length = 1; text[length]; length++) {
		bool is_escape = quote == '\'' && text[length] == '\\' && text[length + 1];
		bool is_doubled = text[length] == quote && text[length + 1] == quote;
		if (is_escape || is_doubled)
			length++;
		else if (text[length] == quote)
			return length + 1;
	}
	return length;
}

/* Returns how many bytes at the beginning of a token are left out. */
static size_t omitted_length(const char *text)
{
	for (size_t i = 0; i < countof(omissions); i++) {
		if (!str_starts(text, omissions[i].text))
			continue;
		size_t length = strlen(omissions[i].text);
		if (!omissions[i].has_operand)
			return length;
		length += strspn(text + length, " =");
		return length + token_length(text + length);
	}
	/* A literal in an expression is printed with the character set of the session that has last altered the table: _utf8mb4'a'. */
	bool is_introducer = *text == '_' && text[token_length(text)] == '\'';
	return is_introducer ? token_length(text) : *text == ' ';
}

/* Returns the length of a display width behind a word, as in int(11), or 0. */
static size_t width_length(const char *word, size_t length)
{
	const char *rest = word + length;
	if (*rest != '(')
		return 0;
	_cleanup_free_ char *type = str_ndup(word, length);
	size_t digits = strspn(rest + 1, DIGITS);
	return digits && rest[1 + digits] == ')' && str_in_list("tinyint smallint mediumint int bigint year", type) ? digits + 2 : 0;
}

char *printed_reduced(const char *printed)
{
	static const char renamed[] = "utf8mb3"; /* older releases print utf8 */
	struct strbuf out = {0};
	for (const char *at = printed; *at;) {
		size_t omitted = omitted_length(at), length = token_length(at);
		if (omitted) {
			at += omitted;
		} else if (str_starts(at, renamed)) {
			strbuf_add(&out, "utf8");
			at += strlen(renamed);
			length -= strlen(renamed);
			strbuf_addn(&out, at, length);
			at += length;
		} else {
			strbuf_addn(&out, at, length);
			at += length + width_length(at, length);
		}
	}
	return strbuf_take(&out);
}

/* --- Tables --- */

/* A table's reduced definition. */
struct table_text {
	char *lines;   /* of columns, indexes and constraints, each between two line ends and without its comma */
	char *options; /* all that follows them, on one line */
};

static void table_text_clear(struct table_text *text)
{
	free(text->lines);
	free(text->options);
}

static struct table_text table_text_make(const char *printed)
{
	_cleanup_free_ char *reduced = printed_reduced(printed);
	struct strbuf lines = {0}, options = {0};
	const char *at = reduced + strcspn(reduced, "\n");
	for (; *at && !str_starts(at, "\n)"); at += token_length(at))
		if (!str_starts(at, ",\n"))
			strbuf_addn(&lines, at, token_length(at));
	strbuf_add(&lines, "\n");
	/* Each MariaDB server adds partitions for a table's history when it needs them. */
	for (; *at && !str_starts(at, "PARTITIONBYSYSTEM_TIME"); at += token_length(at))
		if (*at != '\n')
			strbuf_addn(&options, at, token_length(at));
	return (struct table_text){strbuf_take(&lines), strbuf_take(&options)};
}

/* Returns what a line defines, such as "index `k`". The caller frees. */
static char *line_title(const char *line)
{
	size_t before = strcspn(line, "`(\n");
	_cleanup_free_ char *words = str_ndup(line, before);
	if (line[before] != '`')
		return str_dup(str_starts(line, "PRIMARY") ? "primary key" : "period or constraint");
	const char *noun = strstr(words, "KEY") ? "index" : "constraint";
	return str_printf("%s %.*s", before ? noun : "column", (int)token_length(line + before), line + before);
}

static bool has_title(const struct table_text *text, const char *title)
{
	for (const char *at = text->lines; at[1]; at = strchr(at + 1, '\n')) {
		_cleanup_free_ char *found = line_title(at + 1);
		if (str_equal(found, title))
			return true;
	}
	return false;
}

/* Returns the title of a line that `one` has and `other` lacks, or NULL. The caller frees. */
static char *line_only_in(const struct table_text *one, const struct table_text *other)
{
	for (const char *at = one->lines; at[1]; at = strchr(at + 1, '\n')) {
		_cleanup_free_ char *line = str_ndup(at, strcspn(at + 1, "\n") + 2);
		if (strstr(other->lines, line))
			continue;
		char *title = line_title(at + 1);
		/* A server drops the index that it has made for a foreign key as soon as another serves, but not once a dump has named it. */
		bool may_be_automatic = str_starts(line, "\nKEY`") && strstr(one->lines, "`FOREIGNKEY(") && !has_title(other, title);
		if (!may_be_automatic)
			return title;
		free(title);
	}
	return nullptr;
}

char *printed_table_difference(const char *reference, const char *node)
{
	_cleanup_(table_text_clear) struct table_text wanted = table_text_make(reference), found = table_text_make(node);
	_cleanup_free_ char *missing = line_only_in(&wanted, &found), *surplus = line_only_in(&found, &wanted);
	if (missing)
		return str_printf("the %s %s", missing, has_title(&found, missing) ? "differs" : "is missing");
	if (surplus)
		return str_printf("it has an extra %s", surplus);
	if (str_equal(wanted.options, found.options))
		return nullptr;
	bool has_same_partitions = str_equal(strstr(wanted.options, "PARTITIONBY"), strstr(found.options, "PARTITIONBY"));
	return str_dup(has_same_partitions ? "its options differ" : "its partitions differ");
}
