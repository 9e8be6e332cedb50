/* copy.h - the parts of filling a node from a peer; provision() in provision.c puts them together. All of it runs in detached processes. */
#ifndef SYSTOLE_RUN_COPY_H
#define SYSTOLE_RUN_COPY_H

#include "run/action/run.h"
#include "run/server/server.h"

/* A copy may take as long as it takes: it ends when the donor or the server does. Its certificates are valid for a week. */
#define COPY_DEADLINE_MS (6ull * 86400 * 1000)

/* What the monitor shows. bytes: of the copy when it is complete, and counted while it comes in; 0: it is not counted. */
void copy_progress(const struct context *ctx, uint64_t bytes, const char *fmt, ...) __attribute__((format(printf, 3, 4)));

/* aside.c: nothing is given away before there is something better. */
/* What only this node has. */
struct errant {
	char *missing;		     /* "": nothing; owned */
	bool received;		     /* some of it may never have been applied: after a restart, or by a leaf with a delay */
	const struct gtid_set *held; /* by the primary */
};
/* When all of that are statements that change no data (OPTIMIZE, FLUSH, what a server writes by itself), the server forgets their numbers, and
 * keeps its data. *ret_done: false when it needs a copy. */
int errant_forget(struct context *ctx, const struct facts *facts, const struct errant *errant, bool *ret_done, struct error *err);
/* A time that no path "beforeTIME" has yet. */
void stamp_unused(const char *before, char ret[static 17]);
/* DIRECTORY/TIME in the data directory. TIME is root's: the server cannot get at what is in it. */
int aside_make(int datadir, const char *directory, const char *stamp, int *ret_fd, struct error *err);
/* All of the data is in the data directory, and can be replaced there: a redo log elsewhere would be applied to the files of the copy. */
int data_is_together(struct context *ctx, struct error *err);
/* Whatever it takes: for a server whose data is of no more use. */
int server_down(struct context *ctx, struct error *err);
/* Destructive: the binary logs with it are copied into the state directory, the server goes down, whatever it takes, and its data aside. For
 * when nothing else is in the way of a copy: tries that fail before that are many, and would fill the disk with logs. */
int data_give_up(struct context *ctx, const struct errant *errant, struct error *err);
/* Destructive: the data directory's contents go into DIRECTORY/TIME inside it (the same file system, so nothing is copied), and it is
 * empty then. directory: OWN_REPLACED, which is removed once the copy has proved itself, unless it is to be kept; OWN_UNFINISHED, which
 * is removed at once; or OWN_DAMAGED, which is never removed by us, for it may be all that is left of something. Nothing is removed; the server must be down, which the lock proves. */
int datadir_set_aside(struct context *ctx, const char *directory, struct error *err);
/* Where an interrupted call was moving it; OWN_DAMAGED when there was none. */
const char *aside_begun(const struct context *ctx);

/* What .systole-filling says of the data directory that it stands in. */
#define FILLING_LEAVING "leaving " /* and where to, see datadir_set_aside(); the data is being moved there */
#define FILLING_HALF "half\n"	   /* statements are being loaded into it */
#define FILLING_WHOLE "whole\n"	   /* a complete copy stands beside, and is to be put in place */
#define FILLING_CLONED "cloned\n"  /* CLONE was begun; what it has made does not count before clone_judge() */
#define FILLING_PLACED "placed\n"  /* it is in place, and the server does not know yet where it was taken */
bool filling_says(const struct context *ctx, const char *what);
/* Destructive: what was loaded in part, into an empty server, is removed. */
int half_give_up(struct context *ctx, struct error *err);

/* Destructive: the same with a copy that is in place, and counts as one that has failed. why NULL: the server calls it damaged. */
int copy_reject(struct context *ctx, const struct facts *facts, const char *why, struct error *err);
/* What CLONE has made is the node's data from now on, or is rejected. */
int clone_judge(struct context *ctx, const struct facts *facts, struct error *err);

/* whole.c: what a way of copying would lose. */
enum copy_way {
	COPY_CLONE,
	COPY_FILES,
	COPY_STATEMENTS,
	COPY_BESIDE, /* for a backup: a second data directory on a node that has one */
};
/* -1: the donor shows tables that would not arrive whole, by name, or cannot be asked. Nothing is changed. */
int copy_check(struct context *ctx, const struct peer_facts *donor, enum copy_way way, struct error *err);
/* *ret_lost: the sentence that names the tables which CLONE has left empty here, NULL for none. The caller frees. */
int clone_check(const struct context *ctx, char **ret_lost, struct error *err);

/* dump.c: as statements; works wherever the client programs are. */
int dump_possible(const struct context *ctx, struct error *err); /* -1: not with this server, or a program is missing */
bool dump_has_history(void); /* the installed program can dump the history of system-versioned tables */
int dump_from(struct context *ctx, const struct peer_facts *donor, struct error *err);
/* An option file for a client program: the text `first`, then an account. The caller wipes and frees. */
char *option_file(const char *first, const char *user, const char *password);
/* For 'first'. From 11.4 on MariaDB's programs look at the certificate, and then take no server without TLS, not even by its socket. */
#define ANY_SERVER "[client]\nloose-ssl-verify-server-cert=0\n"

/* initialise.c: for what is made beside the data directory's contents. */
/* An empty OWN_UNFINISHED for the server's user. Destructive: one that is there is removed. */
int unfinished_make(const struct context *ctx, uid_t uid, gid_t gid, struct error *err);
/* Binary logs of older data, outside of the data directory, are no part of the new. They stay. */
int old_binlogs_unlist(struct context *ctx, struct error *err);

/* files.c: the files themselves, as the donor's backup program reads them. */
#define COPY_INFO "mariadb_backup_binlog_info" /* in the copy: where it was taken, in the last column */
bool files_possible(struct context *ctx); /* the programs are there */
int files_from(struct context *ctx, const struct peer_facts *donor, uint64_t bytes, const struct errant *errant, struct error *err);
uint64_t copy_counted(const struct context *ctx); /* bytes that have come in so far */
/* Where the copy is made: beside the data, in the same file system. Empty once the copy is in place; else what an attempt has left. */
int copy_dir_remove(const struct context *ctx, struct error *err);

/* What both sides of a copy of files have to agree upon. Texts are owned. */
struct copy_programs {
	enum gtid_flavour flavour; /* whose files it knows */
	const char *backup, *extract;
};
/* NULL, with the reason: one of them is missing. */
const struct copy_programs *copy_programs_find(enum gtid_flavour flavour, struct error *err);
char **argv_append(char **argv, const char *option); /* server.c: grows it by a copy */
/* donate.c: the files of this node, as its backup program streams them to the writer. notes: a directory which is made, and in which that program
 * says where the copy was taken; NULL: not asked for. */
int files_read(struct context *ctx, const char *notes, const struct proc_helper *writer, struct error *err);
/* backup.c: the same, and where the copy was taken; NULL, with the reason, when there is none. name: of the notes, in the run directory. */
struct gtid_set *files_read_noted(struct context *ctx, const char *name, const struct proc_helper *writer, struct error *err);
/* files.c: the same of another node, whose agent reads them. They come in by a port that is free here, for this node's server runs on. */
struct gtid_set *files_fetch(struct context *ctx, const struct peer_facts *donor, const struct proc_helper *writer, struct error *err);
/* What has come into this directory becomes that of a server. programs NULL: it is one already. Returns where the copy was taken, or NULL. */
struct gtid_set *files_finish(const struct context *ctx, const char *dir, const struct copy_programs *programs, uid_t uid, gid_t gid,
			      struct error *err);
#ifndef CHANNEL_PROGRAM /* a test has one that is not installed */
#define CHANNEL_PROGRAM SYSTOLE_MODULEDIR "/channel"
#endif
/* Certificate and key of this copy, as a secret for the channel, and its fingerprint. The caller frees. */
int channel_identity(char **ret_identity, char **ret_fingerprint, struct error *err);
/* Private attributes of both sides: a list of fields. */
char *copy_attr_name(const struct context *ctx, const char *side);
#define COPY_SIDE_RECIPIENT "copy"
#define COPY_SIDE_DONOR "donor"
#define COPY_SIDE_WISH "fill" /* transient: an operator's */
void wish_forget(struct context *ctx, const struct facts *facts);
/* The words of a sentence, for the value of a field. The caller frees. */
char *copy_field(const char *sentence);

#endif
