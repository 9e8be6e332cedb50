#include "core/setup/nodelist.h"

#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/config/totem.h"

#define BLANKS " \t\r"
#define VOTE_OPTIONS \
	"two_node expected_votes wait_for_all last_man_standing last_man_standing_window auto_tie_breaker auto_tie_breaker_node device"

static size_t line_length(const char *line)
{
	size_t length = strcspn(line, "\n");
	return length + (line[length] == '\n');
}

/* Returns 1 if the line opens a section, -1 if it closes one, else 0. As in Corosync, a brace in a value or a comment is text. */
static int line_nesting(const char *line)
{
	line += strspn(line, BLANKS);
	return *line == '}' ? -1 : line[strcspn(line, "#:{\n")] == '{';
}

/* Returns the length of the entry that begins here: one line, or a section with all that is in it. */
static size_t entry_length(const char *entry)
{
	size_t length = 0;
	int depth = 0;
	do {
		depth += line_nesting(entry + length);
		length += line_length(entry + length);
	} while (depth > 0 && entry[length]);
	return length;
}

/* Returns the key of a line, or the name of the section that it opens. The caller frees. */
static char *line_key(const char *line)
{
	line += strspn(line, BLANKS);
	return str_ndup(line, strcspn(line, BLANKS ":{\n"));
}

/* Returns the name of the node whose section begins here, or NULL for any other line. The caller frees. */
static char *node_name(const char *line)
{
	_cleanup_free_ char *key = line_key(line);
	if (!str_equal(key, "node") || line_nesting(line) != 1)
		return NULL;
	_cleanup_free_ char *section = str_ndup(line, entry_length(line));
	char *name = corosync_value(section, "name");
	return name ? name : corosync_value(section, "ring0_addr");
}

char *nodelist_names(const char *text)
{
	struct strbuf names = {0};
	for (const char *line = text ? text : ""; *line; line += line_length(line)) {
		_cleanup_free_ char *name = node_name(line);
		if (!str_empty(name))
			strbuf_addf(&names, "%s ", name);
	}
	return strbuf_take(&names);
}

char *nodelist_addresses(const char *text, const char *node)
{
	struct strbuf addresses = {0};
	for (const char *line = text ? text : ""; *line; line += line_length(line)) {
		_cleanup_free_ char *name = node_name(line), *section = str_equal(name, node) ? str_ndup(line, entry_length(line)) : NULL;
		for (char key[] = "ring0_addr"; section && key[4] <= '7'; key[4]++) {
			_cleanup_free_ char *address = corosync_value(section, key);
			if (!str_empty(address))
				strbuf_addf(&addresses, "%s ", address);
		}
	}
	return strbuf_take(&addresses);
}

static size_t nodes_left(const char *text, const char *lost)
{
	size_t count = 0;
	for (const char *line = text; *line; line += line_length(line)) {
		_cleanup_free_ char *name = node_name(line);
		count += name && !str_in_list(lost, name);
	}
	return count;
}

char *nodelist_without(const char *text, const char *lost)
{
	struct strbuf out = {0};
	_cleanup_free_ char *version = corosync_value(text, "config_version"), *section = NULL;
	int depth = 0;
	for (const char *line = text; *line;) {
		_cleanup_free_ char *key = line_key(line), *name = node_name(line);
		if ((name && str_in_list(lost, name)) || (depth == 1 && str_equal(section, "totem") && str_equal(key, "config_version")) ||
		    (depth == 1 && str_equal(section, "quorum") && *key && str_in_list(VOTE_OPTIONS, key))) {
			line += entry_length(line);
			continue;
		}
		strbuf_addn(&out, line, line_length(line));
		if (depth == 0 && line_nesting(line) == 1) {
			str_set(&section, key);
			/* A Corosync that starts with a lower version than the members' exits. */
			if (str_equal(key, "totem"))
				strbuf_addf(&out, "    config_version: %llu\n", (unsigned long long)number_or(version, 0) + 1);
			if (str_equal(key, "quorum") && nodes_left(text, lost) == 2)
				strbuf_add(&out, "    two_node: 1\n");
		}
		depth += line_nesting(line);
		line += line_length(line);
	}
	return strbuf_take(&out);
}
