/* binlog.h - which transactions a binary or relay log holds as a whole, read from its bytes. Of MariaDB, and of MySQL without encryption
 * and anonymous transactions, which are recognised. Pure; hostile input; nothing behind what is damaged is believed, for no server gets past
 * it either. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/binlog/gtid.h"

enum binlog_end {
	BINLOG_FOREIGN = 0, /* no such file, or of a version that is not known */
	BINLOG_WHOLE,	    /* read to its end */
	BINLOG_TORN,	    /* the last event is not all there, or is damaged */
	BINLOG_ENCRYPTED,
};

struct binlog_gtid {
	enum gtid_flavour flavour; /* UNKNOWN: a transaction without a number that can be read */
	uint32_t domain, server;   /* MariaDB */
	uint8_t uuid[16];	   /* MySQL */
	char tag[33];		   /* MySQL; "": none */
	uint64_t sequence;
};
#define BINLOG_GTID_TEXT 96
void binlog_gtid_format(const struct binlog_gtid *gtid, char ret[static BINLOG_GTID_TEXT]); /* "" when it is UNKNOWN */
/* Adds it to a list with commas, which is the text of a set. */
void binlog_gtid_append(const struct binlog_gtid *gtid, struct strbuf *list);
/* A set of this one; NULL when it is UNKNOWN, or no server gives such a number. The caller frees. */
struct gtid_set *binlog_gtid_set(const struct binlog_gtid *gtid);

/* What is carried from one file of a relay log to the next: the server rotates in the middle of transactions, too. Zeroed at first. */
struct binlog {
	bool checksums;		 /* of the events, as the last format description says */
	size_t file;		 /* which file is read: counted from 0 by binlog_read() */
	const uint8_t *previous; /* of this file, what all before it hold; NULL: not seen. In the bytes that were given */
	size_t previous_length;
	enum gtid_flavour previous_flavour;
	uint32_t writer; /* the id of the server that wrote the file */
	/* the transaction under way */
	bool open, begun, standalone; /* standalone: one statement that commits by itself; begun: MySQL's does not */
	bool harmless;		      /* one statement that changes no data */
	bool undone; /* it has the number of a transactional engine: its recovery undoes what the binary log does not have */
	struct binlog_gtid gtid;
	uint64_t commit_s;  /* when it was committed, or else the latest time of its events */
	bool commit_known; /* the server has recorded that time, as MySQL 8 does */
	size_t begins_in;   /* the file */
	uint64_t begins_at; /* the offset of its first event there, in bytes */
};

/* Called for every transaction of which the last event is there; binlog holds where it begins. */
typedef void binlog_found(const struct binlog *binlog, void *data);

/* Reads one file, all of it. The caller goes on with the next only after BINLOG_WHOLE. */
enum binlog_end binlog_read(struct binlog *binlog, const uint8_t *bytes, size_t size, binlog_found *found, void *data);
/* Returns the length of a file without the transaction whose writing a crash has interrupted: the file ends within one of its events, or has
 * only zeros from there on. Any other damage may hide acknowledged transactions, so for that it returns `size`. */
size_t binlog_written(const uint8_t *bytes, size_t size);

/* The same event by event, for those who need more than the transactions. */
struct binlog_event {
	unsigned int type;
	uint32_t time_s;
	const uint8_t *body;
	size_t body_length; /* without the checksum */
	bool ends;	    /* a transaction, of which binlog says the rest */
};
/* Reads the event at *at, and moves that on; 0: the file's first one. BINLOG_WHOLE: there was one. */
enum binlog_end binlog_next(struct binlog *binlog, const uint8_t *bytes, size_t size, size_t *at, struct binlog_event *ret);
/* The text of a statement, which has no end of its own, and the schema that was in use. False: the event has none. */
bool binlog_statement(const struct binlog_event *event, const char **ret_text, size_t *ret_length, const char **ret_schema);

/* The length of what every binary log begins with, in bytes: its magic and its first event, the description; 0: neither is there. */
size_t binlog_head(const uint8_t *bytes, size_t size);
/* What all files before this one hold; NULL: not seen. The caller frees. */
struct gtid_set *binlog_previous(const struct binlog *binlog);
