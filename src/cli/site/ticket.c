#include "cli/site/ticket.h"

#include <stdio.h>

#include "cli/job/local_node.h"
#include "cli/job/pacemaker.h"
#include "cli/job/remote.h"
#include "cli/site/describe.h"
#include "cli/view/judge.h"
#include "cli/view/notes.h"
#include "cli/view/site.h"
#include "cli/view/virtual_ip.h"
#include "core/setup/setup_words.h"

#define PROMOTION_MS 120000

static char *why_not_revoked(const struct job *job, const struct node_view *)
{
	return job->database->site.granted ? str_dup("the ticket is still granted") : nullptr;
}

int ticket_revoke(const struct job_step *step)
{
	struct job *job = step->job;
	return ticket_set(local_node_name(), job->database->site.ticket, false, &job->err)
		   ? -1
		   : job_wait(job, nullptr, why_not_revoked, WAIT_ANSWER_MS);
}

static char *why_not_promoted(const struct job *job, const struct node_view *)
{
	if (database_primary(job->database))
		return nullptr;
	_cleanup_(notes_clear) struct notes notes = notes_collect(job->database, nullptr);
	return notes.count ? str_printf("no node is promoted. %s: %s", notes.items[0].nodes, notes.items[0].text)
			   : str_dup("no node is promoted");
}

int ticket_grant_wait(struct job *job)
{
	if (ticket_move(local_node_name(), job->database->site.ticket, true, &job->err) ||
	    job_wait(job, nullptr, why_not_promoted, PROMOTION_MS))
		return -1;
	(void)job_wait(job, nullptr, why_not_reachable, WAIT_ANSWER_MS); /* active_say() names one that does not come */
	return 0;
}

int ticket_require(struct job *job)
{
	const struct site_view *site = &job->database->site;
	if (!site->address)
		return job_fail(job, "this cluster has no other site. See \"A second site\" in the guide");
	if (!site->ticket)
		return job_fail(job, "no ticket decides whether this site has a primary. See \"Setting it up by hand\" in the guide");
	if (job->overview.quorum)
		return 0;
	job_advise(job, SITE_MINORITY);
	return job_fail(job, "this part of the cluster has no quorum: run this on a node in the other part");
}

int other_site_reach(struct job *job, const char *option, char **ret_host, struct site_description *other)
{
	_cleanup_(words_clear) struct words hosts = {0};
	if (job->request->host)
		words_add_one(&hosts, job->request->host);
	else
		hosts = other_nodes(job);
	if (!hosts.count || !host_is_plain(hosts.items[0]) || node_is_known(hosts.items[0]))
		return job_fail(job, "name a node of the other site, as in: systole site %s HOST --ssh", option);
	if (!job->request->ssh)
		return job_fail(job, "this command must run steps at the other site: add --ssh to let it log in there");
	struct error answered = {0};
	for (size_t i = 0; i < hosts.count; i++) {
		if (site_description_fetch(job, hosts.items[i], other) == 0) {
			*ret_host = str_dup(hosts.items[i]);
			return 0;
		}
		if (!*answered.sentence && !login_was_unanswered())
			answered = job->err;
	}
	if (*answered.sentence)
		job->err = answered;
	else if (!job->database->site.position && !job_source(job))
		job_advise(job, "If the other site is down: systole site --take-over");
	return -1;
}

int sites_check(struct job *job, const char *host, const struct site_description *own, const struct site_description *other)
{
	if (!other->other_site || str_equal(other->other_site, own->other_site) ||
	    (own->identity && other->identity && !str_equal(own->identity, other->identity)))
		return job_fail(job, "%s is not a node of the other site of this database", host);
	if (own->obstacle)
		return job_fail(job, "this site: %s", own->obstacle);
	if (other->obstacle || other->holder)
		return job_fail(job, "the other site: %s", other->obstacle ? other->obstacle : other->holder);
	return 0;
}

int active_say(const struct job *job)
{
	const struct node_view *primary = database_primary(job->database);
	_cleanup_free_ char *addresses = virtual_ip_text(&job->overview, job->database);
	if (primary)
		job_say("This site is active, and %s is the primary. Clients must connect here.", primary->name);
	fputs(addresses, stdout);
	return 0;
}

char *why_not_following(const struct job *, const struct node_view *node)
{
	if (node_follows_site(node) && node->published.worker != TRI_YES)
		return nullptr;
	if (node->failure || (node->published.worker != TRI_YES && !str_empty(node->trouble)))
		return agent_text_shorten(node->failure ? node->failure : node->trouble, node->name);
	return node->published.worker == TRI_YES || node->stopped ? node_state(node)
								  : str_dup("it does not replicate from the other site yet");
}
