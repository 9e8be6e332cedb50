#include "cli/restore/backup_input.h"

#include <errno.h>
#include <string.h>

#include "cli/term/progress.h"
#include "core/dialect/dialect_text.h"
#include "io/proc_program.h"
#include "run/archive/archive_backups.h"
#include "run/backup/backup.h"
#include "run/retention/monthly.h"
#include "run/storage/reader.h"
#include "run/storage/storage.h"

static int server_judge(const struct context *ctx, const struct backup *about, struct error *err)
{
	_cleanup_free_ char *out = nullptr;
	struct server_version here;
	if (program_run(&(struct program){.argv = WORDS(ctx->config.binary, "--no-defaults", "--version"), .ret_output = &out}, err))
		return -1;
	const struct server_version *from = &about->server;
	if (!server_version_parse(out ? out : "", &here))
		return error_set(err, OCF_ERR_INSTALLED, "%s does not print its version", ctx->config.binary);
	return backup_fits(about, &here)
		   ? 0
		   : error_set(err, OCF_ERR_INSTALLED,
			       "it was taken from %s %u.%u.%u, and here is %s %u.%u.%u, which cannot read it: restore it with the version "
			       "that took it, and upgrade afterwards",
			       from->flavour == GTID_FLAVOUR_MARIADB ? "MariaDB" : "MySQL", from->major, from->minor, from->patch,
			       here.flavour == GTID_FLAVOUR_MARIADB ? "MariaDB" : "MySQL", here.major, here.minor, here.patch);
}

static int file_open(struct backup_input *input, struct error *err)
{
	_cleanup_(file_unmap) struct file_map map = {0};
	struct backup_end end = {0};
	input->file = str_equal(input->path, "-") ? stdin : fopen(input->path, "re");
	if (!input->file)
		return error_set(err, OCF_ERR_ARGS, "%s cannot be read: %s", input->path, strerror(errno));
	if (file_map_open(fileno(input->file), input->path, &map, nullptr) == 0 && backup_tail(map.bytes, map.size, &end))
		free(end.position);
	input->bytes = end.bytes ? end.bytes : map.size;
	return backup_open(fileno(input->file), &input->about, err);
}

static void file_close(struct backup_input *input)
{
	if (input->file && input->file != stdin)
		fclose(input->file);
	input->file = nullptr;
}

static int remote_open(struct backup_input *input, struct error *err)
{
	struct backup_end end;
	if (backup_lines_read(input->path, &input->about, &end, err) != BACKUP_SOUND)
		return -1;
	free(end.position);
	if (!(input->bytes = end.bytes))
		(void)storage_find(input->path, &input->bytes);
	return 0;
}

int backup_input_open(struct backup_input *input, const struct context *ctx, const char *path, bool archived, struct error *err)
{
	backup_input_clear(input);
	/* A FILE with a colon is a local one, unless it is a monthly backup as `systole backups` lists it. */
	bool in_archive = archived || (monthly_is_path(path) && path_exists(path) == PRESENCE_NO);
	input->path = str_printf("%s%s", !in_archive && path_is_remote(path) ? "./" : "", path);
	/* The directory is what a restore asks to tell an outage of the store from a bad file. */
	_cleanup_free_ char *dir = !archived && path_is_remote(input->path) ? str_ndup(path, (size_t)(strrchr(path, '/') - path)) : nullptr;
	if (dir && storage_refresh(dir, ARCHIVE_MARKER, err))
		return -1;
	return (path_is_remote(input->path) ? remote_open : file_open)(input, err) ? -1 : server_judge(ctx, &input->about, err);
}

static int data_read(const struct backup_input *input, int fd, struct context *ctx, const char *dir, struct gtid_set **ret_position,
		     struct error *err)
{
	struct progress progress;
	progress_begin(&progress, ctx, input->bytes);
	bool failed =
	    dir ? !(*ret_position = backup_unpack(ctx, &input->about, fd, dir, err)) : backup_check(ctx, &input->about, fd, err) != 0;
	progress_end(&progress);
	return failed ? error_wrap(err, "%s", input->file == stdin ? "standard input" : input->path) : 0;
}

int backup_input_read(struct backup_input *input, struct context *ctx, const char *dir, struct gtid_set **ret_position, struct error *err)
{
	struct storage_reader stream;
	if (!path_is_remote(input->path)) {
		int rc = !input->file && file_open(input, err) ? -1 : data_read(input, fileno(input->file), ctx, dir, ret_position, err);
		file_close(input);
		return rc;
	}
	if (storage_reader_open(&stream, input->path, err))
		return -1;
	int rc = backup_open(stream.fd, &input->about, err) ? -1 : data_read(input, stream.fd, ctx, dir, ret_position, err);
	return storage_reader_close(&stream, err) ? -1 : rc;
}

void backup_input_clear(struct backup_input *input)
{
	file_close(input);
	str_set(&input->path, nullptr);
}
