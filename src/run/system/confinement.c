#include "run/system/confinement.h"

#include <stdlib.h>
#include <string.h>

#include "base/str.h"
#include "io/files.h"

#define PROFILES "/etc/apparmor.d"
#define RULES SYSTOLE_DATADIR "/apparmor"

/* With a line's end in front, so that every line has one. The caller frees. */
static char *lines_read(const char *root, const char *directory, const char *name)
{
	_cleanup_free_ char *path = str_printf("%s%s/%s", root, directory, name), *text = NULL;
	(void)file_read(path, 1 << 20, &text, NULL);
	return str_printf("\n%s", text ? text : "");
}

/* The profile /usr/sbin/mysqld stands in the file usr.sbin.mysqld, the profile mariadbd in the file mariadbd. */
static char *profile_remedy(const char *root, const char *loaded, const char *profile)
{
	_cleanup_free_ char *enforced = str_printf("\n%s (enforce)\n", profile), *file = str_dup(profile + (*profile == '/'));
	for (char *slash = file; (slash = strchr(slash, '/'));)
		*slash = '.';
	_cleanup_free_ char *local = lines_read(root, PROFILES "/local", file);
	if (!strstr(loaded, enforced) || strstr(local, RULES))
		return NULL;
	return str_printf("echo 'include if exists \"" RULES "\"' >> " PROFILES "/local/%s && apparmor_parser -r " PROFILES "/%s", file,
			  file);
}

char *confinement_apparmor_remedy(const char *root, const char *binary)
{
	_cleanup_free_ char *loaded = lines_read(root, "/sys/kernel/security/apparmor", "profiles"), *real = realpath(binary, NULL);
	const char *program = real ? real : binary;
	char *remedy = profile_remedy(root, loaded, program);
	return remedy ? remedy : profile_remedy(root, loaded, basename(program));
}

bool confinement_selinux_enforces(const char *root)
{
	_cleanup_free_ char *mode = lines_read(root, "/sys/fs/selinux", "enforce");
	return str_starts(mode, "\n1");
}
