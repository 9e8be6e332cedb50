/* nodelist.h - reads the nodes of a corosync.conf, and makes one without some of them. Pure. */
#ifndef SYSTOLE_CORE_SETUP_NODELIST_H
#define SYSTOLE_CORE_SETUP_NODELIST_H

/* Returns the names of the nodes, each followed by a blank. A node without a name is known by its first address. The caller frees. */
char *nodelist_names(const char *text);
/* Returns the addresses of all links of a node as they are written, each followed by a blank. The caller frees. */
char *nodelist_addresses(const char *text, const char *node);
/* Returns the file without the nodes of the list `lost`. It has a higher config_version, and no quorum device or option that was made for
 * the old number of nodes. The caller frees. */
char *nodelist_without(const char *text, const char *lost);

#endif
