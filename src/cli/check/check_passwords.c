#include "cli/check/check_passwords.h"

#include <stdlib.h>

#include "base/str.h"
#include "core/dialect/dialect.h"
#include "io/sql.h"

/* What the pages of 0.6.0 and earlier releases have in lines that create an account, and its hash by mysql_native_password. */
static const struct {
	const char *text, *hash;
} printed[] = {
    {"choose-one", "*2C21D458DF093F2CF608F1D042EB6DB426305477"},
    {"choose-another", "*ACE1CD930982B7A82E98D70B5A488B136BA56199"},
    {"secret", "*14E65567ABDB5135D0CFD9A70B3032C179A49EE7"},
    {"PASSWORD", "*845A9ADD7E1A82B6459804066B3A45D0025897B6"},
};

static void name_add(struct strbuf *names, const char *name)
{
	strbuf_addf(names, "%s%s", names->length ? ", " : "", name);
}

static void account_judge(const struct account *account, struct strbuf *names)
{
	for (size_t i = 0; i < countof(printed); i++)
		if (str_equal(account->password, printed[i].text))
			name_add(names, account->user);
}

static void server_accounts_judge(struct context *ctx, struct strbuf *names)
{
	for (size_t i = 0; i < countof(printed); i++) {
		_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
		if (context_query(ctx, ctx->sql, STATEMENT_PASSWORD_USERS, &rows, &(struct error){0}, "hash", printed[i].hash, nullptr) !=
		    SQL_OK)
			return;
		if (sql_value(&rows, 0, "found"))
			name_add(names, sql_value(&rows, 0, "found"));
	}
}

static void accounts_report(struct check_report *report, const struct database *database, const struct strbuf *names, const char *command)
{
	if (!names->length)
		return;
	_cleanup_free_ char *present = str_printf("Systole's guide has printed that of %s", names->text);
	str_plain(present, '?');
	problem_report(report, &(struct finding){.what = "passwords",
						 .where = database->name,
						 .present = present,
						 .right = "secret ones",
						 .why = "because anybody can look those up",
						 .command = command});
}

void printed_passwords_check(struct check_report *report, const struct database *database, struct context *ctx)
{
	_cleanup_strbuf_ struct strbuf own = {0}, others = {0};
	account_judge(&ctx->credentials.administration, &own);
	account_judge(&ctx->credentials.replication, &own);
	account_judge(&ctx->credentials.followers, &others);
	account_judge(&ctx->credentials.site, &others);
	if (!own.length && !others.length && ctx->sql && ctx->dialect)
		server_accounts_judge(ctx, &others);
	accounts_report(report, database, &own, "systole passwords --ssh");
	accounts_report(report, database, &others, "ALTER USER ACCOUNT IDENTIFIED BY <password>     # and give it to those who log in");
}
