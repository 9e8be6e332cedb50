#include "core/backup/backup.h"

#include <stdio.h>
#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"
#include "core/dialect/dialect_text.h"
#include "core/facts/identity.h"

#define FORMAT "1"

static const char *const forms[] = {[BACKUP_UNKNOWN] = "", [BACKUP_STREAM] = "stream", [BACKUP_TREE] = "tar"};

char *backup_format(const struct backup *backup)
{
	const struct server_version *v = &backup->server;
	_cleanup_free_ char *identity = identity_format(&(struct identity){.database = backup->identity});
	return str_printf("systole-backup=" FORMAT " database=%s%s%s node=%s server=%u.%u.%u%s form=%s taken=%llu", backup->database,
			  *identity ? "/" : "", identity, backup->node, v->major, v->minor, v->patch,
			  v->flavour == GTID_FLAVOUR_MARIADB ? "-MariaDB" : "", forms[backup->form], (unsigned long long)backup->taken_s);
}

static bool name_take(const char *name, char ret[static 256])
{
	return !str_empty(name) && snprintf(ret, 256, "%s", name) < 256;
}

/* Moves the identity from behind the database's name into its own field. */
static bool identity_split(struct backup *backup)
{
	struct identity identity;
	char *slash = strchr(backup->database, '/');
	if (!slash)
		return true;
	if (slash == backup->database || !identity_parse(slash + 1, &identity) || identity.cluster)
		return false;
	memset(slash, 0, strlen(slash));
	backup->identity = identity.database;
	return true;
}

static enum backup_form form_parse(const char *name)
{
	for (size_t i = 1; i < ARRAY_LENGTH(forms); i++)
		if (str_equal(forms[i], name))
			return (enum backup_form)i;
	return BACKUP_UNKNOWN;
}

bool backup_parse(const char *line, struct backup *ret)
{
	struct backup backup = {0};
	struct fields fields;
	if (strlen(line) >= BACKUP_LINE_MAX || !fields_parse(line, &fields))
		return false;
	const char *server = fields_get(&fields, "server"), *taken = fields_get(&fields, "taken");
	backup.form = form_parse(fields_get(&fields, "form"));
	bool valid = str_equal(fields_get(&fields, "systole-backup"), FORMAT) && backup.form != BACKUP_UNKNOWN && server && taken &&
		     name_take(fields_get(&fields, "database"), backup.database) && name_take(fields_get(&fields, "node"), backup.node) &&
		     server_version_parse(server, &backup.server) && parse_u64(taken, 0, INT64_MAX, &backup.taken_s) &&
		     identity_split(&backup);
	fields_clear(&fields);
	if (valid)
		*ret = backup;
	return valid;
}

char *backup_end_format(const char *sum, const char *position)
{
	return str_printf("sum=%s position=%s", sum, position);
}

/* Exactly what is written: whatever else stands there has been changed. */
bool backup_end_parse(const char *line, struct backup_end *ret)
{
	static const char first[] = "sum=", second[] = " position=";
	const char *sum = line + strlen(first), *rest = sum + BACKUP_SUM_TEXT;
	if (!str_starts(line, first) || strspn(sum, "0123456789abcdef") != BACKUP_SUM_TEXT || !str_starts(rest, second) ||
	    strpbrk(rest + 1, " \n") || !rest[strlen(second)])
		return false;
	memcpy(ret->sum, sum, BACKUP_SUM_TEXT);
	ret->sum[BACKUP_SUM_TEXT] = '\0';
	ret->position = str_dup(rest + strlen(second));
	return true;
}

bool backup_head(const uint8_t *bytes, size_t size, struct backup *ret)
{
	const char *text = (const char *)bytes,
		   *newline = size ? memchr(text, '\n', size < BACKUP_LINE_MAX ? size : BACKUP_LINE_MAX) : NULL;
	_cleanup_free_ char *line = newline ? str_ndup(text, (size_t)(newline - text)) : NULL;
	return line && backup_parse(line, ret);
}

struct gtid_set *backup_position(const uint8_t *bytes, size_t size)
{
	const char *text = (const char *)bytes;
	size_t from = size;
	struct backup about;
	struct backup_end end;
	if (!backup_head(bytes, size, &about) || text[size - 1] != '\n')
		return NULL;
	/* The data ends with a length of 0. */
	while (from > 0 && text[from - 1] && size - from < BACKUP_END_MAX)
		from--;
	_cleanup_free_ char *last = str_ndup(text + from, size - 1 - from);
	if (!backup_end_parse(last, &end))
		return NULL;
	struct gtid_set *position = gtid_set_parse(about.server.flavour, end.position);
	free(end.position);
	return position;
}

/* A stream has a redo log that is yet to be applied, and a backup program reads one format of it. */
static unsigned int redo_format(const struct server_version *version)
{
	unsigned int series = version->major * 100 + version->minor;
	return version->flavour == GTID_FLAVOUR_MARIADB ? series >= 1008 : series;
}

bool backup_fits(const struct backup *backup, const struct server_version *server)
{
	const struct server_version *from = &backup->server;
	if (backup->form == BACKUP_STREAM && redo_format(from) != redo_format(server))
		return false;
	if (from->flavour != server->flavour || from->major != server->major)
		return from->flavour == server->flavour && from->major < server->major;
	if (from->minor != server->minor)
		return from->minor < server->minor;
	/* MySQL changes its files within a series, too. */
	return from->flavour == GTID_FLAVOUR_MARIADB || from->patch <= server->patch;
}
