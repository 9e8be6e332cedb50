/* encrypted.h - what can be known of MariaDB's encrypted logs without their key. Pure; hostile input. */
#ifndef SYSTOLE_CORE_BINLOG_ENCRYPTED_H
#define SYSTOLE_CORE_BINLOG_ENCRYPTED_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/binlog/binlog.h"

/* Follows the transactions through one row of SHOW RELAYLOG EVENTS, as binlog_read() does through an event's bytes. `info` may have the
 * values of rows, and nothing of it is kept. False: the event begins a transaction whose number cannot be read. */
bool encrypted_event_take(struct binlog *binlog, uint64_t offset, const char *type, const char *info, binlog_found *found, void *data);
/* Does what binlog_written() does, for a file whose events are encrypted behind the one at `at`. It leaves out only the last event, because
 * the beginning of its transaction cannot be seen. */
size_t encrypted_written(const uint8_t *bytes, size_t size, size_t at);

#endif
