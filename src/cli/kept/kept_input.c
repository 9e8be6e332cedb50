#include "cli/kept/kept_input.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "io/clock.h"
#include "io/files.h"
#include "io/files_links.h"
#include "io/proc.h"
#include "io/proc_program.h"
#include "run/backup/backup_place.h"
#include "run/provision/copy.h"

bool kept_input_is_named(const struct request *request)
{
	struct stat st;
	return request->file && !str_equal(request->file, "-") && stat(request->file, &st) == 0 && S_ISDIR(st.st_mode);
}

int kept_input_open(const struct job *job, uint64_t *ret_bytes, struct error *err)
{
	const struct request *request = job->request;
	const char *dir = request->file;
	_cleanup_free_ char *heart = str_printf("%s/" DATADIR_HEART, dir), *inside = str_printf("%s/.", dir);
	struct proc server = {0};
	if (!request->directory && !request->table)
		return error_set(err, OCF_ERR_ARGS, "%s is a directory, and no backup. To look at kept data, add --to DIRECTORY or --table",
				 dir);
	if (path_exists(heart) != PRESENCE_YES)
		return error_set(err, OCF_ERR_ARGS, "%s is neither a backup nor a whole data directory: it has no " DATADIR_HEART "/", dir);
	if (proc_find_server(dir, &server, err))
		return -1;
	if (server.pid || path_same(dir, job->ctx.config.datadir) == PRESENCE_YES)
		return error_set(err, OCF_ERR_ARGS, "%s is in use. Name a directory of kept data that `systole` shows", dir);
	*ret_bytes = tree_bytes(inside);
	return 0;
}

int kept_input_copy(const struct job *job, const char *data, uid_t uid, gid_t gid, struct error *err)
{
	const char *dir = job->request->file;
	/* Root reads it, and the server's user could have put a link into the path. */
	int fd = directory_resolve(AT_FDCWD, dir);
	if (fd < 0)
		return error_set(err, OCF_ERR_ARGS, "%s cannot be read: %s", dir, path_strerror(errno));
	_cleanup_free_ char *opened = str_printf("/proc/%d/fd/%d", (int)getpid(), fd);
	const char *const *from = WORDS("/bin/tar", "-c", "--sparse", "-C", opened, ".");
	const char *const *to = WORDS("/bin/tar", "-x", "--no-same-owner", "--no-overwrite-dir", "-C", data);
	const struct proc_helper reader = {.argv = (char *const *)from, .input = -1};
	const struct proc_helper writer = {.argv = (char *const *)to, .input = -1, .uid = uid, .gid = gid};
	if (program_transcript)
		job_say("Copying the kept data ...");
	int rc = proc_help_pipe(&reader, &writer, clock_now_ms() + COPY_DEADLINE_MS, err);
	close(fd);
	return rc ? error_wrap(err, "%s cannot be copied", dir) : 0;
}
