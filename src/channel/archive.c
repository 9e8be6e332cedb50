/* The blocks of a backup, and their sum. The first line is handed over, for whoever starts this has read it; the last one is written by whoever
 * knows that all the programs have ended well, so what was cut short anywhere has none. */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <gnutls/crypto.h>
#include <gnutls/gnutls.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <zstd.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "channel.h"
#include "core/backup/backup.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/spare.h"

enum {
	SHOW_MS = 500,
	WORKERS_MAX = 8,
	JOB_BYTES = 4 << 20, /* of one worker at a time, which bounds the memory */
};

struct archive {
	gnutls_hash_hd_t sum;
	int silent_ms; /* that what is read from may be */
	const char *count_path;
	uint64_t count, since_ms, shown_ms; /* bytes of data */
	bool compressed;
	ZSTD_CCtx *packer;
	ZSTD_DCtx *unpacker;
	struct strbuf first, last; /* the lines as they stand in the file */
};

static void archive_clear(struct archive *archive)
{
	if (archive->sum)
		gnutls_hash_deinit(archive->sum, nullptr);
	ZSTD_freeCCtx(archive->packer);
	ZSTD_freeDCtx(archive->unpacker);
	strbuf_clear(&archive->first);
	strbuf_clear(&archive->last);
}

static int archive_begin(struct archive *archive, const char *line, const char *seconds, const char *count_path)
{
	uint64_t silent_s;
	struct backup about;
	if (!parse_u64(seconds, 1, 86400, &silent_s))
		return complain("'%s' is not a number of seconds", seconds);
	archive->silent_ms = (int)silent_s * 1000;
	archive->count_path = count_path;
	archive->since_ms = archive->shown_ms = clock_now_ms();
	archive->compressed = backup_parse(line, &about) && about.compressed;
	backup_line_add(&archive->first, line, archive->compressed);
	(void)fcntl(STDIN_FILENO, F_SETPIPE_SZ, BACKUP_BLOCK_MAX);
	if (gnutls_hash_init(&archive->sum, GNUTLS_DIG_SHA256) < 0 || gnutls_hash(archive->sum, archive->first.text, archive->first.length) < 0)
		return complain("no SHA-256");
	return 0;
}

static void archive_sum(struct archive *archive, char ret_text[static BACKUP_SUM_TEXT + 1])
{
	uint8_t bytes[BACKUP_SUM_TEXT / 2];
	gnutls_hash_output(archive->sum, bytes);
	for (size_t i = 0; i < sizeof(bytes); i++)
		snprintf(ret_text + 2 * i, 3, "%02x", bytes[i]);
}

static void archive_count(struct archive *archive, size_t size)
{
	archive->count += size;
	if (clock_now_ms() - archive->shown_ms < SHOW_MS)
		return;
	archive->shown_ms = clock_now_ms();
	count_write(archive->count_path, archive->count);
}

/* What is there; 0 at the end. */
static ssize_t read_some(const struct archive *archive, void *bytes, size_t size)
{
	for (;;) {
		struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
		int ready = poll(&input, 1, archive->silent_ms);
		if (ready == 0)
			return complain("no data received for %d s", archive->silent_ms / 1000);
		ssize_t n = ready < 0 ? -1 : read(STDIN_FILENO, bytes, size);
		if (n < 0 && (errno == EINTR || errno == EAGAIN))
			continue;
		return n < 0 ? complain("it cannot be read: %s", strerror(errno)) : n;
	}
}

static int truncated(const struct archive *archive)
{
	return complain("the backup is truncated: it ends after %llu bytes of data", (unsigned long long)archive->count);
}

/* All of it, or an error. */
static int read_whole(const struct archive *archive, char *bytes, size_t size)
{
	while (size > 0) {
		ssize_t n = read_some(archive, bytes, size);
		if (n <= 0)
			return n < 0 ? -1 : truncated(archive);
		bytes += n;
		size -= (size_t)n;
	}
	return 0;
}

/* The length in front of it. */
static int block_write(struct archive *archive, const char *bytes, size_t size)
{
	uint32_t head = htonl((uint32_t)size);
	if (gnutls_hash(archive->sum, &head, sizeof(head)) < 0 || (size && gnutls_hash(archive->sum, bytes, size) < 0))
		return complain("no SHA-256");
	return write_all(STDOUT_FILENO, (const char *)&head, sizeof(head)) ? -1 : write_all(STDOUT_FILENO, bytes, size);
}

/* Makes the compressor, with a thread for half of the processors, and at least two. A library without threads uses none. */
static int packer_make(struct archive *archive)
{
	unsigned int workers = spare_measure().processors / 2;
	if (!(archive->packer = ZSTD_createCCtx()))
		return complain("no memory for the compression");
	ZSTD_CCtx_setParameter(archive->packer, ZSTD_c_checksumFlag, 1);
	ZSTD_CCtx_setParameter(archive->packer, ZSTD_c_nbWorkers, workers < 2 ? 2 : workers > WORKERS_MAX ? WORKERS_MAX : (int)workers);
	ZSTD_CCtx_setParameter(archive->packer, ZSTD_c_jobSize, JOB_BYTES);
	return 0;
}

/* Adds bytes to the compressed frame; none end it. */
static int frame_write(struct archive *archive, const char *bytes, size_t size)
{
	static char chunk[BACKUP_BLOCK_MAX];
	ZSTD_inBuffer in = {bytes, size, 0};
	for (size_t left = 1; size ? in.pos < size : left > 0;) {
		ZSTD_outBuffer out = {chunk, sizeof(chunk), 0};
		left = ZSTD_compressStream2(archive->packer, &out, &in, size ? ZSTD_e_continue : ZSTD_e_end);
		if (ZSTD_isError(left))
			return complain("the backup cannot be compressed: %s", ZSTD_getErrorName(left));
		if (gnutls_hash(archive->sum, chunk, out.pos) < 0 || write_all(STDOUT_FILENO, chunk, out.pos))
			return -1;
		/* The disk writes meanwhile, so that the last sync holds up no commit. */
		if (out.pos)
			(void)sync_file_range(STDOUT_FILENO, 0, 0, SYNC_FILE_RANGE_WRITE);
	}
	return 0;
}

static int pack_all(struct archive *archive, uint64_t rate)
{
	static char chunk[BACKUP_BLOCK_MAX / 4];
	if (archive->compressed && packer_make(archive))
		return -1;
	for (;;) {
		ssize_t n = read_some(archive, chunk, sizeof(chunk));
		if (n < 0 || (archive->compressed ? frame_write : block_write)(archive, chunk, (size_t)n))
			return -1;
		if (n == 0)
			return 0;
		archive_count(archive, (size_t)n);
		rate_keep(rate, archive->count, archive->since_ms);
	}
}

int pack(char **args)
{
	_cleanup_(archive_clear) struct archive archive = {0};
	char text[BACKUP_SUM_TEXT + 32];
	struct error err;
	uint64_t rate;
	if (!parse_u64(args[2], 0, 1 << 20, &rate))
		return complain("'%s' is not a valid rate", args[2]);
	if (archive_begin(&archive, args[0], args[1], args[3]) || write_all(STDOUT_FILENO, archive.first.text, archive.first.length) ||
	    pack_all(&archive, rate))
		return -1;
	int length = snprintf(text, sizeof(text), "%llu ", (unsigned long long)archive.count);
	archive_sum(&archive, text + length);
	return file_write(args[3], text, 0600, &err) ? complain("%s", err.sentence) : 0;
}

static int unpack_all(struct archive *archive)
{
	static char chunk[BACKUP_BLOCK_MAX];
	for (;;) {
		uint32_t head;
		if (read_whole(archive, (char *)&head, sizeof(head)))
			return -1;
		size_t size = ntohl(head);
		if (size > sizeof(chunk))
			return complain("the backup is damaged after %llu bytes of data", (unsigned long long)archive->count);
		if (read_whole(archive, chunk, size) || gnutls_hash(archive->sum, &head, sizeof(head)) < 0 ||
		    (size && gnutls_hash(archive->sum, chunk, size) < 0))
			return -1;
		if (size == 0)
			return 0;
		if (write_all(STDOUT_FILENO, chunk, size))
			return -1;
		archive_count(archive, size);
	}
}

/* Decompresses the frame, and leaves what was read behind it in archive->last. */
static int frame_unpack(struct archive *archive)
{
	static char packed[BACKUP_BLOCK_MAX / 4], chunk[BACKUP_BLOCK_MAX];
	ZSTD_inBuffer in = {packed, 0, 0};
	if (!(archive->unpacker = ZSTD_createDCtx()))
		return complain("no memory for the decompression");
	for (size_t left = 1; left > 0;) {
		if (in.pos == in.size) {
			ssize_t n = read_some(archive, packed, sizeof(packed));
			if (n <= 0)
				return n < 0 ? -1 : truncated(archive);
			in = (ZSTD_inBuffer){packed, (size_t)n, 0};
		}
		ZSTD_outBuffer out = {chunk, sizeof(chunk), 0};
		size_t from = in.pos;
		left = ZSTD_decompressStream(archive->unpacker, &out, &in);
		if (ZSTD_isError(left))
			return complain("the backup is damaged, or was altered: %s", ZSTD_getErrorName(left));
		if (gnutls_hash(archive->sum, packed + from, in.pos - from) < 0 || write_all(STDOUT_FILENO, chunk, out.pos))
			return -1;
		archive_count(archive, out.pos);
	}
	strbuf_addn(&archive->last, packed + in.pos, in.size - in.pos);
	return 0;
}

/* The last line; nothing stands behind it. */
static int end_read(struct archive *archive, char **ret_line)
{
	struct strbuf *last = &archive->last;
	char chunk[4096];
	ssize_t n = 0;
	while (last->length < BACKUP_END_MAX && (n = read_some(archive, chunk, sizeof(chunk))) > 0)
		strbuf_addn(last, chunk, (size_t)n);
	if (n < 0)
		return -1;
	if (last->length == 0 || last->text[last->length - 1] != '\n')
		return complain("the backup is truncated: its last line is incomplete");
	*ret_line = backup_line_read((const uint8_t *)last->text, last->length, archive->compressed);
	return *ret_line ? 0 : complain("the backup is damaged: its last line is not text");
}

int unpack(char **args)
{
	_cleanup_(archive_clear) struct archive archive = {0};
	_cleanup_free_ char *line = nullptr, *position = nullptr;
	char sum[BACKUP_SUM_TEXT + 1];
	struct backup_end end;
	struct error err;
	signal(SIGPIPE, SIG_DFL); /* whoever reads this has ended, and says why */
	if (archive_begin(&archive, args[0], args[1], args[2]) || (archive.compressed ? frame_unpack : unpack_all)(&archive) ||
	    end_read(&archive, &line))
		return -1;
	if (!backup_end_parse(line, &end))
		return complain("the backup is damaged: its last line is not valid");
	position = end.position;
	archive_sum(&archive, sum);
	if (!str_equal(sum, end.sum) || end.bytes != (archive.compressed ? archive.count : 0))
		return complain("the backup was altered: its checksum does not match");
	_cleanup_free_ char *text = str_printf("%llu %s", (unsigned long long)archive.count, position);
	return file_write(args[2], text, 0600, &err) ? complain("%s", err.sentence) : 0;
}
