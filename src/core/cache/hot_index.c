#include "core/cache/hot_index.h"

#include "base/str.h"

enum {
	MARGIN_PERCENT = 110, /* the rows in a page are an estimate */
	POOL_PERCENT = 88,
};

/* Reads a name in backticks and moves past it. Returns NULL if there is none. The caller frees. */
static char *quoted_read(const char **text)
{
	_cleanup_strbuf_ struct strbuf name = {0};
	if (**text != '`')
		return NULL;
	for (const char *at = *text + 1; *at; at++) {
		if (*at == '`' && *++at != '`') {
			*text = at;
			return strbuf_take(&name);
		}
		strbuf_addn(&name, at, 1);
	}
	return NULL;
}

static void index_clear(struct hot_index *index)
{
	free(index->schema);
	free(index->table);
	free(index->name);
}

void hot_indexes_add(struct hot_indexes *list, const char *table, const char *name, uint64_t pages)
{
	struct hot_index index = {.name = str_dup(name), .pages = pages < UINT32_MAX ? pages : UINT32_MAX};
	index.schema = table ? quoted_read(&table) : NULL;
	index.table = index.schema && *table++ == '.' ? quoted_read(&table) : NULL;
	if (str_empty(index.table) || str_empty(name) || str_in_list("mysql sys systole", index.schema)) {
		index_clear(&index);
		return;
	}
	list->items = mem_grow(list->items, list->count + 1, sizeof(index));
	list->items[list->count++] = index;
}

static int by_name(const void *first, const void *second)
{
	const struct hot_index *a = first, *b = second;
	int order = strcmp(a->schema, b->schema);
	order = order ? order : strcmp(a->table, b->table);
	return order ? order : strcmp(a->name, b->name);
}

static int by_size(const void *first, const void *second)
{
	const struct hot_index *a = first, *b = second;
	return (a->pages > b->pages) - (a->pages < b->pages);
}

static void partitions_merge(struct hot_indexes *list)
{
	size_t kept = 0;
	qsort(list->items, list->count, sizeof(*list->items), by_name);
	for (size_t i = 0; i < list->count; i++)
		if (kept && by_name(&list->items[kept - 1], &list->items[i]) == 0) {
			list->items[kept - 1].pages += list->items[i].pages;
			index_clear(&list->items[i]);
		} else {
			list->items[kept++] = list->items[i];
		}
	list->count = kept;
}

void hot_indexes_fit(struct hot_indexes *list, uint64_t pool_pages)
{
	uint64_t cached = 0;
	for (size_t i = 0; i < list->count; i++)
		cached += list->items[i].pages;
	if (!cached)
		return;
	uint64_t fitting = pool_pages * POOL_PERCENT / cached, percent = fitting < MARGIN_PERCENT ? fitting : MARGIN_PERCENT;
	partitions_merge(list);
	qsort(list->items, list->count, sizeof(*list->items), by_size);
	for (size_t i = 0; i < list->count; i++) {
		list->items[i].pages = list->items[i].pages * percent / 100;
		list->pages += list->items[i].pages;
	}
}

void hot_indexes_clear(struct hot_indexes *list)
{
	for (size_t i = 0; i < list->count; i++)
		index_clear(&list->items[i]);
	free(list->items);
	*list = (struct hot_indexes){0};
}

static void name_add(struct strbuf *out, const char *before, const char *name)
{
	strbuf_addf(out, "%s`", before);
	for (; *name; name++)
		strbuf_addn(out, *name == '`' ? "``" : name, *name == '`' ? 2 : 1);
	strbuf_add(out, "`");
}

/* Appends the condition that a column comes after its variable in the scan. NULL is the lowest value. */
static void beyond_add(struct strbuf *out, const struct index_key *key, size_t column, const char *variable)
{
	bool falls = key->descending[column] == key->descending[0];
	name_add(out, "(", key->columns[column]);
	strbuf_addf(out, " %s @%s%zu", falls ? "<" : ">", variable, column);
	if (key->nullable[column]) {
		name_add(out, " OR ", key->columns[column]);
		strbuf_addf(out, " IS %sNULL AND @%s%zu IS %sNULL", falls ? "" : "NOT ", variable, column, falls ? "NOT " : "");
	}
	strbuf_add(out, ")");
}

char *chunk_statement(const struct hot_index *index, const struct index_key *key, uint64_t number, uint64_t rows)
{
	struct strbuf out = {0};
	const char *own = number % 2 ? "odd" : "even", *previous = number % 2 ? "even" : "odd";
	strbuf_addf(&out, "SELECT /* Systole warms the buffer pool: warm_rate */ %llu", (unsigned long long)number);
	for (size_t i = 0; i < key->count; i++)
		name_add(&out, ", ", key->columns[i]);
	name_add(&out, " FROM ", index->schema);
	name_add(&out, ".", index->table);
	name_add(&out, " FORCE INDEX (", index->name);
	strbuf_add(&out, ")");
	for (size_t last = 0; number > 1 && last < key->count; last++) {
		strbuf_add(&out, last ? " OR " : " WHERE ");
		for (size_t i = 0; i < last; i++) {
			name_add(&out, "", key->columns[i]);
			strbuf_addf(&out, " <=> @%s%zu AND ", previous, i);
		}
		beyond_add(&out, key, last, previous);
	}
	for (size_t i = 0; i < key->count; i++) {
		name_add(&out, i ? ", " : " ORDER BY ", key->columns[i]);
		strbuf_add(&out, key->descending[i] == key->descending[0] ? " DESC" : "");
	}
	strbuf_addf(&out, " LIMIT %llu, 1 INTO @reached", (unsigned long long)rows);
	for (size_t i = 0; i < key->count; i++)
		strbuf_addf(&out, ", @%s%zu", own, i);
	return strbuf_take(&out);
}
