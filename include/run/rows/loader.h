/* loader.h - the recipient's side of a dump: root's sessions on the empty server. Some store the rows that one reader brings. Others finish
 * the tables that have their rows, so that the reader never waits for an index.
 * While a loader is open the server syncs no commit and no table's definition. Its data must count as incomplete until loader_sync()
 * has succeeded. */
#pragma once

#include <stddef.h>

#include "base/error.h"
#include "run/node/context.h"
#include "run/rows/row_target.h"
#include "run/rows/session_pool.h"

struct loader {
	struct context *root;	  /* its session answers the reader's questions */
	struct row_target target; /* for the reader's thread */
	struct session_pool *storing, *finishing;
	size_t width;		  /* the number of sessions in each pool */
	struct words session_ids; /* of both pools */
	enum row_order last_order;
	struct words sync_settings; /* the values that the server had, while they are changed */
};

/* Opens all sessions, also that of `root`, which is a context of its own. Root may not be able to log in once the donor's accounts are loaded. */
[[nodiscard]] int loader_open(struct loader *loader, struct context *root, struct error *err);

typedef int loader_work(void *data, const struct row_target *target, struct error *err);
/* Waits until all statements so far have run, and then queues work for another thread. `data` must outlive the loader. */
[[nodiscard]] int loader_finish_later(struct loader *loader, loader_work *work, void *data, struct error *err);
/* Waits until all statements and all that work are done. */
[[nodiscard]] int loader_wait(struct loader *loader, struct error *err);
/* Lets the server sync again, and write out its log. The caller syncs the file system. */
[[nodiscard]] int loader_sync(struct loader *loader, struct error *err);
/* Ends what is still running, and closes all sessions but that of `root`. */
void loader_clear(struct loader *loader);
