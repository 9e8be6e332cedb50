#include "cli/compare/remedy.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "cli/term/fold.h"

char *names_text(const struct words *names)
{
	struct strbuf out = {0};
	for (size_t i = 0; i < names->count; i++) {
		if (i)
			strbuf_add(&out, i + 1 < names->count ? ", " : " and ");
		strbuf_add(&out, names->items[i]);
	}
	return strbuf_take(&out);
}

void name_add_once(struct words *names, const char *name)
{
	for (size_t i = 0; i < names->count; i++)
		if (str_equal(names->items[i], name))
			return;
	words_add_one(names, name);
}

void sentence_add(struct strbuf *out, const char *format, ...)
{
	_cleanup_free_ char *text = nullptr;
	va_list arguments;
	va_start(arguments, format);
	if (vasprintf(&text, format, arguments) < 0)
		abort();
	va_end(arguments);
	_cleanup_free_ char *folded = text_fold(text);
	strbuf_addf(out, "%s\n", folded);
}

void disagreement_add(struct disagreement *disagreement, const struct node_view *node)
{
	words_add_one(&disagreement->differing, node->name);
	if (!disagreement->successor && node->published.role == ROLE_REPLICA && str_empty(node->unfit))
		disagreement->successor = node->name;
}

static void rebuild_add(struct strbuf *out, const char *node)
{
	strbuf_addf(out, "    systole rebuild %s --force --ssh\n", node);
}

/* Replicas that agree with each other are no majority: one is often a copy of the other, and a write with sql_log_bin=0 on the primary
 * makes all of them lack it. So if none has matched the reference, only a person can tell who is right. */
char *remedy_text(const struct disagreement *disagreement)
{
	struct strbuf out = {0};
	const char *reference = disagreement->reference.kind == REFERENCE_ACTIVE_SITE ? "the active site" : disagreement->reference.shown;
	_cleanup_free_ char *names = names_text(&disagreement->differing);
	if (disagreement->is_turned)
		sentence_add(
		    &out,
		    "The difference may be older than the promotion of %s, so you must decide which side is right. A rebuild keeps the "
		    "old data.\nIf %s is right:",
		    reference, reference);
	else if (disagreement->agreeing && disagreement->is_automatic)
		sentence_add(&out, "%s agrees with %s, so Systole will rebuild %s within a minute. The old data is kept. To do it now:",
			     disagreement->agreeing, reference, names);
	else if (disagreement->agreeing)
		sentence_add(&out, "%s agrees with %s, so rebuild %s. The old data is kept:", disagreement->agreeing, reference, names);
	else
		sentence_add(&out,
			     "No node is known to agree with %s, so you must decide which side is right. A rebuild keeps the old data.\n"
			     "If %s is right:",
			     reference, reference);
	for (size_t i = 0; i < disagreement->differing.count; i++)
		rebuild_add(&out, disagreement->differing.items[i]);
	if (disagreement->agreeing && !disagreement->is_turned)
		return strbuf_take(&out);
	if (disagreement->reference.node && disagreement->successor) {
		sentence_add(&out, "If %s is right:", disagreement->successor);
		strbuf_addf(&out, "    systole switchover %s\n", disagreement->successor);
		rebuild_add(&out, reference);
	}
	sentence_add(&out, "See \"The nodes differ\" in the guide.");
	return strbuf_take(&out);
}
