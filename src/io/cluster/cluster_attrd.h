/* cluster_attrd.h - the part of the module cluster.so that talks to Pacemaker's attribute manager; io/cluster_module.h says what each call
 * does. configure chooses cluster_attrd.c or cluster_attrd_xml.c by Pacemaker's version. */
#pragma once

#include "io/cluster.h"

#define ATTRD_NAME "Pacemaker's attribute manager (pacemaker-attrd)"

[[nodiscard]] int pacemaker_attr_query(const char *name, struct attr_values *ret_values, struct error *err);
[[nodiscard]] int pacemaker_attr_local(const char *name, char **ret_value, struct error *err);
[[nodiscard]] int pacemaker_attr_update(const char *name, const char *value, enum attr_kind kind, struct error *err);
[[nodiscard]] int pacemaker_attr_give(const char *node, const char *name, const char *value, struct error *err);
[[nodiscard]] int pacemaker_attr_refresh(struct error *err);
void attrd_close(void);
