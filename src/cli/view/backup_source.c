#include "cli/view/backup_source.h"

#include "base/str.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/facts/facts.h"

/* It says that nothing is wrong with it. The state that crm_mon shows may be seconds older. */
static bool in_sync(const struct node_view *node)
{
	const struct peer_facts *said = &node->said;
	return node->online && (said->role == ROLE_REPLICA || said->role == ROLE_LEAF) && said->data == TRI_YES &&
	       said->diverged != TRI_YES && said->worker != TRI_YES && str_empty(node->trouble);
}

const struct node_view *backup_source(const struct database *database, const char *here)
{
	const struct node_view *first = NULL;
	for (size_t i = 0; i < database->count; i++) {
		const struct node_view *node = &database->nodes[i];
		if (!in_sync(node))
			continue;
		if (str_equal(node->name, here))
			return node;
		first = first ? first : node;
	}
	return first ? first : database_primary(database);
}
