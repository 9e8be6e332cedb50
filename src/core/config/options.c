#include "core/config/options.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/config/certificates.h"
#include "core/config/config.h"
#include "core/config/events.h"
#include "core/dialect/dialect.h"
#include "core/facts/reason.h"

enum option_kind {
	OPTION_LAW = 1, /* fixed by a law: a user's file that says otherwise is an error */
	OPTION_KEPT,	/* the same; a parameter may name it, and while the server runs the monitors look at it */
	OPTION_BANNED,	/* a user's file that says this, or anything when the value is NULL, is an error */
	OPTION_OURS,	/* set by the agent while it works: what the file says does not count */
	OPTION_GIVEN,	/* given where the file says nothing; the file's choice stands */
	OPTION_APPLIERS, /* the same, all of them or none: who chooses one has chosen how they work together */
};

struct option_row {
	const char *name;
	const char *alias;	   /* an older or newer name of the same option, or NULL */
	const char *value;	   /* what is given on the command line, unless it is banned; NULL: nothing */
	enum gtid_flavour flavour; /* UNKNOWN: both servers */
	enum option_kind kind;
	const char *why;
};

#define FILTERED "what a filter leaves out is missing on other nodes, and lost when one of them is promoted"

#define PASSED_OVER "a replica that skips an error lacks acknowledged commits, and may be promoted"

static const struct option_row rows[] = {
    {"gtid_mode", NULL, "ON", GTID_FLAVOUR_MYSQL, OPTION_LAW, "positions are compared as GTID sets"},
    {"enforce_gtid_consistency", NULL, "ON", GTID_FLAVOUR_MYSQL, OPTION_LAW, "positions are compared as GTID sets"},
    {"gtid_strict_mode", NULL, "ON", GTID_FLAVOUR_MARIADB, OPTION_LAW, "without it a diverged replica goes on silently"},
    {"log_bin", NULL, "binlog", GTID_FLAVOUR_UNKNOWN, OPTION_LAW, "every node must be able to become the primary"},
    {"log_replica_updates", "log_slave_updates", "ON", GTID_FLAVOUR_UNKNOWN, OPTION_LAW, "every node must be able to serve the others"},
    {"sync_binlog", NULL, "1", GTID_FLAVOUR_UNKNOWN, OPTION_LAW, "an acknowledged commit must be on the disk"},
    {"innodb_flush_log_at_trx_commit", NULL, "1", GTID_FLAVOUR_UNKNOWN, OPTION_LAW, "an acknowledged commit must be on the disk"},
    {"relay_log_recovery", NULL, "OFF", GTID_FLAVOUR_MYSQL, OPTION_LAW,
     "it throws away what this node has acknowledged but not yet applied"},
    {"rpl_semi_sync_source_wait_point", "rpl_semi_sync_master_wait_point", "AFTER_SYNC", GTID_FLAVOUR_UNKNOWN, OPTION_LAW,
     "others would see a commit before it is safe"},
    {"rpl_semi_sync_source_wait_no_replica", "rpl_semi_sync_master_wait_no_slave", "ON", GTID_FLAVOUR_UNKNOWN, OPTION_LAW,
     "commits would be acknowledged without a replica as soon as too few replicas are connected"},
    {"binlog_do_db", NULL, NULL, GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, FILTERED},
    {"binlog_ignore_db", NULL, NULL, GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, FILTERED},
    {"replicate_do_db", NULL, NULL, GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, FILTERED},
    {"replicate_ignore_db", NULL, NULL, GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, FILTERED},
    {"replicate_do_table", NULL, NULL, GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, FILTERED},
    {"replicate_ignore_table", NULL, NULL, GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, FILTERED},
    {"replicate_wild_do_table", NULL, NULL, GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, FILTERED},
    {"replicate_wild_ignore_table", NULL, NULL, GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, FILTERED},
    {"replicate_rewrite_db", NULL, NULL, GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, FILTERED},
    {"replicate_events_marked_for_skip", NULL, "REPLICATE", GTID_FLAVOUR_MARIADB, OPTION_KEPT, FILTERED},
    {"replica_skip_errors", "slave_skip_errors", "OFF", GTID_FLAVOUR_UNKNOWN, OPTION_KEPT, PASSED_OVER},
    {"replica_exec_mode", "slave_exec_mode", "STRICT", GTID_FLAVOUR_UNKNOWN, OPTION_KEPT, PASSED_OVER},
    {"innodb", NULL, "0", GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, "no other engine keeps what was committed"},
    {"innodb", NULL, "OFF", GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, "no other engine keeps what was committed"},
    /* Nobody switches semi-sync on for it. */
    {"binlog_storage_engine", NULL, NULL, GTID_FLAVOUR_MARIADB, OPTION_BANNED, "such a binary log has no semi-synchronous replication"},
    {"wsrep_on", NULL, "ON", GTID_FLAVOUR_MARIADB, OPTION_BANNED, "Galera replicates by itself, and lets every node write"},
    {"wsrep_on", NULL, "1", GTID_FLAVOUR_MARIADB, OPTION_BANNED, "Galera replicates by itself, and lets every node write"},
    {"binlog_error_action", NULL, "ABORT_SERVER", GTID_FLAVOUR_MYSQL, OPTION_KEPT,
     "a server that cannot write its binary log would go on without it, and acknowledge what no other node has"},
    {"innodb_flush_method", NULL, "nosync", GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, "an acknowledged commit must be on the disk"},
    {"innodb_flush_method", NULL, "littlesync", GTID_FLAVOUR_UNKNOWN, OPTION_BANNED, "an acknowledged commit must be on the disk"},
    {"innodb_force_recovery", NULL, "0", GTID_FLAVOUR_UNKNOWN, OPTION_KEPT,
     "damaged data would be skipped, and look complete: start the server by hand for a forced recovery"},
    {"read_only", NULL, "ON", GTID_FLAVOUR_UNKNOWN, OPTION_OURS, NULL},
    {"super_read_only", NULL, "ON", GTID_FLAVOUR_MYSQL, OPTION_OURS, NULL},
    {"skip_replica_start", "skip_slave_start", "ON", GTID_FLAVOUR_UNKNOWN, OPTION_OURS, NULL},
    {"rpl_semi_sync_source_enabled", "rpl_semi_sync_master_enabled", "OFF", GTID_FLAVOUR_UNKNOWN, OPTION_OURS, NULL},
    {"rpl_semi_sync_replica_enabled", "rpl_semi_sync_slave_enabled", "ON", GTID_FLAVOUR_UNKNOWN, OPTION_OURS, NULL},
    {"rpl_semi_sync_source_timeout", "rpl_semi_sync_master_timeout", SEMISYNC_FOR_EVER, GTID_FLAVOUR_UNKNOWN, OPTION_OURS, NULL},
    {"rpl_semi_sync_source_wait_for_replica_count", "rpl_semi_sync_master_wait_for_slave_count", NULL, GTID_FLAVOUR_MYSQL, OPTION_OURS,
     NULL},
    {"offline_mode", NULL, NULL, GTID_FLAVOUR_MYSQL, OPTION_OURS, NULL},
    /* How long they are kept is the user's; when that counts, the agent decides. */
    {"binlog_expire_logs_auto_purge", NULL, NULL, GTID_FLAVOUR_MYSQL, OPTION_OURS, NULL},
    {"binlog_expire_logs_seconds", "expire_logs_days", NULL, GTID_FLAVOUR_MARIADB, OPTION_OURS, NULL},
    /* What it writes gets a GTID that no other node has. */
    {"init_file", NULL, "/dev/null", GTID_FLAVOUR_UNKNOWN, OPTION_OURS, NULL},
    /* Sessions, and replicas that acknowledge, are seen there. */
    {"performance_schema", NULL, "ON", GTID_FLAVOUR_MYSQL, OPTION_OURS, NULL},
    {"server_id", NULL, NULL, GTID_FLAVOUR_UNKNOWN, OPTION_GIVEN, NULL},
    {"relay_log", NULL, "relay-bin", GTID_FLAVOUR_UNKNOWN, OPTION_GIVEN, NULL},
    /* Several heartbeats: where a firewall has come up between two nodes, neither is told. */
    {"replica_net_timeout", "slave_net_timeout", "6", GTID_FLAVOUR_UNKNOWN, OPTION_GIVEN, NULL},
    {"ignore_db_dirs", NULL, "lost+found", GTID_FLAVOUR_MARIADB, OPTION_GIVEN, NULL},
    /* A receiver that is stopped connects to its source once more, to end its session there. With a dead source that wait, in seconds,
	 * is part of every failover; 1 is the least it takes. */
    {"rpl_semi_sync_slave_kill_conn_timeout", NULL, "1", GTID_FLAVOUR_MARIADB, OPTION_GIVEN, NULL},
    {"bind_address", NULL, "*", GTID_FLAVOUR_UNKNOWN, OPTION_GIVEN, NULL},
    /* A promotion waits until all is applied: several appliers, which keep the order of commits. MySQL from 8.4 on
     * does what the last three say by itself, and no longer knows them all. */
    {"slave_parallel_workers", "slave_parallel_threads", "64", GTID_FLAVOUR_MARIADB, OPTION_GIVEN, NULL},
    {"slave_parallel_mode", NULL, "conservative", GTID_FLAVOUR_MARIADB, OPTION_GIVEN, NULL},
    {"replica_parallel_workers", "slave_parallel_workers", "64", GTID_FLAVOUR_MYSQL, OPTION_APPLIERS, NULL},
    {"replica_preserve_commit_order", "slave_preserve_commit_order", "ON", GTID_FLAVOUR_MYSQL, OPTION_APPLIERS, NULL},
    {"replica_parallel_type", "slave_parallel_type", "LOGICAL_CLOCK", GTID_FLAVOUR_MYSQL, OPTION_APPLIERS, NULL},
    {"transaction_write_set_extraction", NULL, "XXHASH64", GTID_FLAVOUR_MYSQL, OPTION_APPLIERS, NULL},
    {"binlog_transaction_dependency_tracking", NULL, "WRITESET", GTID_FLAVOUR_MYSQL, OPTION_APPLIERS, NULL},
    /* The warmers of replicas ask which indexes are read. */
    {"userstat", NULL, "ON", GTID_FLAVOUR_MARIADB, OPTION_GIVEN, NULL},
    /* Whoever only looks whether the port is open counts as an error, and soon the whole node is locked out, for ever. */
    {"max_connect_errors", NULL, "4294967295", GTID_FLAVOUR_UNKNOWN, OPTION_GIVEN, NULL},
};

static bool is_given(const struct option_row *row)
{
	return row->kind == OPTION_GIVEN || row->kind == OPTION_APPLIERS;
}

static const struct option_row *row_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_LENGTH(rows); i++)
		if (strcmp(rows[i].name, name) == 0 || (rows[i].alias && strcmp(rows[i].alias, name) == 0))
			return &rows[i];
	return NULL;
}

bool option_is_owned(const char *name)
{
	const char *dot = strrchr(name, '.');
	const struct option_row *row = row_find(dot ? dot + 1 : name);
	return row && !is_given(row) && row->kind != OPTION_KEPT && !(row->kind == OPTION_BANNED && row->value);
}

/* ON is a value like any other where there are more than two. */
static bool values_agree(const struct option_row *row, const char *value)
{
	bool given, wanted;
	if (!row->value)
		return false;
	if (strcasecmp(value, row->value) == 0)
		return true;
	/* log_bin=NAME is on with a name of the user's own. */
	if (strcmp(row->name, "log_bin") == 0)
		return !parse_bool(value, &given) || given;
	return strcmp(row->name, "gtid_mode") != 0 && parse_bool(value, &given) && parse_bool(row->value, &wanted) && given == wanted;
}

static bool value_allowed(const struct option_row *row, const char *value)
{
	return row->kind == OPTION_BANNED ? row->value && strcasecmp(value, row->value) != 0 : values_agree(row, value);
}

/* {"NAME": {"Value": "VALUE", ...}}; NULL: it is not there. */
char *persisted_value(const char *auto_cnf, const char *name)
{
	_cleanup_free_ char *quoted = str_printf("\"%s\"", name);
	const char *at = strstr(auto_cnf, quoted), *key = at ? strstr(at, "\"Value\"") : NULL, *colon = key ? strchr(key, ':') : NULL,
		   *value = colon ? strchr(colon, '"') : NULL;
	if (!at)
		return NULL;
	return value ? str_ndup(value + 1, strcspn(value + 1, "\"")) : str_dup("");
}

const char *option_persisted(const char *auto_cnf)
{
	for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
		const char *const names[] = {rows[i].name, rows[i].alias};
		for (size_t n = 0; n < 2; n++) {
			if (!names[n] || is_given(&rows[i]) || rows[i].flavour == GTID_FLAVOUR_MARIADB)
				continue;
			_cleanup_free_ char *value = persisted_value(auto_cnf, names[n]);
			if (value && !value_allowed(&rows[i], value))
				return names[n];
		}
	}
	return NULL;
}

/* "--loose-skip-Log_Bin=x" -> log_bin, "0" */
static void option_add(struct user_options *list, const char *text, size_t n)
{
	size_t name_length = 0;
	while (name_length < n && text[name_length] != '=')
		name_length++;
	char *name = str_ndup(text, name_length);
	for (char *c = name; *c; c++)
		*c = *c == '-' ? '_' : (char)tolower((unsigned char)*c);
	char *value = name_length < n ? str_ndup(text + name_length + 1, n - name_length - 1) : str_dup("1");
	if (str_starts(name, "loose_"))
		memmove(name, name + 6, strlen(name) - 5);
	/* The servers take --skip-NAME and --disable-NAME for NAME=0, and --enable-NAME for NAME=1. */
	size_t prefix = str_starts(name, "skip_") ? 5 : str_starts(name, "disable_") ? 8 : str_starts(name, "enable_") ? 7 : 0;
	if (prefix && row_find(name + prefix) && !row_find(name)) {
		str_set(&value, *name == 'e' ? "1" : "0");
		memmove(name, name + prefix, strlen(name) - prefix + 1);
	}
	list->items = mem_grow(list->items, list->count + 1, sizeof(*list->items));
	list->items[list->count++] = (struct user_option){.name = name, .value = value};
}

/* The next one without its dashes, in a text that begins with one; *at is NULL behind the last. A line of text stands before the options; every
 * option begins with " --" or stands at a line's beginning. */
static const char *option_next(const char **at, size_t *ret_length)
{
	const char *option = *at, *next = strstr(option + 2, " --");
	size_t n = next ? (size_t)(next - option) : strlen(option);
	while (n > 2 && isspace((unsigned char)option[n - 1]))
		n--;
	*at = next ? next + 1 : NULL;
	*ret_length = n - 2;
	return option + 2;
}

void user_options_parse(const char *printed, struct user_options *ret)
{
	struct user_options list = {0};
	size_t n;
	for (const char *at = strstr(printed, "--"); at;) {
		const char *option = option_next(&at, &n);
		if (n)
			option_add(&list, option, n);
	}
	*ret = list;
}

char *option_file_of(const char *printed)
{
	struct strbuf file = {0};
	size_t n;
	strbuf_add(&file, "[mysqld]\n");
	for (const char *at = strstr(printed, "--"); at;) {
		const char *option = option_next(&at, &n), *value = memchr(option, '=', n);
		strbuf_addn(&file, option, value ? (size_t)(value - option) : n);
		/* In quotes all stands for itself, but for a quote and a backslash. */
		strbuf_add(&file, value ? "=\"" : "");
		for (const char *c = value ? value + 1 : option + n; c < option + n; c++) {
			strbuf_add(&file, strchr("\"\\", *c) ? "\\" : "");
			strbuf_addn(&file, c, 1);
		}
		strbuf_add(&file, value ? "\"\n" : "\n");
	}
	return strbuf_take(&file);
}

void user_options_clear(struct user_options *options)
{
	for (size_t i = 0; i < options->count; i++) {
		free(options->items[i].name);
		free(options->items[i].value);
		free(options->items[i].origin);
	}
	free(options->items);
	*options = (struct user_options){0};
}

const char *user_options_get(const struct user_options *options, const char *name)
{
	for (size_t i = options->count; i > 0; i--)
		if (strcmp(options->items[i - 1].name, name) == 0)
			return options->items[i - 1].value;
	return NULL;
}

bool user_options_begin(const struct user_options *options, const char *prefix)
{
	for (size_t i = 0; i < options->count; i++)
		if (str_starts(options->items[i].name, prefix))
			return true;
	return false;
}

const char *user_option_origin(const struct config *config, const struct user_options *options, const char *name)
{
	for (size_t i = options->count; i > 0; i--)
		if (options->items[i - 1].origin && strcmp(options->items[i - 1].name, name) == 0)
			return options->items[i - 1].origin;
	return config->config;
}

/* The last one counts, by whichever of its names. */
static const struct user_option *row_user_option(const struct option_row *row, const struct user_options *options)
{
	for (size_t i = options->count; i > 0; i--)
		if (strcmp(options->items[i - 1].name, row->name) == 0 || str_equal(options->items[i - 1].name, row->alias))
			return &options->items[i - 1];
	return NULL;
}

static bool row_applies(const struct option_row *row, const struct dialect *dialect)
{
	return row->flavour == GTID_FLAVOUR_UNKNOWN || row->flavour == dialect->from.flavour;
}

static bool row_is_checked(const struct option_row *row)
{
	return row->kind == OPTION_LAW || row->kind == OPTION_KEPT || row->kind == OPTION_BANNED;
}

/* The agent's own sessions come by the unix socket, those of replicas do not. */
static int tls_check(const struct config *config, const struct user_options *options, struct error *err)
{
	bool required = false;
	const char *value = user_options_get(options, "require_secure_transport");
	if (config->tls || (config->instance.clone_max < 2 && !config->other_site.host) || !value || !parse_bool(value, &required) ||
	    !required)
		return 0;
	return error_because(err, REASON_TLS_REQUIRED, OCF_ERR_ARGS,
			     "%s says require_secure_transport=%.64s, and the nodes replicate without TLS: set tls=true",
			     user_option_origin(config, options, "require_secure_transport"), value);
}

int user_options_check(const struct config *config, const struct dialect *dialect, const struct user_options *options, struct error *err)
{
	for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
		const struct user_option *said = row_user_option(&rows[i], options);
		if (!row_is_checked(&rows[i]) || !row_applies(&rows[i], dialect) || !said || value_allowed(&rows[i], said->value))
			continue;
		const char *origin = user_option_origin(config, options, said->name);
		if (rows[i].kind == OPTION_BANNED)
			return error_because(err, REASON_OPTION_CONFLICT, OCF_ERR_ARGS, "%s says %s=%.64s, but %s: remove the line", origin,
					     said->name, said->value, rows[i].why);
		return error_because(err, REASON_OPTION_CONFLICT, OCF_ERR_ARGS,
				     "%s says %s=%.64s, but %s is needed, because %s: correct or remove the line", origin, said->name,
				     said->value, rows[i].value, rows[i].why);
	}
	return tls_check(config, options, err);
}

char *option_contradiction(const char *name, const char *value)
{
	const struct option_row *row = row_find(name);
	if (!row || !row->value || !row_is_checked(row) || value_allowed(row, value))
		return NULL;
	if (row->kind == OPTION_BANNED)
		return str_printf("somebody has set %s=%.64s, but %s", name, value, row->why);
	return str_printf("somebody has set %s=%.64s: SET GLOBAL %s=%s, because %s", name, value, name, row->value, row->why);
}

unsigned long server_id_choose(const struct config *config, const struct user_options *options)
{
	uint64_t id;
	const char *text = user_options_get(options, "server_id");
	if (text && parse_u64(text, 1, UINT32_MAX, &id))
		return (unsigned long)id;
	id = config->instance.node_id + config->server_id_offset;
	id -= id > UINT32_MAX && config->instance.node_id <= UINT32_MAX ? UINT32_MAX : 0;
	return id >= 1 && id <= UINT32_MAX ? (unsigned long)id : 1;
}

/* The servers put their own ending in the place of the name's. */
static char *binlog_file(const struct config *config, const char *base, const char *ending)
{
	const char *name = strrchr(base, '/'), *dot = strrchr(name ? name : base, '.');
	size_t length = dot ? (size_t)(dot - base) : strlen(base);
	return *base == '/' ? str_printf("%.*s%s", (int)length, base, ending)
			    : str_printf("%s/%.*s%s", config->datadir, (int)length, base, ending);
}

/* ON is a name like any other. The one that a server makes when --log-bin stands alone only the server knows. */
static const char *binlog_base(const struct user_options *options)
{
	const char *base = user_options_get(options, "log_bin");
	return str_empty(base) ? "binlog" : base;
}

char *binlog_index(const struct config *config, const struct user_options *options)
{
	const char *index = user_options_get(options, "log_bin_index");
	return binlog_file(config, str_empty(index) ? binlog_base(options) : index, ".index");
}

char *binlog_state(const struct config *config, const struct user_options *options)
{
	return binlog_file(config, binlog_base(options), ".state");
}

const struct user_option *option_elsewhere(const struct config *config, const struct user_options *options)
{
	static const char *const names[] = {"innodb_log_group_home_dir", "innodb_data_home_dir", "innodb_undo_directory",
					    "aria_log_dir_path"};
	size_t length = strlen(config->datadir);
	for (size_t i = 0; i < options->count; i++) {
		const struct user_option *option = &options->items[i];
		bool inside = *option->value != '/' || (strncmp(option->value, config->datadir, length) == 0 &&
							(option->value[length] == '/' || !option->value[length]));
		for (size_t n = 0; n < ARRAY_LENGTH(names) && !inside; n++)
			if (strcmp(option->name, names[n]) == 0)
				return option;
	}
	return NULL;
}

/* MariaDB counts parts of a day. */
static bool days_parse(const char *text, uint64_t *ret_s)
{
	uint64_t days, part, scale = 1;
	if (!parse_digits(&text, &days) || days > UINT32_MAX / 86400)
		return false;
	*ret_s = days * 86400;
	if (*text != '.')
		return !*text;
	for (const char *c = ++text; *c && scale < 1000000000; c++)
		scale *= 10;
	if (!parse_digits(&text, &part) || *text || part >= scale)
		return false;
	*ret_s += part * 86400 / scale;
	return true;
}

/* After how many seconds binary logs expire as the user has it. False: that cannot be told. */
static bool expiry_read(const struct dialect *dialect, const struct user_options *options, uint64_t *ret_s)
{
	bool valid = true, by_seconds = false;
	*ret_s = dialect->expiry_default_s;
	for (size_t i = 0; i < options->count; i++) {
		const struct user_option *option = &options->items[i];
		bool seconds = strcmp(option->name, "binlog_expire_logs_seconds") == 0;
		/* On MySQL seconds win over days, on MariaDB the last word counts. */
		bool days = strcmp(option->name, "expire_logs_days") == 0 && !(by_seconds && dialect->from.flavour == GTID_FLAVOUR_MYSQL);
		if (seconds)
			valid = parse_u64(option->value, 0, UINT32_MAX, ret_s);
		else if (days)
			valid = days_parse(option->value, ret_s);
		by_seconds = by_seconds || seconds;
	}
	return valid;
}

char *binlog_expiry(const struct dialect *dialect, const struct user_options *options)
{
	uint64_t s;
	bool on;
	const char *purge = user_options_get(options, "binlog_expire_logs_auto_purge");
	uint64_t unit_s = dialect->expiry_unit_s ? dialect->expiry_unit_s : 1;
	if (!expiry_read(dialect, options, &s) || s < unit_s || (purge && (!parse_bool(purge, &on) || !on)))
		return NULL;
	return str_printf("%llu", dialect->expiry_unit_s ? (unsigned long long)(s / unit_s) : 1ull);
}

struct argv {
	char **items;
	size_t count;
};

static void argv_add(struct argv *argv, char *item)
{
	argv->items = mem_grow(argv->items, argv->count + 2, sizeof(*argv->items));
	argv->items[argv->count++] = item;
	argv->items[argv->count] = NULL;
}

static const char *row_spelling(const struct option_row *row, const struct dialect *dialect)
{
	/* MySQL's new names came with 8.0.26, MariaDB has the old ones only; log_slave_updates and skip_slave_start are accepted by all. */
	bool semisync = str_starts(row->name, "rpl_semi_sync");
	if (!row->alias || (semisync && dialect->says_source))
		return row->name;
	return row->alias;
}

static bool appliers_chosen(const struct user_options *options)
{
	for (size_t i = 0; i < ARRAY_LENGTH(rows); i++)
		if (rows[i].kind == OPTION_APPLIERS && row_user_option(&rows[i], options))
			return true;
	return false;
}

static void argv_add_rows(struct argv *argv, const struct dialect *dialect, const struct user_options *options)
{
	for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
		const struct option_row *row = &rows[i];
		const struct user_option *user = row_user_option(row, options);
		if (!row_applies(row, dialect) || !row->value || row->kind == OPTION_BANNED || (user && row->kind != OPTION_OURS) ||
		    (row->kind == OPTION_APPLIERS && appliers_chosen(options)))
			continue;
		/* The semi-sync variables exist only once the plugin is loaded, and some of the appliers' only in some versions. */
		bool loose =
		    dialect->from.flavour == GTID_FLAVOUR_MYSQL && (str_starts(row->name, "rpl_semi_sync") || row->kind == OPTION_APPLIERS);
		argv_add(argv, str_printf("--%s%s=%s", loose ? "loose-" : "", row_spelling(row, dialect), row->value));
	}
}

static void argv_add_words(struct argv *argv, const char *text)
{
	for (const char *at = text ? text : ""; *at;) {
		size_t n = strcspn(at, " ");
		if (n)
			argv_add(argv, str_ndup(at, n));
		at += n + (at[n] == ' ');
	}
}

/* One option for each: of a list, the server leaves out what follows a plugin that is there already, by the user's file. */
static void argv_add_plugins(struct argv *argv, const struct dialect *dialect)
{
	static const char *const older[] = {"semisync_master.so", "semisync_slave.so", "auth_socket.so", NULL};
	static const char *const newer[] = {"semisync_source.so", "semisync_replica.so", "mysql_clone.so", "auth_socket.so", NULL};
	static const char *const mariadb[] = {"systole_kill.so", NULL};
	const char *const *plugin = dialect->from.flavour == GTID_FLAVOUR_MARIADB ? mariadb : dialect->says_source ? newer : older;
	for (; *plugin; plugin++)
		argv_add(argv, str_printf("--plugin-load-add=%s", *plugin));
}

/* Semi-sync under its first names, from INSTALL PLUGIN or from the file, would keep ours from loading. It is there for its variables only. */
static void argv_add_rivals(struct argv *argv, const struct user_options *options)
{
	argv_add_words(argv, "--loose-rpl_semi_sync_master=OFF --loose-rpl_semi_sync_slave=OFF");
	if (user_options_begin(options, "rpl_semi_sync_master_") || user_options_begin(options, "rpl_semi_sync_slave_"))
		argv_add_words(argv, "--plugin-load-add=semisync_master.so --plugin-load-add=semisync_slave.so");
}

static void argv_add_certificates(struct argv *argv, const struct config *config, const struct dialect *dialect,
				  const struct user_options *options)
{
	if (!config->certificates)
		return;
	argv_add(argv, str_printf("--ssl-cert=%s/" CERTIFICATE_FILE, config->certificates));
	argv_add(argv, str_printf("--ssl-key=%s/" CERTIFICATE_KEY, config->certificates));
	/* MySQL 9 loads no renewed certificate that its own ssl_ca does not vouch for, and MariaDB's clients from 11.4 on take a CA that they do
	 * not know only when the server sends it along. The user's may be for clients' certificates. */
	if (!user_options_get(options, "ssl_ca"))
		argv_add(argv, str_printf("--ssl-ca=%s/" CERTIFICATE_CA, config->certificates));
	/* CLONE checks the CA and no name: the agent's own session to the donor, just before, has done that. */
	if (config->tls == TLS_VERIFY && dialect_statement(dialect, STATEMENT_CLONE))
		argv_add(argv, str_printf("--loose-clone-ssl-ca=%s/" CERTIFICATE_CA, config->certificates));
}

char **server_argv(const struct config *config, const struct dialect *dialect, const struct user_options *options, enum launch_as as)
{
	struct argv argv = {0};
	argv_add(&argv, str_dup(config->binary));
	argv_add(&argv, str_printf("--defaults-file=%s", config->config));
	argv_add(&argv, str_printf("--user=%s", config->user));
	argv_add(&argv, str_printf("--datadir=%s", config->datadir));
	argv_add(&argv, str_printf("--socket=%s", config->socket));
	argv_add(&argv, str_printf("--pid-file=%s", config->pid));
	argv_add(&argv, str_printf("--port=%llu", (unsigned long long)config->port));
	argv_add(&argv, str_printf("--log-error=%s", config->log));
	/* The user's own options come before ours: where both say something, ours count. */
	argv_add_words(&argv, config->additional_parameters);
	argv_add_plugins(&argv, dialect);
	if (dialect->says_source)
		argv_add_rivals(&argv, options);
	argv_add(&argv, str_printf("--server-id=%lu", server_id_choose(config, options)));
	argv_add_rows(&argv, dialect, options);
	argv_add_certificates(&argv, config, dialect, options);
	if (config->manage_events && scheduler_configured(config, dialect, options) == SCHEDULER_ON)
		argv_add(&argv, str_dup("--event-scheduler=OFF"));
	if (config->power_safe)
		argv_add(&argv, str_dup("--sync-relay-log=1"));
	/* Without these files MariaDB throws its relay log away, which may be the second copy of what it has acknowledged. MySQL keeps them in
	 * tables; 5.7 only when it is told to. */
	if (config->power_safe && dialect->from.flavour == GTID_FLAVOUR_MARIADB) {
		argv_add(&argv, str_dup("--sync-master-info=1"));
		argv_add(&argv, str_dup("--sync-relay-log-info=1"));
	}
	if (dialect->from.flavour == GTID_FLAVOUR_MYSQL && !dialect->says_source) {
		argv_add(&argv, str_dup("--master-info-repository=TABLE"));
		argv_add(&argv, str_dup("--relay-log-info-repository=TABLE"));
	}
	/* From statements alone replicas work out rows of their own, which may differ from the acknowledged ones. 1 is the server's number for it. */
	const char *format = user_options_get(options, "binlog_format");
	if (format && (strcasecmp(format, "STATEMENT") == 0 || strcmp(format, "1") == 0))
		argv_add(&argv, str_dup("--binlog-format=MIXED"));
	if (!format && config->prefer_row_format && dialect->from.flavour == GTID_FLAVOUR_MARIADB)
		argv_add(&argv, str_dup("--binlog-format=ROW"));
	/* Sessions beyond that number would be neither seen nor killed. */
	if (dialect->from.flavour == GTID_FLAVOUR_MYSQL && user_options_get(options, "performance_schema_max_thread_instances"))
		argv_add(&argv, str_dup("--performance-schema-max-thread-instances=-1"));
	/* CLONE refuses less, and sample files of long ago have 1M. */
	const char *packet = user_options_get(options, "max_allowed_packet");
	uint64_t bytes;
	if (dialect->says_source && packet && parse_size(packet, &bytes) && bytes < 2 << 20)
		argv_add(&argv, str_dup("--max-allowed-packet=2M"));
	/* The server's default is 1: a replica, to which none is connected, would never purge its binary logs. */
	if (dialect->purges_for_replicas && !user_options_get(options, "slave_connections_needed_for_purge"))
		argv_add(&argv, str_dup("--slave-connections-needed-for-purge=0"));
	/* It would purge while it starts, before anybody has seen who is missing. */
	_cleanup_free_ char *expiry = config_keeps_binlogs(config) ? binlog_expiry(dialect, options) : NULL;
	if (expiry)
		argv_add(&argv, str_printf("--%s=0", dialect->expiry));
	/* MySQL before 8.0.29: days that stand in the file would count where seconds are 0. */
	if (expiry && dialect->expiry_unit_s == 1 && user_options_get(options, "expire_logs_days"))
		argv_add(&argv, str_dup("--expire_logs_days=0"));
	if (config->instance.node)
		argv_add(&argv, str_printf("--report-host=%s", config_address(config)));
	/* To MySQL 8.0 and later a directory is no schema. */
	static const char *const own[] = {OWN_COPY, OWN_REPLACED, OWN_DAMAGED, OWN_UNFINISHED, OWN_INITIALISED};
	const char *ignore = dialect->from.flavour == GTID_FLAVOUR_MARIADB ? "dirs" : dialect->from.major == 5 ? "dir" : NULL;
	for (size_t i = 0; ignore && i < ARRAY_LENGTH(own); i++)
		argv_add(&argv, str_printf("--ignore-db-%s=%s", ignore, own[i]));
	/* Otherwise a node with older data passes over what it once wrote itself. MySQL 5.7 refuses this option beside log_slave_updates. */
	if (as == LAUNCH_WITHOUT_GAP && dialect->says_source)
		argv_add(&argv, str_dup("--replicate-same-server-id=ON"));
	/* Before 10.6.19, 10.11.9, 11.1.6, 11.2.5 and 11.4.3 ON lets a crashed server drop its tail, too. It is set once the server is up. */
	if (dialect->from.flavour == GTID_FLAVOUR_MARIADB)
		argv_add(&argv, str_dup(as == LAUNCH_BEHIND_PRIMARY ? "--init-rpl-role=SLAVE" : "--rpl_semi_sync_slave_enabled=OFF"));
	return argv.items;
}

void argv_free(char **argv)
{
	for (char **a = argv; a && *a; a++)
		free(*a);
	free(argv);
}
