/* suspects.h - the keys of rows that did not match in a look. A suspect proves nothing, since the servers were read at different moments.
 * Pure. */
#pragma once

#include <stddef.h>
#include <stdint.h>

enum {
	SUSPECTS_MAX = 1000
};

/* Sets of nodes are bits. */
struct suspect {
	char *key;
	uint64_t nodes; /* on which the row has never matched */
	char *entry;	/* the reference's, in the first look; NULL: it has no such row */
	bool is_hot;	/* a later look has found another one there */
};

struct suspects {
	struct suspect *items;
	size_t count;
	uint64_t incomplete; /* the nodes that may have further suspects */
};

/* The answer to layout_list_query(). */
struct listing {
	char **entries;
	size_t count;
};

/* Adds the keys whose entries are not the same in both listings, as suspects on `node`. It sorts the entries. */
void suspects_add(struct suspects *suspects, struct listing reference, struct listing listed, uint64_t node);
/* Clears, on `nodes`, the suspects that a later look has not found again. */
void suspects_narrow(struct suspects *suspects, const struct suspects *later, uint64_t nodes);
/* Returns the nodes that have a suspect. */
uint64_t suspects_nodes(const struct suspects *suspects);
/* Returns the nodes that have a suspect which is not hot. */
uint64_t suspects_still_nodes(const struct suspects *suspects);
void suspects_clear(struct suspects *suspects);
