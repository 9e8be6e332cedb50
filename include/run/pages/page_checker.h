/* page_checker.h - the worker systole-pages, which checks this node's pages: those that the server reports, all of them when a command
 * asks, and all of them once a day in the background. It only notes what it finds. The monitor acts on that. */
#pragma once

#include "run/node/context.h"

/* Starts the worker if it has something to do, and keeps the attribute up to date. For a recurring monitor. */
void page_checker_tend(struct context *ctx, const struct facts *facts);
/* Has the pages checked that the last server has reported, because one that crashes at a page may never live to see a monitor. The launch
 * does not wait for that. */
void page_checker_at_launch(struct context *ctx);
void page_checker_end(const struct context *ctx);
