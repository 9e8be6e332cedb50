/* fencing.h - whether Pacemaker could fence a node now, by its CIB. */
#ifndef SYSTOLE_CLI_CIB_FENCING_H
#define SYSTOLE_CLI_CIB_FENCING_H

#include <libxml/xpath.h>
#include <stdbool.h>

#include "cli/view/overview.h"

/* Tells whether a fencing device can fence a node, by its pcmk_host_list ("node1,node2") and pcmk_host_map ("node1:3;node2:4"). A
 * device with neither asks its hardware, and counts for all nodes. */
bool fencing_covers(const char *list, const char *map, const char *node);
/* Reads from the CIB whether a node can be fenced, and by which device, into node->fencing and node->device. */
void fencing_read(xmlXPathContext *xpath, xmlNode *from, struct node_view *node);

#endif
