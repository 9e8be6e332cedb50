#include "core/pages/page_status.h"

#include <stdio.h>

#include "base/parse.h"
#include "base/str.h"

static const char *const state_words[] = {
    [PAGES_UNKNOWN] = "unknown",
    [PAGES_CHECKING] = "checking",
    [PAGES_CLEAN] = "clean",
    [PAGES_DAMAGED] = "damaged",
};
static_assert(countof(state_words) == PAGES_STATE_COUNT, "every state has a word");

static const struct {
	const char *word, *text;
} skips[] = {
    [PAGE_SKIP_NONE] = {"", ""},
    [PAGE_SKIP_FORMAT] = {"format", "its format is not known"},
    [PAGE_SKIP_COMPRESSED] = {"compressed", "it is compressed"},
    [PAGE_SKIP_ENCRYPTED] = {"encrypted", "it is encrypted"},
    [PAGE_SKIP_NO_CHECKSUM] = {"no-checksum", "it has pages without a checksum"},
    [PAGE_SKIP_ELSEWHERE] = {"elsewhere", "it is outside of the data directory"},
    [PAGE_SKIP_UNREADABLE] = {"unreadable", "it cannot be read"},
    [PAGE_SKIP_UNWRITTEN] = {"unwritten", "the server has yet to write a part of it"},
    [PAGE_SKIP_UNSURE] = {"unsure", "it has a wrong page that the server may not need"},
};
static_assert(countof(skips) == PAGE_SKIP_COUNT, "every cause has a row");

const char *pages_state_word(enum pages_state state)
{
	return state_words[state];
}

const char *page_skip_word(enum page_skip why)
{
	return skips[why].word;
}

const char *page_skip_text(enum page_skip why)
{
	return skips[why].text;
}

void page_file_show(char shown[static PAGE_FILE_SHOWN], const char *file)
{
	snprintf(shown, PAGE_FILE_SHOWN, "%.*s", PAGE_FILE_SHOWN - 1, file ? file : "");
	for (char *at = shown; *at; at++)
		if ((unsigned char)*at <= ' ' || (unsigned char)*at > '~')
			*at = '?';
}

char *damage_text(const char *file, uint64_t page)
{
	char shown[PAGE_FILE_SHOWN];
	page_file_show(shown, file);
	if (page == WHOLE_TABLE)
		return str_printf("the server cannot read the table %s", shown);
	return str_printf("page %llu of %s has a wrong checksum", (unsigned long long)page, shown);
}

char *page_status_format(const struct page_status *status)
{
	struct strbuf out = {0};
	strbuf_addf(&out, "state=%s data=%llu checked=%llu", state_words[status->state], (unsigned long long)status->data,
		    (unsigned long long)status->checked_s);
	if (status->took_s)
		strbuf_addf(&out, " took=%llu", (unsigned long long)status->took_s);
	if (status->is_running)
		strbuf_addf(&out, " percent=%llu", (unsigned long long)status->percent);
	if (status->skipped.count)
		strbuf_addf(&out, " skipped=%llu example=%s why=%s", (unsigned long long)status->skipped.count, status->skipped.example,
			    skips[status->skipped.why].word);
	if (status->state == PAGES_DAMAGED)
		strbuf_addf(&out, " file=%s page=%llu", status->damaged_file, (unsigned long long)status->damaged_page);
	if (status->request)
		strbuf_addf(&out, " request=%llu answered=%s", (unsigned long long)status->request, status->answered ? "yes" : "no");
	return strbuf_take(&out);
}

static enum pages_state state_parse(const char *word)
{
	for (enum pages_state state = 0; state < PAGES_STATE_COUNT; state++)
		if (str_equal(word, state_words[state]))
			return state;
	return PAGES_UNKNOWN;
}

/* A later release may have a cause that this one does not know. */
static enum page_skip skip_parse(const char *word)
{
	for (enum page_skip why = PAGE_SKIP_FORMAT; why < PAGE_SKIP_COUNT; why++)
		if (str_equal(word, skips[why].word))
			return why;
	return PAGE_SKIP_FORMAT;
}

bool page_status_parse(const char *text, struct page_status *ret)
{
	_cleanup_(fields_clear) struct fields fields = {0};
	*ret = (struct page_status){0};
	if (!text || !fields_parse(text, &fields) || !fields_get(&fields, "state"))
		return false;
	ret->state = state_parse(fields_get(&fields, "state"));
	ret->data = number_or(fields_get(&fields, "data"), 0);
	ret->checked_s = number_or(fields_get(&fields, "checked"), 0);
	ret->took_s = number_or(fields_get(&fields, "took"), 0);
	const char *percent = fields_get(&fields, "percent");
	ret->is_running = percent && parse_u64(percent, 0, 100, &ret->percent);
	ret->skipped.count = number_or(fields_get(&fields, "skipped"), 0);
	if (ret->skipped.count) {
		page_file_show(ret->skipped.example, fields_get(&fields, "example"));
		ret->skipped.why = skip_parse(fields_get(&fields, "why"));
	}
	if (ret->state == PAGES_DAMAGED) {
		page_file_show(ret->damaged_file, fields_get(&fields, "file"));
		ret->damaged_page = number_or(fields_get(&fields, "page"), 0);
	}
	ret->request = number_or(fields_get(&fields, "request"), 0);
	ret->answered = ret->request && str_equal(fields_get(&fields, "answered"), "yes");
	return true;
}

bool page_status_answers(const struct page_status *status, uint64_t request)
{
	return status->state == PAGES_DAMAGED || (status->request == request && status->answered);
}
