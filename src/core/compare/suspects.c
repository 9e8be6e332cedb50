#include "core/compare/suspects.h"

#include <stdlib.h>
#include <string.h>

#include "base/str.h"
#include "core/compare/layout.h"

static struct suspect *suspect_find(const struct suspects *suspects, const char *key)
{
	for (size_t i = 0; i < suspects->count; i++)
		if (strcmp(suspects->items[i].key, key) == 0)
			return &suspects->items[i];
	return nullptr;
}

/* Returns false if there is no room for the entry's key. */
static bool suspect_add(struct suspects *suspects, const char *entry, bool is_of_reference, uint64_t node)
{
	_cleanup_free_ char *key = str_ndup(entry, strcspn(entry, LISTED_CHECKSUM_MARK));
	struct suspect *known = suspect_find(suspects, key);
	if (!known && suspects->count == SUSPECTS_MAX)
		return false;
	if (!suspects->items)
		suspects->items = mem_alloc(SUSPECTS_MAX * sizeof(*suspects->items));
	if (!known) {
		known = &suspects->items[suspects->count++];
		*known = (struct suspect){.key = str_dup(key)};
	}
	known->nodes |= node;
	if (is_of_reference)
		str_set(&known->entry, entry);
	return true;
}

static int entry_order(const void *one, const void *other)
{
	return strcmp(*(char *const *)one, *(char *const *)other);
}

/* Returns false if the server could not compute an entry. */
static bool listing_sort(struct listing listing)
{
	for (size_t i = 0; i < listing.count; i++)
		if (!listing.entries[i])
			return false;
	if (listing.count)
		qsort(listing.entries, listing.count, sizeof(*listing.entries), entry_order);
	return true;
}

void suspects_add(struct suspects *suspects, struct listing reference, struct listing listed, uint64_t node)
{
	bool is_complete = listing_sort(reference) && listing_sort(listed);
	size_t in_reference = 0, in_listed = 0;
	while (is_complete && (in_reference < reference.count || in_listed < listed.count)) {
		int order = in_listed == listed.count ? -1 : 1;
		if (in_reference < reference.count && in_listed < listed.count)
			order = strcmp(reference.entries[in_reference], listed.entries[in_listed]);
		if (order < 0)
			is_complete = suspect_add(suspects, reference.entries[in_reference], true, node);
		if (order > 0)
			is_complete = suspect_add(suspects, listed.entries[in_listed], false, node);
		in_reference += order <= 0;
		in_listed += order >= 0;
	}
	if (!is_complete)
		suspects->incomplete |= node;
}

static void suspect_free(struct suspect *suspect)
{
	free(suspect->key);
	free(suspect->entry);
}

void suspects_narrow(struct suspects *suspects, const struct suspects *later, uint64_t nodes)
{
	size_t kept = 0;
	for (size_t i = 0; i < suspects->count; i++) {
		struct suspect suspect = suspects->items[i];
		const struct suspect *again = suspect_find(later, suspect.key);
		uint64_t matched = nodes & ~later->incomplete & ~(again ? again->nodes : 0);
		suspect.nodes &= ~matched;
		if (again && !str_equal(again->entry, suspect.entry))
			suspect.is_hot = true;
		if (suspect.nodes)
			suspects->items[kept++] = suspect;
		else
			suspect_free(&suspect);
	}
	suspects->count = kept;
}

uint64_t suspects_nodes(const struct suspects *suspects)
{
	uint64_t nodes = 0;
	for (size_t i = 0; i < suspects->count; i++)
		nodes |= suspects->items[i].nodes;
	return nodes;
}

uint64_t suspects_still_nodes(const struct suspects *suspects)
{
	uint64_t nodes = 0;
	for (size_t i = 0; i < suspects->count; i++)
		if (!suspects->items[i].is_hot)
			nodes |= suspects->items[i].nodes;
	return nodes;
}

void suspects_clear(struct suspects *suspects)
{
	for (size_t i = 0; i < suspects->count; i++)
		suspect_free(&suspects->items[i]);
	free(suspects->items);
	*suspects = (struct suspects){0};
}
