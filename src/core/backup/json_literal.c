#include "core/backup/json_literal.h"

#include <string.h>

#include "core/dialect/dialect_text.h"

#define UTF8 "_utf8mb4"
#define PUNCTUATION "{}[],:"
#define NUMBER_CHARACTERS "0123456789+-.eE"

struct token {
	const char *text;
	size_t length; /* 0: the end of the text, or something that is not JSON */
};

/* Returns the next token: punctuation, a string with its quotes, a number or a word. */
static struct token token_next(const char **at, const char *end)
{
	while (*at < end && **at == ' ')
		++*at;
	const char *begin = *at, *next = begin;
	if (begin == end || !*begin)
		return (struct token){0};
	if (strchr(PUNCTUATION, *begin)) {
		next++;
	} else if (*begin == '"') {
		for (next++; next < end && *next != '"'; next++)
			if (*next == '\\' && next + 1 < end)
				next++;
		if (next == end)
			return (struct token){0};
		next++;
	} else {
		while (next < end && !strchr(PUNCTUATION " \"", *next))
			next++;
	}
	*at = next;
	return (struct token){begin, (size_t)(next - begin)};
}

/* Tells whether a text has a shape, in which 9 stands for any digit. */
static bool has_shape(const char *text, size_t length, const char *shape)
{
	if (length != strlen(shape))
		return false;
	for (size_t i = 0; i < length; i++) {
		bool is_digit = text[i] >= '0' && text[i] <= '9';
		if (shape[i] == '9' ? !is_digit : text[i] != shape[i])
			return false;
	}
	return true;
}

/* Returns the type whose values MySQL prints like this string, or NULL. */
static const char *temporal_type(const char *text, size_t length)
{
	static const struct {
		const char *shape, *type;
	} shapes[] = {
	    {"9999-99-99", "DATE"},	     {"9999-99-99 99:99:99.999999", "DATETIME(6)"},
	    {"99:99:99.999999", "TIME(6)"},  {"999:99:99.999999", "TIME(6)"},
	    {"-99:99:99.999999", "TIME(6)"}, {"-999:99:99.999999", "TIME(6)"},
	};
	for (size_t i = 0; i < countof(shapes); i++)
		if (has_shape(text, length, shapes[i].shape))
			return shapes[i].type;
	return nullptr;
}

/* Appends a call of a function, whose first argument is this text. */
static void call_add(struct strbuf *out, const char *before, struct token token, const char *after)
{
	strbuf_add(out, before);
	string_literal_add(out, UTF8, token.text, token.length);
	strbuf_add(out, after);
}

/* Two minus signs in a row could begin a comment. */
static bool is_number(struct token token)
{
	for (size_t i = 0; i < token.length; i++)
		if (!strchr(NUMBER_CHARACTERS, token.text[i]) || (i > 0 && token.text[i] == '-' && token.text[i - 1] == '-'))
			return false;
	return true;
}

/* Appends a number as an SQL literal, because MySQL's JSON parser can be wrong in a double's last bit. A fraction is a double if that prints
 * the same, and else a decimal such as 1.50. */
static void number_add(struct strbuf *out, struct token token)
{
	_cleanup_free_ char *number = str_ndup(token.text, token.length);
	bool is_fraction = strchr(number, '.') && !strpbrk(number, "eE");
	if (is_fraction)
		strbuf_addf(out, "IF(CAST(CAST(%se0 AS JSON) AS CHAR) = '%s', CAST(%se0 AS JSON), CAST(%s AS JSON))", number, number,
			    number, number);
	else
		strbuf_add(out, str_equal(number, "-0") ? "-0e0" : number);
}

static void scalar_add(struct strbuf *out, struct token token)
{
	const char *type = *token.text == '"' ? temporal_type(token.text + 1, token.length - 2) : nullptr;
	if (type)
		strbuf_addf(out, "CAST('%.*s' AS %s)", (int)token.length - 2, token.text + 1, type);
	else if (is_number(token))
		number_add(out, token);
	else
		call_add(out, "CAST(", token, " AS JSON)");
}

/* Appends the expression for the JSON value at *at, in which each string that looks like a date or a time is one. */
static bool value_add(struct strbuf *out, const char **at, const char *end)
{
	size_t depth = 0;
	do {
		struct token token = token_next(at, end);
		if (!token.length)
			return false;
		char first = *token.text;
		bool is_key = first == '"' && *at < end && **at == ':';
		if (first == '{' || first == '[') {
			strbuf_add(out, first == '{' ? "JSON_OBJECT(" : "JSON_ARRAY(");
			depth++;
		} else if (strchr(PUNCTUATION, first) && depth == 0) {
			return false;
		} else if (first == '}' || first == ']') {
			strbuf_add(out, ")");
			depth--;
		} else if (first == ',' || first == ':') {
			strbuf_add(out, ",");
		} else if (is_key) {
			call_add(out, "JSON_UNQUOTE(", token, ")");
		} else {
			scalar_add(out, token);
		}
	} while (depth > 0);
	return true;
}

/* Appends the arguments of JSON_REPLACE() that put the real strings back, each from the document's text. */
static void strings_add(struct strbuf *out, struct token paths, struct token document)
{
	const char *at = paths.text, *end = paths.text + paths.length;
	bool is_first = true;
	for (struct token path = token_next(&at, end); path.length; path = token_next(&at, end)) {
		if (*path.text != '"')
			continue;
		call_add(out, ", JSON_UNQUOTE(", path, "), ");
		/* The first one keeps the text in a variable, so that the statement grows by the paths only. */
		if (is_first)
			call_add(out, "JSON_EXTRACT(@systole_json := ", document, "");
		else
			strbuf_add(out, "JSON_EXTRACT(CONVERT(@systole_json USING utf8mb4)");
		call_add(out, ", JSON_UNQUOTE(", path, "))");
		is_first = false;
	}
}

bool json_literal_add(struct strbuf *out, const char *value, size_t length)
{
	if (length == 0 || *value != *JSON_TYPED_MARK) {
		string_literal_add(out, UTF8, value, length);
		return true;
	}
	_cleanup_strbuf_ struct strbuf skipped = {0};
	const char *at = value + 1, *end = value + length;
	if (!value_add(&skipped, &at, end))
		return false;
	const struct token paths = {value + 1, (size_t)(at - value - 1)}, document = {at, (size_t)(end - at)};
	bool has_strings = memchr(paths.text, '"', paths.length);
	strbuf_add(out, has_strings ? "JSON_REPLACE(CAST(" : "(CAST(");
	if (!value_add(out, &at, end) || at != end)
		return false;
	strbuf_add(out, " AS JSON)");
	strings_add(out, paths, document);
	strbuf_add(out, ")");
	return true;
}
