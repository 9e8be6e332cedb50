/* reader.h - reads a large file of a remote as a stream. After storage_wait_with(), it goes on at its offset when an outage is over. */
#pragma once

#include <pthread.h>
#include <stdint.h>

#include "base/error.h"

struct storage_reader {
	int fd, other_end; /* the caller reads `fd` */
	const char *path;
	uint64_t offset, bytes;
	pthread_t thread;
	int rc;
	struct error err;
};

/* Begins to read. The path must last until the reader is closed, and storage_refresh() must wait until then. */
[[nodiscard]] int storage_reader_open(struct storage_reader *reader, const char *path, struct error *err);
/* Ends the reading. Fails if the file could not be read for another cause than this end. */
[[nodiscard]] int storage_reader_close(struct storage_reader *reader, struct error *err);
