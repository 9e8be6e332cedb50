#include "run/system/sandbox.h"

#include <stdlib.h>
#include <string.h>

#include "base/str.h"
#include "core/config/config.h"
#include "core/config/options.h"

/* Options that name what the server only reads. */
#define READ "basedir plugin_dir lc_messages_dir character_sets_dir init_file file_key_management_filename"

static bool is_below(const char *path, const char *top)
{
	return str_starts(path, top) && strchr("/", path[strlen(top)]);
}

/* By its name, or by a link on the way to it. The file itself may be yet to be made. */
static bool leads_below(const char *path, const char *top)
{
	if (!str_starts(path, "/"))
		return false;
	_cleanup_free_ char *parent = str_ndup(path, (size_t)(strrchr(path, '/') - path)), *real = realpath(path, NULL),
			    *real_parent = realpath(parent, NULL);
	return is_below(path, top) || is_below(real, top) || is_below(real_parent, top);
}

static bool is_needed(const struct config *config, const struct user_options *options, const char *top, bool to_write)
{
	const char *const written[] = {config->datadir, config->socket, config->pid, config->log};
	bool needed =
	    !to_write && (leads_below(config->binary, top) || leads_below(config->config, top) || leads_below(config->certificates, top));
	for (size_t i = 0; i < ARRAY_LENGTH(written); i++)
		needed = needed || leads_below(written[i], top);
	for (size_t i = 0; i < options->count; i++) {
		const struct user_option *option = &options->items[i];
		bool read = str_in_list(READ, option->name) || strstr(option->name, "ssl_");
		needed = needed || (!(to_write && read) && leads_below(option->value, top));
	}
	return needed;
}

struct sandbox sandbox_plan(const struct config *config, const struct user_options *options)
{
	static const struct sandbox all = {{"/usr", "/boot", "/etc"}, {"/home", "/root", "/run/user"}};
	struct sandbox plan = {0};
	for (size_t i = 0, count = 0; all.read_only[i]; i++)
		if (!is_needed(config, options, all.read_only[i], true))
			plan.read_only[count++] = all.read_only[i];
	for (size_t i = 0, count = 0; all.hidden[i]; i++)
		if (!is_needed(config, options, all.hidden[i], false))
			plan.hidden[count++] = all.hidden[i];
	return plan;
}
