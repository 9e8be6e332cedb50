/* files_zstd.h - compresses and decompresses mapped files with zstd. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "io/files.h"

/* Opens a file without a name for about so many bytes: in memory, or a large one in /var/tmp. Returns its descriptor, or -1. */
[[nodiscard]] int file_unnamed(uint64_t bytes, struct error *err);
/* Compresses the parts into one frame, whose beginning suffices to decompress the first part. The caller unmaps. */
[[nodiscard]] int file_compress(const struct file_map *parts, size_t count, struct file_map *ret, struct error *err);
/* Decompresses all frames, or unless `whole`, the first 64 KB. Damage has the code OCF_ERR_ARGS. The caller unmaps. */
[[nodiscard]] int file_decompress(const struct file_map *packed, bool whole, struct file_map *ret, struct error *err);
