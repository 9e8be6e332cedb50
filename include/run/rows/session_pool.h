/* session_pool.h - a few sessions on one server, each with a thread that takes tasks from a common queue. One other thread adds the tasks.
 * After the first failure no further task begins. */
#pragma once

#include <stddef.h>

#include "base/error.h"
#include "io/sql.h"

#define SESSION_POOL_MAX 4

struct session_pool;

struct session_task {
	int (*run)(void *data, struct sql *session, struct error *err);
	void (*free)(void *data); /* is called for each task, also for one that never runs */
	void *data;
};

struct session_pool *session_pool_new(void);
/* Starts a thread for a session, which the pool owns from now on, also on failure. A pool takes SESSION_POOL_MAX of them. */
[[nodiscard]] int session_pool_grow(struct session_pool *pool, struct sql *session, struct error *err);
void session_pool_add(struct session_pool *pool, struct session_task task);
/* Waits until at most so many tasks are queued or running. Fails as soon as any task has failed, with its error. */
[[nodiscard]] int session_pool_wait(struct session_pool *pool, size_t most, struct error *err);
/* Drops the tasks that have not begun, waits for the others, and closes the sessions. `pool` may be NULL. */
void session_pool_free(struct session_pool *pool);
