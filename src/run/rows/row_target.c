#include "run/rows/row_target.h"

#include <stdlib.h>

#include "base/str.h"

struct words row_target_settings(const struct row_target *target, long offset_minutes)
{
	struct words statements = {0};
	long minutes = labs(offset_minutes);
	_cleanup_free_ char *zone = str_printf("%c%02ld:%02ld", offset_minutes < 0 ? '-' : '+', minutes / 60, minutes % 60);
	words_take(&statements, ROWS_RENDER(target->dialect, STATEMENT_ROWS_WRITER, {"zone", zone}));
	return statements;
}

int row_target_run(const struct row_target *target, const char *statement, struct error *err)
{
	_cleanup_(words_clear) struct words statements = row_target_settings(target, 0);
	words_add_one(&statements, statement);
	return target->run(target->data, &statements, ROWS_IN_ORDER, err);
}

int row_target_ask(const struct row_target *target, const char *statement, char **ret_answer, struct error *err)
{
	_cleanup_(words_clear) struct words statements = row_target_settings(target, 0);
	_cleanup_free_ char *unwanted = nullptr;
	words_add_one(&statements, statement);
	return target->ask(target->data, &statements, ret_answer ? ret_answer : &unwanted, err);
}
