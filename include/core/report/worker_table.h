/* worker_table.h - the background processes of the agent. Pure. */
#pragma once

enum worker_id {
	WORKER_GUARD,
	WORKER_TRACKER,
	WORKER_SYNCER,
	WORKER_HOLDER,
	WORKER_ARCHIVER,
	WORKER_BACKUP,
	WORKER_WARMER,
	WORKER_PAGES,
	WORKER_COMPARER,
	WORKER_OBJECTS,
	WORKER_REHEARSAL,
	WORKER_HOOK,
	WORKER_REHOOK,
	WORKER_SITE,
	WORKER_DRILL,
	WORKER_UPGRADE,
	WORKER_RECOVERY,
	WORKER_DONOR,
	WORKER_REMOVER,
	WORKER_PURGE,
	WORKER_FOLLOWER,
	WORKER_PROBE,
	WORKER_WATCH,
	WORKER_LOST,
	WORKER_THROTTLE,
	WORKER_HISTORY,
	WORKER_NOTIFIER,
	WORKER_COUNT
};

struct worker_row {
	const char *name; /* after "systole-"; the kernel keeps seven characters of it */
	const char *meaning;
	const char *marker; /* the file in /run that names its process, for agents of all versions; NULL: its caller starts it */
	bool resident;
	bool beats;	   /* it calls worker_goes_on() every few seconds, or it hangs */
	bool urgent;	   /* it gets the highest priority */
	bool expendable;   /* without memory, the kernel kills it and its programs before the server */
	bool no_passwords; /* they are wiped from its memory */
	bool parameters;   /* it is replaced when they change */
};
extern const struct worker_row worker_rows[];

/* Returns the table for the manual. The caller frees. */
char *workers_manual(void);
