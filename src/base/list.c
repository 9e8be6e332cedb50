#include "base/list.h"

#include <malloc.h>
#include <string.h>

#include "base/str.h"

/* The address sanitizer copies an array at every realloc(). That exposes a pointer that is kept across an addition, but takes time that
 * grows with the square of the count. So an array of this many items is left where it is while it has room. */
#define LONG_COUNT 256

void *array_make_room(void *items, size_t count, size_t item_size)
{
	/* The room is a power of two, so most calls ask for the size that the array has. */
	size_t room = 2;
	while (room < count + 2)
		room *= 2;
	bool stays = count >= LONG_COUNT && malloc_usable_size(items) / item_size >= room;
	char *grown = stays ? items : mem_grow(items, room, item_size);
	memset(grown + count * item_size, 0, 2 * item_size);
	return grown;
}

void names_add(struct names *names, char *name)
{
	list_add(names, name);
}

void names_clear(struct names *names)
{
	list_each (name, names)
		free(*name);
	list_clear(names);
}
