#include "core/binlog/log_files.h"

#include <stdlib.h>
#include <string.h>

#include "base/str.h"

/* Returns the value in an option's row of the table, or NULL if it has none. The options' descriptions, before the table, are indented. */
static char *value_of(const char *help, const char *option)
{
	_cleanup_free_ char *head = str_printf("\n%s ", option);
	const char *row = strstr(help, head);
	if (!row)
		return nullptr;
	const char *value = row + strlen(head);
	value += strspn(value, " ");
	size_t length = strcspn(value, "\n");
	return length && !str_starts(value, "(No default value)") ? str_ndup(value, length) : nullptr;
}

/* Returns the name that an index has of its own, or NULL. From 8.0 on, MySQL prints one also where no option has given it: that of the
 * file beside the log, without its directory. */
static char *index_name(const struct log_owner *server, const char *help, const char *option, bool named)
{
	return named || server->flavour != GTID_FLAVOUR_MYSQL ? value_of(help, option) : nullptr;
}

/* Returns where the extension of a file's name begins, or its end. For the servers that is the name's first dot. */
static const char *extension_of(const char *path)
{
	const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
	return name + strcspn(name, ".");
}

static char *path_make(const char *datadir, const char *name, const char *extension)
{
	int length = (int)(extension_of(name) - name);
	if (*name == '/')
		return str_printf("%.*s%s", length, name, extension);
	return str_printf("%s/%.*s%s", datadir, length, name, extension);
}

/* An index that has no name of its own is called after its log. One that has keeps its extension, although the variables log_bin_index and
 * relay_log_index show ".index" in its place. */
static char *index_path(const char *datadir, const char *log, const char *index)
{
	if (!index)
		return path_make(datadir, log, ".index");
	const char *extension = extension_of(index);
	return path_make(datadir, index, *extension ? extension : ".index");
}

bool log_files_parse(const struct log_owner *server, const char *help, struct log_files *ret)
{
	_cleanup_free_ char *binlog = value_of(help, "log-bin"), *relay = value_of(help, "relay-log"),
			    *binlog_index = index_name(server, help, "log-bin-index", server->names_binlog_index),
			    *relay_index = index_name(server, help, "relay-log-index", server->names_relay_index);
	if (!binlog || !relay)
		return false;
	/* MySQL drops the last extension of the relay log's index, and only of that. */
	char *last_dot = relay_index ? strrchr(relay_index, '.') : nullptr;
	if (server->flavour == GTID_FLAVOUR_MYSQL && last_dot && !strchr(last_dot, '/'))
		*last_dot = '\0';
	*ret = (struct log_files){.binlog_index = index_path(server->datadir, binlog, binlog_index),
				  .relay_index = index_path(server->datadir, relay, relay_index),
				  .binlog_state = path_make(server->datadir, binlog, ".state")};
	return true;
}

void log_files_clear(struct log_files *files)
{
	free(files->binlog_index);
	free(files->relay_index);
	free(files->binlog_state);
	*files = (struct log_files){0};
}
