/* cluster_cib.h - what parts of Pacemaker's CIB mean, as its own scheduler takes them. Asks nobody: the XML is handed in. */
#pragma once

#include <libxml/tree.h>

#include "io/cluster.h"

/* NULL: there is none. The caller frees. */
char *xml_attribute(xmlNode *xml, const char *name);

/* cib: all of it. resource: NULL, or the one that a clean node does not run. Remote and guest nodes are none of the cluster's members. */
void cib_nodes(xmlNode *cib, const char *resource, struct cluster_nodes *nodes);
/* configuration: of the CIB. The node: on which the question is asked; NULL: on one that is not in maintenance. */
bool cib_managed(xmlNode *configuration, const char *resource, const char *node);
/* See struct cluster_clone; false also when the resource is gone. */
bool cib_unfenced(xmlNode *configuration, const char *resource);
/* Tells whether no-quorum-policy is freeze. */
bool cib_freezes(xmlNode *configuration);
