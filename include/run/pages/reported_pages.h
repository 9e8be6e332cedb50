/* reported_pages.h - finds the pages that the server's error log calls damaged, and checks them in the files. */
#pragma once

#include "run/node/context.h"

/* Searches what the log has gained since the last call. Returns whether reports wait for a check. A log that has not grown is not opened. */
bool reported_pages_collect(const struct context *ctx);
/* Checks the reported pages in all files of this data, notes the first damaged one, and forgets the reports. */
void reported_pages_check(struct context *ctx, uint64_t data);
/* The same while the server may be in its crash recovery. The reports stay, for a page that only a running server can tell from an
 * interrupted write. */
void reported_pages_check_at_launch(struct context *ctx, uint64_t data);
/* Reads the page again that is noted as damaged, and returns whether it still is. Otherwise the note is removed: the server has written
 * the page anew or freed it, or its file is gone. A table that cannot be read stays damaged here. */
bool damage_recheck(const struct context *ctx);
/* The same, but it also reads such a table again, which may take long. */
bool damage_watch(struct context *ctx);
