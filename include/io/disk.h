/* disk.h - whether a disk takes a small write, and what it does meanwhile. Nothing of that write is left. */
#pragma once

#include <stdint.h>
#include <sys/types.h>

/* The block device under a file system, as the kernel numbers it. */
struct disk {
	unsigned int major, minor;
};
bool disk_equal(const struct disk *a, const struct disk *b);

/* May hang for as long as the disk does, and cannot be killed then. False: the directory cannot be looked at. */
bool disk_of(const char *directory, struct disk *ret);
/* What it has completed since the machine has it, for everybody. Never hangs. False: it is no block device, or the kernel does not count. */
bool disk_work(const struct disk *disk, uint64_t *ret_requests, uint64_t *ret_bytes);
/* Reads that from the line of a device's stat file. Discards count, because during fstrim a sound disk does little else. */
bool disk_work_parse(const char *line, uint64_t *ret_requests, uint64_t *ret_bytes);
/* Somebody on this machine waits for a disk, whenever one looks. Says nothing of which, nor whether that is long. */
bool disk_awaited(void);
/* Writes to a file without a name as this user, and syncs it, some times in a row unless that takes a second. 0, or the number of the error; ENOSPC also when next to nothing would fit besides;
 * EOPNOTSUPP: this file system has no such files. May hang for as long as the disk does, and cannot be killed then. Changes what user the process is
 * while it lasts: for one that does nothing else. */
int disk_try(const char *directory, uid_t uid, gid_t gid);
