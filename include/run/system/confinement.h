/* confinement.h - what AppArmor and SELinux mean for this resource's server. It changes nothing. root: "", or a directory that stands for /. */
#ifndef SYSTOLE_RUN_SYSTEM_CONFINEMENT_H
#define SYSTOLE_RUN_SYSTEM_CONFINEMENT_H

#include <stdbool.h>

/* The shell command that adds Systole's rules to the profile which is enforced for this program; NULL: none is, or it has them. The caller frees. */
char *confinement_apparmor_remedy(const char *root, const char *binary);
bool confinement_selinux_enforces(const char *root);

#endif
