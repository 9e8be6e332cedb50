/* event_summary.h - describes the events of a binary log, for people who search for the moment to restore to. Pure. Statements are
 * untrusted text. */
#pragma once

#include "core/binlog/binlog.h"

/* Describes an event in one shortened line: "SCHEMA> STATEMENT", cut where a password may follow; "changes rows of SCHEMA.TABLE" for a
 * table map; the statement that annotates rows; or "(compressed)". Returns NULL for BEGIN, a damaged table map, and all other events, rows included. The caller frees. */
char *event_summary(const struct binlog_event *event);
/* Adds an event's line to those of its transaction, unless they have it already or are long enough. */
void event_summary_add(const struct binlog_event *event, struct strbuf *words);
/* Tells whether an event only quotes the statement that has changed the rows behind it. */
bool event_annotates(const struct binlog_event *event);
/* Returns the text as one shortened line without control characters, safe for a terminal. The caller frees. */
char *printable_line(const char *text, size_t length);
