/* adopt.h - what stands in the way of taking over a database that runs, and what its administrator should know before. Pure: it judges what
 * was seen of the servers and their machines. What was not seen is never taken for good. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"

struct adopt_machine {
	enum tri seen; /* UNKNOWN: it is another one, and there is no --ssh; NO: it has not answered, see error */
	char *error;
	bool has_address, has_arping, has_keepalived;
	bool serves;	    /* a server runs in the data directory of the resource */
	bool starts_closed; /* the old primary's options say read_only */
	char *manager;	    /* another program that promotes servers; NULL: none */
	char *schemas;	    /* in that data directory; NULL: none */
	/* Of a node: */
	char *problem; /* for which the agent would not start its server; NULL: none */
	struct server_version version;
	uint64_t server_id, free_bytes;
};

enum adopt_login {
	LOGIN_UNKNOWN = 0,
	LOGIN_DONE,
	LOGIN_NOBODY,  /* nothing listens there */
	LOGIN_SILENT,  /* the machine does not answer, or the server hangs */
	LOGIN_REFUSED, /* a server runs, and does not let the account look */
};

/* The old primary, a node, or another server that replicates with them. Texts are NULL where there is nothing to say. */
struct adopt_server {
	char *name;
	uint64_t port;
	bool is_node, online;
	bool not_adopted; /* Pacemaker runs no instance on this node yet */
	bool is_source;	  /* the old primary replicates from it */
	char *unfit;	  /* what the agent of this node says against a promotion */
	enum adopt_login login;
	char *error;
	struct server_version version;
	struct server_facts facts;
	bool log_bin, relays, has_gtids;
	uint64_t events, bytes;
	char *datadir, *pid_file;
	bool elsewhere; /* a node's server works in another directory than the resource's */
	char *manager, *binlog_filter;
	char *lacks;				  /* privileges of the account */
	char *client_variables, *other_variables; /* of a node: how they differ from the old primary's */
	/* Of the old primary: */
	char *unsafe_tables, *conversions; /* the first tables without transactions, and a line of SQL for each of them all */
	char *memory_tables, *local_accounts;
	char *invalid_views; /* at which a dump would fail */
	bool has_prepared;   /* an XA transaction, which a dump would lack */
	char *weak_password; /* why its policy would refuse one of Systole's */
	char *lost;	     /* tables that a copy would lose */
	char *passing;	     /* accounts that write although it is read-only */
	char *anonymous;     /* the host of an account without a name */
	char *busy;	     /* what a pause would hold up, or undo */
	char *taken;	     /* an account with the name of Systole's and another password */
	struct adopt_machine machine;
};

struct adoption {
	struct adopt_server *servers; /* the old primary comes first, also when it is on a node */
	size_t count;
	char *address;	       /* that is to move; NULL: the cluster has none */
	bool address_answers;  /* some machine has it */
	bool named_by_address; /* the old primary */
	bool options_differ;   /* a node's option files from the old primary's, and nobody has said what to do */
	bool options_unseen;   /* the old primary's could not be read */
	bool keeps_settings;   /* the administrator accepts variables that differ */
	bool manages_events;   /* the resource lets events follow the primary */
	bool preview;	       /* there is no cluster yet, so only the old primary is judged */
	char *old_resource;    /* of ocf:heartbeat:mysql */
};

enum adopt_stage {
	ADOPT_FOLLOW, /* the nodes are to follow the old primary */
	ADOPT_FINISH, /* one of them is to take over */
	ADOPT_LOST,   /* the same, and the old primary is gone */
	ADOPT_BACK,   /* the old primary is to take over again */
};

struct obstacle {
	const char *id;
	bool blocks; /* else it is worth knowing */
	char *text, *remedy;
	const char *statements; /* lines that follow the remedy, owned by the adoption; NULL: none */
};
struct obstacles {
	struct obstacle *items;
	size_t count, blocking;
};

struct obstacles adopt_obstacles(const struct adoption *adoption, enum adopt_stage stage);
void obstacles_clear(struct obstacles *obstacles);

/* A node that gets a copy. */
bool adopt_is_empty(const struct adopt_server *server);
/* A node's own server runs, and this command cannot stop it. */
bool adopt_is_beyond_reach(const struct adopt_server *server);
bool adopt_lacks_gtids(const struct adoption *adoption);
/* Takes the lines "key=value" that a machine has printed; false: they are not complete. */
bool adopt_machine_parse(const char *text, struct adopt_machine *machine);
void adoption_clear(struct adoption *adoption);
