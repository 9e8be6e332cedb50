#include "run/restore/inspection.h"

#include <stdlib.h>
#include <string.h>

#include "core/archive/effect.h"
#include "core/binlog/binlog_bytes.h"
#include "run/restore/expansion.h"

enum {
	EVENT_LOAD = 18, /* LOAD DATA as a statement */
};

struct inspection {
	const struct omitting *omitting;
	struct names *temporaries;
	struct traits traits;
	bool has_xid, transactional;
};

static void temporary_note(struct names *temporaries, const char *table, bool open)
{
	for (size_t i = temporaries->count; i-- > 0;)
		if (str_equal(temporaries->items[i], table)) {
			free(temporaries->items[i]);
			temporaries->items[i] = temporaries->items[--temporaries->count];
		}
	if (open)
		names_add(temporaries, str_dup(table));
}

/* Follows the temporary tables of a session. One that may have been renamed counts as open for good. */
static void temporaries_follow(struct inspection *inspection, uint64_t session, const char *at, const char *schema)
{
	struct names *temporaries = inspection->temporaries;
	_cleanup_free_ char *owner = str_printf("%llu ", (unsigned long long)session);
	if (keywords_skip(&at, "SET"))
		(void)keywords_find(&at, "FOR");
	bool renames = keywords_skip(&at, "RENAME") || (keywords_skip(&at, "ALTER") && strcasestr(at, "RENAME"));
	for (size_t i = 0; renames && i < temporaries->count; i++)
		if (str_starts(temporaries->items[i], owner))
			temporary_note(temporaries, "renamed", true);
	bool creates = keywords_skip(&at, "CREATE");
	while (keywords_skip(&at, "DROP OR REPLACE"))
		;
	if (!keywords_skip(&at, "TEMPORARY") || !keywords_skip(&at, "TABLE TABLES SEQUENCE"))
		return;
	while (keywords_skip(&at, "IF NOT EXISTS"))
		;
	inspection->traits.drops_temporary = !creates;
	do {
		_cleanup_(table_clear) struct table table = table_parse(&at, schema);
		_cleanup_free_ char *name = str_printf("%s%s.%s", owner, table.schema, table.name);
		temporary_note(temporaries, name, creates);
	} while (keywords_skip(&at, ","));
}

/* Tells whether a statement may give a table a name, another engine, or other keys. It does so for all that it does not know. */
static bool may_redefine(const char *at)
{
	if (keywords_skip(&at, "DROP"))
		return !keywords_skip(&at, "TABLE TABLES TEMPORARY");
	return !keywords_skip(&at, "INSERT REPLACE UPDATE DELETE LOAD ROLLBACK XA TRUNCATE GRANT REVOKE FLUSH ANALYZE");
}

static void event_inspect(const struct binlog_event *event, void *data)
{
	struct inspection *inspection = data;
	struct traits *traits = &inspection->traits;
	const char *schema = "";
	_cleanup_free_ char *text = event->type == EVENT_LOAD ? str_dup("LOAD DATA") : statement_text(event, &schema);
	inspection->has_xid |= event->type == EVENT_XID;
	if (event->type == EVENT_GTID && event->body_length >= GTID_BYTES)
		inspection->transactional = (event->body[GTID_BYTES - 1] & (GTID_TRANSACTIONAL | GTID_DDL)) == GTID_TRANSACTIONAL;
	if (event->type == EVENT_TABLE) {
		bool masked = omitting_masks(inspection->omitting, event);
		traits->masked |= masked;
		traits->needed |= !masked;
	}
	if (!text || str_equal(text, "BEGIN") || str_equal(text, "COMMIT") || str_starts(text, "SAVEPOINT "))
		return;
	traits->has_statement = traits->needed = true;
	traits->redefines |= may_redefine(text);
	traits->crosses |= selection_is_crossed(&inspection->omitting->selection, text, schema);
	if (event->type == EVENT_QUERY)
		temporaries_follow(inspection, number(event->body, 4), text, schema);
}

int transaction_inspect(const struct opened_piece *piece, const struct omitting *omitting, struct names *temporaries, struct traits *ret,
			struct error *err)
{
	struct inspection inspection = {.omitting = omitting, .temporaries = temporaries};
	if (transaction_expand(piece, event_inspect, &inspection, err))
		return -1;
	/* MySQL logs the rows of other engines apart, but not their statements. */
	bool atomic = piece->binlog.gtid.flavour == GTID_FLAVOUR_MARIADB ? inspection.transactional : !inspection.traits.has_statement;
	*ret = inspection.traits;
	ret->fragile = temporaries->count || (ret->needed && !(atomic && inspection.has_xid));
	return 0;
}
