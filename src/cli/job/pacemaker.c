#include "cli/job/pacemaker.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "cli/job/local_node.h"
#include "cli/job/remote.h"
#include "cli/job/wait.h"
#include "cli/view/judge.h"
#include "core/setup/nodelist.h"
#include "core/setup/setup_words.h"
#include "io/clock.h"
#include "io/cluster_purge.h"
#include "io/cluster_settings.h"
#include "io/files.h"
#include "io/proc_program.h"
#include "run/system/corosync.h"

/* A rule for one node, whose id names the command for `systole`. Its arguments: an id, the command, that id again, and the node. */
#define NODE_RULE(score)                                 \
	"<rule id=\"%s" RESTART_BY "%s\" score=\"" score \
	"\"><expression id=\"%s-node\" attribute=\"#uname\" operation=\"eq\" value=\"%s\"/></rule>"

/* Runs cibadmin with an operation and XML on its input, and frees that XML. */
static int cib_change(struct job *job, const char *operation, char *xml)
{
	_cleanup_free_ char *input = xml;
	_cleanup_(words_clear) struct words options = {0};
	words_add(&options, operation);
	if (program_transcript)
		printf("  + cibadmin %s: %s\n", operation, input);
	return program_run(&(struct program){.argv = WORDS("cibadmin", "--xml-pipe"), .more = &options, .input = input, .unlogged = true},
			   &job->err);
}

/* Deletes all elements of the CIB that the XPath finds, and frees that XPath. */
static int cib_delete(struct job *job, char *xpath)
{
	_cleanup_free_ char *owned = xpath;
	return program_call(WORDS("cibadmin", "--delete-all", "--force", "--xpath", owned), &job->err);
}

int cib_replace(struct job *job, const char *xpath, const char *xml)
{
	return program_call(WORDS("cibadmin", "--replace", "--xpath", xpath, "--xml-text", xml), &job->err);
}

int ticket_set(const char *host, const char *ticket, bool granted, struct error *err)
{
	return remote_run(host, WORDS("timeout", "20", "crm_ticket", "--ticket", ticket, granted ? "--grant" : "--revoke", "--force"),
			  nullptr, err);
}

int ticket_move(const char *host, const char *ticket, bool granted, struct error *err)
{
	const char *const *raise = WORDS("timeout", "20", "cibadmin", "--modify", "--xml-text", "<cib admin_epoch=\"admin_epoch++\"/>");
	return remote_run(host, raise, nullptr, err) ? -1 : ticket_set(host, ticket, granted, err);
}

int ticket_forget(const char *host, const char *ticket, struct error *err)
{
	return remote_run(host, WORDS("timeout", "20", "crm_ticket", "--ticket", ticket, "--delete-attr", "granted", "--force"), nullptr,
			  err);
}

int resources_modify(struct job *job, const char *xml)
{
	return cib_change(job, "--modify --scope resources", str_dup(xml));
}

int element_delete(struct job *job, const char *xml)
{
	return cib_change(job, "--delete", str_dup(xml));
}

int constraints_add(struct job *job, const struct words *constraints)
{
	_cleanup_strbuf_ struct strbuf xml = {0};
	for (size_t i = 0; i < constraints->count; i++)
		strbuf_add(&xml, constraints->items[i]);
	return cib_change(job, "--modify --allow-create --scope constraints", str_printf("<constraints>%s</constraints>", xml.text));
}

bool location_exists(const struct job *job, const char *id)
{
	_cleanup_free_ char *found = overview_find(&job->overview, "string(//rsc_location[@id='%s']/@id)", id);
	return found;
}

int location_add(struct job *job, const char *id, const char *attributes, const char *rule)
{
	_cleanup_free_ char *xpath = str_printf("//rsc_location[@id='%s']", id),
			    *xml = str_printf("<rsc_location id='%s' rsc='%s' %s>%s</rsc_location>", id, job->database->clone, attributes,
					      rule);
	return location_exists(job, id) ? cib_replace(job, xpath, xml) : constraints_add(job, &(struct words){&xml, 1});
}

int property_put(struct job *job, const char *set, const char *name, const char *value)
{
	return program_call(
	    WORDS("crm_attribute", "--type", "crm_config", "--name", name, "--update", value, set ? "--set-name" : nullptr, set),
	    &job->err);
}

int configuration_add(struct job *job, const char *xml)
{
	return cib_change(job, "--modify --allow-create --scope configuration", str_dup(xml));
}

int properties_delete(struct job *job)
{
	return cib_change(job, "--delete", str_printf("<cluster_property_set id=\"systole-%s\"/>", job->database->name));
}

int constraints_delete(struct job *job, const char *id, const char *other_id)
{
	return other_id ? cib_delete(job, str_printf("//rsc_location[@id='%s' or @id='%s']", id, other_id))
			: cib_change(job, "--delete", str_printf("<rsc_location id=\"%s\"/>", id));
}

int node_ban(struct job *job, const char *name)
{
	_cleanup_free_ char *id = str_printf("cli-ban-%s-on-%s", job->database->clone, name),
			    *ban = str_printf("role='Started' node='%s' score='-INFINITY'", name);
	return location_add(job, id, ban, "");
}

int server_ban(struct job *job, const char *node)
{
	_cleanup_free_ char *id = str_printf(RESTART_ID "%s", job->database->name);
	const char *banned = job->database->restarting_node;
	if (banned)
		return str_equal(banned, node) ? 0 : job_fail(job, "another command keeps the server of %s down", banned);
	return cib_change(job, "--create --scope constraints",
			  str_printf("<rsc_location id=\"%s\" rsc=\"%s\">" NODE_RULE("-INFINITY") "</rsc_location>", id,
				     job->database->clone, id, job->request->command, id, node));
}

int server_unban(struct job *job)
{
	_cleanup_free_ char *id = str_printf(RESTART_ID "%s", job->database->name);
	return constraints_delete(job, id, nullptr);
}

/* Appends NAME=VALUE as an nvpair of the set with that id. A pair that the set has already keeps its id. */
static void pair_add(const struct job *job, struct strbuf *xml, const char *set, const char *word)
{
	_cleanup_free_ char *name = text_before(word, "="), *value = word_as_xml(word + strlen(name) + 1),
			    *new_id = str_printf("%s-%s", set, name),
			    *id = overview_find(&job->overview, "string(//*[@id='%s']/nvpair[@name='%s']/@id)", set, name);
	strbuf_addf(xml, "<nvpair id=\"%s\" name=\"%s\" value=\"%s\"/>", id ? id : new_id, name, value);
}

int node_parameters_set(struct job *job, const char *node, const struct words *parameters)
{
	_cleanup_free_ char *id = str_printf(RESTART_ID "%s-on-%s", job->database->name, node);
	_cleanup_strbuf_ struct strbuf pairs = {0};
	for (size_t i = 0; i < parameters->count; i++)
		pair_add(job, &pairs, id, parameters->items[i]);
	int rc = cib_change(job, "--delete", str_printf("<instance_attributes id=\"%s\"/>", id));
	if (rc || !pairs.text)
		return rc;
	return cib_change(job, "--modify --scope resources",
			  str_printf("<primitive id=\"%s\"><instance_attributes id=\"%s\" score=\"1000\">" NODE_RULE(
					 "0") "%s</instance_attributes></primitive>",
				     job->database->name, id, id, job->request->command, id, node, pairs.text));
}

int parameters_set(struct job *job, const struct words *parameters)
{
	const char *name = job->database->name;
	_cleanup_strbuf_ struct strbuf xml = {0};
	for (size_t i = 0; i < parameters->count; i++) {
		const char *word = parameters->items[i];
		/* The set that has the parameter, else the first one for all nodes. */
		_cleanup_free_ char *
		    has = str_printf("nvpair/@name='%.*s'", (int)strcspn(word, "="), word),
		   *set = overview_find(
		       &job->overview,
		       "string(//primitive[@id='%s']/instance_attributes[not(rule)][%s or not(../instance_attributes[not(rule)][%s])]/@id)",
		       name, has, has);
		set = set ? set : str_printf("%s-instance_attributes", name);
		strbuf_addf(&xml, "<instance_attributes id=\"%s\">", set);
		pair_add(job, &xml, set, word);
		strbuf_add(&xml, "</instance_attributes>");
	}
	if (cib_change(job, "--modify --scope resources", str_printf("<primitive id=\"%s\">%s</primitive>", name, xml.text)))
		return -1;
	return cib_delete(job, str_printf("//instance_attributes[starts-with(@id, '" RESTART_ID "%s-on-')]", name));
}

int resource_call(struct job *job, const char *resource, const char *const *options)
{
	_cleanup_(words_clear) struct words more = {0};
	for (; *options; options++)
		words_add_one(&more, *options);
	return program_run(
	    &(struct program){.argv = WORDS("crm_resource", "--resource", resource), .more = &more, .limit_ms = WAIT_SOON_MS}, &job->err);
}

int meta_set(struct job *job, const char *name, const char *value)
{
	return resource_call(
	    job, job->database->clone,
	    WORDS("--meta", value ? "--set-parameter" : "--delete-parameter", name, value ? "--parameter-value" : nullptr, value));
}

int node_attribute_put(struct job *job, const char *node, const char *suffix, const char *value, enum lifetime lifetime)
{
	static const char *const options[] = {
	    [LIFETIME_PRIVATE] = "--private", [LIFETIME_REBOOT] = "--lifetime=reboot", [LIFETIME_FOREVER] = "--lifetime=forever"};
	_cleanup_free_ char *name = str_printf("systole-%s-%s", job->database->name, suffix);
	const char *tool = lifetime == LIFETIME_PRIVATE ? "attrd_updater" : "crm_attribute";
	return program_call(WORDS(tool, options[lifetime], "--node", node, "--name", name, value ? "--update" : "--delete", value),
			    &job->err);
}

int stop_failure_ignore(struct job *job)
{
	const char *name = job->database->name;
	_cleanup_free_ char *timeout = overview_find(&job->overview, "string(//primitive[@id='%s']//op[@name='stop']/@timeout)", name),
			    *limit = str_printf("timeout=%s", timeout ? timeout : "120s");
	return program_call(WORDS("pcs", "resource", "update", name, "op", "stop", limit, "on-fail=ignore"), &job->err);
}

int device_delete(const struct job_step *step)
{
	return program_call(WORDS("pcs", "stonith", "delete", step->data), &step->job->err);
}
int node_confirm_off(struct job *job, const char *name)
{
	return program_call(WORDS("stonith_admin", "--confirm", name), &job->err);
}

int pacemaker_settle(struct job *job, const char *timeout)
{
	return program_call(WORDS("crm_resource", "--wait", "--timeout", timeout), &job->err);
}

void reload_wait(struct job *job)
{
	if (pacemaker_settle(job, "5s"))
		puts("Pacemaker is still busy after 5 s (crm_mon -1 shows with what). Going on.");
}

bool reload_restarts_server(const struct job *job)
{
	const char *name = job->database->name;
	array_each (node, job->database->nodes, job->database->count) {
		_cleanup_free_ char *probe =
		    overview_find(&job->overview,
				  "string(//node_state[@uname='%s']//lrm_rsc_op[@id='%s_last_failure_0'][@operation_key='%s_monitor_0']"
				  "[@call-id=../lrm_rsc_op[@id='%s_last_0']/@call-id]/@id)",
				  node->name, name, name, name);
		if (probe && node->online && !node->stopped && !node_is_witness(node))
			return true;
	}
	return false;
}

void reload_announce(const struct job *job)
{
	if (reload_restarts_server(job))
		job_say("After a cleanup or a refresh, Pacemaker restarts servers for this change, all at once. To avoid that, "
			"first run: systole restart");
}

/* Reads a line of `crm_node --list`, and tells whether it names a node that is no member. A node that was never seen has no state. */
static bool cached_node_is_gone(const char *line, char name[static 256])
{
	char state[16] = "";
	return sscanf(line, "%*s %255s %15s", name, state) >= 1 && !str_in_list("member lost", name) && !str_equal(state, "member");
}

/* Has Pacemaker forget each absent node that corosync.conf lacks, and waits until it has. A new node that got the id or the
 * name of such a one would never join. */
static int removed_nodes_purge(struct job *job)
{
	_cleanup_free_ char *corosync = nullptr, *known = nullptr;
	if (file_read(COROSYNC_CONF, COROSYNC_CONF_MAX, &corosync, &job->err))
		return -1;
	for (struct wait wait = {.limit_ms = 3 * WAIT_SOON_MS, .every_ms = 100}; wait_more(&wait);) {
		char name[256];
		bool stale = false;
		if (program_run(&(struct program){.argv = WORDS("crm_node", "--list"), .ret_output = &known}, &job->err))
			return -1;
		text_each_line (line, known)
			stale = stale || (cached_node_is_gone(line, name) && !corosync_lists(corosync, name));
		if (!stale || !corosync_lists(corosync, local_node_name())) /* a file without names proves nothing */
			return 0;
		if (cluster_node_purge(name, clock_now_ms() + WAIT_ANSWER_MS, &job->err) == 0 &&
		    program_call(WORDS("crm_node", "--force", "--remove", name), &job->err) == 0)
			job_fail(job, "Pacemaker does not forget the removed node %s", name);
	}
	return -1;
}

int hosts_authorize(const struct words *hosts, const char *password, struct error *err)
{
	_cleanup_(secret_free) char *input = str_printf("%s\n", password);
	const struct program pcs = {.argv = WORDS("pcs", "host", "auth", "-u", "hacluster"), .more = hosts, .input = input};
	for (struct wait wait = {.limit_ms = WAIT_SOON_MS}; wait_more(&wait);)
		if (program_run(&pcs, err) == 0)
			return 0;
	return error_wrap(err, "pcs host auth");
}

int node_enlist(struct job *job, const char *name, char *const *links)
{
	_cleanup_(words_clear) struct words addresses = {0};
	for (size_t i = 0; i < COROSYNC_LINKS; i++)
		if (links[i])
			words_take(&addresses, str_printf("addr=%s", links[i]));
	const struct program pcs = {.argv = WORDS("pcs", "cluster", "node", "add", name), .more = &addresses};
	return removed_nodes_purge(job) ? -1 : program_run(&pcs, &job->err);
}

int node_delist(struct job *job, const char *name)
{
	const struct node_view *node = database_node(job->database, name);
	return program_call(WORDS("pcs", "cluster", "node", "remove", name, node && node->online ? nullptr : "--skip-offline", "--force"),
			    &job->err);
}

int node_uncluster(struct job *job, const char *name)
{
	return remote_run(name, WORDS("pcs", "cluster", "destroy"), nullptr, &job->err);
}

int corosync_distribute(struct job *job, const char *text)
{
	_cleanup_free_ char *names = nodelist_names(text);
	const char *const *call = WORDS("corosync_put", text);
	text_each_word (node, names)
		if (!node_is_here(node) && remote_run(node, call, nullptr, &job->err))
			return -1;
	if (remote_run(local_node_name(), call, nullptr, &job->err))
		return -1;
	return program_call(WORDS("corosync-cfgtool", "-R"), &job->err);
}

int command_line_apply(const struct command_line *line, const char *input, struct error *err)
{
	return program_run(&(struct program){.more = &line->words, .input = input}, err);
}

int node_forget(struct job *job, const char *name)
{
	for (struct wait wait = {.limit_ms = WAIT_SOON_MS}; wait_more(&wait);) {
		/* What the controller still knows, it puts back into the CIB at the next change of members. */
		if (removed_nodes_purge(job))
			return -1;
		if (program_call(WORDS("crm_node", "--force", "--remove", name), &job->err))
			continue;
		if (job_refresh(job) && !database_node(job->database, name))
			return 0;
		job_fail(job, "Pacemaker does not forget %s", name);
	}
	return -1;
}
