#include "cli/query/engines.h"

#include "base/str.h"
#include "io/sql.h"

int engines_read(struct context *ctx, struct sql *sql, char **ret_names, char **ret_statements, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	struct strbuf names = {0}, statements = {0};
	if (context_query(ctx, sql, STATEMENT_ADOPT_LOSES, &rows, err, nullptr) != SQL_OK)
		return -1;
	for (size_t i = 0; i < rows.rows; i++) {
		strbuf_addf(&names, "%s%s (%s)", i ? ", " : "", sql_value(&rows, i, "name"), sql_value(&rows, i, "engine"));
		strbuf_add(&statements, "    ");
		for (const char *c = sql_value(&rows, i, "remedy"); c && *c; c++)
			strbuf_addn(&statements, (unsigned char)*c < ' ' ? "?" : c, 1);
		strbuf_add(&statements, "\n");
	}
	*ret_names = names.text;
	*ret_statements = statements.text;
	return 0;
}
