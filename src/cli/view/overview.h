/* overview.h - each database of the cluster, as Pacemaker's CIB has it and as its nodes say. Pure: texts are handed in. */
#ifndef SYSTOLE_CLI_VIEW_OVERVIEW_H
#define SYSTOLE_CLI_VIEW_OVERVIEW_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/reason.h"
#include "core/facts/record.h"

enum fencing {
	FENCING_MISSING = 0, /* Pacemaker would wait for it, and no device is known */
	FENCING_FAILED,
	FENCING_WORKS,
	FENCING_OFF,
};

struct node_view {
	char *name;
	bool online; /* Pacemaker works there */
	bool standby, maintenance;
	bool unclean;			  /* it is lost, and Pacemaker waits until it is fenced */
	char *unclean_for;		  /* for how long, "12 s"; NULL: it is not, or that is not known */
	bool stopped;			  /* by Pacemaker's last action there, no instance runs */
	enum fencing fencing;		  /* of this node */
	char *device;			  /* that is to do it */
	const char *why_not_allowed;	  /* why Pacemaker would not promote it, whatever its agent says; NULL: it would */
	enum tri receives;		  /* see replica_counts(); UNKNOWN: a released agent, or no monitor has run yet */
	char *failure;			  /* of its last start; NULL: that has succeeded */
	bool non_voting;		  /* by its node attribute, of which its agent may not have heard yet */
	bool not_adopted;		  /* `systole adopt` has yet to let an instance run there */
	bool delayed;			  /* on purpose, by its node attribute */
	char *state;			  /* the attribute db-state; NULL: it runs no instance, or not yet */
	char *throttled;		  /* db-slowed */
	char *trouble;			  /* what is wrong with it now; NULL: nothing, or it does not say */
	char *unfit;			  /* why it is not to be promoted; NULL: it may be */
	enum reason trouble_id, unfit_id; /* of those two */
	char *note;			  /* what is worth knowing, and no trouble; NULL: nothing */
	char *saved_at;			  /* when it has set something aside that is still there; NULL: never, or it does not say */
	char *result;			  /* of its actions the newest that was not good: it may be over */
	int64_t result_at, since;	  /* seconds since 1970; since: its last start, promotion or demotion; 0: not known */
	uint64_t certified_until;	  /* the same, of its server's TLS certificate */
	enum tri archiver_ok;		  /* NO: its archiver fails; UNKNOWN: it has none */
	uint64_t backup_at;		  /* the newest in the archive, as it has seen that; 0: none */
	char *version;			  /* of Systole on the node; NULL: unknown */
	struct peer_facts published;
};

struct database {
	char *name, *clone;	       /* the resource, and the clone around it */
	char *pinned_to;	       /* a move that was not cleared ties the role to this node; NULL: none */
	char *restarting_node;	       /* `systole restart` keeps the server of this node down; NULL: of none */
	bool adopting;		       /* `systole adopt` keeps all nodes from being promoted */
	struct gtid_set *old_position; /* of the old primary then; NULL: not asked, or no answer */
	bool managed;
	bool notifies;		    /* the clone has notifications, in which elections run */
	uint64_t instances;	    /* that there should be */
	char **parameters;	    /* as an action's environment has them */
	enum durability durability; /* by those; 0: they are not valid */
	struct record record;
	struct node_view *nodes;
	size_t count;
};

struct overview {
	xmlDoc *document; /* the CIB, parsed */
	char *cib;	  /* the text of the CIB; NULL unless a running Pacemaker gave it */
	char *cluster;	  /* tells it from others */
	bool quorum;
	uint64_t members, size; /* nodes that are in the cluster now, and all */
	struct database *databases;
	size_t count;
};

/* With the resource's name behind it: the id of that constraint, and how those of the parameters for single nodes begin. */
#define RESTART_ID "systole-restart-"

/* cib: what `cibadmin --query` prints. */
int overview_read(const char *cib, struct overview *ret, struct error *err);
/* Evaluates an XPath expression on the CIB, and returns the result as text. Returns NULL if the result is empty, or the overview has no CIB.
 * Arguments are not quoted, so a name from outside must be checked first. The caller frees. */
char *overview_find(const struct overview *overview, const char *xpath_format, ...) __attribute__((format(printf, 2, 3)));
void overview_clear(struct overview *overview);
struct node_view *database_node(const struct database *database, const char *name);

#endif
