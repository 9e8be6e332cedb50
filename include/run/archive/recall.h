/* recall.h - what an archiver remembers of a remote from round to round, so that it need not read all again. */
#pragma once

#include "core/archive/decide_archive.h"
#include "run/archive/archive.h"

/* Zeroed at first. */
struct recall {
	struct archive archive;
	struct tip tip;
	struct names names; /* in the newest history, when the archive was read */
	uint64_t rounds;    /* since then */
	bool settled;	    /* see struct look_facts */
};

/* Tells whether recall->archive will do for another round, for which it may list the newest history. If not, it clears the archive. */
bool recall_holds(struct recall *recall, bool primary, bool calm);
/* Notes that recall->archive has just been read. */
void recall_renew(struct recall *recall);
/* Makes recall->tip that of the newest history. It lists the last day, unless it has seen that no other archiver adds pieces. */
[[nodiscard]] int recall_tip(struct recall *recall, enum gtid_flavour flavour, struct error *err);
/* Records that the newest history, up to the tip, has all transactions up to this time. */
[[nodiscard]] int recall_mark_complete(struct recall *recall, uint64_t until_s, struct error *err);
void recall_clear(struct recall *recall);
