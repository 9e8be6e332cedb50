#include "cli/find/changes.h"

#include <stdlib.h>
#include <string.h>

#include "base/str.h"

enum {
	LARGE_ROWS = 100,
	STANDS_OUT = 10, /* times the size of the next */
	ROW_BYTES = 200, /* assumed where rows cannot be counted */
	WHOLE_MAX = 20000,
};

static void table_change_clear(struct table_change *change)
{
	table_clear(&change->effect.table);
	free(change->statement);
}

void table_change_add(struct table_changes *list, struct table_change change)
{
	list->items = mem_grow(list->items, list->count + 1, sizeof(*list->items));
	list->items[list->count++] = change;
}

static void list_shorten(struct table_changes *list, size_t count)
{
	while (list->count > count)
		table_change_clear(&list->items[--list->count]);
}

void table_changes_clear(struct table_changes *list)
{
	list_shorten(list, 0);
	free(list->items);
	list->items = NULL;
}

static uint64_t size_of(const struct table_change *change)
{
	return change->rows ? change->rows : 1 + change->bytes / ROW_BYTES;
}

static int descending(uint64_t one, uint64_t other)
{
	return (one < other) - (one > other);
}

static int newest_first(const void *one, const void *other)
{
	const struct table_change *a = one, *b = other;
	if (a->history != b->history)
		return descending(a->history, b->history);
	return a->piece != b->piece ? descending(a->piece, b->piece) : descending(a->offset, b->offset);
}

static int largest_first(const void *one, const void *other)
{
	return size_of(one) != size_of(other) ? descending(size_of(one), size_of(other)) : newest_first(one, other);
}

static void list_sort(struct table_changes *list, int (*order)(const void *, const void *), size_t kept)
{
	if (list->count)
		qsort(list->items, list->count, sizeof(*list->items), order);
	list_shorten(list, kept);
}

void ranking_add(struct ranking *ranking, struct table_change change)
{
	enum effect_kind kind = change.effect.kind;
	if (kind >= EFFECT_TRUNCATE || kind == EFFECT_CREATE || change.effect.all_rows) {
		table_change_add(&ranking->whole, change);
		if (ranking->whole.count > WHOLE_MAX)
			list_sort(&ranking->whole, newest_first, WHOLE_MAX / 2);
	} else if (kind == EFFECT_UPDATE || kind == EFFECT_DELETE) {
		table_change_add(&ranking->rows, change);
		list_sort(&ranking->rows, largest_first, CHANGES_SHOWN);
	} else {
		table_change_clear(&change);
	}
}

static bool largest_stands_out(const struct table_changes *rows)
{
	return rows->count && size_of(rows->items) >= STANDS_OUT * (rows->count > 1 ? size_of(&rows->items[1]) : 1);
}

static bool drops_table(const struct effect *effect, const struct table *table)
{
	if (!str_equal(effect->table.schema, table->schema))
		return false;
	return effect->kind == EFFECT_DROP_SCHEMA || (effect->kind == EFFECT_DROP_TABLE && str_equal(effect->table.name, table->name));
}

bool ranking_singles_out(const struct ranking *ranking, const struct table_change *first)
{
	if (first == ranking->rows.items)
		return largest_stands_out(&ranking->rows);
	for (size_t i = 0; i < ranking->rows.count; i++) {
		const struct table_change *other = &ranking->rows.items[i];
		if (newest_first(other, first) < 0 && (size_of(other) >= LARGE_ROWS || drops_table(&first->effect, &other->effect.table)))
			return false;
	}
	return true;
}

/* Tells whether a change drops a table that was gone already, as a dump does before it is loaded. The list has the newest first. */
static bool drops_nothing(const struct table_changes *list, size_t index)
{
	const struct table_change *drop = &list->items[index];
	for (size_t i = index + 1; drop->effect.kind == EFFECT_DROP_TABLE && i < list->count && list->items[i].history == drop->history;
	     i++) {
		const struct effect *earlier = &list->items[i].effect;
		if (str_equal(earlier->table.schema, drop->effect.table.schema) &&
		    (!earlier->table.name || str_equal(earlier->table.name, drop->effect.table.name)))
			return earlier->kind == EFFECT_DROP_TABLE || earlier->kind == EFFECT_DROP_SCHEMA || earlier->kind == EFFECT_RENAME;
	}
	return false;
}

size_t ranking_list(struct ranking *ranking, const struct table_change *ret[static 2 * CHANGES_SHOWN])
{
	const struct table_changes *rows = &ranking->rows;
	bool stands_out = largest_stands_out(rows);
	size_t count = 0, next = 0;
	list_sort(&ranking->whole, newest_first, WHOLE_MAX);
	for (size_t i = 0; i < ranking->whole.count && count < CHANGES_SHOWN; i++) {
		const struct table_change *change = &ranking->whole.items[i];
		if (change->effect.kind == EFFECT_CREATE || drops_nothing(&ranking->whole, i))
			continue;
		if (stands_out && !next && newest_first(rows->items, change) < 0)
			ret[count++] = &rows->items[next++];
		ret[count++] = change;
	}
	while (next < rows->count)
		ret[count++] = &rows->items[next++];
	return count;
}

const struct table_change *ranking_last_drop(struct ranking *ranking, uint64_t from_s, uint64_t to_s)
{
	list_sort(&ranking->whole, newest_first, WHOLE_MAX);
	for (size_t i = 0; i < ranking->whole.count; i++) {
		const struct table_change *change = &ranking->whole.items[i];
		bool drops = change->effect.kind >= EFFECT_TRUNCATE && change->effect.kind <= EFFECT_REPLACE_TABLE;
		if (drops && change->time_s >= from_s && change->time_s <= to_s && !drops_nothing(&ranking->whole, i))
			return change;
	}
	return NULL;
}

void ranking_clear(struct ranking *ranking)
{
	table_changes_clear(&ranking->whole);
	table_changes_clear(&ranking->rows);
}
