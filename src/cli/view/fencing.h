/* fencing.h - whether Pacemaker could fence a node now, by its CIB. */
#ifndef SYSTOLE_CLI_VIEW_FENCING_H
#define SYSTOLE_CLI_VIEW_FENCING_H

#include <libxml/xpath.h>
#include <stdbool.h>

#include "cli/view/overview.h"

/* By a device's pcmk_host_list ("node1,node2") and pcmk_host_map ("node1:3;node2:4"). With neither, it asks its hardware. */
bool fencing_covers(const char *list, const char *map, const char *node);
/* Fills in `fencing` and `device`. */
void fencing_read(xmlXPathContext *xpath, xmlNode *from, struct node_view *node);

#endif
