#include "cli/setup/installation.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/query/settings.h"
#include "cli/setup/setup_nodes.h"
#include "core/config/options.h"
#include "core/setup/setup_words.h"

#define RECORD "\ninstallation=1\n"
#define COMPLETE "\ncomplete=1\n"

/* describe prints a record of $datadir, $options, $arguments and $socket. */
#define FUNCTIONS                                                                                                                    \
	"export HOME=/nonexistent\n"                                                                                                 \
	"field() { printf '%s=%s' \"$1\" \"$2\" | tr '\\n' ' '; echo; }\n"                                                           \
	"option() { printf '%s\\n' \"$options $arguments\" | sed 's/ --/\\n--/g' | sed -n \"s/ *$//; s/^--$1=//p\" | tail -n 1; }\n" \
	"describe() {\n"                                                                                                             \
	"	printf '" RECORD "'\n"                                                                                               \
	"	field datadir \"$datadir\"; field options \"$options\"; field arguments \"$arguments\"; field socket \"$socket\"\n"        \
	"	[ -e \"$datadir\" ] || return 0\n"                                                                                         \
	"	found=$(find -L \"$datadir\" -mindepth 1 -maxdepth 1 -type d ! '(' -name test -empty ')' -printf '%f\\n') || exit 1\n"     \
	"	field schemas \"$(echo \"$found\" | grep -vx 'mysql\\|sys\\|performance_schema\\|lost+found\\|[#.].*' | sort | head -n "   \
	"10)\"\n"                                                                                                                    \
	"	field persisted \"$(grep -so '\"[a-z_0-9.]*\" *: *{ *\"Value\" *: *\"[^\"\\]*\"' \"$datadir/mysqld-auto.cnf\" |\n"         \
	"		sed 's/^\"\\([^\"]*\\)\".*\"\\([^\"]*\\)\"$/--\\1=\\2/; s/^--time_zone=/--default_time_zone=/')\"\n"                      \
	"}\n"

static const char configured[] =
    FUNCTIONS "options= arguments= socket=\n"
	      "if [ -x \"$binary\" ] && [ -e \"${config:-/}\" ]; then\n"
	      "	options=$(\"$binary\" ${config:+\"--defaults-file=$config\"} --print-defaults < /dev/null) || exit 1\n"
	      "fi\n"
	      ": \"${datadir:=$(option datadir)}\" \"${datadir:=/var/lib/mysql}\"\n"
	      "describe\n";

/* A server's working directory is its data directory. Any user can give a process that name, so it must own that directory, and
 * only $binary is run as root. Only the resource agent passes --init_file=/dev/null. */
static const char running[] = FUNCTIONS
    "for p in $(grep -lsx 'mysqld\\|mariadbd' /proc/[0-9]*/comm | cut -d / -f 1-3); do\n"
    "	[ \"$(readlink $p/ns/pid)\" = \"$(readlink /proc/self/ns/pid)\" ] && [ -d $p/cwd/mysql ] || continue\n"
    "	words=$(tr '\\0' '\\n' < $p/cmdline) || continue\n"
    "	case $words in *--init_file=/dev/null*) continue ;; esac\n"
    "	id_of() { sed -n \"s/^$1:[^0-9]*\\([0-9]*\\).*/\\1/p\" $p/status; }\n"
    "	uid=$(id_of Uid)\n"
    "	[ \"$uid\" = 0 ] || [ \"$uid $uid\" = \"$(stat -L -c %u $p/cwd) $(id -u \"${user:-$uid}\")\" ] || continue\n"
    "	as_user=\"setpriv --reuid=$uid --regid=$(id_of Gid) --clear-groups\"\n"
    "	program=$(readlink $p/exe | sed 's/ (deleted)$//')\n"
    "	[ ! \"$program\" -ef \"$binary\" ] || as_user= program=$binary\n"
    "	set -- $(printf '%s\\n' \"$words\" | grep '^--defaults-\\|^--no-defaults')\n"
    "	options=$($as_user \"$program\" \"$@\" --print-defaults < /dev/null) ||\n"
    "		{ echo \"see the option files of process ${p##*/}\" >&2; exit 1; }\n"
    "	arguments=$(printf '%s\\n' \"$words\" | tail -n +2 | sed 's/^-P/--port=/' | tr '\\n' ' ' |\n"
    "		sed 's/\\(--[a-zA-Z_0-9-]*\\)=\\? \\([^-]\\)/\\1=\\2/g')\n"
    "	datadir=$(option datadir)\n"
    "	case $datadir in /*) ;; *) datadir=/var/lib/mysql ;; esac\n"
    "	[ \"$datadir\" -ef $p/cwd ] || datadir=$(readlink $p/cwd)\n"
    "	socket=$(awk '$4 == \"00010000\" && $8 ~ /^\\// && $8 !~ /mysqlx/ { print $7, $8 }' $p/net/unix | while read -r inode path; do\n"
    "		ls -l $p/fd 2> /dev/null | grep -qF \"socket:[$inode]\" && echo \"$path\"; done | sort | head -n 1)\n"
    "	describe\n"
    "done\n";

static char *field_of(const char *record, const char *key)
{
	char *value = line_value(record, key);
	return value ? value : str_dup("");
}

static int records_read(const char *host, const char *script, struct installations *ret, struct error *err)
{
	_cleanup_free_ char *whole = str_printf("%sprintf '" COMPLETE "'\n", script), *said = NULL;
	struct installations found = {0};
	if (node_run(host, whole, &said, err))
		return error_wrap(err, "the server's options cannot be read");
	if (!strstr(said, COMPLETE))
		return error_set(err, OCF_ERR_GENERIC, "%s has not said which options its server has", host);
	for (const char *at = strstr(said, RECORD), *end; at; at = end) {
		end = strstr(at + 1, RECORD);
		_cleanup_free_ char *record = str_ndup(at, end ? (size_t)(end - at) : strlen(at));
		found.items = mem_grow(found.items, found.count + 1, sizeof(*found.items));
		found.items[found.count] = (struct installation){.datadir = field_of(record, "datadir"),
								 .schemas = field_of(record, "schemas"),
								 .options = field_of(record, "options"),
								 .arguments = field_of(record, "arguments"),
								 .persisted = field_of(record, "persisted"),
								 .socket = field_of(record, "socket")};
		str_plain(found.items[found.count++].schemas, '?');
	}
	*ret = found;
	return 0;
}

int installation_read(const char *host, const char *binary, const char *config, const char *datadir, struct installation *ret,
		      struct error *err)
{
	_cleanup_(installations_clear) struct installations found = {0};
	_cleanup_strbuf_ struct strbuf script = {0};
	script_variable_add(&script, "binary", binary);
	script_variable_add(&script, "config", config);
	script_variable_add(&script, "datadir", datadir);
	strbuf_add(&script, configured);
	if (records_read(host, script.text, &found, err))
		return -1;
	if (found.count != 1)
		return error_set(err, OCF_ERR_GENERIC, "%s has not said which options its server has", host);
	*ret = found.items[--found.count];
	return 0;
}

int installations_running(const char *host, const char *binary, const char *user, struct installations *ret, struct error *err)
{
	_cleanup_strbuf_ struct strbuf script = {0};
	script_variable_add(&script, "binary", binary);
	script_variable_add(&script, "user", user);
	strbuf_add(&script, running);
	return records_read(host, script.text, ret, err);
}

char *installation_option(const struct installation *installation, const char *name)
{
	_cleanup_(user_options_clear) struct user_options options = {0};
	_cleanup_free_ char *all = str_printf("%s %s", installation->options, installation->arguments);
	user_options_parse(all, &options);
	return str_dup(user_options_get(&options, name));
}

bool host_paths_equal(const char *host, const char *one, const char *other)
{
	_cleanup_strbuf_ struct strbuf script = {0};
	struct error ignored;
	script_variable_add(&script, "one", one);
	script_variable_add(&script, "other", other);
	strbuf_add(&script, "[ \"$one\" -ef \"$other\" ]\n");
	return setting_values_equal(one, other) || node_run(host, script.text, NULL, &ignored) == 0;
}

void installation_clear(struct installation *installation)
{
	free(installation->datadir);
	free(installation->schemas);
	free(installation->options);
	free(installation->arguments);
	free(installation->persisted);
	free(installation->socket);
	*installation = (struct installation){0};
}

void installations_clear(struct installations *installations)
{
	for (size_t i = 0; i < installations->count; i++)
		installation_clear(&installations->items[i]);
	free(installations->items);
	*installations = (struct installations){0};
}
