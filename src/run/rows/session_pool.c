#include "run/rows/session_pool.h"

#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "base/str.h"

struct queued_task {
	struct session_task task;
	struct queued_task *next;
};

struct member {
	struct session_pool *pool;
	struct sql *session;
	pthread_t thread;
};

struct session_pool {
	struct member members[SESSION_POOL_MAX];
	size_t member_count;
	pthread_mutex_t lock; /* of all that follows */
	pthread_cond_t has_work, has_done_work;
	struct queued_task *first, *last;
	size_t pending; /* tasks that are queued or running */
	bool is_closing, has_failed;
	struct error failure;
};

struct session_pool *session_pool_new(void)
{
	struct session_pool *pool = mem_alloc(sizeof(*pool));
	pthread_mutex_init(&pool->lock, nullptr);
	pthread_cond_init(&pool->has_work, nullptr);
	pthread_cond_init(&pool->has_done_work, nullptr);
	return pool;
}

/* Takes the first task out of the queue, and runs it unless the pool has failed or is closing. The caller has the lock. */
static void task_take(struct session_pool *pool, struct sql *session)
{
	struct queued_task *queued = pool->first;
	struct error err;
	bool is_wanted = !pool->has_failed && !pool->is_closing;
	pool->first = queued->next;
	pthread_mutex_unlock(&pool->lock);
	int rc = is_wanted ? queued->task.run(queued->task.data, session, &err) : 0;
	queued->task.free(queued->task.data);
	free(queued);
	pthread_mutex_lock(&pool->lock);
	if (rc && !pool->has_failed) {
		pool->has_failed = true;
		pool->failure = err;
	}
	pool->pending--;
	pthread_cond_signal(&pool->has_done_work);
}

static void *member_run(void *data)
{
	struct member *member = data;
	struct session_pool *pool = member->pool;
	sigset_t signals;
	sigfillset(&signals);
	pthread_sigmask(SIG_BLOCK, &signals, nullptr); /* they are for the main thread */
	pthread_mutex_lock(&pool->lock);
	while (pool->first || !pool->is_closing) {
		if (pool->first)
			task_take(pool, member->session);
		else
			pthread_cond_wait(&pool->has_work, &pool->lock);
	}
	pthread_mutex_unlock(&pool->lock);
	return nullptr;
}

int session_pool_grow(struct session_pool *pool, struct sql *session, struct error *err)
{
	struct member *member = &pool->members[pool->member_count];
	*member = (struct member){.pool = pool, .session = session};
	int failure = pthread_create(&member->thread, nullptr, member_run, member);
	if (failure) {
		sql_close(session);
		return error_set(err, OCF_ERR_GENERIC, "cannot start a thread: %s", strerror(failure));
	}
	pool->member_count++;
	return 0;
}

void session_pool_add(struct session_pool *pool, struct session_task task)
{
	struct queued_task *queued = mem_alloc(sizeof(*queued));
	queued->task = task;
	pthread_mutex_lock(&pool->lock);
	if (pool->first)
		pool->last->next = queued;
	else
		pool->first = queued;
	pool->last = queued;
	pool->pending++;
	pthread_cond_signal(&pool->has_work);
	pthread_mutex_unlock(&pool->lock);
}

int session_pool_wait(struct session_pool *pool, size_t most, struct error *err)
{
	pthread_mutex_lock(&pool->lock);
	while (pool->pending > most && !pool->has_failed)
		pthread_cond_wait(&pool->has_done_work, &pool->lock);
	bool has_failed = pool->has_failed;
	if (has_failed)
		*err = pool->failure;
	pthread_mutex_unlock(&pool->lock);
	return has_failed ? -1 : 0;
}

void session_pool_free(struct session_pool *pool)
{
	if (!pool)
		return;
	pthread_mutex_lock(&pool->lock);
	pool->is_closing = true;
	pthread_cond_broadcast(&pool->has_work);
	pthread_mutex_unlock(&pool->lock);
	for (size_t i = 0; i < pool->member_count; i++) {
		pthread_join(pool->members[i].thread, nullptr);
		sql_close(pool->members[i].session);
	}
	pthread_cond_destroy(&pool->has_work);
	pthread_cond_destroy(&pool->has_done_work);
	pthread_mutex_destroy(&pool->lock);
	free(pool);
}
