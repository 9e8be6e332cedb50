/* setup_braces.h - what differs from node to node, as a shell writes it: {a,b,c} and {101..103}. In quotes it is text like any other. */
#pragma once

#include <stddef.h>

#include "base/error.h"
#include "core/setup/setup.h"

/* The words of an answer as they are for the nth of so many nodes. *ret_differ: there were braces. -1: they have another number of values. */
[[nodiscard]] int braces_deal(const char *text, size_t n, size_t nodes, struct words *ret, bool *ret_differ, struct error *err);
