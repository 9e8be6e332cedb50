/* mariadb.c - Systole's plugin for MariaDB: its declaration, and the places at which the server calls it.
 *
 * The audit interface shows the beginning of a command, and of each statement of a stored routine. It shows nothing between a commit and
 * its answer. But the server announces each stage of a statement to the performance schema, through a table of functions, so the plugin
 * wraps that function. */
#include "mariadb_abi.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "admission.h"
#include "kill.h"
#include "outsider.h"
#include "read_only.h"

static bool is_command(const struct audit_event *event, const char *name)
{
	return event->command_length == strlen(name) && memcmp(event->command, name, strlen(name)) == 0;
}

static void notify(struct session *session, unsigned int class, const void *data)
{
	const struct audit_event *event = data;
	/* After a login, and after a change of the user. The server shows no request for its binary log, and takes no refusal from a plugin. */
	if (class == AUDIT_CONNECTION && event->kind != AUDIT_DISCONNECTED &&
	    admission_refuses(session_account(session), thd_client_ip(session)))
		session_close_socket(session);
	if (class != AUDIT_GENERAL || !event->query)
		return;
	if (event->kind == AUDIT_ENDED)
		read_only_ended(event->query);
	if (event->kind != AUDIT_RECEIVED)
		return;
	if (is_command(event, "Query")) {
		outsider_received(session, event->session_id, event->query, event->query_length);
		read_only_received(session, event->query, event->query_length);
		read_only_enforce(session); /* a statement of a stored routine reaches the check of read_only without a stage */
		kill_received(session, event->query, event->query_length, false);
	}
	/* MariaDB 10.5 shows the execution of a prepared statement only afterwards, so its preparation counts too. */
	if (is_command(event, "Prepare") || is_command(event, "Execute"))
		kill_received(session, event->query, event->query_length, true);
}

const char *session_account(struct session *session)
{
	size_t ignored;
	return thd_priv_user(session, &ignored);
}

/* In PSI_server, start_stage is entry 71 in MariaDB 10.5 and 72 in 11.8. */
enum {
	STAGE_ENTRY_FIRST = 71,
	STAGE_ENTRY_LAST = 75
};

static size_t stage_entry;
static instrument *server_stage;

static void *stage_begins(void *key, const char *source_file, void *line, void *unused)
{
	struct session *session = session_current();
	if (session) {
		kill_stage_begins(session, source_file);
		read_only_enforce(session);
	}
	return server_stage(key, source_file, line, unused);
}

static const char probe_file[] = "probe";
static bool probe_arrived;

static void *probe(void *first, const char *second, void *third, void *fourth)
{
	if (second == probe_file)
		probe_arrived = true;
	return server_stage(first, second, third, fourth);
}

/* Finds the entry through which a stage is announced, by announcing one. That only writes to the session, so zeros can stand in for one. */
static bool stage_entry_find(void)
{
	void *blank_session = calloc(1, 1 << 20);
	probe_arrived = false;
	for (size_t entry = STAGE_ENTRY_FIRST; blank_session && !probe_arrived && entry <= STAGE_ENTRY_LAST; entry++) {
		stage_entry = entry;
		server_stage = PSI_server[entry];
		PSI_server[entry] = probe;
		set_thd_proc_info(blank_session, "", "", probe_file, 0);
		PSI_server[entry] = server_stage;
	}
	free(blank_session);
	return probe_arrived;
}

static int begin(void *)
{
	if (!read_only_prepare() || !stage_entry_find()) {
		fputs("systole_kill.so does not know this version of MariaDB. Upgrade Systole.\n", stderr);
		return 1;
	}
	PSI_server[stage_entry] = stage_begins;
	return 0;
}

/* The server also calls this after begin() has failed. Threads may still be within the wrapper, so the file is linked to stay loaded. */
static int end(void *)
{
	if (probe_arrived)
		PSI_server[stage_entry] = server_stage;
	return 0;
}

static struct audit audit = {.interface = AUDIT_INTERFACE, .notify = notify, .classes = 1ul << AUDIT_GENERAL | 1ul << AUDIT_CONNECTION};

int plugin_interface EXPORTED("_maria_plugin_interface_version_") = PLUGIN_INTERFACE;
int plugin_size EXPORTED("_maria_sizeof_struct_st_plugin_") = sizeof(struct plugin);
struct plugin plugins[] EXPORTED("_maria_plugin_declarations_") = {
    {.type = PLUGIN_OF_AUDIT,
     .audit = &audit,
     .name = "systole_kill",
     .author = "Systole",
     .description = "No client is told OK for a write that a failover would lose",
     .license = PLUGIN_GPL,
     .begin = begin,
     .end = end,
     .version = PLUGIN_VERSION,
     .options = outsider_options,
     .version_text = PACKAGE_VERSION,
     .maturity = PLUGIN_STABLE},
    {0},
};
