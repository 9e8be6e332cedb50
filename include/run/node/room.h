/* room.h - free space on a disk. */
#pragma once

#include <stdint.h>

#include "base/error.h"

/* So much room is left in a directory's file system, and a little more; 0 bytes: nothing is asked for. what: of the sentence. */
[[nodiscard]] int space_check(const char *dir, uint64_t bytes, const char *what, struct error *err);
[[nodiscard]] int room_check(const char *dir, struct error *err);   /* -1: the disk is as good as full */
[[nodiscard]] int room_foresee(const char *dir, struct error *err); /* -1: it will be, before long */
