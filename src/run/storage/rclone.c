#include "run/storage/rclone.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/str.h"
#include "core/config/config.h"
#include "core/config/options.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/files_zstd.h"
#include "io/proc.h"
#include "run/provision/copy.h"
#include "run/server/server_options.h"

enum {
	LIMIT_MS = 600000,
	LEAST_BYTES_PER_MS = 50,
	PARTS_MAX = 5000, /* half of what S3 allows in one upload, because the size is an estimate */
	PART_DEFAULT_MB = 5,
	EXIT_NO_DIRECTORY = 3,
	EXIT_NO_FILE = 4,
	EXIT_NO_PROGRAM = 127,
	QUOTED_MAX = 240,
};

/* Returns rclone's command line. A large transfer gets more retries, and parts that are large enough for its size. */
static char **argv_make(const struct rclone *call)
{
	static const char *const chunked[] = {"S3", "AZUREBLOB"};
	const char *const program[] = {"HOME=/root",
				       "PATH=/usr/local/bin:/usr/bin:/bin",
				       "rclone",
				       "--quiet",
				       "--ask-password=false",
				       "--retries=1",
				       "--contimeout=10s",
				       "--timeout=2m",
				       call->bytes >> 27 ? "--low-level-retries=10" : "--low-level-retries=2"};
	unsigned long long part_mb = (call->bytes >> 20) / PARTS_MAX;
	char **argv = argv_append(mem_alloc(sizeof(*argv)), "/usr/bin/env");
	for (size_t i = 0; part_mb > PART_DEFAULT_MB && i < ARRAY_LENGTH(chunked); i++) {
		_cleanup_free_ char *variable = str_printf("RCLONE_%s_CHUNK_SIZE=%lluM", chunked[i], part_mb);
		argv = argv_append(argv, variable);
	}
	for (size_t i = 0; i < ARRAY_LENGTH(program); i++)
		argv = argv_append(argv, program[i]);
	if (path_exists(RCLONE_CONFIG) != PRESENCE_NO)
		argv = argv_append(argv, "--config=" RCLONE_CONFIG);
	for (size_t i = 0; i < RCLONE_WORDS && call->words[i]; i++)
		argv = argv_append(argv, call->words[i]);
	return argv;
}

/* Returns rclone's last message without its time and without URLs, which may be signed. The caller frees. */
static char *cause_of(char *said)
{
	struct strbuf cause = {0};
	for (char *at = said; (at = strstr(at, "Failed to ")); at++)
		said = at;
	if (strstr(said, "last error was: "))
		said = strstr(said, "last error was: ") + strlen("last error was: ");
	for (char *rest = NULL, *word = strtok_r(said, " \t\n", &rest); word && cause.length < QUOTED_MAX;
	     word = strtok_r(NULL, " \t\n", &rest))
		if (!strstr(word, "://"))
			strbuf_addf(&cause, "%s%s", cause.length ? " " : "", word);
	return strbuf_take(&cause);
}

int rclone_run(const struct rclone *call, struct error *err)
{
	_cleanup_free_ char *said = NULL;
	const char *path = call->words[1];
	char **argv = argv_make(call);
	const struct proc_helper helper = {.argv = argv, .input = call->input ? call->input : -1, .output = call->output};
	int status = 0,
	    rc = proc_help(&helper, clock_now_ms() + (call->streams ? COPY_DEADLINE_MS : LIMIT_MS + call->bytes / LEAST_BYTES_PER_MS),
			   &status, NULL, &said, err);
	argv_free(argv);
	if (rc || !status)
		return rc ? error_wrap(err, "rclone on %s", path) : 0;
	if (WEXITSTATUS(status) == EXIT_NO_PROGRAM)
		return error_set(err, OCF_ERR_INSTALLED, "%s needs rclone: install it on every node", path);
	if (strstr(said, "didn't find section in config"))
		return error_set(err, OCF_ERR_ARGS, "%s needs a remote that rclone does not know here: define it in " RCLONE_CONFIG, path);
	_cleanup_free_ char *cause = cause_of(said);
	error_set(err, OCF_ERR_GENERIC, "rclone fails on %s: %s", path, cause);
	return WEXITSTATUS(status) == EXIT_NO_DIRECTORY || WEXITSTATUS(status) == EXIT_NO_FILE ? RCLONE_MISSING : -1;
}

int rclone_ask(struct rclone call, const char *input, char **ret_output, struct error *err)
{
	_cleanup_(file_unmap) struct file_map output = {0};
	call.input = file_unnamed(0, err);
	call.output = file_unnamed(0, err);
	int rc = call.input < 0 || call.output < 0 || pwrite(call.input, input, strlen(input), 0) != (ssize_t)strlen(input)
		     ? error_set(err, OCF_ERR_GENERIC, "no memory for rclone's input and output")
		     : rclone_run(&call, err);
	rc = rc ? rc : file_map_open(call.output, call.words[1], &output, err);
	if (rc == 0 && ret_output)
		*ret_output = str_ndup(output.size ? (const char *)output.bytes : "", output.size);
	close(call.input);
	close(call.output);
	return rc;
}

static void *stream_run(void *data)
{
	struct rclone_stream *stream = data;
	stream->rc = rclone_run(&stream->call, &stream->err);
	shutdown(stream->other_end, SHUT_RDWR);
	return NULL;
}

/* Starts rclone on a socket. Unlike a pipe, that can be ended while a forked process still has it open. */
int rclone_stream_open(struct rclone_stream *stream, const char *path, bool writes, uint64_t bytes, struct error *err)
{
	int ends[2];
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends))
		return error_set(err, OCF_ERR_GENERIC, "no socket for rclone: %s", strerror(errno));
	*stream = (struct rclone_stream){
	    .fd = ends[0], .other_end = ends[1], .call = {.words = {writes ? "rcat" : "cat", path}, .bytes = bytes, .streams = true}};
	*(writes ? &stream->call.input : &stream->call.output) = ends[1];
	if (pthread_create(&stream->thread, NULL, stream_run, stream) == 0)
		return 0;
	close(ends[0]);
	close(ends[1]);
	return error_set(err, OCF_ERR_GENERIC, "no thread for rclone");
}

int rclone_stream_close(struct rclone_stream *stream, struct error *err)
{
	bool abandoned = stream->call.output && recv(stream->fd, &(char){0}, 1, MSG_DONTWAIT) != 0;
	shutdown(stream->fd, SHUT_RDWR);
	pthread_join(stream->thread, NULL);
	close(stream->fd);
	close(stream->other_end);
	return stream->rc && !abandoned ? error_set(err, stream->err.code, "%s", stream->err.sentence) : 0;
}
