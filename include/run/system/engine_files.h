/* engine_files.h - the files for which the options can name a directory: the system tablespace, redo and undo logs, and Aria's log.
 *
 * Every copy, backup and new data directory has them at its top, whatever the options say. So any node can use it. They move to their
 * directories only when it becomes the node's data. */
#pragma once

#include "base/error.h"
#include "core/config/config.h"
#include "core/config/options.h"
#include "io/files.h"

/* Returns the name of an option that puts such files outside of the data directory, where no copy replaces them, or NULL. */
const char *engine_files_elsewhere(const struct config *config, const struct user_options *options);

/* Tells whether a subdirectory of the data directory is there only for such files. MariaDB and MySQL 5.7 list it as a schema. */
bool engine_files_own_directory(const struct config *config, const struct user_options *options, const char *name);

enum engine_files {
	ENGINE_FILES_INSIDE, /* those that the options put into the data directory */
	ENGINE_FILES_ALL,
};
/* Adds the arguments with which a server has these files at the top of the data directory that it is given. */
void engine_files_arguments(const struct config *config, const struct user_options *options, enum engine_files which,
			    struct names *arguments);

/* Moves the files at the top of `dir` to the subdirectories that the options name for the data directory, which `dir` is to become. It
 * replaces nothing, and goes on where an earlier call was ended. */
[[nodiscard]] int engine_files_place(const struct config *config, const struct user_options *options, const char *dir, struct error *err);
/* Does the opposite in the copy of a former data directory, so that it is like any other copy. */
[[nodiscard]] int engine_files_gather(const struct config *config, const struct user_options *options, const char *dir, struct error *err);
