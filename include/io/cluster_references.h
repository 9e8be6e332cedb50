/* cluster_references.h - writes out the templates and id-refs of a CIB's configuration, as Pacemaker's scheduler reads them.
 *
 * It works on a copy, in which ids are no longer unique. That copy is only to be read. */
#pragma once

#include <libxml/tree.h>

/* Returns a document whose root is the configuration without references. What an element says itself stands before what it inherits.
 * The caller frees it with xmlFreeDoc(). */
xmlDoc *references_resolve(xmlNode *configuration);
