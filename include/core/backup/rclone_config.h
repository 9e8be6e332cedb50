/* rclone_config.h - chooses rclone's settings for a remote, from what `rclone config dump` prints. Pure. Input is untrusted. */
#pragma once

#include <stdint.h>

/* Tells whether a path leads to S3 through nothing but encryption and aliases. */
bool rclone_config_is_s3(const char *dump, const char *path);
/* Returns variables, one a line, with which the store takes a stream of about so many bytes. None replaces a setting of the remote. If
 * one of those is too small, *ret_advice says so, and else is NULL. The caller frees both. */
char *rclone_config_for_stream(const char *dump, const char *path, uint64_t bytes, char **ret_advice);
