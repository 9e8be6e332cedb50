/* event_summary.h - describes the events of a binary log, for people who search for the moment to restore to. Pure. Statements are
 * untrusted text. */
#ifndef SYSTOLE_CORE_ARCHIVE_EVENT_SUMMARY_H
#define SYSTOLE_CORE_ARCHIVE_EVENT_SUMMARY_H

#include <stdbool.h>

#include "core/binlog/binlog.h"

/* Describes an event in one line: its statement without passwords, or the table whose rows it changes. Returns NULL for other events.
 * The caller frees. */
char *event_summary(const struct binlog_event *event);
/* Tells whether an event drops, replaces or truncates a table, or drops its schema. `table` is "schema.table", "table", or NULL for any
 * table. */
bool event_destroys_table(const struct binlog_event *event, const char *table);

#endif
