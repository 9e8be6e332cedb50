#include "core/compare/definition.h"

#include <stdlib.h>
#include <string.h>

#include "base/str.h"

#define DIGITS "0123456789"
#define INTEGER_TYPES "tinyint smallint mediumint int bigint"

bool engine_is_compared(const char *engine)
{
	return engine && str_in_list("InnoDB MyISAM Aria ARCHIVE CSV", engine);
}

bool engine_keeps_no_rows(const char *engine)
{
	return engine && str_in_list("MEMORY BLACKHOLE FEDERATED MRG_MYISAM MRG_MyISAM", engine);
}

/* Removes `length` bytes at `at` from their text. */
static void text_cut(char *at, size_t length)
{
	memmove(at, at + length, strlen(at + length) + 1);
}

char *definition_without_counter(const char *printed)
{
	static const char options[] = "\n) ", counter[] = " AUTO_INCREMENT=";
	char *text = str_dup(printed), *line = strstr(text, options);
	char *found = line ? strstr(line, counter) : nullptr;
	if (found)
		text_cut(found, strlen(counter) + strspn(found + strlen(counter), DIGITS));
	return text;
}

/* --- Columns --- */

/* Returns a column's type without what depends on the release that has made the table: a display width, MariaDB's comment on an old
 * format of times, and the old name of a type. The caller frees. */
static char *type_of(const struct defined_column *column)
{
	if (str_equal(column->data_type, "geometrycollection"))
		return str_dup("geomcollection");
	char *type = str_dup(column->column_type), *width = strchr(type, '('), *comment = strstr(type, " /*");
	if (comment && str_in_list("time datetime timestamp", column->data_type))
		*comment = '\0';
	bool is_integer = str_in_list(INTEGER_TYPES, column->data_type) && !strstr(type, "zerofill");
	if (width && strchr(width, ')') && (is_integer || str_equal(type, "year(4)")))
		text_cut(width, strcspn(width, ")") + 1);
	return type;
}

/* MySQL 8.0.30 renamed the collations utf8_* to utf8mb3_*. The caller frees. */
static char *collation_of(const struct defined_column *column)
{
	if (!column->collation)
		return str_dup("none");
	if (str_starts(column->collation, "utf8_"))
		return str_printf("utf8mb3%s", column->collation + strlen("utf8"));
	return str_dup(column->collation);
}

static bool has_extra(const struct defined_column *column, const char *word)
{
	return column->extra && strcasestr(column->extra, word);
}

/* Tells whether a column has no default, or one that a dump keeps as it is printed: an integer or a text in ASCII. */
static bool default_is_plain(const struct defined_column *column, enum gtid_flavour flavour)
{
	const char *text = column->default_text;
	if (!str_in_list(INTEGER_TYPES " char varchar", column->data_type) || has_extra(column, "DEFAULT_GENERATED"))
		return false;
	for (const char *c = text; c && *c; c++)
		if (*c < ' ' || *c > '~' || *c == '?' || *c == '\\')
			return false;
	/* MariaDB prints an expression as it is, and a text in quotes. */
	return flavour != GTID_FLAVOUR_MARIADB || !text || str_equal(text, "NULL") || strspn(text, "'-" DIGITS) > 0;
}

static const char *default_of(const struct defined_column *column, enum gtid_flavour flavour)
{
	return flavour == GTID_FLAVOUR_MARIADB && str_equal(column->default_text, "NULL") ? nullptr : column->default_text;
}

static char *column_difference(const struct defined_column *wanted, const struct defined_column *found, enum gtid_flavour flavour)
{
	_cleanup_free_ char *wanted_type = type_of(wanted), *found_type = type_of(found);
	_cleanup_free_ char *wanted_collation = collation_of(wanted), *found_collation = collation_of(found);
	const char *name = wanted->name;
	if (!str_equal(name, found->name))
		return str_printf("the column `%s` stands in the place of `%s`", found->name, name);
	if (!str_equal(wanted_type, found_type))
		return str_printf("the column `%s` is %.80s instead of %.80s", name, found_type, wanted_type);
	if (!str_equal(wanted_collation, found_collation))
		return str_printf("the column `%s` has the collation %s instead of %s", name, found_collation, wanted_collation);
	if (wanted->is_nullable != found->is_nullable)
		return str_printf("the column `%s` %s NULL", name, found->is_nullable ? "allows" : "does not allow");
	if (str_empty(wanted->expression) != str_empty(found->expression))
		return str_printf("the column `%s` %s generated", name, str_empty(found->expression) ? "is not" : "is");
	if (has_extra(wanted, "auto_increment") != has_extra(found, "auto_increment"))
		return str_printf("the column `%s` %s AUTO_INCREMENT", name, has_extra(found, "auto_increment") ? "has" : "lacks");
	bool both_plain = default_is_plain(wanted, flavour) && default_is_plain(found, flavour);
	if (both_plain && !str_equal(default_of(wanted, flavour), default_of(found, flavour)))
		return str_printf("the column `%s` has another default", name);
	return nullptr;
}

/* Returns the name of a column that `one` has and `other` lacks, or NULL. */
static const char *column_only_in(const struct definition *one, const struct definition *other)
{
	for (size_t i = 0; i < one->column_count; i++) {
		size_t at = 0;
		while (at < other->column_count && !str_equal(other->columns[at].name, one->columns[i].name))
			at++;
		if (at == other->column_count)
			return one->columns[i].name;
	}
	return nullptr;
}

/* --- Indexes --- */

size_t definition_index_length(const struct definition *definition, size_t first)
{
	size_t end = first + 1;
	while (end < definition->part_count && str_equal(definition->parts[end].index, definition->parts[first].index))
		end++;
	return end - first;
}

static bool parts_match(const struct index_part *one, const struct index_part *other)
{
	if (!str_equal(one->column, other->column))
		return false;
	if (str_in_list("FULLTEXT SPATIAL", one->type) || str_in_list("FULLTEXT SPATIAL", other->type))
		return str_equal(one->type, other->type);
	return str_equal(one->prefix, other->prefix) && one->is_descending == other->is_descending;
}

/* Tells whether the index `offered` does the work of `wanted`. Names do not count, and a longer index serves for one that is not unique.
 * The reason: a server drops the index that it has made for a foreign key as soon as another serves, but not once a dump has named it. */
static bool index_serves(const struct index_part *wanted, size_t wanted_length, const struct index_part *offered, size_t offered_length)
{
	if (offered_length < wanted_length)
		return false;
	if (wanted->is_unique && (!offered->is_unique || offered_length != wanted_length))
		return false;
	if (str_equal(wanted->index, "PRIMARY") && !str_equal(offered->index, "PRIMARY"))
		return false;
	for (size_t i = 0; i < wanted_length; i++)
		if (!parts_match(&wanted[i], &offered[i]))
			return false;
	return true;
}

/* Returns the name of an index of `one` for which no index of `other` serves, or NULL. */
static const char *index_only_in(const struct definition *one, const struct definition *other)
{
	for (size_t i = 0; i < one->part_count; i += definition_index_length(one, i)) {
		bool is_served = false;
		for (size_t at = 0; at < other->part_count && !is_served; at += definition_index_length(other, at))
			is_served = index_serves(&one->parts[i], definition_index_length(one, i), &other->parts[at],
						 definition_index_length(other, at));
		if (!is_served)
			return one->parts[i].index;
	}
	return nullptr;
}

/* --- Foreign keys --- */

/* Returns the columns, in parentheses, of a foreign key that `one` has and `other` lacks, or NULL. The caller frees. The parent does not
 * count, because it can be renamed while the child is held. */
static char *foreign_key_only_in(const struct definition *one, const struct definition *other)
{
	static const char begin[] = "` FOREIGN KEY (", end[] = ") REFERENCES `";
	for (const char *at = strstr(one->printed, begin); at && strstr(at, end); at = strstr(at + 1, begin)) {
		size_t length = (size_t)(strstr(at, end) - at);
		_cleanup_free_ char *clause = str_ndup(at, length + strlen(end));
		bool is_constraint = false;
		for (const char *line = at; line > one->printed && *line != '\n'; line--)
			is_constraint = str_starts(line, "  CONSTRAINT `");
		if (is_constraint && !strstr(other->printed, clause))
			return str_printf("(%.*s)", (int)(length - strlen(begin)), at + strlen(begin));
	}
	return nullptr;
}

char *definition_difference(const struct definition *reference, const struct definition *node)
{
	const char *missing = column_only_in(reference, node), *surplus = column_only_in(node, reference);
	if (missing)
		return str_printf("the column `%s` is missing", missing);
	if (surplus)
		return str_printf("it has an extra column `%s`", surplus);
	for (size_t i = 0; i < reference->column_count && i < node->column_count; i++) {
		char *difference = column_difference(&reference->columns[i], &node->columns[i], reference->flavour);
		if (difference)
			return difference;
	}

	missing = index_only_in(reference, node);
	surplus = index_only_in(node, reference);
	if (missing && str_equal(missing, surplus))
		return str_printf("the index `%s` differs", missing);
	if (missing)
		return str_printf("the index `%s` is missing", missing);
	if (surplus)
		return str_printf("it has an extra index `%s`", surplus);

	_cleanup_free_ char *missing_key = foreign_key_only_in(reference, node), *surplus_key = foreign_key_only_in(node, reference);
	if (missing_key)
		return str_printf("the foreign key on %s is missing", missing_key);
	return surplus_key ? str_printf("it has an extra foreign key on %s", surplus_key) : nullptr;
}
