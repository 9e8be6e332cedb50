/* decide_watch.h - judges whether clients should be sent to a server while no monitor runs. It knows only what that server says of itself,
 * so it can take away what the last monitor has allowed, and allows nothing that this monitor has refused. Pure. */
#pragma once

#include <stdint.h>

#include "core/config/config.h"
#include "core/facts/facts.h"

#define WATCH_FAULT_MAX 160

struct watch_result {
	enum role role;		     /* of the node at that time */
	enum tri writes, reads;	     /* UNKNOWN in both: the server has not said enough */
	char fault[WATCH_FAULT_MAX]; /* why one of them was taken away; "": nothing is wrong */
	bool followed;		     /* a primary whose commits wait for replicas has enough of them connected */
	/* For the next look: */
	uint64_t well_ms;  /* when a primary last had its replicas, or a replica last kept up; monotonic */
	uint64_t executed; /* how many transactions the server had executed */
};

/* Judges one look at the server. `before` is the last look's result. At the first look it has only well_ms, from the last monitor. */
struct watch_result decide_watch(const struct config *config, const struct facts *facts, const struct watch_result *before,
				 uint64_t now_ms);

/* Returns a result as a line of fields, and a line with the fault. The caller frees. */
char *watch_result_format(const struct watch_result *result);
/* Parses such a text, which may be NULL. What is missing or malformed is UNKNOWN. */
struct watch_result watch_result_parse(const char *text);
