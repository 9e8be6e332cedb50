#include "core/compare/step.h"

#include <stdlib.h>
#include <string.h>

#include "base/str.h"

/* --- Places --- */

#define HEX_DIGITS "0123456789abcdef"
#define BEFORE_ALL "-"

static void hex_add(struct strbuf *out, const char *text)
{
	for (const char *c = text; *c; c++)
		strbuf_addf(out, "%02x", (unsigned char)*c);
}

char *compare_place_format(const struct compare_place *place, bool with_key)
{
	struct strbuf out = {0};
	if (!place->schema || !place->table)
		return str_dup(BEFORE_ALL);
	hex_add(&out, place->schema);
	strbuf_add(&out, ".");
	hex_add(&out, place->table);
	if (with_key && place->key) {
		strbuf_add(&out, ".");
		hex_add(&out, place->key);
	}
	return strbuf_take(&out);
}

/* Decodes the hexadecimal digits at *text, and moves *text past them. Returns NULL if they are none, or encode a NUL byte. */
static char *hex_take(const char **text)
{
	size_t digits = strspn(*text, HEX_DIGITS);
	if (digits == 0 || digits % 2)
		return nullptr;
	char *bytes = mem_alloc(digits / 2 + 1);
	for (size_t i = 0; i < digits / 2; i++) {
		size_t high = (size_t)(strchr(HEX_DIGITS, (*text)[2 * i]) - HEX_DIGITS);
		size_t low = (size_t)(strchr(HEX_DIGITS, (*text)[2 * i + 1]) - HEX_DIGITS);
		bytes[i] = (char)(high << 4 | low);
	}
	*text += digits;
	if (strlen(bytes) == digits / 2)
		return bytes;
	free(bytes);
	return nullptr;
}

bool compare_place_parse(const char *text, struct compare_place *ret)
{
	struct compare_place place = {0};
	char **parts[] = {&place.schema, &place.table, &place.key};
	if (!text)
		return false;
	if (str_equal(text, BEFORE_ALL)) {
		*ret = place;
		return true;
	}
	for (size_t i = 0; i < countof(parts); i++) {
		*parts[i] = hex_take(&text);
		if (*parts[i] && place.table && *text == '\0') {
			*ret = place;
			return true;
		}
		if (!*parts[i] || *text != '.')
			break;
		text++;
	}
	compare_place_clear(&place);
	return false;
}

void compare_place_skip_table(struct compare_place *place)
{
	_cleanup_free_ char *table = place->table;
	place->table = table ? str_printf("%s\001", table) : nullptr;
	str_set(&place->key, nullptr);
}

void compare_place_clear(struct compare_place *place)
{
	free(place->schema);
	free(place->table);
	free(place->key);
	*place = (struct compare_place){0};
}

/* --- Causes --- */

static const struct {
	const char *word, *text;
	bool lasts;
} causes[] = {
    [UNCOMPARED_UNKNOWN] = {"refused", "a server refused a statement", false},
    [UNCOMPARED_LEFT_OUT] = {"left-out", "the node was left out", false},
    [UNCOMPARED_NO_ANSWER] = {"no-answer", "the node's server does not answer", false},
    [UNCOMPARED_NO_REFERENCE] = {"no-primary", "the primary does not answer", false},
    [UNCOMPARED_LAG] = {"lag", "the node lags", false},
    [UNCOMPARED_OTHER_SOURCE] = {"other-source", "the node has transactions that the primary lacks", false},
    [UNCOMPARED_LOCKED] = {"locked", "the table is locked or being altered", false},
    [UNCOMPARED_CHANGING] = {"changing", "its rows change too often", false},
    [UNCOMPARED_ENGINE] = {"engine", "Systole does not know its engine", true},
    [UNCOMPARED_NO_ROWS] = {"no-rows", "it keeps no rows of its own on a disk", true},
    [UNCOMPARED_NO_KEY] = {"no-key", "it has no primary key, and is too large to compare without one", true},
    [UNCOMPARED_TOO_SLOW] = {"too-slow", "reading it takes too long", true},
    [UNCOMPARED_UNREADABLE] = {"unreadable", "a server cannot read it", true},
    [UNCOMPARED_CUT_OFF] = {"cut-off", "a server stopped answering while it read the table; see its error log", true},
    [UNCOMPARED_FILTERED] = {"filtered", "a replication filter leaves changes out", true},
    [UNCOMPARED_DENIED] = {"denied", "the replication account lacks the SELECT privilege; `systole accounts` grants it", true},
    [UNCOMPARED_SERIES] = {"series", "the servers are of different series", true},
    [UNCOMPARED_FAR] = {"far", "a row changes too often to be compared on a node so far away", true},
};
static_assert(countof(causes) == UNCOMPARED_COUNT, "each cause has a row");

bool uncompared_lasts(enum uncompared_cause cause)
{
	return causes[cause].lasts;
}

const char *uncompared_word(enum uncompared_cause cause)
{
	return causes[cause].word;
}

bool uncompared_parse(const char *word, enum uncompared_cause *ret)
{
	for (size_t i = 0; i < UNCOMPARED_COUNT; i++) {
		if (str_equal(word, causes[i].word)) {
			*ret = (enum uncompared_cause)i;
			return true;
		}
	}
	return false;
}

const char *uncompared_text(enum uncompared_cause cause)
{
	return causes[cause].text;
}

/* --- Steps --- */

void compare_finding_clear(struct compare_finding *finding)
{
	free(finding->detail);
	for (size_t key = 0; key < finding->key_count; key++)
		free(finding->keys[key]);
	*finding = (struct compare_finding){0};
}

void compare_step_clear(struct compare_step *step)
{
	for (size_t i = 0; i < step->finding_count; i++)
		compare_finding_clear(&step->findings[i]);
	free(step->findings);
	free(step->schema);
	free(step->table);
	compare_place_clear(&step->next);
	*step = (struct compare_step){0};
}
