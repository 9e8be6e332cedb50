#include "core/setup/setup_options.h"

#include "base/str.h"
#include "core/dialect/dialect.h"

#define SETUP_TRUST "--log-bin-trust-function-creators=ON"
#define SETUP_EXPIRY "--loose-expire-logs-days=10"
#define EXPIRY_NAMES "expire_logs_days binlog_expire_logs_seconds"

static size_t options_count(const struct user_options *options, const char *names)
{
	size_t count = 0;
	for (size_t i = 0; i < options->count; i++)
		count += str_in_list(names, options->items[i].name);
	return count;
}

const char *setup_option_overriding(const struct user_options *all, const char *additional_parameters)
{
	if (str_in_list(additional_parameters, SETUP_EXPIRY) && options_count(all, EXPIRY_NAMES) > 1)
		return SETUP_EXPIRY;
	if (str_in_list(additional_parameters, SETUP_TRUST) && options_count(all, TRUST_VARIABLE) > 1)
		return SETUP_TRUST;
	return nullptr;
}
