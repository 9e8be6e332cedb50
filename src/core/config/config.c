#include "core/config/config.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "config.h"
#include "core/config/certificates.h"
#include "core/config/instance.h"
#include "core/config/options.h"
#include "core/config/param.h"
#include "core/facts/reason.h"

#define FIELD(f) offsetof(struct config, f)

const struct param param_table[] = {
    {.name = "binary",
     .type = PARAM_PATH,
     .fallback = SYSTOLE_DEFAULT_BINARY,
     .offset = FIELD(binary),
     .shortdesc = "Server program",
     .longdesc = "The server itself (mysqld or mariadbd), not mysqld_safe: Pacemaker supervises the server."},
    {.name = "config",
     .type = PARAM_PATH,
     .fallback = SYSTOLE_DEFAULT_CONFIG,
     .offset = FIELD(config),
     .shortdesc = "Option file",
     .longdesc = "The server's option file. Options that the resource needs and the file lacks are given on the command line; one that "
		 "contradicts them is an error."},
    {.name = "datadir",
     .type = PARAM_PATH,
     .fallback = "/var/lib/mysql",
     .offset = FIELD(datadir),
     .unique = true,
     .shortdesc = "Data directory",
     .longdesc = "The data directory. An empty one is initialised, and provisioned from the primary when there is one."},
    {.name = "user",
     .type = PARAM_STRING,
     .fallback = "mysql",
     .offset = FIELD(user),
     .shortdesc = "Operating system user",
     .longdesc = "The user that the server runs as, and that owns the data directory."},
    {.name = "group",
     .type = PARAM_STRING,
     .fallback = "mysql",
     .offset = FIELD(group),
     .shortdesc = "Operating system group",
     .longdesc = "The group that the server runs as."},
    {.name = "log",
     .type = PARAM_PATH,
     .fallback = "/var/log/mysql/error.log",
     .offset = FIELD(log),
     .shortdesc = "Error log",
     .longdesc = "The server's error log. Its standard output and standard error go there, too."},
    {.name = "pid",
     .type = PARAM_PATH,
     .fallback = "/run/mysqld/mysqld.pid",
     .offset = FIELD(pid),
     .unique = true,
     .shortdesc = "PID file",
     .longdesc = "The server's PID file."},
    {.name = "socket",
     .type = PARAM_PATH,
     .fallback = "/run/mysqld/mysqld.sock",
     .offset = FIELD(socket),
     .unique = true,
     .shortdesc = "Unix socket",
     .longdesc = "The server's unix socket; the resource agent administers the server through it."},
    {.name = "port",
     .type = PARAM_PORT,
     .fallback = "3306",
     .offset = FIELD(port),
     .unique = true,
     .shortdesc = "TCP port",
     .longdesc = "The port that clients and replicas connect to, the same on all nodes."},
    {.name = "replication_address",
     .type = PARAM_STRING,
     .fallback = "",
     .offset = FIELD(replication_address),
     .shortdesc = "Address for replication",
     .longdesc = "Name or address under which the other nodes replicate from this node. Default: the node's name in the cluster. Set it "
		 "per node, with rules, to use a network of its own."},
    {.name = "credentials",
     .type = PARAM_PATH,
     .fallback = "",
     .offset = FIELD(credentials),
     .shortdesc = "Credentials file",
     .longdesc = "A file that only root can read, the same on all nodes, with the sections [administration] and [replication], each with "
		 "user= and password=. Without [administration] the agent connects as root through the unix socket. [replication] is "
		 "needed as soon as there is more than one node. At first start the accounts are created."},
    {.name = "durability",
     .type = PARAM_CHOICE,
     .fallback = "adaptive",
     .choices = "majority adaptive async",
     .offset = FIELD(durability),
     .reloadable = true,
     .shortdesc = "What an acknowledged commit survives",
     .longdesc = "majority: a commit is acknowledged when a majority of the nodes has it. On MariaDB, whose semi-sync waits for one "
		 "replica only, that is two nodes, also in a cluster of four or more; an election then needs all nodes but one. No "
		 "acknowledged commit is lost in a failover, and commits are blocked while too few replicas answer. adaptive: the same, "
		 "but a primary that has quorum and has lost its replicas keeps running without replicas, once a majority of the nodes has "
		 "agreed. Until the replicas are back no other node is promoted, and losing the primary's disk loses its unreplicated "
		 "writes. async: no guarantee; a failover may lose the last commits."},
    {.name = "power_safe",
     .type = PARAM_BOOL,
     .fallback = "false",
     .offset = FIELD(power_safe),
     .shortdesc = "Acknowledged commits survive a power cut of all nodes",
     .longdesc = "A replica writes what it acknowledges to its disk first (sync_relay_log=1), so that acknowledged commits survive a power "
		 "cut of all nodes of which a minority never returns. It makes commits slower."},
    {.name = "promoted_sysvars",
     .type = PARAM_SYSVARS,
     .fallback = "",
     .offset = FIELD(promoted_sysvars),
     .reloadable = true,
     .shortdesc = "Variables of the primary",
     .longdesc =
	 "Global variables set at promotion: name=value, separated by semicolons. Numbers, words, or text in single quotes. They are tried "
	 "at every start, so that an error is not found at a failover. A variable that the server refuses keeps its old value."},
    {.name = "unpromoted_sysvars",
     .type = PARAM_SYSVARS,
     .fallback = "",
     .offset = FIELD(unpromoted_sysvars),
     .reloadable = true,
     .shortdesc = "Variables of the replicas",
     .longdesc = "Global variables set at start and at demotion: name=value, separated by semicolons."},
    {.name = "additional_parameters",
     .type = PARAM_STRING,
     .fallback = "",
     .offset = FIELD(additional_parameters),
     .shortdesc = "More server options",
     .longdesc = "Further command line options of the server, separated by blanks."},
    {.name = "max_lag",
     .type = PARAM_DURATION,
     .fallback = "60s",
     .offset = FIELD(max_lag_ms),
     .reloadable = true,
     .shortdesc = "Largest replication lag of a good candidate",
     .longdesc = "A replica with more replication lag than this is promoted only when no other can be, and is shown as catching up. 0 "
		 "switches this off."},
    {.name = "max_backlog",
     .type = PARAM_DURATION,
     .fallback = "2s",
     .offset = FIELD(max_backlog_ms),
     .reloadable = true,
     .shortdesc = "Replication lag at which writes are throttled",
     .longdesc =
	 "A new primary takes writes once it has applied all that it has received. If every voting replica would need longer than this to "
	 "do so, commits on the primary are throttled (flow control) until the fastest replica keeps up. Each commit is delayed by at most "
	 "half a second, and the commit rate never falls below half of what that replica applies. 0 switches this off."},
    {.name = "hold_connections",
     .type = PARAM_BOOL,
     .fallback = "true",
     .offset = FIELD(hold_connections),
     .reloadable = true,
     .shortdesc = "New connections wait during a switchover",
     .longdesc = "During a switchover the old primary leaves new connections to the virtual IP unanswered, so that clients wait and get no "
		 "error. That takes a BPF filter on the server's socket, and Linux 5.8. false: no filter is loaded."},
    {.name = "sandbox",
     .type = PARAM_BOOL,
     .fallback = "false",
     .offset = FIELD(sandbox),
     .at_start = true,
     .reloadable = true,
     .shortdesc = "Protect the system from the server",
     .longdesc = "Where systemd runs, /usr, /boot and /etc are read-only for the server, and /home, /root and /run/user are hidden, as in "
		 "MariaDB's own unit. A directory in which a parameter or an option places the server's files is exempt. A change takes "
		 "effect at the server's next start. The second server of a backup or restore is always isolated, if the system permits "
		 "namespaces. If it does not, that server starts only with sandbox=false."},
    {.name = "disk_timeout",
     .type = PARAM_DURATION,
     .fallback = "4s",
     .offset = FIELD(disk_timeout_ms),
     .reloadable = true,
     .shortdesc = "How long the primary's disk may stall",
     .longdesc = "If the primary's disk completes no write for this long, another node takes over. Raise it above the longest freeze of a "
		 "virtual machine's backup, or the path failover of a SAN. Less than the default counts as the default."},
    {.name = "lock_limit",
     .type = PARAM_DURATION,
     .fallback = "0",
     .offset = FIELD(lock_limit_ms),
     .reloadable = true,
     .shortdesc = "How long a client may lock all writes",
     .longdesc = "A connection that holds the primary's global read lock, as some backups do, blocks all writes. After this time the "
		 "connection is killed. If the server does not say who holds the lock, all connections that may hold it are killed. 0: the "
		 "lock is only reported."},
    {.name = "shutdown_timeout",
     .type = PARAM_DURATION,
     .fallback = "0",
     .offset = FIELD(shutdown_timeout_ms),
     .reloadable = true,
     .shortdesc = "Time for a clean shutdown",
     .longdesc = "After this time a server that is shutting down is killed. 0: three quarters of the stop action's timeout."},
    {.name = "provision",
     .type = PARAM_CHOICE,
     .fallback = "auto",
     .choices = "auto manual",
     .offset = FIELD(provision),
     .reloadable = true,
     .shortdesc = "Rebuilding a diverged node",
     .longdesc =
	 "auto: a node whose data has diverged from the primary's is rebuilt from the primary, after its errant transactions have been "
	 "saved. manual: the node stays up, read-only and unpromoted, and reports what differs. An empty node is always provisioned."},
    {.name = "keep_old_data",
     .type = PARAM_BOOL,
     .fallback = "false",
     .offset = FIELD(keep_old_data),
     .reloadable = true,
     .shortdesc = "Keep the old data after a rebuild",
     .longdesc = "When a node with data is rebuilt, its old data stays in the data directory, as .systole-set-aside/TIME, until the node "
		 "is in sync, or replicates on a disk that is nearly full. true: the old data is never removed. Errant transactions are "
		 "saved as binary logs in any case."},
    {.name = "manage_events",
     .type = PARAM_BOOL,
     .fallback = "false",
     .offset = FIELD(manage_events),
     .reloadable = true,
     .shortdesc = "Run scheduled events on the primary only",
     .longdesc = "true: the event scheduler is off on replicas, and a new primary enables the events that were enabled on the old one. "
		 "Events that you have disabled stay disabled. systole setup sets it. After you have set it on an existing cluster, run "
		 "systole accounts on the primary."},
    {.name = "provision_rate",
     .type = PARAM_NUMBER,
     .fallback = "0",
     .offset = FIELD(provision_rate),
     .reloadable = true,
     .shortdesc = "Largest speed of a copy, MiB per second",
     .longdesc = "A node is provisioned at no more than this many MiB per second, so that its donor is not slowed down. 0: no limit."},
    {.name = "binlog_keep",
     .type = PARAM_DURATION,
     .fallback = "7d",
     .offset = FIELD(binlog_keep_ms),
     .reloadable = true,
     .shortdesc = "How long binary logs are kept for a missing node",
     .longdesc =
	 "While a node of the clone is missing, no server purges binary logs by itself, so that the node can return without a rebuild. "
	 "This ends when the oldest binary log was last written this long ago. Then the expiry in the option file applies again, as it "
	 "does while all nodes are present. PURGE BINARY LOGS and MariaDB's max_binlog_total_size are not held back. 0: nothing is kept."},
    {.name = "binlog_keep_size",
     .type = PARAM_SIZE,
     .fallback = "20G",
     .offset = FIELD(binlog_keep_size),
     .reloadable = true,
     .shortdesc = "How much is kept for a missing node",
     .longdesc = "While all binary logs of a server together are larger than this, the expiry in the option file applies although a node "
		 "is missing. In bytes, or with K, M, G or T. 0: no limit."},
    {.name = "archive",
     .type = PARAM_PATH,
     .fallback = "",
     .offset = FIELD(archive),
     .reloadable = true,
     .shortdesc = "Directory for backups and binary logs",
     .longdesc =
	 "A directory that all nodes share. The primary archives its binary logs there, and systole backup puts backups beside them, "
	 "so that systole restore can go back to any second since the oldest backup (point-in-time recovery). Binary logs do not "
	 "expire before they are archived, unless their disk is nearly full. A slow or missing directory delays no commit."},
    {.name = "archive_within",
     .type = PARAM_DURATION,
     .fallback = "60s",
     .offset = FIELD(archive_within_ms),
     .reloadable = true,
     .shortdesc = "How soon a transaction is in the archive",
     .longdesc = "If all nodes are destroyed, the archive lacks the transactions of at most this long (RPO). If it is further behind, that "
		 "is reported. Less than 4s counts as 4s."},
    {.name = "backups_kept",
     .type = PARAM_NUMBER,
     .fallback = "7",
     .offset = FIELD(backups_kept),
     .reloadable = true,
     .shortdesc = "How many backups the archive keeps",
     .longdesc = "After each backup into the archive, older backups than these are removed, and so are the binary logs that none of the "
		 "kept backups needs. Extra backups do not shorten the time that can be restored: one backup a day is also kept, as far back "
		 "as this many nightly backups would reach. 0: nothing is ever removed."},
    {.name = "backup_max_age",
     .type = PARAM_DURATION,
     .fallback = "30h",
     .offset = FIELD(backup_max_age_ms),
     .reloadable = true,
     .shortdesc = "How old the newest backup may be",
     .longdesc = "If the newest backup in the archive is older than this, that is reported. The default suits a nightly backup. 0: it is "
		 "never reported."},
    {.name = "tls",
     .type = PARAM_TLS,
     .fallback = "false",
     .offset = FIELD(tls),
     .shortdesc = "Require TLS for replication",
     .longdesc = "true: replication connections and copies are encrypted or fail, and no certificate is checked. verify: the other "
		 "server's certificate must also come from a CA in ca.pem of the parameter certificates, and name that server. With "
		 "either, the replication account is created so that it demands TLS."},
    {.name = "certificates",
     .type = PARAM_PATH,
     .fallback = "",
     .offset = FIELD(certificates),
     .shortdesc = "Directory of the TLS certificates",
     .longdesc = "A directory with ca.pem, and this node's cert.pem and key.pem. The server presents that certificate, to clients too. "
		 "Replaced files are checked and loaded within half a minute. systole certificates makes them. With tls=verify the "
		 "default is " CERTIFICATES_DIRECTORY "."},
    {.name = "followers",
     .type = PARAM_HOSTS,
     .fallback = "",
     .offset = FIELD(followers),
     .reloadable = true,
     .shortdesc = "External replicas that are repointed to the primary",
     .longdesc =
	 "External replicas that cannot replicate from the virtual IP, as HOST or HOST:PORT, separated by blanks. The primary points each "
	 "to itself (replication_address), in the background, with the account of the section [followers] of the credentials file. They "
	 "must already replicate with GTID auto-positioning. One that has errant transactions is not repointed."},
    {.name = "other_site",
     .type = PARAM_HOST,
     .fallback = "",
     .offset = FIELD(other_site),
     .reloadable = true,
     .shortdesc = "Address of a second cluster with the same data",
     .longdesc =
	 "HOST or HOST:PORT of another cluster's address for reads, or of its virtual IP. While this cluster has no primary, because a "
	 "ticket or a constraint forbids it, its nodes replicate from there with the account of the section [site] of the credentials "
	 "file, acknowledge nothing, and are provisioned from there when they are empty. This parameter promotes no node, at either site."},
    {.name = "old_primary",
     .type = PARAM_HOST,
     .fallback = "",
     .offset = FIELD(old_primary),
     .reloadable = true,
     .shortdesc = "Primary of a database that is being adopted",
     .longdesc = "HOST or HOST:PORT of a server that Systole does not run. While this cluster has no primary, its nodes replicate from "
		 "there and acknowledge its commits, and empty ones are provisioned. systole setup --adopt sets it, with the constraints "
		 "that keep the nodes from being promoted, and systole adopt --finish removes it."},
};
const size_t param_count = ARRAY_LENGTH(param_table);

const char *durability_name(enum durability durability)
{
	switch (durability) {
	case DURABILITY_MAJORITY:
		return "majority";
	case DURABILITY_ADAPTIVE:
		return "adaptive";
	case DURABILITY_ASYNC:
		return "async";
	case DURABILITY_UNKNOWN:
		break;
	}
	return "unknown";
}

static bool sysvar_value_valid(const char *value)
{
	size_t length = strlen(value);
	if (length >= 2 && value[0] == '\'')
		return value[length - 1] == '\'' && !memchr(value + 1, '\'', length - 2) && !strchr(value, '\\');
	return length > 0 && strspn(value, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_+-.:/,") == length;
}

/* "Sort-Buffer-Size = 1M" is how an option file may have it. */
static int sysvar_add(const struct param *param, const char *text, struct sysvars *list, struct error *err)
{
	const char *equals = strchr(text, '=');
	size_t name_length = equals ? (size_t)(equals - text) : 0;
	while (name_length && text[name_length - 1] == ' ')
		name_length--;
	_cleanup_free_ char *name = str_ndup(text, name_length);
	for (char *c = name; *c; c++)
		*c = *c == '-' ? '_' : (char)tolower((unsigned char)*c);
	if (!name_length || strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_.") != name_length)
		return param_error(param, text, "write name=value", err);
	const char *value = equals + 1 + strspn(equals + 1, " ");
	if (!sysvar_value_valid(value))
		return param_error(param, text, "the value must be a number, a word, or text in single quotes", err);
	if (option_is_owned(name))
		return param_error(param, text, "this variable is managed by the resource agent itself", err);
	list->items = mem_grow(list->items, list->count + 1, sizeof(*list->items));
	list->items[list->count++] = (struct sysvar){.name = str_dup(name), .value = str_dup(value)};
	return 0;
}

static int sysvars_parse(const struct param *param, const char *value, struct sysvars *list, struct error *err)
{
	for (const char *at = value; *at;) {
		size_t n = strcspn(at, ";");
		size_t lead = strspn(at, " ");
		if (lead < n) {
			size_t end = n;
			while (at[end - 1] == ' ')
				end--;
			_cleanup_free_ char *one = str_ndup(at + lead, end - lead);
			if (sysvar_add(param, one, list, err))
				return -1;
		}
		at += n + (at[n] == ';');
	}
	return 0;
}

static int host_parse(const struct param *param, const char *text, const char *wanted, struct follower *ret, struct error *err)
{
	static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
	bool bracketed = *text == '[';
	const char *begin = text + bracketed;
	size_t n = bracketed ? strspn(begin, "0123456789abcdefABCDEF:.") : strspn(begin, letters);
	const char *rest = begin + n + (bracketed && begin[n] == ']');
	uint64_t port = 3306;
	bool good =
	    n > 0 && n < 256 && (!bracketed || begin[n] == ']') && (!*rest || (*rest == ':' && parse_u64(rest + 1, 1, 65535, &port)));
	if (!good)
		return param_error(param, text, wanted, err);
	*ret = (struct follower){.host = str_ndup(begin, n), .port = port};
	return 0;
}

#define HOSTS_MAX 64
#define HOSTS_WANTED "expected at most 64 of HOST or HOST:PORT, separated by blanks"

static int hosts_parse(const struct param *param, const char *value, struct followers *list, struct error *err)
{
	for (const char *at = value + strspn(value, " "); *at; at += strspn(at, " ")) {
		size_t n = strcspn(at, " ");
		_cleanup_free_ char *one = str_ndup(at, n);
		struct follower host;
		if (list->count == HOSTS_MAX)
			return param_error(param, one, HOSTS_WANTED, err);
		if (host_parse(param, one, HOSTS_WANTED, &host, err))
			return -1;
		list->items = mem_grow(list->items, list->count + 1, sizeof(*list->items));
		list->items[list->count++] = host;
		at += n;
	}
	return 0;
}

static int param_store(const struct param *param, const char *value, struct config *config, struct error *err)
{
	void *field = (char *)config + param->offset;
	if (param_parse(param, value, field, err))
		return -1;
	if (param->offset == FIELD(credentials) && !*value && config->instance.clone_max > 1)
		return error_because(err, REASON_PARAMETER_INVALID, OCF_ERR_CONFIGURED,
				     "parameter credentials is not set: more than one node needs a file with a [replication] section");
	if (param->offset == FIELD(certificates) && !*value && config->tls == TLS_VERIFY)
		str_set(field, CERTIFICATES_DIRECTORY);
	if (param->type == PARAM_SYSVARS)
		return sysvars_parse(param, value, field, err);
	if (param->type == PARAM_HOSTS)
		return hosts_parse(param, value, field, err);
	if (param->type == PARAM_HOST && *value)
		return host_parse(param, value, "expected HOST or HOST:PORT", field, err);
	return 0;
}

_Static_assert(sizeof(enum durability) == sizeof(int) && sizeof(enum provision) == sizeof(int), "choices are stored as int");

static void sysvars_clear(struct sysvars *list)
{
	for (size_t i = 0; i < list->count; i++) {
		free(list->items[i].name);
		free(list->items[i].value);
	}
	free(list->items);
	*list = (struct sysvars){0};
}

static void hosts_clear(struct followers *list)
{
	for (size_t i = 0; i < list->count; i++)
		free(list->items[i].host);
	free(list->items);
	*list = (struct followers){0};
}

static void param_clear(const struct param *param, struct config *config)
{
	void *field = (char *)config + param->offset;
	if (param->type == PARAM_STRING || param->type == PARAM_PATH)
		str_set(field, NULL);
	else if (param->type == PARAM_SYSVARS)
		sysvars_clear(field);
	else if (param->type == PARAM_HOSTS)
		hosts_clear(field);
	else if (param->type == PARAM_HOST)
		str_set(&((struct follower *)field)->host, NULL);
}

void config_clear(struct config *config)
{
	for (size_t i = 0; i < param_count; i++)
		param_clear(&param_table[i], config);
	str_set(&config->doubt, NULL);
	instance_clear(&config->instance);
}

/* The first one is told. */
static int doubt(struct config *config, const struct error *err)
{
	if (!config->doubt)
		config->doubt = str_dup(err->sentence);
	return 0;
}

/* Values that were released, and are taken: who comes from expire_logs_days means days, and an address with a port finds nobody. */
static void value_doubt(const struct param *param, const char *value, struct config *config)
{
	struct error err;
	uint64_t s;
	const char *colon = strchr(value, ':');
	if (param->offset == FIELD(binlog_keep_ms) && parse_u64(value, 1, 3599, &s))
		error_because(&err, REASON_PARAMETER_INVALID, OCF_ERR_CONFIGURED,
			      "parameter binlog_keep: %s is read as seconds: write %sd if days are meant, else %ss", value, value, value);
	else if (param->offset == FIELD(replication_address) && (strpbrk(value, "[]") || (colon && !strchr(colon + 1, ':'))))
		error_because(&err, REASON_PARAMETER_INVALID, OCF_ERR_CONFIGURED,
			      "parameter replication_address: write \"%s\" without the port and brackets: the port is a parameter", value);
	else
		return;
	doubt(config, &err);
}

static int param_take(const struct param *param, char *const *env, char *const *kept, const char *refused, struct config *config,
		      struct error *err)
{
	/* Clients would write to data that somebody has moved away from. */
	bool goes_back = refused && !param->reloadable && param->offset != FIELD(datadir);
	_cleanup_free_ char *name = str_printf("OCF_RESKEY_%s", param->name);
	const char *value = env_get(env, name), *given = value ? value : "";
	struct error ignored;
	config->checksum = (uint32_t)crc32(config->checksum, (const Bytef *)given, (uInt)strlen(given) + 1);
	if (goes_back) {
		error_because(err, REASON_PARAMETER_INVALID, OCF_ERR_CONFIGURED, "%s", refused);
	} else if (param_store(param, *given ? given : param->fallback, config, err) == 0) {
		value_doubt(param, given, config);
		return 0;
	}
	if (!kept)
		return -1;
	value = env_get(kept, name);
	param_clear(param, config);
	config->overruled = true;
	return param_store(param, str_empty(value) ? param->fallback : value, config, &ignored) ? -1 : doubt(config, err);
}

int config_check_notify(const struct config *config, struct error *err)
{
	if (config->instance.clone_max < 2 || config->instance.notify)
		return 0;
	return error_because(err, REASON_NOTIFY_OFF, OCF_ERR_CONFIGURED,
			     "the clone has notify=false, and elections run in notifications: pcs resource meta %s-clone notify=true",
			     config->instance.resource);
}

int config_load_over(char *const *env, char *const *kept, const char *refused, struct config *ret, struct error *err)
{
	struct config config = {0};
	if (instance_load(env, &config.instance, err))
		return -1;
	for (size_t i = 0; i < param_count; i++)
		if (param_take(&param_table[i], env, kept, refused, &config, err))
			goto fail;
	/* What runs is told by its monitors, which ask Pacemaker: see instances_observe(). */
	if (!kept && config_check_notify(&config, err))
		goto fail;
	*ret = config;
	return 0;
fail:
	config_clear(&config);
	return -1;
}

int config_load(char *const *env, struct config *ret, struct error *err)
{
	return config_load_over(env, NULL, NULL, ret, err);
}

const char *config_address(const struct config *config)
{
	return config->replication_address ? config->replication_address : config->instance.node;
}

bool config_keeps_binlogs(const struct config *config)
{
	return config->instance.clustered && (config->archive || (config->binlog_keep_ms && config->instance.clone_max > 1));
}

uint64_t config_acknowledgers(const struct config *config, uint64_t voters, bool only_one)
{
	if (config->durability == DURABILITY_ASYNC || config->durability == DURABILITY_UNKNOWN)
		return 0;
	uint64_t k = voters / 2;
	return only_one && k > 1 ? 1 : k;
}

uint64_t config_reports_needed(const struct config *config, uint64_t voters, bool only_one)
{
	uint64_t k = config_acknowledgers(config, voters, only_one), majority = voters / 2 + 1;
	/* Two voters: one set suffices, fencing stands for the other. Else two elections must always have a voter in common, and every
	 * acknowledged transaction must be in one of the sets. */
	if (voters == 2)
		return 1;
	return k > 0 && voters - k > majority ? voters - k : majority;
}
