/* virtual_ip.h - where the addresses that go with the primary run, by the CIB. Pure. */
#ifndef SYSTOLE_CLI_VIEW_VIRTUAL_IP_H
#define SYSTOLE_CLI_VIEW_VIRTUAL_IP_H

#include "cli/view/overview.h"

/* Returns a line for each virtual IP of a database that says where it runs, or "". The caller frees. */
char *virtual_ip_text(const struct overview *overview, const struct database *database);

#endif
