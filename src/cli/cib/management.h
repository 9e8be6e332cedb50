/* management.h - the settings that keep Pacemaker from managing a database on all nodes, as its scheduler reads them. Pure. */
#pragma once

#include <libxml/xpath.h>
#include <stddef.h>

/* Each implies those after it. The maintenance of a single node is a fourth way, which struct node_view has. */
enum maintenance_way {
	MAINTENANCE_OF_CLUSTER,	 /* the property maintenance-mode: Pacemaker leaves every resource alone, and fences no node */
	MAINTENANCE_OF_RESOURCE, /* the meta attribute maintenance: no monitor runs, but the virtual IP is still managed */
	MAINTENANCE_UNMANAGED,	 /* the meta attribute is-managed=false: the same, but monitors run */
};

struct maintenance_setting {
	enum maintenance_way way;
	char *resource; /* that has the meta attribute; NULL: the cluster's properties, or the defaults of all resources */
};

struct maintenance_settings {
	struct maintenance_setting *items; /* in the order of enum maintenance_way */
	size_t count;			   /* 0: Pacemaker manages the database */
};

/* Returns all settings that must be removed before Pacemaker manages a primitive again. */
struct maintenance_settings management_read(xmlXPathContext *xpath, xmlNode *primitive);
void maintenance_settings_clear(struct maintenance_settings *settings);
