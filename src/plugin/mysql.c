/* mysql.c - Systole's plugin for MySQL. It keeps outsiders from acknowledging, and a shutdown from answering OK to a commit that no
 * replica has. A KILL does not end the wait for a replica there, and super_read_only holds for every account. */
#include "mysql_abi.h"

#include <dlfcn.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "admission.h"
#include "outsider.h"

/* The server replaces the version by the service's address. */
const struct accounts *accounts EXPORTED("security_context_service") = (const struct accounts *)ACCOUNTS_INTERFACE;

static const char *session_attribute(struct session *session, const char *name)
{
	void *account = nullptr;
	struct string value = {0};
	if (accounts->of_session(session, &account) || accounts->attribute(account, name, &value))
		return nullptr;
	return value.text;
}

const char *session_account(struct session *session)
{
	return session_attribute(session, "priv_user");
}

/* A result other than 0 aborts the command. The server would take no refusal of a change of the user, so each command is looked at. */
static int notify(struct session *session, int class, const void *data)
{
	if (class == AUDIT_COMMAND)
		return admission_refuses(session_account(session), session_attribute(session, "ip"));
	const struct parse_event *event = data;
	if (class == AUDIT_PARSE && event->kind == AUDIT_BEFORE_PARSING && event->query)
		outsider_received(session, thd_get_thread_id(session), event->query, event->query_length);
	return 0;
}

static bool is_57(void)
{
	return &abort_loop != nullptr;
}

static bool shuts_down(void)
{
	return is_57() ? abort_loop : connection_events_loop_aborted_flag;
}

/* Semi-sync's count of the commits that it has let go without an acknowledgement. */
static const volatile unsigned long *unacknowledged;

/* A shutdown switches semi-sync off as soon as too few replicas are connected, and the waiting commits go on. Semi-sync was loaded first,
 * so the server calls this right after their wait: they are not yet visible, and not yet answered. Nothing but the end of the process stops
 * them here. Their clients lose the connection, and the next start is like that after any crash. */
static int after_wait(void *, const char *, unsigned long long)
{
	static atomic_ulong before_shutdown;
	unsigned long count = *unacknowledged;
	if (!shuts_down()) {
		before_shutdown = count;
	} else if (count != before_shutdown) {
		fputs("Systole's plugin ends the server at once, because its shutdown would confirm commits that no replica has.\n",
		      stderr);
		_exit(1);
	}
	return 0;
}

static struct binlog_observer observer = {.size = sizeof(observer), .after_sync = after_wait};

static void *semisync_library; /* kept loaded while `unacknowledged` points into it */

/* Returns the address of a status variable of semi-sync's plugin, or NULL if that is not loaded from this file. */
static const unsigned long *counter_find(const char *file, const char *name)
{
	char path[PATH_MAX];
	snprintf(path, sizeof(path), "%s/%s", opt_plugin_dir, file);
	semisync_library = dlopen(path, RTLD_LAZY | RTLD_NOLOAD);
	const struct plugin *plugin = semisync_library ? dlsym(semisync_library, "_mysql_plugin_declarations_") : nullptr;
	if (!plugin)
		return nullptr;
	for (const struct status *status = is_57() ? plugin->tail_57.status : plugin->tail.status; status && status->name; status++)
		if (strcmp(status->name, name) == 0)
			return status->value;
	return nullptr;
}

static int begin(void *plugin)
{
	unacknowledged = counter_find("semisync_source.so", "Rpl_semi_sync_source_no_tx");
	if (!unacknowledged)
		unacknowledged = counter_find("semisync_master.so", "Rpl_semi_sync_master_no_tx");
	bool sees_shutdown = is_57() || &connection_events_loop_aborted_flag != nullptr;
	if (!unacknowledged || !sees_shutdown) {
		fputs("systole_mysql.so lacks the plugin of semi-sync, or does not know this version of MySQL.\n", stderr);
		return 1;
	}
	return register_binlog_storage_observer(&observer, plugin);
}

static int end(void *plugin)
{
	(void)unregister_binlog_storage_observer(&observer, plugin);
	/* If that file stayed loaded, its destructors would run at exit, after the Performance Schema's end. MySQL 5.7 then crashes. */
	if (semisync_library)
		dlclose(semisync_library);
	semisync_library = nullptr;
	return 0;
}

static struct audit audit = {.interface = AUDIT_INTERFACE,
			     .notify = notify,
			     .kinds = {[AUDIT_PARSE] = AUDIT_BEFORE_PARSING, [AUDIT_COMMAND] = AUDIT_COMMAND_BEGINS}};

int plugin_interface EXPORTED("_mysql_plugin_interface_version_") = PLUGIN_INTERFACE;
int plugin_size EXPORTED("_mysql_sizeof_struct_st_plugin_") = sizeof(struct plugin);
struct plugin plugins[] EXPORTED("_mysql_plugin_declarations_") = {
    {.type = PLUGIN_OF_AUDIT,
     .audit = &audit,
     .name = "systole_mysql",
     .author = "Systole",
     .description = "No client is told OK for a write that a failover would lose",
     .license = PLUGIN_GPL,
     .begin = begin},
    {0},
};

/* Completes the declaration for this server's version, before the server reads it. */
__attribute__((constructor)) static void declare(void)
{
	const struct plugin_tail tail = {.end = end, .version = PLUGIN_VERSION, .options = outsider_options};
	if (is_57())
		plugins[0].tail_57 = tail;
	else
		plugins[0].tail = tail;
}
