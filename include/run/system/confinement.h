/* confinement.h - what AppArmor and SELinux mean for this resource's server. It changes nothing. root: "", or a directory that stands for /. */
#pragma once

#include "base/error.h"
#include "core/config/config.h"

#define CONFINEMENT_GUIDE "\"AppArmor and SELinux\" in the guide"

/* The shell command that adds Systole's rules to the profile which is enforced for this program; NULL: none is, or it has them. The caller frees. */
char *confinement_apparmor_remedy(const char *root, const char *binary);
/* What to do before that command, if the profile does not read its file in /etc/apparmor.d/local; else NULL. The caller frees. */
char *confinement_apparmor_obstacle(const char *root, const char *binary);
/* Returns the first of the server's files that its enforced profile denies: option file, data, log, PID file, socket or certificates.
 * NULL: there is none, or the kernel does not say. The caller frees. */
char *confinement_apparmor_denied(const struct config *config);
/* Tells whether the program's enforced profile forbids it to write files in a directory. */
bool confinement_apparmor_denies_directory(const char *binary, const char *directory);
/* Puts the denied file, if there is one, in front of the error of a server that has not started. Returns -1. */
[[nodiscard]] int confinement_explain(const struct config *config, struct error *err);
bool confinement_apparmor_denies_reading(const char *binary, const char *path);
/* Fails if tls=verify needs certificates that the profile denies. MySQL would start without them, and could not replicate or be a source. */
[[nodiscard]] int confinement_certificates_check(const struct config *config, struct error *err);
bool confinement_selinux_enforces(const char *root);
