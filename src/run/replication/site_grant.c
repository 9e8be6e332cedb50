#include "run/replication/site_grant.h"

#include <string.h>
#include <sys/wait.h>

#include "base/str.h"
#include "core/replica/decide_site.h"
#include "io/clock.h"
#include "io/proc.h"

enum {
	ANSWER_MS = 10000,
	EXIT_NOT_FOUND = 105,
};

/* The ticket of the first constraint on a primitive, or on the clone around it. */
#define TICKET_STATE                                                             \
	"/cib/status/tickets/ticket_state[@id = /cib/configuration/constraints/" \
	"rsc_ticket[(@rsc | .//resource_ref/@id) = //primitive[@id = '%s']/ancestor-or-self::*/@id][1]/@ticket]"

/* Runs cibadmin. An element that is not there is no error. */
static int cibadmin_run(const char *operation, const char *option, const char *value, char **ret_output, struct error *err)
{
	const char *const argv[] = {"/usr/bin/env", "cibadmin", operation, option, value, NULL};
	int status = 0;
	if (proc_help(&(struct proc_helper){.argv = (char *const *)argv, .input = -1}, clock_now_ms() + ANSWER_MS, &status, ret_output,
		      NULL, err))
		return -1;
	status = WEXITSTATUS(status);
	if (status && status != EXIT_NOT_FOUND)
		return error_set(err, OCF_ERR_GENERIC, "cibadmin %s has ended with status %d", operation, status);
	return 0;
}

static int ticket_read(const struct context *ctx, char **ret_element, struct error *err)
{
	_cleanup_free_ char *xpath = str_printf(TICKET_STATE, ctx->config.instance.resource);
	return cibadmin_run("--query", "--xpath", xpath, ret_element, err);
}

/* Returns an attribute of the one element that cibadmin has printed, still escaped, or NULL. The caller frees. */
static char *attribute_of(const char *element, const char *name)
{
	_cleanup_free_ char *head = str_printf(" %s=\"", name);
	const char *at = element ? strstr(element, head) : NULL;
	return at ? str_ndup(at + strlen(head), strcspn(at + strlen(head), "\"")) : NULL;
}

static uint64_t epoch_of(const struct context *ctx, const char *element)
{
	_cleanup_free_ char *name = str_printf("systole-%s", ctx->config.instance.resource), *recorded = attribute_of(element, name),
			    *granted = attribute_of(element, "last-granted");
	return site_grant_parse(recorded, granted);
}

int site_grant_epoch(const struct context *ctx, uint64_t *ret_epoch, struct error *err)
{
	_cleanup_free_ char *element = NULL;
	if (ticket_read(ctx, &element, err))
		return -1;
	*ret_epoch = epoch_of(ctx, element);
	return 0;
}

int site_grant_record(const struct context *ctx, uint64_t epoch, struct error *err)
{
	_cleanup_free_ char *element = NULL, *output = NULL;
	if (ticket_read(ctx, &element, err))
		return -1;
	_cleanup_free_ char *id = attribute_of(element, "id"), *granted = attribute_of(element, "last-granted");
	uint64_t recorded = epoch_of(ctx, element);
	if (!id || !granted || (recorded && !site_term_is_later(epoch, recorded)))
		return 0;
	/* crm_ticket would write all attributes back, and could undo a revocation that comes meanwhile. */
	_cleanup_free_ char *xml = str_printf("<ticket_state id=\"%s\" systole-%s=\"%llu:%s\"/>", id, ctx->config.instance.resource,
					      (unsigned long long)epoch, granted);
	return cibadmin_run("--modify", "--xml-text", xml, &output, err);
}
