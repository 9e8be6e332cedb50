/* round.h - one round of an archiver. Only the archive says how far it has come, so the archiver may be killed at any moment. */
#pragma once

#include <stdint.h>

#include "core/archive/archiver_status.h"
#include "core/archive/decide_archive.h"
#include "run/archive/append.h"
#include "run/archive/recall.h"
#include "run/node/context.h"

struct archiver {
	struct context *ctx;
	struct archiver_status status;
	bool owns; /* the archive named this cluster in the last round */
	bool backup_due;
	bool calm; /* see struct look_facts */
	struct recall recall;
	struct read_cursor cursor;
	struct supply_wait supply;
	const struct gtid_set *demoted_at; /* in the last round of a demoted primary: its position at status.since_s */
};

/* Runs one round of archiving for the node's role, and records the outcome in archiver->status. */
void archiver_round(struct archiver *archiver);
