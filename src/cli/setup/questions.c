#include "cli/setup/questions.h"

#include <netdb.h>
#include <stdio.h>
#include <unistd.h>

#include "cli/job/local_node.h"
#include "cli/job/secret.h"
#include "cli/term/fold.h"
#include "cli/term/prompt.h"
#include "core/setup/setup_answers.h"
#include "core/setup/setup_words.h"

/* Checks that an answer names exactly the nodes that the cluster has. It may leave out the witness, which may be NULL. */
static int nodes_compare(const struct setup *setup, const char *text, const char *witness, struct error *err)
{
	_cleanup_(setup_clear) struct setup typed = {0};
	_cleanup_(words_clear) struct words members = setup_members(setup);
	_cleanup_free_ char *all = words_joined(&members);
	if (setup_take(&typed, SETUP_NODES, text, err))
		return -1;
	_cleanup_free_ char *named = words_joined(&typed.nodes);
	if (witness && str_in_list(all, witness) && !str_in_list(named, witness))
		words_add_one(&typed.nodes, witness);
	bool same = typed.nodes.count == members.count;
	for (size_t i = 0; i < typed.nodes.count; i++)
		same = same && str_in_list(all, typed.nodes.items[i]);
	return same ? 0 : error_set(err, OCF_ERR_ARGS, "this cluster has the nodes %s, and the database runs on all of them", all);
}

static int answer_take(struct job *job, struct setup *setup, enum setup_question question, const char *text)
{
	const char *witness = job->request->answers[SETUP_WITNESS];
	if ((question == SETUP_NODES && job->overview.cib && nodes_compare(setup, text, witness, &job->err)) ||
	    setup_take(setup, question, text, &job->err))
		return error_wrap(&job->err, "%s", setup_rows[question].option);
	if (question == SETUP_WITNESS && job->overview.cib && setup->witness && !node_is_known(setup->witness))
		return job_fail(job, "witness: %s is not a node of this cluster. First: pcs cluster node add %s --start --enable",
				setup->witness, setup->witness);
	return 0;
}

/* Asks a question, and stores the answer from standard input in setup. Fails without one; only a terminal may retry an invalid one. */
static int question_ask(struct job *job, struct setup *setup, enum setup_question question)
{
	const struct setup_row *row = &setup_rows[question];
	bool fencing = question == SETUP_FENCING;
	_cleanup_(words_clear) struct words members = setup_members(setup);
	_cleanup_free_ char *names = words_joined(&members),
			    *text = str_printf("%s%s%s. Example: %s", row->asks, fencing ? ". The nodes are " : "", fencing ? names : "",
					       row->example),
			    *folded = text_fold(text);
	for (;; failure_print(stderr, "", &job->err)) {
		fprintf(stderr, "%s\n%s> ", folded, fencing ? setup_fencing_ways : "");
		_cleanup_(secret_free) char *line = line_read();
		if (!line)
			return job_fail(job, "An answer is missing: --%s", row->option);
		int rc = answer_take(job, setup, question, line);
		if (rc == 0 || !isatty(STDIN_FILENO))
			return rc;
	}
}

/* Checks that each node's name resolves, and none to the virtual IP. */
static int names_check(struct job *job, const struct setup *setup)
{
	_cleanup_(words_clear) struct words members = setup_members(setup);
	for (size_t i = 0; i < members.count; i++) {
		const char *name = members.items[i];
		struct addrinfo *found = nullptr;
		int rc = getaddrinfo(name, nullptr, nullptr, &found);
		if (rc)
			return job_fail(job, "%s has no address (%s): write it into /etc/hosts on all nodes", name, gai_strerror(rc));
		freeaddrinfo(found);
		if (setup->ip && hosts_are_same(name, setup->ip))
			return job_fail(job, "%s is the address of %s: the virtual IP must be an address that no machine has", setup->ip,
					name);
	}
	return 0;
}

/* Returns whether to ask for a witness. Only a person at a terminal is asked, because scripts give the other answers in a fixed order. */
static bool witness_is_open(const struct job *job, const struct setup *setup)
{
	const struct request *request = job->request;
	return setup->nodes.count == 2 && !job->overview.cib && !request->answers[SETUP_FENCING] && isatty(STDIN_FILENO);
}

int answers_take(struct job *job, struct setup *setup, enum setup_question first, enum setup_question last)
{
	for (enum setup_question question = first; question <= last; question++) {
		const char *given =
		    question == SETUP_FENCING && job->request->without_fencing ? WITHOUT_FENCING : job->request->answers[question];
		bool known = !setup_rows[question].needed || (question == SETUP_NODES && job->overview.cib) ||
			     (question == SETUP_FENCING && setup->fencing == FENCING_THERE);
		bool asks = question == SETUP_WITNESS ? witness_is_open(job, setup) : !known;
		if (given ? answer_take(job, setup, question, given) : asks && question_ask(job, setup, question))
			return job_misused(job);
	}
	return names_check(job, setup) ? job_misused(job) : 0;
}
