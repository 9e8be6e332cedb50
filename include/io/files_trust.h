/* files_trust.h - finds out whether root alone decides what a path runs. It only reads. */
#pragma once

#include <sys/types.h>

#include "base/error.h"

/* Checks that a program can be run, and that only root and `owner` can change it, its interpreter, and each directory and link on the way
 * to them. The error has the command that fixes it. Paths are looked up below `root`, which is "" except in tests. */
[[nodiscard]] int program_trust(const char *root, uid_t owner, const char *path, struct error *err);
