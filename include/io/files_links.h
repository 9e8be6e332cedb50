/* files_links.h - resolves the paths at which root changes something. The server's user can put a link in the place of any entry of its
 * directories. So a link of another user, in a directory that is not root's alone, is followed only to a directory of that same user. */
#pragma once

#include <stdio.h>
#include <sys/types.h>

#include "base/error.h"

/* Returns an O_PATH descriptor of a directory, or -1 with errno. A relative path begins at `from`. */
int directory_resolve(int from, const char *path);
/* The same for the directory that has the path's last name. */
int parent_resolve(const char *path);
/* Opens a file as open() does, with O_NOFOLLOW and O_CLOEXEC. */
int path_open(const char *path, int flags, mode_t mode);
/* Gives a file a second name in its directory, as link() does. */
int path_link(const char *path, const char *second);
/* Returns the text for an errno of these functions. */
const char *path_strerror(int number);
/* Changes the owner of a directory. */
[[nodiscard]] int dir_give(const char *path, uid_t uid, gid_t gid, struct error *err);
/* Gives a directory the SELinux label of `model`, if that has one. What is made in it afterwards inherits the label. A failure is only
 * logged, because the policy may not be enforced. */
void dir_label_copy(const char *path, const char *model);
/* Creates a file that only this user can read, in place of any old one, and opens it for writing and reading; NULL on error. */
FILE *file_create_for(const char *path, uid_t uid, gid_t gid, struct error *err);
/* Closes such a file, unless *file is NULL, and fails if any write has failed. */
[[nodiscard]] int file_close_checked(FILE **file, const char *path, struct error *err);
/* Creates such a file with these bytes. */
[[nodiscard]] int file_write_for(const char *path, const void *bytes, size_t size, uid_t uid, gid_t gid, struct error *err);
