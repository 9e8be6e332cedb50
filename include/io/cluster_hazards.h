/* cluster_hazards.h - the settings of Pacemaker that endanger data, or leave the database without a primary or a failover.
 *
 * The agent and `systole check` use this one table. What is merely slow is advice, and stands in cli/rules. It only reads texts. It is
 * linked into cluster.so and into the command, because the agent itself does not load libxml2. */
#pragma once

#include <libxml/tree.h>
#include <stddef.h>

/* XPath conditions. The last two are of an element op: it is not disabled, and it runs on an instance that is not promoted. */
#define PROMOTED(role) "(" role "='Promoted' or " role "='Master')"
#define IS_ENABLED "[not(contains(' false no n off 0 ', concat(' ', translate(@enabled, 'FALSENO', 'falseno'), ' ')))]"
#define FOR_REPLICAS "not(@role) or @role='Started' or @role='Unpromoted' or @role='Slave'"
/* XPath expressions below the element configuration. */
#define STONITH_SWITCH "crm_config//nvpair[@name='stonith-enabled' or @name='fencing-enabled']"
#define STONITH_PRIMITIVES                                                                                       \
	"resources//primitive[@class='stonith' or @template=ancestor::resources/template[@class='stonith']/@id]" \
	"[not(meta_attributes/nvpair[@name='target-role' and @value='Stopped'])]"
/* At a fencing device: its parameters, unless pcmk_host_check has it ask the hardware instead of its list of hosts. */
#define LISTED_HOSTS "self::*[not(instance_attributes/nvpair[@name='pcmk_host_check'][@value!='static-list'])]/instance_attributes/nvpair"

/* One harmful setting. Its texts last until the callback returns. */
struct hazard {
	const char *what, *present, *right;
	const char *harm;	 /* what happens with the present value, as a clause */
	const char *pcs, *plain; /* the cure by pcs; by Pacemaker's own tools, or crmsh */
	bool in_summary;	 /* the first lines of `systole` say it already, as the reason why no node may fail */
};

/* What the rules look at. */
struct hazard_sources {
	xmlNode *configuration;
	const char *corosync; /* the text of corosync.conf; NULL: it is not known */
	bool wants_fencing;   /* devices are looked for also where fencing is switched off */
};

/* Calls `tell` for each harmful setting of one database, or of the cluster if `resource` is NULL. Returns how many rules have passed. */
size_t hazards_find(const struct hazard_sources *sources, const char *resource, void (*tell)(void *data, const struct hazard *hazard),
		    void *data);

/* Returns the message for crm_mon about the first harmful setting of a database or its cluster, or NULL. It ends with the cure.
 * The caller frees. */
char *hazard_message(const struct hazard_sources *sources, const char *resource);

/* Tells whether a fencing device can fence a node, by its pcmk_host_list ("node1,node2") and pcmk_host_map ("node1:3;node2:4"). A
 * device with neither asks its hardware, and counts for all nodes. As in Pacemaker, the case of a name does not matter. */
bool fencing_covers(const char *list, const char *map, const char *node);
/* Tells whether fencing is on, and there is neither a device nor a watchdog. Pacemaker then probes resources, and starts none. */
bool fencing_halts_cluster(xmlNode *configuration);
/* Tells whether a node goes on without quorum, and can be sure that the other one has none either: no-quorum-policy is ignore, and
 * Corosync has two nodes, no quorum device, and no option that gives one of them quorum. */
bool pair_ignores_quorum(const struct hazard_sources *sources);

/* Tells whether Pacemaker runs a recurring monitor of a primitive, on the primary or on the replicas. */
bool monitor_is_configured(xmlNode *primitive, bool of_primary);
/* Returns an interval that no monitor of the primitive has yet: the recommended one for that role, if it is free. */
const char *monitor_free_interval(xmlNode *primitive, bool of_primary);
