/* crc32c.h - the checksum of InnoDB's pages. zlib's crc32() has another polynomial. Pure. */
#pragma once

#include <stddef.h>
#include <stdint.h>

typedef uint32_t crc32c_function(const uint8_t *bytes, size_t size);

/* Returns the fastest way to compute it. has_instructions: the processor has SSE 4.2, or the CRC extension of arm64. */
crc32c_function *crc32c_choose(bool has_instructions);
