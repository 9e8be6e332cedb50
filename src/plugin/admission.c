#include "admission.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "outsider.h"

static char *site_account, *path;

struct text_option site_account_option = {
    .flags = OPTION_STARTUP_TEXT, .name = "site_account", .help = "The account of the other site", .value = &site_account};
struct text_option admission_file_option = {
    .flags = OPTION_STARTUP_TEXT, .name = "admission_file", .help = "From where Systole's accounts may be used", .value = &path};

static bool is_named(const char *option, const char *account)
{
	return option && strcmp(option, account) == 0;
}

static bool file_refuses(FILE *file, const char *account, const char *address)
{
	char line[256];
	bool is_limited = false;
	while (fgets(line, sizeof(line), file)) {
		char *blank = strchr(line, ' ');
		line[strcspn(line, "\n")] = '\0';
		if (!blank || strcmp(blank + 1, account) != 0)
			continue;
		*blank = '\0';
		if (strcmp(line, address) == 0)
			return false;
		is_limited = true;
	}
	return is_limited || ferror(file);
}

bool admission_refuses(const char *account, const char *address)
{
	bool is_ours = account && (is_named(replication_account, account) || is_named(site_account, account));
	if (!is_ours || !path || !address || !*address)
		return false;
	FILE *file = fopen(path, "re");
	bool refuses = file ? file_refuses(file, account, address) : errno != ENOENT;
	if (file)
		fclose(file);
	if (refuses)
		fprintf(stderr, "Systole's plugin refuses the account %s from %s, which %s does not list.\n", account, address, path);
	return refuses;
}
