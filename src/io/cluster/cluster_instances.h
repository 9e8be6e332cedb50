/* cluster_instances.h - how many instances of a clone there should be, and what goes with it, by the CIB's configuration. Pure. */
#pragma once

#include <libxml/tree.h>
#include <stdint.h>

/* What clone-max says; without it, the nodes that may run the primitive. 0: that cannot be told, or would be fewer than two. */
uint64_t instances_wanted(xmlNode *configuration, const char *resource, bool *ret_notified);
/* The node is banned with resource-discovery="never": it has no instance, and no history that would say so. */
bool instance_unprobed(xmlNode *configuration, const char *resource, const char *node);
/* An address that may be on any node, while nothing goes with the primary; NULL: there is none. The caller frees. */
char *address_loose(xmlNode *configuration, const char *resource);
/* The addresses that go with the primary, with spaces between them; "": there are none. The caller frees. */
char *addresses_led(xmlNode *configuration, const char *resource);
char *addresses_all(xmlNode *configuration, const char *resource);
char *addresses_lost(xmlNode *configuration, const char *resource);
/* Returns `places` of struct cluster_clone. The caller frees. */
char *address_places(xmlNode *configuration, const char *resource);
/* Returns the text of cluster_other_actions(), from the whole CIB. The caller frees. */
char *other_actions(xmlNode *cib, const char *resource);
/* Of all our resources the one that stands first; "": there is none. The caller frees. */
char *database_first(xmlNode *configuration);
