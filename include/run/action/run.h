/* run.h - observe, decide, apply, until it is done. */
#ifndef SYSTOLE_RUN_RUN_H
#define SYSTOLE_RUN_RUN_H

#include "core/action/decide.h"
#include "run/node/context.h"

/* Looks at what is asked for (bits of enum look; the server's process always). What was not answered stays UNKNOWN. */
void observe(struct context *ctx, unsigned int look, struct facts *ret);
/* The same, but what facts->server says stands, as long as the process lives. */
void observe_others(struct context *ctx, unsigned int look, struct facts *facts);
/* The part of it that the server answers; its process lives. */
/* It has not answered for ten minutes, and has nothing to show for them. */
bool server_is_idle(const struct context *ctx);
void server_observe(struct context *ctx, unsigned int look, struct facts *facts);

/* The last session of the server's time as the primary that was demoted this long ago at least; 0: none, or they were cut. */
uint64_t sessions_left(const struct context *ctx, uint64_t ago_ms);
/* Whether a session, a row of STATEMENT_SESSIONS, is one to be cut: any as long as writes are open, then the busy ones of before. And those
 * up to `left`, of an earlier time as the primary, after which no monitor has run. */
bool session_is_due(const struct context *ctx, const struct sql_rows *rows, size_t row, uint64_t left);
/* What the server has executed by now; NULL: it does not say. The caller frees. */
struct gtid_set *executed_now(struct context *ctx, struct error *err);
/* Takes out of server->executed what a failed applier has left there and has not committed, and makes that its error. */
void uncommitted_observe(struct context *ctx, struct server_facts *server);
/* Of the server that the context is connected to, which need not be this node's. The caller clears. */
enum sql_outcome follower_observe(struct context *ctx, struct server_facts *ret);

/* One idempotent step; its success is what the next look shows. -1: it could not be tried, with the reason. */
int apply(struct context *ctx, const struct facts *facts, const struct verdict *verdict, struct error *err);

/* Clients wait for this action, or an administrator: now and then the log says for what. */
void wait_tell(struct context *ctx, const char *reason);

/* The loop. look: what every round of it observes. ret_facts may be NULL; else the last facts, the caller clears. */
struct verdict run_loop(struct context *ctx, decide_function *decide, unsigned int look, struct facts *ret_facts);

/* attributes and score */
void publish_joined(struct context *ctx, uint64_t epoch);
void publish_report(struct context *ctx, const struct facts *facts, const char *candidate, struct error *err);
void publish_left(struct context *ctx);	     /* its report stands, but nobody need wait for it to fetch or attach */
void publish_no_report(struct context *ctx); /* nobody waits for this node in this round any more */
int publish_state(struct context *ctx, const struct facts *facts, struct error *err);
int publish_synced(struct context *ctx, struct error *err);
enum tri published_state(const struct context *ctx, const struct facts *facts);
void published_forget(const struct context *ctx); /* nothing of it counts as published any more */
void publish_score(struct context *ctx, const struct facts *facts);
void score_mend(struct context *ctx);	    /* where the CIB has lost it; one question to the cluster, so not in a quiet monitor */
/* It was not promoted: others have their turn, until it follows one. */
void unpromoted_note(const struct context *ctx, struct facts *facts);
void publish_no_score(struct context *ctx); /* until the next start or monitor finds that it deserves one */
void publish_stopped(struct context *ctx);  /* at stop: the score goes */
void peers_observe(struct context *ctx, struct facts *facts);
/* The verdict of a recurring monitor as Pacemaker is to have it: each thing is told once. */
struct verdict tell(struct context *ctx, enum role role, struct verdict verdict);
/* Pacemaker does not know what is here: of what it was told it may have forgotten everything. */
void tell_anew(struct context *ctx);
struct attr_values;
/* Node attributes that are set for good: systole-RESOURCE-WHAT. An election goes by what was remembered of them. */
#define PERMANENT_MAX 4096 /* bytes of what is remembered */
char *permanent_name(const struct context *ctx, const char *what);
bool permanent_due(const struct context *ctx); /* it is no election: there is time to ask */
int permanent_read(struct context *ctx, const char *name, struct attr_values *ret);
void permanent_keep(const struct context *ctx, const char *file, const char *text);
void preference_observe(struct context *ctx, bool ask, struct facts *facts);
enum tri managed_now(struct context *ctx); /* asks the cluster once an action */
void instances_observe(struct context *ctx, bool ask, const struct facts *facts); /* sets config.instance.clone_max; ask: the cluster, too */
void sources_observe(struct context *ctx, bool peers,
		     struct facts *facts);			       /* before the peers: says in ctx whether it is known who votes */
void publish_property(struct context *ctx, const struct facts *facts); /* the record, in the CIB */
int property_set(const struct context *ctx, const struct record *record, struct error *err);
int property_keep(struct context *ctx, struct error *err);	       /* and from there, when this node has none */
void publish_word(struct context *ctx, const char *word);	       /* "": none */
void publish_word_now(struct context *ctx, const char *word);	       /* also in an election, which that holds up by a moment */
void publish_reads(struct context *ctx, enum tri reads);	       /* UNKNOWN: no attribute */
void publish_slowed(struct context *ctx, const char *sentence);	       /* "": commits are not slowed */
/* What this server answers: position, purged, uuid, and how many commits wait. */
int peer_ask(struct context *ctx, struct sql *sql, unsigned int look, struct peer_facts *peer, struct error *err);
void clean_observe(struct context *ctx, struct facts *facts);
void primary_observe(struct context *ctx, unsigned int look, struct facts *facts);

/* How far the applier is, from look to look; and with LOOK_LOCK what it waits for. */
void drain_observe(struct context *ctx, unsigned int look, struct server_facts *server);
uint64_t drain_took(const struct drain *drain); /* ms in which this action has seen something that was yet to be applied */
/* First the sessions that have something under way, then all: which of them holds the lock not every server says. */
int holders_cut(struct context *ctx, const char *reason, struct error *err);

/* In a database that has none of the accounts: opens it for the agent, creates them and the table of marks, and closes it. */
int bootstrap(struct context *ctx, const struct facts *facts, struct error *err);

/* Points the servers of the parameter to this primary, in the background. well: the primary itself is. Returns what is wrong with the first
 * of them, or NULL. */
char *followers_tend(struct context *ctx, uint64_t epoch, bool well);

/* On a primary: whether commits are acknowledged. */
void stall_observe(struct context *ctx, struct facts *facts);
/* Has a process try a small write to the disks of the server; one that hangs is not followed by another. anew: the last answer is forgotten. */
void disk_ask(struct context *ctx, bool anew);
void disk_observe(const struct context *ctx, struct disk_facts *ret);
void disk_look(const struct context *ctx, struct facts *facts); /* the same, in place of what facts has */
/* Of a replica, once in each monitor. */
bool disk_is_due(const struct context *ctx, const struct facts *facts);
void disk_suspect(struct context *ctx, struct facts *facts, bool held_up); /* has it tried when there is reason to */
/* Asks now, and waits for a moment, after a failure that a disk may have caused. NULL: it is well, or not known. The caller frees. */
char *disk_trouble(struct context *ctx);
/* Before a start, which would try in vain until its timeout: the disk gives errors. STEP_NONE: it does not. */
struct verdict disk_refusal(struct context *ctx);
/* On a primary. rows: of STATEMENT_WATCH; a server that does not answer that in time, or has no room for the answer, is looked at as well. */
void grey_observe(struct context *ctx, enum sql_outcome outcome, const struct sql_rows *rows, struct facts *facts);
void appliers_observe(struct context *ctx, struct facts *facts);    /* the same for a replica that has something to apply */
bool appliers_hang(const struct context *ctx, struct facts *facts); /* of one that answers all but how far its replication is */
/* Ends the sessions that have, or may have, the lock for which all writes wait. */
int lockers_cut(struct context *ctx, const struct facts *facts, const char *reason, struct error *err);
/* Before a server is killed that hangs. Takes a moment, and never longer than two seconds. */
void scene_keep(struct context *ctx, const char *reason);
char *engine_without_statements(const char *status); /* of what InnoDB says of itself; the caller frees */
/* Rows of a list of sessions: id, user, host, busy, seconds. */
bool session_may_hold(const struct context *ctx, const struct sql_rows *rows, size_t row);
void session_cut(struct context *ctx, const struct sql_rows *rows, size_t row);

/* A replica finds a connection also while clients whose commits wait for it have taken all. */
void connections_tend(struct context *ctx, const struct facts *facts);

/* After a monitor: what is wrong, why this node is not to be promoted, and what it has set aside, for `systole` to show anywhere. */
void explain(struct context *ctx, const struct facts *facts, const struct verdict *verdict);
/* What another node says is wrong there: "node2: SENTENCE"; NULL: nothing. The caller frees. */
char *explain_others(struct context *ctx);
void explain_no_more(struct context *ctx);

/* Before a start, and after a stop. */
void first_foresee(struct context *ctx);
void first_forget(struct context *ctx);
/* -1: an address for clients does not go with the primary. */
int colocation_check(const struct context *ctx, struct error *err);

/* Before a demotion, and when this node is promoted again. */
void clients_hold(struct context *ctx);
void clients_let_in(struct context *ctx);

/* Has the appliers of a replica that is behind commit in larger groups, and those of any other server as configured. */
void gather_tend(struct context *ctx, const struct facts *facts);
/* Slows a primary's commits, or lets them go again, so that its replicas keep up. */
void pace_tend(struct context *ctx, const struct facts *facts);
/* Before a switchover: slows them until that node has next to nothing left to apply, or comes no nearer. */
void pace_hand_over(struct context *ctx, const char *successor);
/* As fast as configured: this server has no replicas to wait for any more. */
void pace_end(struct context *ctx);

/* Where a server does not let commits wait for long while their rows are wanted, writes wait before they begin. */
struct gate {
	struct sql *post; /* the session that keeps the lock from being granted; the one that asks for it is the context's */
	uint64_t waits_cut, shut_ms;
	unsigned int failures;
};
/* Keeps it shut for delay_us, less than a second, if that is needed now. Returns after how many milliseconds it is to be called again. */
uint64_t gate_work(struct context *ctx, struct gate *gate, uint64_t delay_us);
void gate_leave(struct context *ctx, struct gate *gate);

/* The detached worker: brings the server back and fills it, then ends. Its data is the context. */
int worker_run(struct context *ctx);

/* The actions: OCF codes. The table is in actions.c. */
struct verdict action_failed(const struct error *err);
struct verdict action_notify(struct context *ctx);
struct verdict action_monitor(struct context *ctx);
void sessions_tell(const struct context *ctx); /* in the log, how many this action has cut */
int action_run(const char *name, char *const *env);
void action_usage(void);

#endif
