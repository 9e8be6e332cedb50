/* fencing.h - whether Pacemaker could fence a node now, by its CIB. */
#pragma once

#include <libxml/xpath.h>

#include "cli/view/overview.h"

/* Reads from the CIB whether a node can be fenced, and by which device, into node->fencing and node->device. */
void fencing_read(xmlXPathContext *xpath, xmlNode *from, struct node_view *node);
