#include "cli/term/fold.h"

#include <string.h>

#include "base/str.h"

#define INDENT "  "

char *text_fold(const char *text)
{
	struct strbuf out = {0};
	size_t column = 0;
	for (const char *at = text; *at; at += strspn(at, " ")) {
		size_t length = strcspn(at, " ");
		if (column && column + 1 + length > SCREEN_WIDTH) {
			strbuf_add(&out, "\n" INDENT);
			column = strlen(INDENT);
		} else if (column) {
			strbuf_add(&out, " ");
			column++;
		}
		strbuf_addn(&out, at, length);
		column += length;
		at += length;
	}
	return strbuf_take(&out);
}
