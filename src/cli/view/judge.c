#include "cli/view/judge.h"

#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/view/overview.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/reason.h"
#include "core/facts/record.h"
#include "core/facts/verdict.h"

char *age_text(int64_t since, int64_t now)
{
	static const struct {
		int64_t seconds;
		const char *name;
	} units[] = {{86400, "d"}, {3600, "h"}, {60, "min"}, {1, "s"}};
	int64_t age = since && now > since ? now - since : 0;
	for (size_t i = 0; since && i < ARRAY_LENGTH(units); i++)
		if (age >= 2 * units[i].seconds || units[i].seconds == 1)
			return str_printf("%lld %s", (long long)(age / units[i].seconds), units[i].name);
	return str_dup("-");
}

const struct node_view *database_primary(const struct database *database)
{
	const struct node_view *found = NULL;
	for (size_t i = 0; i < database->count; i++) {
		const struct node_view *node = &database->nodes[i];
		if (node->said.role == ROLE_PRIMARY && (!found || node->said.epoch > found->said.epoch))
			found = node;
	}
	return found;
}

const char *node_role(const struct node_view *node)
{
	switch (node->said.role) {
	case ROLE_PRIMARY:
		return "primary";
	case ROLE_REPLICA:
	case ROLE_RECOVERING:
		return "replica";
	case ROLE_LEAF:
		return "non-voting replica";
	case ROLE_UNKNOWN:
		break;
	}
	return "-";
}

/* What its agent says is of itself, and not of the others. */
static bool is_ill(const struct node_view *node)
{
	return !str_empty(node->trouble) && reason_severity(node->trouble_id) != SEVERITY_NOTE;
}

char *node_state(const struct node_view *node)
{
	if (!node->online)
		return str_dup("offline");
	if (node->standby)
		return str_dup("standby");
	if (str_empty(node->state) && (node->said.role == ROLE_UNKNOWN || node->said.role == ROLE_RECOVERING))
		return str_dup(node->said.role == ROLE_RECOVERING ? "recovering" : "not running");
	if (str_starts(node->state, STATE_STARTING))
		return str_dup(STATE_STARTING);
	/* The role says that. */
	if (str_empty(node->state) || str_in_list("primary replica leaf", node->state))
		return str_dup(is_ill(node) ? "degraded" : node->slowed ? "ok, commits are slowed" : "ok");
	return str_dup(str_starts(node->state, "primary, ") ? node->state + strlen("primary, ") : node->state);
}

static bool has_started(const struct node_view *node)
{
	return !str_empty(node->state) && !str_starts(node->state, STATE_STARTING);
}

char *node_unfit(const struct node_view *node)
{
	if (!node->online)
		return str_dup("its Pacemaker does not answer");
	if (node->standby)
		return str_dup("in standby");
	if (node->said.role == ROLE_LEAF)
		return str_dup("it does not vote");
	if (!str_empty(node->unfit))
		return str_dup(node->unfit);
	if (node->said.role == ROLE_UNKNOWN && has_started(node))
		return str_dup("it does not say what it is now");
	return node->said.role == ROLE_REPLICA || node->said.role == ROLE_PRIMARY ? NULL : str_dup("the server is not up");
}

/* Voters that are up and could report what they hold. */
static uint64_t reporters(const struct database *database)
{
	uint64_t count = 0;
	for (size_t i = 0; i < database->count; i++) {
		const struct node_view *node = &database->nodes[i];
		count += node->online && (node->said.role == ROLE_PRIMARY ||
					  (node->said.role == ROLE_REPLICA && node->said.diverged != TRI_YES && node->said.ill != TRI_YES));
	}
	return count;
}

static uint64_t more_than(uint64_t there, uint64_t needed)
{
	return there > needed ? there - needed : 0;
}

static uint64_t voters(const struct database *database)
{
	return database->record.epoch ? database->record.voters : database->instances;
}

uint64_t database_spare(const struct overview *overview, const struct database *database)
{
	uint64_t n = voters(database), needed = n == 2 ? 1 : n / 2 + 1;
	uint64_t spare = more_than(reporters(database), needed);
	/* Of two nodes Corosync goes on with one, when it is told so, as README has it. */
	uint64_t members = overview->size == 2 ? more_than(overview->members, 1) : more_than(overview->members, overview->size / 2 + 1);
	if (!database_primary(database) || database->record.mode == RECORD_ALONE || !database->managed || !database->elects)
		return 0;
	return spare < members ? spare : members;
}

static char *safety(const struct overview *overview, const struct database *database)
{
	uint64_t spare = database_spare(overview, database);
	if (database->record.mode == RECORD_ALONE && voters(database) > 1)
		return str_dup("New commits are on it only, until enough replicas are back.");
	if (!database->managed || !database->elects)
		return str_dup("Nobody would take over from it now.");
	if (spare == 0)
		return str_dup("No other node may fail now.");
	return spare == 1 ? str_dup("One more node may fail.") : str_printf("%llu more nodes may fail.", (unsigned long long)spare);
}

/* An instance runs there, by the CIB, and the node says nothing of itself: its attribute manager was restarted, or did not answer. */
static bool is_silent(const struct node_view *node)
{
	return node->online && node->said.role == ROLE_UNKNOWN && has_started(node);
}

char *node_may_stop(const struct overview *overview, const struct database *database, const struct node_view *node, enum tri *ret_may)
{
	const struct node_view *primary = database_primary(database);
	uint64_t spare = database_spare(overview, database);
	*ret_may = TRI_UNKNOWN;
	/* Whoever is not seen here may be the primary over there. */
	if (!overview->quorum)
		return str_dup("Not known: this part of the cluster has no quorum. Ask on a node of the other one.");
	if (is_silent(node) || (!primary && node->said.role == ROLE_UNKNOWN))
		return str_printf("Not known: %s does not say what it is. Ask again in half a minute.", node->name);
	*ret_may = TRI_NO;
	if (node == primary)
		return str_printf("No: %s is the primary. First: systole switchover", node->name);
	if (node->online && node->said.role != ROLE_UNKNOWN && node->said.role != ROLE_LEAF && !spare)
		return str_printf("No: without %s there would be no primary that takes writes safely. systole status says what is missing.",
				  node->name);
	*ret_may = TRI_YES;
	if (!node->online || node->said.role == ROLE_UNKNOWN || node->said.role == ROLE_LEAF)
		return str_printf("Yes: it takes no part in what keeps %s available.", database->name);
	return str_printf("Yes. Until it is back, %s", spare > 1 ? "another node may still fail." : "no other node may fail.");
}

#define MARIADB_SERIES 1000 /* from 10.0 on; MySQL's are below */

char *database_copies(const struct database *database)
{
	const struct node_view *primary = database_primary(database);
	struct config config;
	struct error ignored;
	if (!primary || database->record.mode == RECORD_ALONE || config_load(database->parameters, &config, &ignored))
		return NULL;
	uint64_t others = config_acknowledgers(&config, voters(database), primary->said.series >= MARIADB_SERIES);
	config_clear(&config);
	return others ? str_printf("A commit is acknowledged when %llu nodes have it.", (unsigned long long)others + 1)
		      : str_printf("A commit is acknowledged when %s has it.", primary->name);
}

char *database_sentence(const struct overview *overview, const struct database *database, int64_t now)
{
	const struct node_view *primary = database_primary(database);
	if (!overview->quorum && !primary)
		return str_printf("%s: no primary, for this part of the cluster has no quorum: %llu of %llu nodes are here.",
				  database->name, (unsigned long long)overview->members, (unsigned long long)overview->size);
	for (size_t i = 0; !primary && i < database->count; i++)
		if (is_silent(&database->nodes[i]))
			return str_printf("%s: the primary is not known, for %s does not say what it is.", database->name,
					  database->nodes[i].name);
	if (!primary)
		return str_printf("%s: no primary, so nobody can write.", database->name);
	_cleanup_free_ char *age = age_text(primary->since, now), *safe = safety(overview, database);
	return str_printf("%s: %s is the primary%s%s. %s", database->name, primary->name, primary->since ? " since " : "",
			  primary->since ? age : "", safe);
}
