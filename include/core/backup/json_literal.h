/* json_literal.h - turns the text of a MySQL JSON document into an SQL expression that stores the same document again.
 *
 * Most documents are their own text. But JSON_OBJECT('at', NOW(), 'price', 1.50) stores a DATETIME and a DECIMAL, which come back from
 * the text as a string and a double. Such a document is built again from JSON_OBJECT(), JSON_ARRAY() and casts. Binary values in a
 * document cannot be built again: they become the strings that they print as. */
#pragma once

#include <stddef.h>

#include "base/str.h"

/* Begins the value of a document that is not its own text. A JSON array follows, and then the document. Each string in that array, at any
 * depth, is the path of a real string that looks like a date or a time. */
#define JSON_TYPED_MARK "!"

/* Appends the expression for a value. Returns false, with a part of it appended, if a typed document is malformed. */
bool json_literal_add(struct strbuf *out, const char *value, size_t length);
