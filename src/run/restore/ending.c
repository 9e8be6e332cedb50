#include "run/restore/ending.h"

#include <stdio.h>

#include "core/archive/event_summary.h"
#include "run/restore/expansion.h"

static void event_describe(const struct binlog_event *event, void *words)
{
	if (!event_annotates(event))
		event_summary_add(event, words);
}

void ending_note(struct ending *ending, const struct plan *plan, const struct gtid_set *before, const struct opened_piece *piece)
{
	if (!plan->until_s || ending->count == ENDING_MAX || gtid_set_missing_count(plan->to, before) > ENDING_MAX)
		return;
	_cleanup_strbuf_ struct strbuf words = {0};
	struct last_transaction *last = &ending->items[ending->count++];
	(void)transaction_expand(piece, event_describe, &words, &(struct error){0});
	snprintf(last->words, sizeof(last->words), "%s", words.text ? words.text : "(nothing)");
	binlog_gtid_format(&piece->binlog.gtid, last->point.gtid);
	last->point.time_s = piece->commit_s;
	ending->is_in_doubt |= !piece->binlog.commit_known;
}
