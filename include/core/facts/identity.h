/* identity.h - the numbers that tell one database, and one cluster, from all others. doc/internals/protocol-changes.md, rule 16. Pure. */
#pragma once

#include <stdint.h>

/* A number is 0 where there is none. */
struct identity {
	uint64_t database; /* made with the data, and kept by every copy of it */
	uint64_t cluster;  /* made by a cluster's first primary; in data, that of the cluster that wrote to it last */
	uint64_t parent;   /* of a cluster: the cluster that had written its data before a restore or a switch of sites */
};

/* Prints one of the numbers, as an unsigned long long. */
#define IDENTITY_FORMAT "%016llx"

/* Reads "DATABASE[:CLUSTER[:PARENT]]", each of 16 hexadecimal digits. Returns false, with ret untouched, for NULL or any other text. */
bool identity_parse(const char *text, struct identity *ret);
/* Returns the text that identity_parse() reads, or "" without a database. The caller frees. */
char *identity_format(const struct identity *identity);
/* Returns " identity=TEXT", to stand behind other fields, or "" without a database. The caller frees. */
char *identity_field(const struct identity *identity);
bool identity_equal(const struct identity *a, const struct identity *b);
/* Tells whether two of the numbers are both known, and not the same. */
bool identity_conflicts(uint64_t a, uint64_t b);
