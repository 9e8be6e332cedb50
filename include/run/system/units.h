/* units.h - the units of systemd that can start this resource's server behind Pacemaker's back. It reads their files and changes nothing. */
#pragma once

#include "core/config/config.h"

/* The shell command that stops them and keeps them from starting; NULL: there are none. The caller frees.
 * root: "", or a directory that stands for /. *ret_enabled, which may be NULL: one of them starts at the next boot. */
char *units_remedy(const char *root, const struct config *config, bool *ret_enabled);
/* Does the same, and also finds the system's unit when its option file has moved both the data and the port. options: see origins_lines(). */
char *units_remedy_by_options(const char *root, const struct config *config, const char *options, bool *ret_enabled);
