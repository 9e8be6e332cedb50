#include "cli/term/prompt.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/str.h"
#include "cli/term/fold.h"

bool prompt_confirm(bool yes)
{
	char answer[16] = "";
	if (yes)
		return true;
	if (!isatty(STDIN_FILENO)) {
		puts("Nothing has changed: this needs your confirmation. Run it on a terminal, or add --yes.");
		return false;
	}
	fputs("Type yes to go on: ", stdout);
	fflush(stdout);
	if (fgets(answer, sizeof(answer), stdin))
		answer[strcspn(answer, "\n")] = '\0';
	if (str_equal(answer, "yes"))
		return true;
	puts("Nothing has changed.");
	return false;
}

void line_print(const char *text)
{
	_cleanup_free_ char *folded = text_fold(text);
	puts(folded);
}
