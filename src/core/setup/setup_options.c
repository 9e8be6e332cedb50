#include "core/setup/setup_options.h"

#include "base/str.h"
#include "core/setup/setup_words.h"

#define EXPIRY_NAMES "expire_logs_days binlog_expire_logs_seconds"

static size_t options_count(const struct user_options *options, const char *names)
{
	size_t count = 0;
	for (size_t i = 0; i < options->count; i++)
		count += str_in_list(names, options->items[i].name);
	return count;
}

char *setup_options(const struct dialect *dialect, const char *options, bool has_data)
{
	_cleanup_(user_options_clear) struct user_options said = {0};
	struct strbuf added = {0};
	if (dialect->expiry_default_s) /* from MySQL 8.0 on, a plain server has a binary log, which expires */
		return NULL;
	user_options_parse(options, &said);
	bool logs = user_options_get(&said, "log_bin");
	if (!logs && !options_count(&said, TRUST_VARIABLE " skip_" TRUST_VARIABLE " disable_" TRUST_VARIABLE))
		strbuf_add(&added, " " SETUP_TRUST);
	if (!(logs && has_data) && !options_count(&said, EXPIRY_NAMES))
		strbuf_add(&added, " " SETUP_EXPIRY);
	return added.text;
}

char *setup_trust_set(const char *additional_parameters, bool wanted)
{
	_cleanup_(words_clear) struct words given = {0}, kept = {0};
	if (str_in_list(additional_parameters, SETUP_TRUST) == wanted)
		return NULL;
	words_add(&given, additional_parameters ? additional_parameters : "");
	for (size_t i = 0; i < given.count; i++)
		if (!str_equal(given.items[i], SETUP_TRUST))
			words_add_one(&kept, given.items[i]);
	if (wanted)
		words_add_one(&kept, SETUP_TRUST);
	return words_joined(&kept);
}

const char *setup_option_overriding(const struct user_options *all, const char *additional_parameters)
{
	if (str_in_list(additional_parameters, SETUP_EXPIRY) && options_count(all, EXPIRY_NAMES) > 1)
		return SETUP_EXPIRY;
	if (str_in_list(additional_parameters, SETUP_TRUST) && options_count(all, TRUST_VARIABLE) > 1)
		return SETUP_TRUST;
	return NULL;
}
