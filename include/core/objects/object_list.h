/* object_list.h - the objects of a server as digests, and which of them differ between two servers. Pure.
 *
 * A digest may be that of a password's hash, so it never leaves the process. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/objects/object_sources.h"

/* One part of one object. */
struct object {
	const char *kind, *home, *name; /* see object_sources.h. A list owns those of its items */
	enum object_part part;
	uint64_t digest; /* 0: the server lacks it */
	uint64_t wanted; /* in a list of mismatches: the reference's digest */
};

struct object_list {
	struct object *items;
	size_t count;
};

/* Returns the digest of a row, which is never 0. Columns that rightly differ, and empty ones, do not count. */
uint64_t object_row_digest(const char *const *names, const char *const *values, size_t count);
/* Adds a copy of an object. */
void object_list_add(struct object_list *list, const struct object *object);
/* Sorts the list, and makes one item of the rows of each part. The functions below need that. */
void object_list_sort(struct object_list *list);
/* Returns the item for the same part of the same object, or NULL. */
const struct object *object_list_find(const struct object_list *list, const struct object *object);
/* Returns the parts that differ, sorted. The caller clears. */
struct object_list object_list_mismatches(const struct object_list *wanted, const struct object_list *found);
/* Keeps those mismatches that an earlier look has had too, and that replication has not overwritten since. Returns true if none of them
 * has changed on either server. */
bool object_list_narrow(struct object_list *mismatches, const struct object_list *earlier);
void object_list_clear(struct object_list *list);

/* Tells whether two items are about the same object. */
bool object_is_same(const struct object *one, const struct object *other);
