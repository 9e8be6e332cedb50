/* event_summary.h - what a transaction in a binary log has done, for people who look for a moment. Pure; statements are users' text. */
#ifndef SYSTOLE_CORE_ARCHIVE_EVENT_SUMMARY_H
#define SYSTOLE_CORE_ARCHIVE_EVENT_SUMMARY_H

#include <stdbool.h>

#include "core/binlog/binlog.h"

/* One line: the statement, without passwords, or the table whose rows are changed. NULL: the event says neither. The caller frees. */
char *event_summary(const struct binlog_event *event);
/* The statement drops, replaces or truncates this table, "schema.table" or "table", or drops its schema. NULL: any table. */
bool event_destroys_table(const struct binlog_event *event, const char *table);

#endif
