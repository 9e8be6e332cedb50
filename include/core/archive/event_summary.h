/* event_summary.h - describes the events of a binary log, for people who search for the moment to restore to. Pure. Statements are
 * untrusted text. */
#ifndef SYSTOLE_CORE_ARCHIVE_EVENT_SUMMARY_H
#define SYSTOLE_CORE_ARCHIVE_EVENT_SUMMARY_H

#include <stdbool.h>

#include "core/binlog/binlog.h"

/* Describes an event in one shortened line: "SCHEMA> STATEMENT", cut where a password may follow; "changes rows of SCHEMA.TABLE" for a
 * table map; or "(compressed)". Returns NULL for BEGIN, a damaged table map, and all other events, rows included. The caller frees. */
char *event_summary(const struct binlog_event *event);
/* Tells whether an event ends its transaction and drops, replaces or truncates a table, or drops its schema. `table` is "schema.table",
 * NULL for any, or one name: a table of any schema, or a dropped schema. Case is ignored. */
bool event_destroys_table(const struct binlog_event *event, const char *table);

#endif
