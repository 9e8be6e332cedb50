/* kept.h - what people are told of the data that nodes keep for them to look at. It reads only the overview. */
#pragma once

#include <stdint.h>

#include "cli/view/overview.h"
#include "core/report/evidence.h"

/* Returns the room that all kept data of a node takes. */
uint64_t kept_bytes(const struct node_view *node);
/* Returns a size in MB, rounded up. */
unsigned long long kept_megabytes(uint64_t bytes);
/* Returns the message about one directory of a node: why it is there, and the room that it takes. The caller frees. */
char *kept_message(const struct node_view *node, const struct kept *kept);
/* Return the commands that show what is in it, and that remove it. The caller frees. */
char *kept_look_command(const struct database *database, const struct kept *kept);
char *kept_remove_command(const struct kept *kept);
/* Returns a line with message and commands for each directory of a node, or NULL. The caller frees. */
char *kept_messages(const struct database *database, const struct node_view *node);
/* Returns a warning if the rows of all replicas differ from the primary's in the same way, or NULL. The caller frees. */
char *kept_primary_doubt(const struct database *database);
