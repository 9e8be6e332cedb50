/* events.h - which scheduled events are to run on a primary. Replication disables every event on a replica, whatever its status on
 * the primary, so the primary notes each status in a table. Pure. */
#pragma once

#include <stdint.h>

#include "core/config/config.h"
#include "core/config/options.h"
#include "core/dialect/dialect.h"

#define SCHEDULER_VARIABLE "event_scheduler"

enum scheduler {
	SCHEDULER_UNKNOWN = 0,
	SCHEDULER_OFF,
	SCHEDULER_ON,
	SCHEDULER_DISABLED, /* it cannot be started while the server runs */
};

/* Returns what the administrator has configured for a primary: in promoted_sysvars, else in the option file, else by the server's default. */
enum scheduler scheduler_configured(const struct config *config, const struct dialect *dialect, const struct user_options *options);

enum event_status {
	EVENT_UNKNOWN = 0, /* replication has disabled it */
	EVENT_DISABLED,
	EVENT_ENABLED,
};

/* Times are seconds since 1970. */
struct scheduled_event {
	enum event_status status;
	uint64_t created_s, altered_s;
	bool here;		 /* it was last changed on this server */
	enum event_status noted; /* by the last primary; UNKNOWN: there is no note */
	uint64_t noted_s;	 /* the note covers all changes up to the end of this second */
};

/* Returns the status that a new primary is to give the event; UNKNOWN: only a person can tell. */
enum event_status event_resumed_status(const struct scheduled_event *event);
/* Returns the status that a primary is to note; UNKNOWN: the note stays as it is. */
enum event_status event_status_to_note(const struct scheduled_event *event);
/* Returns the noted_s for a note of an event that was read at seen_s. Returns 0 if it cannot be noted yet: during the second of its last
 * change, another change would leave no trace on a replica. */
uint64_t event_note_time(const struct scheduled_event *event, uint64_t seen_s);
/* Returns the state that a primary is to note for its scheduler. UNKNOWN: no note is to exist, and the next primary goes by its options. */
enum event_status scheduler_to_note(enum scheduler configured, bool runs, bool has_events, enum event_status noted);
/* Returns "user@host", or the "role@" of MariaDB, as quoted identifiers. The caller frees. */
char *event_definer_quote(const char *definer);
