#include "core/facts/identity.h"

#include <string.h>

#include "base/str.h"

#define DIGITS 16

/* Reads one number, which is never 0, and moves *text past it. */
static bool number_read(const char **text, uint64_t *ret)
{
	static const char digits[] = "0123456789abcdef";
	if (strspn(*text, digits) != DIGITS)
		return false;
	*ret = 0;
	for (size_t i = 0; i < DIGITS; i++)
		*ret = *ret << 4 | (uint64_t)(strchr(digits, *(*text)++) - digits);
	return *ret != 0;
}

bool identity_parse(const char *text, struct identity *ret)
{
	struct identity identity = {0};
	uint64_t *const numbers[] = {&identity.database, &identity.cluster, &identity.parent};
	for (size_t i = 0; text && i < countof(numbers) && number_read(&text, numbers[i]); i++) {
		if (!*text) {
			*ret = identity;
			return true;
		}
		if (*text++ != ':')
			break;
	}
	return false;
}

char *identity_format(const struct identity *identity)
{
	const uint64_t numbers[] = {identity->database, identity->cluster, identity->parent};
	struct strbuf out = {0};
	for (size_t i = 0; i < countof(numbers) && numbers[i]; i++)
		strbuf_addf(&out, "%s" IDENTITY_FORMAT, i ? ":" : "", (unsigned long long)numbers[i]);
	return strbuf_take(&out);
}

char *identity_field(const struct identity *identity)
{
	_cleanup_free_ char *text = identity_format(identity);
	return str_printf("%s%s", *text ? " identity=" : "", text);
}

bool identity_equal(const struct identity *a, const struct identity *b)
{
	return a->database == b->database && a->cluster == b->cluster && a->parent == b->parent;
}

bool identity_conflicts(uint64_t a, uint64_t b)
{
	return a && b && a != b;
}
