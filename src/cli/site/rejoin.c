/* rejoin.c - `systole site --rejoin`: makes a site that has returned the standby of the one that has taken over. The resource agent saves each
 * node's errant transactions before it replaces that node's data. */
#include "cli/job/pacemaker.h"
#include "cli/query/other_site.h"
#include "cli/site/site.h"
#include "cli/site/ticket.h"
#include "cli/view/judge.h"
#include "cli/view/refusals.h"
#include "cli/view/site.h"
#include "core/replica/decide_site.h"
#include "io/clock.h"

#define COMPARED_MS 120000 /* a node asks the other site only when its own has had no primary for a while */
#define MARKERS_MS 40000   /* one that replicates compares its history twice a minute */

/* Refuses unless the other site answers, and has been promoted later. A primary here yields only to a later term. */
static int later_require(struct job *job)
{
	struct database *database = job->database;
	const struct site_view *site = &database->site;
	if (database_primary(database))
		other_site_gather(database);
	if (!site->position)
		return job_fail(job, "the other site, %s, cannot be asked: %s", site->address, site->error);
	if (site->granted ? site_term_is_later(site->epoch, database_record(database)->epoch) : other_site_is_later(database))
		return 0;
	return job_fail(
	    job, "the other site has not taken over: its epoch is %llu, and this site's is %llu. Run this at the site that has returned",
	    (unsigned long long)site->epoch, (unsigned long long)database_record(database)->epoch);
}

static void errant_print(const struct job *job)
{
	const struct database *database = job->database;
	_cleanup_gtid_ struct gtid_set *all = gtid_set_parse(gtid_set_flavour(database->site.position), "");
	bool diverged = false;
	for (size_t i = 0; i < database->count; i++) {
		(void)gtid_set_add(all, database->nodes[i].published.position);
		diverged = diverged || database->nodes[i].trouble_id == REASON_ERRANT_TRANSACTIONS;
	}
	_cleanup_free_ char *errant = gtid_set_missing(all, database->site.position), *split = split_text(all, database->site.position);
	bool may_take_back =
	    database_record(database)->epoch && !database->site.booth && site_can_elect_own_history(database, database->site.position);
	if (str_empty(errant) && diverged)
		job_say("This site has other data than the other site, under the same GTIDs.");
	else if (str_empty(errant))
		job_say("The servers that answer here have nothing that the other site lacks.");
	else
		job_say("%s This site's are errant transactions, and leave the database: %s. Clients may have been told that they are "
			"committed.%s",
			split, errant, may_take_back ? " If they are to stay, run this instead:\n    systole site --take-back --ssh" : "");
	job_say(
	    "A node with errant transactions first saves them, as binary logs in /var/lib/systole/%s/set-aside-TIME. It then gets a new "
	    "copy of the data.",
	    database->name);
}

static char *why_not_compared(const struct job *job, const struct node_view *node)
{
	return node_needs_data(node) ? nullptr : why_not_following(job, node);
}

static int node_rejoin(const struct job_step *step)
{
	struct job *job = step->job;
	if (job_wait(job, step->node, why_not_compared, COMPARED_MS))
		return -1;
	for (struct wait wait = {.limit_ms = clock_left_ms(*(const uint64_t *)step->data)};
	     wait.limit_ms && !node_needs_data(database_node(job->database, step->node)) && wait_more(&wait);)
		if (job_wait(job, step->node, why_not_compared, COMPARED_MS))
			return -1;
	const struct node_view *node = database_node(job->database, step->node);
	if (!node_needs_data(node))
		return 0;
	if (node->trouble_id == REASON_FOREIGN_DATA)
		return job_fail(job, "%s: %s", node->name, node->trouble);
	if (node_attribute_put(job, step->node, "fill", "yes", LIFETIME_REBOOT) == 0 &&
	    job_wait(job, step->node, why_not_following, COMPARED_MS) == 0)
		return 0;
	/* Or a later monitor would rebuild the node unasked. */
	struct error cause = job->err;
	(void)node_attribute_put(job, step->node, "fill", nullptr, LIFETIME_REBOOT);
	job->err = cause;
	return -1;
}

int site_rejoin(struct job *job)
{
	if (job_begin(job, JOB_LOCKS | JOB_ASKS | JOB_NEEDS_MANAGED) || ticket_require(job) || later_require(job))
		return -1;
	if (job->database->instances == 1)
		return job_fail(job, SINGLE_NO_STANDBY ". " SITE_RENEW);
	errant_print(job);
	uint64_t compared_ms = 0; /* where one node has diverged, the others may not know yet that they have */
	job_leaves(job, "Each node has its data, or has saved its errant transactions. " JOB_AGAIN);
	if (job->database->site.granted)
		job_add(job, ticket_revoke, nullptr, nullptr, "Revoke the ticket: writes end at this site");
	for (const struct node_view *node = job->database->nodes; node < job->database->nodes + job->database->count; node++) {
		if (node_is_witness(node))
			continue;
		if (node->trouble_id == REASON_ERRANT_TRANSACTIONS)
			compared_ms = clock_now_ms() + MARKERS_MS;
		if (node->online && !node->standby && !node->stopped)
			job_add(job, node_rejoin, &compared_ms, node->name, "Rebuild %s if it has diverged, and wait until it replicates",
				node->name);
		else
			job_say("%s runs no server now. When it is back, run this command again.", node->name);
	}
	return job_run(job) ? -1
			    : job_say("Done: this site is the standby. To make it the active one again: systole site --switchover --ssh");
}
