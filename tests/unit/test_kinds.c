/* The kinds of cluster against the commands that change something, and `systole compare`. Each cell's screen is in tests/golden/kinds, which SYSTOLE_WRITE=1 writes
 * anew. */
#include "cli/table.h"
#include "fake_cluster.h"
#include "io/files.h"
#include "unit.h"

/* The columns: a name, and the situation of fake_cluster.c. */
static const char *const kinds[][2] = {
    {"three", ""},
    {"five", "five"},
    {"witness", "witness"},
    {"fenced-pair", "pair fenced"},
    {"quorum-device", "pair fenced qdevice"},
    {"active-site", "active-site"},
    {"standby-site", "standby-site"},
    {"standby-of-five-once-active", "standby-site five was-active"},
    {"standby-with-witness", "standby-site witness"},
    {"survivor", "single"},
    {"two-survivors", "pair"},
    {"former-witness", "pair used"}, /* in the last two, that is the machine that joins */
    {"former-node", "pair used used-data"},
};

enum cell {
	WORKS = 'W',	/* it has a plan, and that is run to its end */
	PLANS = 'P',	/* it has a plan, whose steps need real servers or pcs */
	REFUSES = 'R',	/* before its first step, and names a way */
	LOOKS = 'L',	/* it changes nothing, and finds all well */
	NEEDLESS = '-', /* it says that there is nothing to do */
	ELSEWHERE = '.' /* the kind makes no difference, or another row creates it */
};

/* clang-format off */
static const struct row {
	char cells[countof(kinds) + 1];
	const char *line, *situation;
} rows[] = {
    /*35wfqasss12wn, the order of `kinds` */
    {"P..........PR", "setup --nodes 'node1 node2 node3' --fencing none --address none", "no-cluster"},
    {"..P........PR", "setup --nodes 'node1 node2' --witness node3 --fencing none --address none", "no-cluster"},
    {"--PRR---PRPPR", "setup --witness node6", ""},
    {"RRRRRRRRRRR..", "adopt --user adopt", ""},
    {"WWWWWWRRRRW..", "switchover", ""},
    {"PPPPPPRRRRR..", "drill", ""},
    {"PPPPPPRRRRR..", "drill --node", ""},
    {"WWWWWWWWWRW..", "restart", ""},
    {"WWWWWWWWWRW..", "restart node1", ""},
    {"WWWWWWWWWWW..", "restart --set max_lag=9s", ""},
    {"WWWWWWWWWRW..", "restart --set sandbox=true", ""},
    {"WWWWWWWWWRW..", "restart --reboot", ""},
    {"WWWWWWWWWRW..", "restart --reboot --run true", "here-primary"},
    {"PPPPPPPPPPPPP", "add node6", "new-device"},
    {"PPPPPPPPP.R..", "add node6 --replace node1", "new-device here-primary node1-offline"},
    {"RPRRRRRRR-R..", "remove node2", ""},
    {"RPR--RRRR--..", "remove node3", ""},
    {"RRRRRRRRRRR..", "rebuild node1", ""},
    {"WWWWWWWWWRW..", "rebuild node1 --force", ""},
    {"PPPPPPRRRPP..", "accounts", "here-primary"},
    {"PPPPPRRRRPP..", "passwords", ""},
    {"WWWWWWWWWWW..", "certificates", ""},
    {"PPPPPPPPPPP..", "backup /backup/monday", ""},
    {"PPPPPPRRRPP..", "backup", "archive"},
    {"PPPPPPRRRPP..", "backup --take-over", "archive"},
    {"RRRRRRRRRRR..", "restore /backup/monday", ""},
    {"RRRRRRRRRRR..", "restore --empty", ""},
    {"PPPPPPPPPPP..", "restore /backup/monday --to /var/tmp/copy", ""},
    {"PPPPPPRRRPP..", "restore /backup/monday --table shop.orders", ""},
    {"PPPPPPRRRPP..", "restore /backup/monday --cluster", ""},
    {"PPPPPP----P..", "give-up node2", "no-primary alone"},
    {"PP---PRRR--..", "run-alone", "blocked"},
    {"RRRRRRRRR-R..", "force-quorum", "minority"},
    {"PPPPPRPPPRP..", "site --standby-of far1 --address 10.0.0.51", ""},
    {"PPPPPPRRRPP..", "site --prepare far1 --address 10.0.0.51 --other-address 10.1.0.51", ""},
    {"RRRRR-PPPRR..", "site --switchover", ""},
    {"RRRRR-PPPRR..", "site --take-over", "site-down"},
    {"RRRRRPPPPRR..", "site --rejoin", "taken-over"},
    {"RRRRRP---RR..", "site --revoke", ""},
    {"LLLLLLLLLLL..", "compare", "checks"},
};
/* clang-format on */

static char *screen_of(const char *situation, const char *line, const char *option)
{
	_cleanup_free_ char *whole = str_printf("[tls %s] systole %s --ssh %s", situation, line, option);
	return fake_run(whole, 0);
}

static enum cell cell_of(const char *screen)
{
	static const char *const ways[] = {"\n    systole ", " pcs", "guide", "directory away"};
	if (strstr(screen, "this was a dry run.\n(status 0)"))
		return PLANS;
	for (size_t i = 0; strstr(screen, "(status 1)") && i < countof(ways); i++)
		if (strstr(screen, ways[i]))
			return REFUSES;
	return NEEDLESS;
}

/* Types the command of systole that a refusal names, and tells whether that leads to a plan, through at most `refusals` more. */
static bool way_works(const char *situation, const char *screen, int refusals, struct strbuf *shown)
{
	const char *way = strstr(screen, "\n    systole ");
	if (!way || strstr(way, "--save-data") || strstr(way, "--adopt")) /* those are typed on a machine outside of the cluster */
		return cell_of(screen) == REFUSES;
	way += strlen("\n    systole ");
	if (str_starts(way, "why") || str_starts(way, "status") || str_starts(way, "check"))
		return false;
	_cleanup_free_ char *named = str_ndup(way, strcspn(way, "\n"));
	const char *node = strstr(named, "NODE");
	_cleanup_free_ char *line = node ? str_printf("%.*snode6%s", (int)(node - named), named, node + strlen("NODE")) : str_dup(named),
			    *next = screen_of(situation, line, "--dry-run");
	if (strstr(line, "force-quorum") || strstr(line, "--fencing")) /* no row has these plans */
		strbuf_addf(shown, "\n$ systole %s\n%s", line, next);
	return cell_of(next) == PLANS || (refusals && way_works(situation, next, refusals - 1, shown));
}

/* Appends a cell's screen to `shown`, and what is wrong with it to `faults`. */
static void cell_try(const struct row *row, size_t kind, struct strbuf *shown, struct strbuf *faults)
{
	_cleanup_free_ char *situation = str_printf("%s %s", kinds[kind][1], row->situation),
			    *screen = screen_of(situation, row->line, row->cells[kind] == LOOKS ? "" : "--dry-run");
	enum cell wanted = (enum cell)row->cells[kind], found = cell_of(screen);
	if (wanted == LOOKS && strstr(screen, "(status 0)"))
		found = LOOKS;
	_cleanup_free_ char *run = wanted == WORKS && found == PLANS ? screen_of(situation, row->line, "--yes") : nullptr;
	if (run && strstr(run, FAKE_CHANGED "(status 0)"))
		found = WORKS;
	strbuf_addf(shown, "%s$ systole %s%s%s\n%s", shown->text ? "\n" : "", row->line, *row->situation ? "    # " : "", row->situation,
		    screen);
	if (found != wanted || strstr(screen, FAKE_CHANGED) || strstr(screen, "(signal"))
		strbuf_addf(faults, "%s, %s: is %c\n%s", kinds[kind][0], row->line, (char)found, run ? run : screen);
	if (found == REFUSES && !way_works(situation, screen, 2, shown))
		strbuf_addf(faults, "%s, %s: the way leads to no plan\n%s", kinds[kind][0], row->line, screen);
}

int __real_file_read(const char *path, size_t max, char **ret_text, struct error *err);

TEST(each_command_works_on_each_kind_of_cluster_or_names_a_way_that_does)
{
	_cleanup_strbuf_ struct strbuf faults = {0};
	for (size_t kind = 0; kind < countof(kinds); kind++) {
		_cleanup_free_ char *path = str_printf("%s/tests/golden/kinds/%s.txt", getenv("srcdir") ? getenv("srcdir") : ".",
						       kinds[kind][0]),
				    *golden = nullptr;
		_cleanup_strbuf_ struct strbuf shown = {0};
		for (const struct row *row = rows; row < rows + countof(rows); row++)
			if (row->cells[kind] != ELSEWHERE)
				cell_try(row, kind, &shown, &faults);
		if (getenv("SYSTOLE_WRITE"))
			assert_int_equal(file_write(path, shown.text, 0644, nullptr), 0);
		if (__real_file_read(path, 1 << 20, &golden, nullptr) || !str_equal(golden, shown.text))
			strbuf_addf(&faults, "%s differs: run this with SYSTOLE_WRITE=1, and read the difference\n", path);
	}
	if (faults.text)
		fputs(faults.text, stderr);
	assert_null(faults.text);
}

TEST(each_command_that_changes_something_has_a_row)
{
	for (const struct command *command = commands; command->name; command++) {
		bool has_row = false;
		for (size_t i = 0; i < countof(rows); i++)
			has_row = has_row || str_starts(rows[i].line, command->name);
		if (command->job && !has_row)
			fail_msg("%s", command->name);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_command_works_on_each_kind_of_cluster_or_names_a_way_that_does),
	    cmocka_unit_test(each_command_that_changes_something_has_a_row),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
