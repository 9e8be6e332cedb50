/* printed.h - compares definitions as servers print them, without what rightly differs between equal nodes. Pure. */
#pragma once

/* Returns a printed definition without its blanks, and without what depends on the release that has made it, on the way by which it was
 * copied, or on where a node keeps its files. The result is only for comparing. The caller frees. */
char *printed_reduced(const char *printed);
/* Compares two texts of definition_without_counter(), in which definition_difference() has found nothing. Returns a clause about the
 * node's table that quotes no value, or NULL if nothing differs. The caller frees. */
char *printed_table_difference(const char *reference, const char *node);
