/* log_files.h - where a server keeps the indexes of its logs, from the table of values that it prints for --help --verbose. Pure.
 * The server has resolved --log-basename, its host name and the order of its options there. */
#pragma once

#include "core/binlog/gtid.h"

/* Absolute paths. */
struct log_files {
	char *binlog_index, *relay_index;
	char *binlog_state; /* where MariaDB keeps, from a shutdown on, what its binary logs hold: it counts without them, too */
};

/* The server whose logs they are. */
struct log_owner {
	enum gtid_flavour flavour;
	const char *datadir;
	bool names_binlog_index, names_relay_index; /* its options have log_bin_index, relay_log_index */
};

/* Returns false, and leaves *ret alone, if the text does not name both logs. The caller clears. */
bool log_files_parse(const struct log_owner *server, const char *help, struct log_files *ret);
void log_files_clear(struct log_files *files);
