/* unit.h - what every unit test program begins with. A test's name is the sentence that it proves: TEST(a_set_contains_itself).
 * A test that is written but not listed in its program's main() does not compile: it is an unused function. */
#pragma once

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/str.h"

#define TEST(sentence) static void sentence(void **)
