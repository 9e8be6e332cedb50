/* adopt_constraints.h - what keeps Pacemaker away from a database that is being adopted. They are all the state that an adoption has. Pure. */
#pragma once

#include "core/setup/setup.h"

/* With the resource's name behind them. */
#define ADOPT_BAR_ID "systole-adopt-role-"
#define ADOPT_ADDRESS_ID "systole-adopt-address-"

/* Appends a ban of the nodes whose name passes the operation, with further XML attributes of the location and of its rule. `node` may be
 * NULL. A ban without a rule would change the number of voters. */
void rule_ban(const char *id, const char *resource, const char *of_location, const char *of_rule, const char *operation, const char *node,
	      struct words *out);
/* Each adds elements of the CIB's constraints. No node is promoted, and the resource `address`, if there is one, is not even probed. */
void adopt_bars(const char *name, const char *clone, const char *address, struct words *out);
/* That node runs no instance, and no probe. */
void adopt_ban(const char *name, const char *clone, const char *node, struct words *out);
/* The caller frees. */
char *adopt_ban_id(const char *name, const char *node);

/* The id of the ban that keeps the database off a witness until it can vote. Its arguments: the resource, and the node. */
#define WITNESS_BAN_ID "systole-witness-%s-on-%s"
/* Appends that ban. While it lasts, the two database nodes are the only voters. */
void witness_ban(const char *name, const char *clone, const char *node, struct words *out);
