#include "cli/commands/backup.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "cli/query/gather.h"
#include "cli/term/progress.h"
#include "cli/view/backup_source.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/backup/backup.h"
#include "core/binlog/gtid.h"
#include "core/config/param.h"
#include "io/cluster.h"
#include "io/files.h"
#include "io/proc.h"
#include "run/backup/backup.h"
#include "run/node/context.h"
#include "run/node/parameters.h"

#define RATE_MAX (1 << 20)

struct output {
	int fd;
	const char *path; /* NULL: standard output */
	char *unfinished; /* what it is called until it is whole */
};

/* Whose our files are in that directory: on NFS with root_squash they are nobody's. */
static int owner_find(const char *place, uid_t *ret, struct error *err)
{
	_cleanup_free_ char *trial = str_printf("%s/.systole-XXXXXX", place);
	struct stat st;
	int fd = mkostemp(trial, O_CLOEXEC);
	if (fd < 0 && errno == ENOENT)
		return error_set(err, OCF_ERR_ARGS, "there is no directory %s: make it, or mount its disk", place);
	if (fd < 0)
		return error_set(err, OCF_ERR_PERM, "no file can be made in %s: %s", place, strerror(errno));
	bool closed = fstat(fd, &st) == 0 && !(st.st_mode & 077);
	close(fd);
	unlink(trial);
	if (!closed)
		return error_set(err, OCF_ERR_PERM,
				 "others can read every file in %s, and a backup has password hashes. If they may: systole backup - > FILE",
				 place);
	*ret = st.st_uid;
	return 0;
}

static int output_open(const char *file, const char *place, struct output *ret, struct error *err)
{
	struct output output = {.fd = STDOUT_FILENO};
	struct stat st;
	uid_t owner = 0;
	*ret = output;
	if (str_equal(file, "-"))
		return isatty(STDOUT_FILENO)
			   ? error_set(err, OCF_ERR_ARGS, "a backup cannot be written to a terminal: use > FILE, or | PROGRAM")
			   : 0;
	if (path_exists(file) != PRESENCE_NO)
		return error_set(err, OCF_ERR_ARGS, "%s is there already", file);
	if (owner_find(place, &owner, err))
		return -1;
	output.path = file;
	output.unfinished = str_printf("%s.unfinished", file);
	/* What one that was killed has left is overwritten; what anybody else can read is not. */
	if (proc_lock(output.unfinished, &output.fd, err)) {
		free(output.unfinished);
		return -1;
	}
	if (fstat(output.fd, &st) || !S_ISREG(st.st_mode) || st.st_uid != owner || st.st_nlink != 1 || (st.st_mode & 077) ||
	    ftruncate(output.fd, 0)) {
		error_set(err, OCF_ERR_PERM, "%s is there, and is not what an earlier backup has left: remove it", output.unfinished);
		free(output.unfinished);
		close(output.fd);
		return -1;
	}
	*ret = output;
	return 0;
}

static int output_end(struct output *output, int rc, struct error *err)
{
	struct error ignored;
	if (!output->path)
		return rc;
	if (rc == 0 && fsync(output->fd))
		rc = error_set(err, OCF_ERR_GENERIC, "%s cannot be written: %s", output->unfinished, strerror(errno));
	if (rc == 0 && (path_exists(output->path) != PRESENCE_NO || !file_claim(output->unfinished, output->path)))
		rc = error_set(err, OCF_ERR_GENERIC, "%s cannot be renamed to %s", output->unfinished, output->path);
	if (rc)
		(void)file_remove(output->unfinished, &ignored);
	close(output->fd);
	free(output->unfinished);
	return rc;
}

/* env: outlives it. */
static int context_make(struct context *ctx, char *const *env, struct error *err)
{
	if (parameters_open(ctx, env, err))
		return -1;
	if (context_read_credentials(ctx, err) == 0)
		return 0;
	context_close(ctx);
	return -1;
}

static int backup_write(const struct database *database, const struct node_view *node, char *const *env, uint64_t rate, const char *file,
			const char *scratch, char **ret_position, struct error *err)
{
	const char *slash = strrchr(file, '/');
	_cleanup_free_ char *place = !slash ? str_dup(".") : str_ndup(file, slash == file ? 1 : (size_t)(slash - file));
	struct backup_order order = {.donor = &node->published, .place = scratch ? scratch : place, .rate = rate};
	struct backup about = {.identity = node->published.data_identity.database};
	struct context ctx;
	struct output output;
	struct progress progress;
	if (context_make(&ctx, env, err))
		return -1;
	order.here = str_equal(node->name, ctx.config.instance.node);
	snprintf(about.database, sizeof(about.database), "%s", database->name);
	snprintf(about.node, sizeof(about.node), "%s", node->name);
	int rc = output_open(file, place, &output, err);
	if (rc == 0) {
		progress_begin(&progress, &ctx, 0);
		order.output = output.fd;
		rc = output_end(&output, backup_make(&ctx, &order, &about, ret_position, err), err);
		progress_end(&progress);
	}
	context_close(&ctx);
	cluster_close();
	return rc;
}

/* How old the data is, by what the primary had when the backup began. */
static void age_print(const struct node_view *primary, const char *position)
{
	const struct gtid_set *then = primary ? primary->published.position : NULL;
	_cleanup_gtid_ struct gtid_set *taken = then ? gtid_set_parse(gtid_set_flavour(then), position) : NULL;
	if (!taken)
		fputs("No primary has answered: newer data may exist.\n", stderr);
	else if (gtid_set_count(taken) >= gtid_set_count(then))
		fputs("It has all that the primary had when it began.\n", stderr);
	else
		fprintf(stderr, "It is %llu transactions older than the primary was when it began.\n",
			(unsigned long long)(gtid_set_count(then) - gtid_set_count(taken)));
}

int backup(struct database *database, const char *file, const char *scratch, const char *rate, char **ret_position)
{
	struct error err = {0};
	uint64_t limit = 0;
	if (rate && !parse_u64(rate, 1, RATE_MAX, &limit)) {
		fputs("--rate takes megabytes per second, a number from 1 on.\n", stderr);
		return 2;
	}
	positions_gather(database);
	char **env = environment_make(database);
	_cleanup_free_ char *position = NULL;
	const struct node_view *source = backup_source_choose(database, env_get(env, "OCF_RESKEY_CRM_meta_on_node"));
	int rc = source ? backup_write(database, source, env, limit, file, scratch, &position, &err) : -1;
	if (!source)
		fprintf(stderr, "Refused: no node is known to have all the data of %s.\n", database->name);
	else if (rc)
		fprintf(stderr, "There is no backup: %s\n", err.sentence);
	else
		fprintf(stderr, "%s as of %s, from %s.\n", database->name, position, source->name);
	if (rc == 0)
		age_print(database_primary(database), position);
	if (rc == 0 && ret_position)
		*ret_position = str_dup(position);
	environment_clear(env);
	return rc ? 1 : 0;
}
