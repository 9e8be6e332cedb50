#include "cli/find/ranking.h"

#include <stdlib.h>

#include "base/str.h"

enum {
	NEAR_S = 300,
	ROUTINE_TIMES = 3,
};

/* Those of whole tables come first, by age. The others come by size. */
static int series_order(const void *one, const void *other)
{
	const struct series *a = one, *b = other;
	if (a->is_whole != b->is_whole)
		return b->is_whole - a->is_whole;
	if (!a->is_whole && a->size != b->size)
		return a->size < b->size ? 1 : -1;
	return change_order(b->last, a->last);
}

static bool begin_alike(const struct series *one, const struct series *other)
{
	const struct effect *a = &one->wanted[0]->effect, *b = &other->wanted[0]->effect;
	return a->kind == b->kind && str_equal(a->table.schema, b->table.schema) && str_equal(a->table.name, b->table.name);
}

/* Tells whether the same happens again and again, as when a job empties a cache. */
static bool is_routine(const struct series_list *all, const struct series *series)
{
	size_t times = 0;
	for (size_t i = 0; i < all->count && times < ROUTINE_TIMES; i++)
		times += begin_alike(&all->items[i], series);
	return times == ROUTINE_TIMES;
}

static bool is_notable(const struct series *series)
{
	return series->is_whole || series->size >= LARGE_ROWS;
}

/* Tells whether an earlier series has the same session as the chosen one, or has ended shortly before it. */
static bool may_lead_up_to(const struct series *earlier, const struct series *chosen)
{
	bool is_same_session = earlier->session && earlier->session == chosen->first->session;
	return is_notable(earlier) && earlier->history == chosen->history && change_order(earlier->first, chosen->first) < 0 &&
	       (is_same_session || chosen->first->time_s <= earlier->active_s + NEAR_S);
}

static bool drops_table(const struct effect *effect, const struct table *table)
{
	if (!str_equal(effect->table.schema, table->schema))
		return false;
	return effect->kind == EFFECT_DROP_SCHEMA || (effect->kind == EFFECT_DROP_TABLE && str_equal(effect->table.name, table->name));
}

/* Tells whether rows were changed after the chosen series: many, or of a table that it had dropped, which was thus in use again. */
static bool is_later_rival(const struct series *later, const struct series *chosen)
{
	return !later->is_whole && change_order(later->last, chosen->last) > 0 &&
	       (is_notable(later) || (chosen->statements == 1 && drops_table(&chosen->first->effect, &later->first->effect.table)));
}

static enum doubt doubt_about(const struct series *chosen, const struct series_list *all, const struct collection *collection,
			      uint64_t from_s)
{
	uint64_t seen_from_s = from_s > collection->forgotten_s ? from_s : collection->forgotten_s;
	bool lacks_similar =
	    !chosen->is_whole && collection->forgotten_size >= LARGE_ROWS && chosen->size < SIMILAR_TIMES * collection->forgotten_size;
	for (size_t i = 0; i < all->count; i++)
		if (chosen->is_whole && is_later_rival(&all->items[i], chosen))
			return DOUBT_WHICH;
	for (size_t i = 0; i < all->count; i++)
		if (may_lead_up_to(&all->items[i], chosen) && (begin_alike(&all->items[i], chosen) || !is_routine(all, &all->items[i])))
			return DOUBT_TOGETHER;
	bool is_at_edge = is_notable(chosen) && chosen->first->time_s < seen_from_s + SESSION_PAUSE_S;
	return chosen->began_unseen || is_at_edge || lacks_similar ? DOUBT_BEGINNING : DOUBT_NONE;
}

static void ranking_show(struct ranking *ranking, const struct series *series)
{
	ranking->shown[ranking->count++] = *series;
	ranking->unlisted -= series->wanted_count;
}

void ranking_make(struct collection *collection, uint64_t from_s, struct ranking *ret)
{
	collection_finish(collection);
	const struct series_list all = series_form(collection);
	_cleanup_free_ struct series *items = all.items;
	size_t wholes = 0;
	*ret = (struct ranking){.unlisted = collection->forgotten};
	if (!all.count)
		return;
	qsort(items, all.count, sizeof(*items), series_order);
	for (size_t i = 0; i < all.count; i++) {
		ret->unlisted += items[i].wanted_count;
		wholes += items[i].is_whole;
	}
	size_t next = wholes; /* of those of rows */
	bool stands_out = next < all.count && items[next].size >= SIMILAR_TIMES * (next + 1 < all.count ? items[next + 1].size : 1);
	for (size_t i = 0; i < wholes && i < CHANGES_SHOWN; i++) {
		if (stands_out && next == wholes && change_order(items[next].last, items[i].last) > 0)
			ranking_show(ret, &items[next++]);
		ranking_show(ret, &items[i]);
	}
	while (next < all.count && next < wholes + CHANGES_SHOWN)
		ranking_show(ret, &items[next++]);
	bool is_one_of_many = !ret->shown[0].is_whole && !stands_out && all.count > 1;
	ret->doubt = is_one_of_many ? DOUBT_WHICH : doubt_about(&ret->shown[0], &all, collection, from_s);
}
