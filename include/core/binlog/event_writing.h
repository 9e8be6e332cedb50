/* event_writing.h - appends events of a binary log to a buffer. Pure. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/str.h"

/* These two write the lowest `count` bytes of a number, up to eight, in the order of a binary log. */
void number_put(uint8_t *bytes, uint64_t value, size_t count);
void number_add(struct strbuf *out, uint64_t value, size_t count);

/* Begins an event that has no position in a source's log. The caller appends its body, and finishes it. */
void event_header_add(struct strbuf *out, uint32_t time_s, unsigned int type, uint32_t server, unsigned int flags);
/* Ends the event that begins at the offset `from`: sets its length, and appends a checksum if asked to. */
void event_finish(struct strbuf *out, size_t from, bool has_checksum);
