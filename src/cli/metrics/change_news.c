#include "cli/metrics/change_news.h"

#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "cli/metrics/trouble_message.h"
#include "cli/term/moment.h"

#define WORD "change="

enum {
	ACCOUNT_S = 120, /* a new primary has recorded the cause by then, if it ever does */
	RECENT_S = 180,	 /* longer than that, or such a change would never be told by a new alert */
	NEWS_S = 86400,	 /* an older change is left to `systole history` */
};

char *told_change_format(const struct told_change *told)
{
	return str_printf(WORD "%llu@%llu", (unsigned long long)told->epoch, (unsigned long long)told->at_s);
}

void told_change_merge(const char *text, struct told_change *told)
{
	const char *at = text ? strstr(text, WORD) : nullptr;
	struct told_change found;
	if (!at)
		return;
	at += strlen(WORD);
	if (!parse_digits(&at, &found.epoch) || *at != '@')
		return;
	at++;
	if (parse_digits(&at, &found.at_s) && found.at_s > told->at_s)
		*told = found;
}

void told_change_assume(struct told_change *told, uint64_t now_s)
{
	if (!told->at_s)
		told->at_s = now_s - RECENT_S;
}

void told_change_advance(struct told_change *told, const struct change *change)
{
	/* It must be later than the one before, also if that was made by a node whose clock is ahead. */
	uint64_t at_s = (uint64_t)change->at > told->at_s ? (uint64_t)change->at : told->at_s + 1;
	*told = (struct told_change){change->epoch, at_s};
}

/* Returns the index of the first change that was not told. The times count only if the history lacks the told one, because the nodes'
 * clocks may differ. */
static size_t first_untold(const struct history *history, const struct told_change *told)
{
	for (size_t i = 0; i < history->count; i++)
		if (history->items[i].epoch == told->epoch)
			return i + 1;
	size_t first = history->count;
	while (first && (uint64_t)history->items[first - 1].at > told->at_s)
		first--;
	return first;
}

/* Tells whether the history will not say more about a change. A promotion without a cause may yet become part of the next one. */
static bool is_complete(const struct history *history, size_t index, uint64_t now_s)
{
	for (size_t i = index; i < history->count; i++)
		if (history->items[i].cause)
			return true;
	return (uint64_t)history->items[index].at + ACCOUNT_S <= now_s;
}

const struct change *change_due(const struct history *history, const struct told_change *told, uint64_t now_s)
{
	size_t index = first_untold(history, told);
	while (index < history->count && (uint64_t)history->items[index].at + NEWS_S < now_s)
		index++;
	return index < history->count && is_complete(history, index, now_s) ? &history->items[index] : nullptr;
}

static enum gravity gravity_of(const struct change *change)
{
	if (change->unproved)
		return GRAVITY_CRITICAL;
	bool was_asked_for = str_equal(change->by, "administrator") && change_kind(change) != CHANGE_FAILOVER;
	return was_asked_for || !change->from ? GRAVITY_NOTICE : GRAVITY_WARNING;
}

static char *title_of(const struct change *change)
{
	switch (change_kind(change)) {
	case CHANGE_SWITCHOVER:
		return str_printf("new primary %s after a switchover from %s", change->to, change->from);
	case CHANGE_FAILOVER:
		return str_printf("new primary %s after a failover: %.100s", change->to, change->cause);
	case CHANGE_OTHER:
		break;
	}
	return str_printf("new primary %s: %.100s", change->to, change->cause ? change->cause : "the cause is not on record");
}

char *message_of_change(const struct change *change, const struct trouble_look *look)
{
	struct strbuf out = {0};
	_cleanup_free_ char *title = title_of(change), *sentence = change_sentence(change, change->to);
	message_subject_add(&out, gravity_of(change), title, look);
	strbuf_addf(&out, "%s: %s\nIt was promoted at %s.\n", look->database->name, sentence, moment_format((uint64_t)change->at).text);
	message_status_add(&out, look);
	return strbuf_take(&out);
}
