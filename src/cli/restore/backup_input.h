/* backup_input.h - reads one backup: from a file, from standard input, or from a remote. */
#pragma once

#include <stdio.h>

#include "core/backup/backup.h"
#include "run/node/context.h"

/* Zeroed at first. */
struct backup_input {
	char *path;
	FILE *file; /* behind its first line; NULL: it is opened for each reading */
	struct backup about;
	uint64_t bytes; /* of its data; 0: not known */
};

/* Reads what a backup says of itself, and refuses one that the installed server cannot read. Only one that is `archived` may be remote. */
[[nodiscard]] int backup_input_open(struct backup_input *input, const struct context *ctx, const char *path, bool archived,
				    struct error *err);
/* Unpacks it into `dir`, and sets *ret_position, which the caller frees. With dir NULL it only compares the checksum. Errors name the file. */
[[nodiscard]] int backup_input_read(struct backup_input *input, struct context *ctx, const char *dir, struct gtid_set **ret_position,
				    struct error *err);
void backup_input_clear(struct backup_input *input);
