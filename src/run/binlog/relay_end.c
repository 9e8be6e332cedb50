#include "run/binlog/relay_end.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/str.h"
#include "core/binlog/binlog.h"
#include "core/config/options.h"
#include "io/files.h"
#include "io/log.h"
#include "run/binlog/tail.h"
#include "run/server/datadir.h"
#include "run/server/server_options.h"

static int unwritten_cut(const struct context *ctx, const char *path, struct error *err)
{
	struct file_map map = {0};
	uid_t uid;
	gid_t gid;
	int fd = -1;
	if (account_ids(ctx->config.user, ctx->config.group, &uid, &gid, err) || file_open_of(path, uid, &fd, err))
		return -1;
	int rc = file_map_open(fd, path, &map, err);
	size_t size = map.size, written = binlog_written(map.bytes, size);
	file_unmap(&map);
	if (rc == 0 && written < size) {
		log_warning("%s ends with an incomplete transaction, and is truncated from %zu to %zu bytes", path, size, written);
		rc = file_cut(fd, path, written, err);
	}
	close(fd);
	return rc;
}

/* A server that has never replicated has no relay log. MariaDB's master.info shows that it has. */
static int index_absence_check(const struct context *ctx, const char *index, struct error *err)
{
	_cleanup_free_ char *source = str_printf("%s/master.info", ctx->config.datadir);
	if (path_exists(source) != PRESENCE_NO)
		return error_set(err, OCF_ERR_GENERIC, "the server has been a replica, but %s does not exist", index);
	log_info("there is no relay log to check: %s does not exist", index);
	return 0;
}

int relay_end_cut(struct context *ctx, struct error *err)
{
	_cleanup_(log_files_clear) struct log_files files = {0};
	int lock = -1;
	if (log_files_ask(ctx, &files, err))
		return -1;
	if (path_exists(files.relay_index) == PRESENCE_NO)
		return index_absence_check(ctx, files.relay_index, err);
	if (datadir_lock(ctx, &lock, err))
		return -1;
	/* The server has synced the files before it. */
	char **last = binlogs_in_list(ctx, files.relay_index, 1, err);
	int rc = last ? 0 : -1;
	if (last && last[0])
		rc = unwritten_cut(ctx, last[0], err);
	argv_free(last);
	close(lock);
	return rc;
}
