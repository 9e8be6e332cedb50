#include "cli/view/backup_source.h"

#include "base/str.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/facts/facts.h"

/* It says that nothing is wrong with it. The state that crm_mon shows may be seconds older. */
static bool in_sync(const struct node_view *node)
{
	const struct peer_facts *said = &node->published;
	return node->online && (said->role == ROLE_REPLICA || said->role == ROLE_LEAF) && said->data == TRI_YES &&
	       said->diverged != TRI_YES && said->worker != TRI_YES && str_empty(node->trouble);
}

/* A voter first: others may replicate from one that is late. */
static int rank(const struct database *database, const struct node_view *node, const char *here)
{
	if (!in_sync(node) || (node->delayed && node->published.role == ROLE_LEAF) ||
	    (node->receives == TRI_NO && database_primary(database)))
		return 0;
	return (node->published.role == ROLE_REPLICA ? 3 : 1) + str_equal(node->name, here);
}

const struct node_view *backup_source_choose(const struct database *database, const char *here)
{
	const struct node_view *best = NULL;
	for (size_t i = 0; i < database->count; i++)
		if (rank(database, &database->nodes[i], here) > (best ? rank(database, best, here) : 0))
			best = &database->nodes[i];
	return best ? best : database_primary(database);
}
