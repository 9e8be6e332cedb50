#include "cli/setup/site_options.h"

#include <stdio.h>
#include <string.h>

#include "cli/job/remote.h"
#include "core/setup/setup_words.h"
#include "io/proc_program.h"

static const struct {
	const char *name, *fallback;
} locations[] = {{"datadir", "/var/lib/mysql"}, {"socket", "/run/mysqld/mysqld.sock"}, {"port", "3306"}};

enum settings_choice settings_choice_of(const char *text)
{
	return str_equal(text, "copy") ? SETTINGS_COPY : text ? SETTINGS_KEEP : SETTINGS_STOP;
}

/* Returns a server's settings, with additional_parameters, and with `persists` its persisted ones. The `locations` come only from option
 * files or defaults, because the resource's parameters replace a command line's. With site->outside they are left out. */
static struct settings settings_of(const struct site_options *site, const struct installation *installation, bool persists)
{
	struct settings settings = {0};
	const struct installation files = {.options = installation->options, .arguments = (char *)""};
	settings_add_options(&settings, installation->options);
	settings_add_options(&settings, installation->arguments);
	settings_add_options(&settings, site->config->additional_parameters ? site->config->additional_parameters : "");
	settings_add_options(&settings, persists ? installation->persisted : "");
	for (size_t i = 0; i < countof(locations); i++) {
		_cleanup_free_ char *value = installation_option(&files, locations[i].name),
				    *option = str_printf("--%s=%s", locations[i].name, value ? value : locations[i].fallback);
		settings_remove(&settings, locations[i].name);
		settings_add_options(&settings, site->outside ? "" : option);
	}
	return settings;
}

void site_options_take(struct site_options *site, const char *host, const struct installation *installation)
{
	str_set(&site->source, host);
	site->settings = settings_of(site, installation, true);
}

/* Reads a node's settings. What it has persisted does not count, because a rebuild replaces the data directory. */
static int node_read(const struct site_options *site, const char *node, struct settings *ret, struct error *err)
{
	_cleanup_(installation_clear) struct installation installation = {0};
	if (installation_read(node, site->config->binary, site->config->config, site->config->datadir, &installation, err))
		return -1;
	*ret = settings_of(site, &installation, false);
	return 0;
}

/* Refuses to copy an option that is a secret, or an absolute path that the node lacks. Logs and keyring need only their directory. */
static int copy_check(const char *node, const struct setting *setting, struct error *err)
{
	if (setting_is_secret(setting->name))
		return error_set(err, OCF_ERR_ARGS, "%s is a secret, and is not copied: set it on %s yourself", setting->name, node);
	if (*setting->value != '/' || str_equal(setting->name, "socket"))
		return 0;
	bool created = strstr(setting->name, "_log_file") ||
		       str_in_list("log_slow_query_file keyring_file_data server_audit_file_path mysqlx_socket", setting->name);
	_cleanup_free_ char *path =
	    str_ndup(setting->value, created ? (size_t)(strrchr(setting->value, '/') - setting->value) + 1 : strcspn(setting->value, ":"));
	return remote_run(node, WORDS("files_require", path), nullptr, err) ? error_wrap(err, "%s cannot be copied", setting->name) : 0;
}

int site_options_compare(struct site_options *site, const char *node, struct error *err)
{
	_cleanup_(settings_clear) struct settings own = {0};
	if (node_read(site, node, &own, err))
		return -1;
	_cleanup_(differences_clear) struct differences found = settings_compare(&site->settings, &own);
	bool lacks = false, same_machine = str_equal(node, site->source);
	if (found.count)
		printf("The option files of %s differ from the settings of %s:\n", node, same_machine ? "its server" : site->source);
	for (size_t i = 0; i < found.count; i++) {
		_cleanup_free_ char *text =
		    difference_text(&found.items[i], same_machine ? "the server" : site->source, same_machine ? "disk" : node);
		bool copied = site->choice == SETTINGS_COPY && found.items[i].source;
		printf("  %s%s\n", text, copied ? " (is copied)" : site->choice == SETTINGS_STOP ? "" : " (stays so)");
		if (copied && copy_check(node, found.items[i].source, err))
			return -1;
		lacks = lacks || copied;
	}
	if (lacks)
		words_add_one(&site->lacking, node);
	site->stops = site->stops || (found.count && site->choice == SETTINGS_STOP);
	return 0;
}

/* Returns the site's option lines, but no secrets, that a node lacks or has with other values. NULL: an error. The caller frees. */
static char *lines_missing(const struct site_options *site, const char *node, struct error *err)
{
	_cleanup_(settings_clear) struct settings own = {0};
	struct strbuf lines = {0};
	if (node_read(site, node, &own, err))
		return nullptr;
	_cleanup_(differences_clear) struct differences found = settings_compare(&site->settings, &own);
	for (size_t i = 0; i < found.count; i++)
		if (found.items[i].source && !setting_is_secret(found.items[i].source->name))
			strbuf_add(&lines, found.items[i].source->line);
	return strbuf_take(&lines);
}

/* Appends the missing options to an option file on the step's node, and prints its name. Fails if a later option overrides them. */
static int options_copy(const struct job_step *step)
{
	const struct site_options *site = step->data;
	struct error *err = &step->job->err;
	_cleanup_free_ char *lines = lines_missing(site, step->node, err), *file = nullptr, *left = nullptr;
	if (!lines || remote_run(step->node, WORDS("options_append", site->config->config, site->source, lines), &file, err) ||
	    !(left = lines_missing(site, step->node, err)))
		return -1;
	return *left ? job_fail(step->job, "on %s, a later option overrides the copied %.300s", step->node, left)
		     : job_say("They were added to %s.", file);
}

void site_options_add(struct job *job, struct site_options *site)
{
	for (size_t i = 0; i < site->lacking.count; i++)
		job_add(job, options_copy, site, site->lacking.items[i], "Copy the settings of %s to %s", site->source,
			site->lacking.items[i]);
}

void site_options_clear(struct site_options *site)
{
	str_set(&site->source, nullptr);
	settings_clear(&site->settings);
	words_clear(&site->lacking);
}
