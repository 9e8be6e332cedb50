#include "cli/setup/setup_wait.h"

#include <libxml/parser.h>
#include <libxml/xpath.h>
#include <stdio.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/query/gather.h"
#include "core/setup/setup.h"
#include "io/clock.h"

enum {
	WAIT_MS = 300000,
	FAILING_MS = 60000, /* Pacemaker tries again, and on other nodes */
	ANSWER_MS = 10000,
	LOOK_MS = 1000,
};

/* What crm_mon shows; NULL: it does not answer. The caller frees. */
static xmlDoc *status_read(void)
{
	char *const argv[] = {(char *)"/usr/sbin/crm_mon", (char *)"-1", (char *)"--output-as=xml", NULL};
	_cleanup_free_ char *text = NULL;
	struct error ignored;
	return pacemaker_run(argv, ANSWER_MS, &text, &ignored)
		   ? NULL
		   : xmlReadDoc((xmlChar *)text, NULL, NULL, XML_PARSE_NONET | XML_PARSE_NOERROR);
}

/* NULL: nothing matches. The caller frees. */
static char *status_value(xmlDoc *status, const char *path)
{
	xmlXPathContext *context = status ? xmlXPathNewContext(status) : NULL;
	xmlXPathObject *found = context ? xmlXPathEval((const xmlChar *)path, context) : NULL;
	char *value = found && !str_empty((char *)found->stringval) ? str_dup((char *)found->stringval) : NULL;
	xmlXPathFreeObject(found);
	xmlXPathFreeContext(context);
	return value;
}

/* The node on which it is started or promoted. Pacemaker 2 may have the role's old name. */
static char *runs_on(xmlDoc *status, const char *id)
{
	_cleanup_free_ char *path = str_printf("string(//resource[@id='%s'][contains('%s', @role)][@failed='false']"
					       "[not(@pending)]/node/@name)",
					       id, str_equal(id, "db") ? "Promoted Master" : "Started");
	return status_value(status, path);
}

static char *failure_of(xmlDoc *status, const char *id)
{
	_cleanup_free_ char *last = str_printf("//failure[starts-with(@op_key, '%s_')][@exitcode < %d][last()]", id, OCF_DEGRADED),
			    *path =
				str_printf("normalize-space(concat(%s/@node, ' ', %s/@exitstatus, ' ', %s/@exitreason))", last, last, last);
	return status_value(status, path);
}

/* Returns the node where it runs, which the caller frees; or NULL. */
static char *resource_wait(const char *id, const char *missing, uint64_t deadline_ms, struct error *err)
{
	for (;; clock_pause_ms(LOOK_MS)) {
		xmlDoc *status = status_read();
		_cleanup_free_ char *failure = failure_of(status, id);
		char *node = runs_on(status, id);
		xmlFreeDoc(status);
		if (node)
			return node;
		if (failure && clock_left_ms(deadline_ms) > FAILING_MS)
			deadline_ms = clock_now_ms() + FAILING_MS;
		if (clock_left_ms(deadline_ms) > 0)
			continue;
		error_set(err, OCF_ERR_GENERIC, "The cluster is configured, but %s %s%s%.400s. `systole` and `crm_mon -1` show more.", id,
			  missing, failure ? ". It has failed on " : "", failure ? failure : "");
		return NULL;
	}
}

int setup_wait(const struct setup *setup, struct error *err)
{
	uint64_t deadline_ms = clock_now_ms() + WAIT_MS;
	puts("Waiting for a primary ...");
	fflush(stdout);
	for (size_t i = 0; i < setup->device_count; i++) {
		_cleanup_free_ char *node =
		    resource_wait(setup->devices[i].items[0], "does not start, and a failover needs fencing", deadline_ms, err);
		if (!node)
			return -1;
	}
	_cleanup_free_ char *primary = resource_wait("db", "has no primary", deadline_ms, err),
			    *holder = primary && setup->ip ? resource_wait("vip", "does not start", deadline_ms, err) : NULL;
	if (!primary || (setup->ip && !holder))
		return -1;
	printf("Done: %s is the primary%s%s. `systole` shows the replicas; run `systole check` on each node.\n", primary,
	       setup->ip ? ", at " : "", setup->ip ? setup->ip : "");
	return 0;
}
