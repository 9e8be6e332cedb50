#include "run/storage/reader.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/str.h"
#include "run/storage/outage.h"
#include "run/storage/rclone.h"
#include "run/storage/storage.h"

#define BUFFER_BYTES (256 << 10)

/* Passes on and counts what rclone prints, to its end. Returns false if the reader was closed first. */
static bool bytes_pass(struct storage_reader *reader, int from)
{
	_cleanup_free_ char *buffer = mem_alloc(BUFFER_BYTES);
	for (;;) {
		struct pollfd ends[] = {{.fd = from, .events = POLLIN}, {.fd = reader->other_end}};
		if (poll(ends, countof(ends), -1) < 0)
			continue;
		if (ends[1].revents)
			return false;
		ssize_t count = read(from, buffer, BUFFER_BYTES);
		if (count <= 0)
			return true;
		for (ssize_t done = 0; done < count;) {
			ssize_t sent = send(reader->other_end, buffer + done, (size_t)(count - done), MSG_NOSIGNAL);
			if (sent < 0 && errno != EINTR)
				return false;
			done += sent > 0 ? sent : 0;
		}
		reader->offset += (uint64_t)count;
	}
}

/* Reads from the offset on, with one run of rclone. */
static int rest_read(struct storage_reader *reader, struct error *err)
{
	_cleanup_free_ char *offset = str_printf("--offset=%llu", (unsigned long long)reader->offset);
	const struct rclone call = {.words = {"cat", reader->path, offset, "--no-traverse"}, .bytes = storage_waits() ? 0 : reader->bytes};
	struct rclone_stream stream;
	if (rclone_stream_open(&stream, call, false, err))
		return -1;
	bool wanted = bytes_pass(reader, stream.fd);
	int rc = rclone_stream_close(&stream, err);
	if (!wanted || reader->offset >= reader->bytes)
		return 0;
	return rc ? -1 : error_set(err, OCF_ERR_GENERIC, "%s is shorter than its listing says, or has disappeared", reader->path);
}

static void *reader_run(void *data)
{
	struct storage_reader *reader = data;
	unsigned int failures = 0;
	do {
		uint64_t before = reader->offset;
		reader->rc = rest_read(reader, &reader->err);
		if (reader->offset > before)
			failures = 0;
	} while (reader->rc && outage_retry(&failures, &reader->err));
	shutdown(reader->other_end, SHUT_RDWR);
	return nullptr;
}

int storage_reader_open(struct storage_reader *reader, const char *path, struct error *err)
{
	uint64_t bytes;
	int ends[2];
	if (storage_find(path, &bytes) != PRESENCE_YES)
		return storage_check(err) ? -1 : error_set(err, OCF_ERR_GENERIC, "%s does not exist", path);
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends))
		return error_set(err, OCF_ERR_GENERIC, "no socket to read %s: %s", path, strerror(errno));
	*reader = (struct storage_reader){.fd = ends[0], .other_end = ends[1], .path = path, .bytes = bytes};
	if (pthread_create(&reader->thread, nullptr, reader_run, reader) == 0)
		return 0;
	close(ends[0]);
	close(ends[1]);
	return error_set(err, OCF_ERR_GENERIC, "no thread to read %s", path);
}

int storage_reader_close(struct storage_reader *reader, struct error *err)
{
	shutdown(reader->fd, SHUT_RDWR);
	pthread_join(reader->thread, nullptr);
	close(reader->fd);
	close(reader->other_end);
	return reader->rc ? error_set(err, reader->err.code, "%s", reader->err.sentence) : 0;
}
