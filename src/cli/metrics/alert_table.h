/* alert_table.h - the alert rules. doc/examples/alerts.yml is generated from this table, and the notifications go by it too.
 * Each row has its condition twice: for Prometheus, and as a function of the same metrics. tests/cluster/alerts compares the two. Pure. */
#pragma once

#include <stdint.h>

#include "cli/metrics/metrics.h"
#include "core/facts/reason.h"

/* What a person takes for one trouble, although several rules may fire for it. Up to TROUBLE_MESSAGE, causes come before their effects. */
enum trouble_kind {
	TROUBLE_NONE = 0,
	TROUBLE_PACEMAKER,
	TROUBLE_WRITES,
	TROUBLE_SITE,
	TROUBLE_ALONE,
	TROUBLE_REPLICA,
	TROUBLE_SPARE,
	TROUBLE_MESSAGE, /* one for each message id */
	TROUBLE_LOST_WRITES,
	TROUBLE_DAMAGE,
	TROUBLE_DIFFERENCE,
	TROUBLE_DISK,
	TROUBLE_DISK_FULL, /* it has no rule, and goes by those that fire for its effects on that node */
	TROUBLE_THROTTLE,
	TROUBLE_ARCHIVE,
	TROUBLE_BACKUP,
	TROUBLE_CERTIFICATE,
	TROUBLE_KEPT_DATA,
	TROUBLE_COMPARISON,
	TROUBLE_CONFIGURATION,
	TROUBLE_KIND_COUNT
};

/* What a rule is tested on. */
struct alert_subject {
	const struct overview *overview;
	const struct database *database;
	const struct node_view *node; /* NULL for a rule about the whole database */
	uint64_t now_s;		      /* since 1970 */
};

struct alert_rule {
	const char *name, *comment;
	const char *expression; /* for Prometheus */
	const char *wait;	/* how long the condition must last, such as "5m"; NULL: the rule fires at once */
	bool critical;
	const char *summary; /* a template of Prometheus's, which ends with the command that helps */
	const char *runbook;
	enum trouble_kind trouble;

	/* Tells whether the expression is true now. NULL: no overview shows that, and the row says what tells of it instead. */
	bool (*holds)(const struct alert_rule *rule, const struct alert_subject *subject);
	bool of_node;
	bool of_any_message; /* it has the label `reason`, and links to that message */
	enum metric metric;  /* these three are arguments of `holds` */
	enum reason reason;
	const char *states;
};

/* The last row has no name. */
extern const struct alert_rule alert_rules[];

/* Calls `found` for each rule whose condition holds for the database, or for one of its nodes. */
void alerts_find(const struct overview *overview, const struct database *database, uint64_t now_s,
		 void (*found)(void *data, const struct alert_rule *rule, const struct alert_subject *subject), void *data);
/* Tells whether the subject is a node that reports a full disk. */
bool alert_is_of_full_disk(const struct alert_subject *subject);
uint64_t alert_wait_ms(const struct alert_rule *rule);
