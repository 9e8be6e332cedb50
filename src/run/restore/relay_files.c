#include "run/restore/relay_files.h"

#include <errno.h>
#include <fnmatch.h>
#include <string.h>
#include <unistd.h>

#include "base/parse.h"
#include "core/binlog/binlog_bytes.h"
#include "io/files_links.h"

#define RELAY_PREFIX "archive."
#define RELAY RELAY_PREFIX "%06u"
#define INDEX "relay.index"
enum {
	FILE_MAX = 256 << 20, /* bytes; after this size, the next piece begins a new file */
	INDEX_MAX = 4096,
};

static void head_write(struct relay_files *relay, bool fresh)
{
	_cleanup_strbuf_ struct strbuf events = {0};
	piece_as_relay((const uint8_t *)relay->head.text, relay->head.length, relay->scratch->ctx->dialect->from.flavour,
		       ++relay->rotations, fresh, &events);
	fwrite(events.text, 1, events.length, relay->file);
	relay->announced = true;
}

static int file_begin(struct relay_files *relay, struct error *err)
{
	const struct scratch_server *scratch = relay->scratch;
	_cleanup_free_ char *path = str_printf("%s/" RELAY, scratch->data, ++relay->made);
	relay->last_at = 0;
	relay->file = file_create_for(path, scratch->uid, scratch->gid, err);
	if (!relay->file)
		return -1;
	head_write(relay, true);
	return 0;
}

void relay_files_describe(struct relay_files *relay, const uint8_t *description, size_t length)
{
	strbuf_clear(&relay->next_head);
	strbuf_addn(&relay->next_head, "\376bin", MAGIC_BYTES);
	strbuf_addn(&relay->next_head, (const char *)description, length);
}

/* Makes the next head the present one, if there is one. Tells whether it describes another format, such as one without checksums. */
static bool head_advance(struct relay_files *relay)
{
	const size_t body_at = MAGIC_BYTES + HEADER_BYTES, length = relay->next_head.length;
	if (!length)
		return false;
	const bool is_same = length == relay->head.length &&
			     memcmp(relay->head.text + body_at, relay->next_head.text + body_at, length - body_at - CHECKSUM_BYTES) == 0;
	strbuf_clear(&relay->head);
	relay->head = relay->next_head;
	relay->next_head = (struct strbuf){0};
	relay->announced = false;
	return !is_same;
}

/* A file has only one format. When MariaDB repeats a transaction after a conflict, it reads that by the file's first description. */
int relay_files_extend(struct relay_files *relay, struct error *err)
{
	const bool changes_format = head_advance(relay), is_full = !relay->announced && relay->last_at >= FILE_MAX;
	if (!relay->file || ferror(relay->file) || changes_format || is_full)
		return file_close_checked(&relay->file, relay->scratch->data, err) ? -1 : file_begin(relay, err);
	if (!relay->announced)
		head_write(relay, false);
	relay->last_at = ftello(relay->file);
	return 0;
}

/* Moves the last transaction to a file of its own. MySQL 8.4 truncates the last file where an XID recurs, as those of two servers do. */
static int last_separate(struct relay_files *relay, struct error *err)
{
	FILE *old = relay->file;
	const off_t at = relay->last_at;
	char chunk[1 << 14] = {0};
	int rc = file_begin(relay, err);
	bool failed = fseeko(old, at, SEEK_SET) != 0;
	while (rc == 0 && !failed && !feof(old) && !ferror(old))
		fwrite(chunk, 1, fread(chunk, 1, sizeof(chunk), old), relay->file);
	failed |= ftruncate(fileno(old), at) != 0;
	if (failed)
		rc = error_set(err, OCF_ERR_GENERIC, "cannot write to %s: %s", relay->scratch->data, strerror(errno));
	return file_close_checked(&old, relay->scratch->data, err) ? -1 : rc;
}

/* Lists the new files before the server's own. The index is rewritten in place, because the server keeps it open. */
static int index_write(struct relay_files *relay, struct error *err)
{
	const struct scratch_server *scratch = relay->scratch;
	_cleanup_free_ char *path = str_printf("%s/" INDEX, scratch->data);
	char own[INDEX_MAX];
	int fd = -1;
	if (path_exists(path) != PRESENCE_NO && file_open_of(path, scratch->uid, &fd, err))
		return -1;
	FILE *index = fd < 0 ? file_create_for(path, scratch->uid, scratch->gid, err) : fdopen(fd, "r+");
	if (!index)
		return error_wrap(err, "the list of the relay log");
	size_t length = fread(own, 1, sizeof(own), index);
	(void)fseek(index, 0, SEEK_SET); /* unlike rewind(), it keeps an error of the read */
	while (relay->listed < relay->made)
		fprintf(index, "./" RELAY "\n", ++relay->listed);
	fwrite(own, 1, length, index);
	return file_close_checked(&index, path, err);
}

int relay_files_list(struct relay_files *relay, struct relay_span *ret, struct error *err)
{
	const unsigned int first = relay->listed + 1;
	if (relay->last_at && last_separate(relay, err))
		return -1;
	if (file_close_checked(&relay->file, relay->scratch->data, err) || index_write(relay, err))
		return -1;
	*ret = (struct relay_span){first, relay->listed};
	return 0;
}

char *relay_files_name(unsigned int number)
{
	return str_printf(RELAY, number);
}

static int missing_copy(struct relay_files *relay, const struct file_map *old, const struct gtid_set *executed, struct strbuf *gtids,
			struct error *err)
{
	struct binlog reader = {0};
	struct binlog_event event;
	for (size_t at = 0; at < old->size;) {
		if (binlog_next(&reader, old->bytes, old->size, &at, &event) != BINLOG_WHOLE)
			return error_set(err, OCF_ERR_GENERIC, "the relay log of the last run is damaged");
		if (event.type == EVENT_DESCRIPTION)
			relay_files_describe(relay, event.body - HEADER_BYTES, HEADER_BYTES + event.body_length + CHECKSUM_BYTES);
		_cleanup_gtid_ struct gtid_set *one = event.ends ? binlog_gtid_set(&reader.gtid) : nullptr;
		if (!one || gtid_set_reaches(executed, one))
			continue;
		if (relay_files_extend(relay, err))
			return -1;
		fwrite(old->bytes + reader.begins_at, 1, at - reader.begins_at, relay->file);
		binlog_gtid_append(&reader.gtid, gtids);
	}
	return 0;
}

int relay_files_resume(struct relay_files *relay, struct relay_span span, const struct gtid_set *executed, struct strbuf *gtids,
		       struct error *err)
{
	relay->made = relay->listed = span.last;
	for (unsigned int number = span.first; number <= span.last; number++) {
		_cleanup_free_ char *path = str_printf("%s/" RELAY, relay->scratch->data, number);
		_cleanup_(file_unmap) struct file_map old = {0};
		if (file_map_of(path, relay->scratch->uid, &old, err) || missing_copy(relay, &old, executed, gtids, err))
			return -1;
	}
	return 0;
}

void relay_files_clear(struct relay_files *relay)
{
	(void)file_close_checked(&relay->file, "", nullptr);
	strbuf_clear(&relay->head);
	strbuf_clear(&relay->next_head);
}

int relay_files_remove(const struct scratch_server *scratch, struct relay_span kept, struct error *err)
{
	static const char pattern[] = "@(@(archive|relay).+([0-9])|" INDEX "*|master.info|relay-log.info)";
	_cleanup_(names_clear) struct names names = {0};
	int rc = dir_list_unsorted(scratch->data, &names, err);
	for (size_t i = 0; i < names.count && rc == 0; i++) {
		_cleanup_free_ char *path = str_printf("%s/%s", scratch->data, names.items[i]);
		const uint64_t number = str_starts(names.items[i], RELAY_PREFIX) ? number_or(names.items[i] + strlen(RELAY_PREFIX), 0) : 0;
		const bool is_kept = number && number >= kept.first && number <= kept.last;
		if (!is_kept && fnmatch(pattern, names.items[i], FNM_EXTMATCH) == 0)
			rc = file_remove(path, err);
	}
	return rc;
}
