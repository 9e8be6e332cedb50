/* room.h - free space on a disk. */
#ifndef SYSTOLE_RUN_NODE_ROOM_H
#define SYSTOLE_RUN_NODE_ROOM_H

#include <stdint.h>

#include "base/error.h"

/* So much room is left in a directory's file system, and a little more; 0 bytes: nothing is asked for. what: of the sentence. */
int space_check(const char *dir, uint64_t bytes, const char *what, struct error *err);
int room_check(const char *dir, struct error *err);   /* -1: the disk is as good as full */
int room_foresee(const char *dir, struct error *err); /* -1: it will be, before long */

#endif
