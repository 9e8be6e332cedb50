/* Each cell of tests/golden/maintenance/table.txt against the cluster in memory. The screens are beside that table, and SYSTOLE_WRITE=1
 * writes them anew. tests/cluster/maintenance compares them with those of a real cluster. */
#include "fake_cluster.h"
#include "io/files.h"
#include "unit.h"

enum fault {
	FAULT_SERVER,
	FAULT_NODE,
	FAULT_STOPPED,
	FAULT_CUT,
	FAULT_REBOOT,
	FAULT_COUNT
};
static const char *const fault_names[FAULT_COUNT] = {"server", "node", "stopped", "cut", "reboot"};

/* The name of each kind of cluster, and its situation in fake_cluster.c. */
static const char *const kinds[][2] = {{"three", ""}, {"pair", "witness"}, {"fenced", "fenced third-fenced"}};

/* The table's head explains the words. */
struct row {
	char kind[16], way[16], on[16], writes[FAULT_COUNT][16], may_stop[16];
};

/* What one kind of cluster has shown, and what is wrong with that. */
struct result {
	struct strbuf screens, faults;
};

/* Returns the number of the node that gets the fault, or of the last one. node2 is the primary, and node3 the witness of a pair. */
static int victim(const struct row *row)
{
	if (str_equal(row->on, "primary"))
		return 2;
	return str_equal(row->kind, "pair") ? 1 : 3;
}

static void way_add(struct strbuf *situation, const struct row *row)
{
	if (str_equal(row->way, "cluster"))
		strbuf_add(situation, " maintenance");
	else if (str_equal(row->way, "resource"))
		strbuf_add(situation, " resource-maintenance");
	else if (str_equal(row->way, "unmanaged"))
		strbuf_add(situation, " unmanaged");
	else
		strbuf_addf(situation, " node%d-maintenance", str_equal(row->way, "node") ? victim(row) : 3);
}

/* Adds what Pacemaker and the servers know after a fault. */
static void fault_add(struct strbuf *situation, const struct row *row, enum fault fault)
{
	static const char *const words[FAULT_COUNT] = {"dead", "offline", "offline", "offline", "rebooted"};
	const char *writes = row->writes[fault];
	bool moves = str_equal(writes, "moves"), silent = fault == FAULT_NODE || fault == FAULT_CUT;
	strbuf_addf(situation, " node%d-%s", victim(row), words[fault]);
	if (str_equal(row->on, "replicas"))
		strbuf_addf(situation, " node1-%s", words[fault]);
	if (moves)
		strbuf_add(situation, " failed-over");
	if (fault == FAULT_STOPPED) /* the guard ends a primary that was replaced */
		strbuf_addf(situation, " node%d-%s", victim(row), moves ? "dead" : "runs");
	if (silent && str_equal(writes, "hang"))
		strbuf_addf(situation, " node%d-counted node2-stuck", victim(row));
	if (str_equal(row->way, "unmanaged") && str_equal(writes, "hang")) /* monitors run, and name the stall */
		strbuf_add(situation, " says-stalled");
	bool monitored_pair = str_equal(row->kind, "pair") && str_equal(row->way, "node");
	if (monitored_pair && (moves || str_equal(writes, "on")))
		strbuf_add(situation, " says-alone");
}

/* Runs a command, and adds its screen to the result. The caller frees. */
static char *screen_take(struct result *result, const struct row *row, const char *situation, const char *words, const char *moment)
{
	_cleanup_free_ char *line = str_printf("[%s] systole %s", situation, words);
	char *screen = fake_run(line, 0);
	strbuf_addf(&result->screens, "%s$ systole %s    # %s %s %s\n%s", result->screens.text ? "\n" : "", words, row->way, row->on,
		    moment, screen);
	return screen;
}

static void expect(struct result *result, const struct row *row, const char *moment, bool holds, const char *sentence)
{
	if (!holds)
		strbuf_addf(&result->faults, "%s %s %s, %s: expected %s\n", row->kind, row->way, row->on, moment, sentence);
}

static bool writes_end(const char *writes)
{
	return str_in_list("stop hang", writes);
}

static void before_check(struct result *result, const struct row *row, const char *situation)
{
	_cleanup_free_ char *question = str_printf("may-stop node%d", victim(row));
	_cleanup_free_ char *status = screen_take(result, row, situation, "status", "before");
	_cleanup_free_ char *answer = screen_take(result, row, situation, question, "before");
	bool may_stop = strstr(answer, "(status 0)"), some_fault_ends_writes = false;
	for (size_t fault = 0; fault < FAULT_COUNT; fault++)
		some_fault_ends_writes = some_fault_ends_writes || writes_end(row->writes[fault]);
	expect(result, row, "before", strstr(status, "maintenance:\n    ") && strstr(status, "(status 0)"), "a command and status 0");
	expect(result, row, "before", may_stop == str_equal(row->may_stop, "yes"), "the table's answer of may-stop");
	expect(result, row, "before", !some_fault_ends_writes || !(may_stop || strstr(status, "can survive")), "no promise");
}

static void after_check(struct result *result, const struct row *row, const char *before, enum fault fault)
{
	const char *writes = row->writes[fault], *name = fault_names[fault];
	_cleanup_strbuf_ struct strbuf situation = {0};
	strbuf_add(&situation, before);
	fault_add(&situation, row, fault);
	_cleanup_free_ char *status = screen_take(result, row, situation.text, "status", name);
	bool says_outage = strstr(status, "nobody can write") || strstr(status, "Clients cannot write");
	expect(result, row, name, !strstr(status, "can survive"), "no spare node");
	expect(result, row, name, strstr(status, "maintenance:\n    ") || strstr(status, "    # on node2\n("), "a command");
	if (writes_end(writes))
		expect(result, row, name, strstr(status, "(status 1)"), "status 1");
	else
		expect(result, row, name, !says_outage, "no outage");
	if (str_equal(writes, "hang"))
		expect(result, row, name, says_outage, "that clients cannot write");
}

static bool row_parse(const char *line, struct row *ret)
{
	if (*line == '#' || *line == '\n')
		return false;
	assert_int_equal(sscanf(line, "%15s %15s %15s %15s %15s %15s %15s %15s %15s", ret->kind, ret->way, ret->on, ret->writes[0],
				ret->writes[1], ret->writes[2], ret->writes[3], ret->writes[4], ret->may_stop),
			 9);
	return true;
}

int __real_file_read(const char *path, size_t max, char **ret_text, struct error *err);

static char *golden_path(const char *name)
{
	return str_printf("%s/tests/golden/maintenance/%s.txt", getenv("srcdir") ? getenv("srcdir") : ".", name);
}

static void kind_walk(struct result *result, const char *table, const char *kind, const char *kind_situation)
{
	struct row row;
	for (const char *line = table; *line; line = strchr(line, '\n') + 1) {
		if (!row_parse(line, &row) || !str_equal(row.kind, kind))
			continue;
		_cleanup_strbuf_ struct strbuf situation = {0};
		strbuf_add(&situation, kind_situation);
		way_add(&situation, &row);
		before_check(result, &row, situation.text);
		for (enum fault fault = 0; fault < FAULT_COUNT; fault++)
			if (!str_equal(row.writes[fault], "."))
				after_check(result, &row, situation.text, fault);
	}
}

TEST(each_cell_has_its_golden_screens_and_they_agree_with_the_table)
{
	_cleanup_free_ char *table_path = golden_path("table"), *table = nullptr;
	struct result result = {0};
	assert_int_equal(__real_file_read(table_path, 1 << 20, &table, nullptr), 0);
	assert_non_null(table);
	for (size_t i = 0; i < countof(kinds); i++) {
		_cleanup_free_ char *path = golden_path(kinds[i][0]), *golden = nullptr;
		kind_walk(&result, table, kinds[i][0], kinds[i][1]);
		assert_non_null(result.screens.text);
		if (getenv("SYSTOLE_WRITE"))
			assert_int_equal(file_write(path, result.screens.text, 0644, nullptr), 0);
		if (__real_file_read(path, 1 << 20, &golden, nullptr) || !str_equal(golden, result.screens.text))
			strbuf_addf(&result.faults, "%s differs: run this with SYSTOLE_WRITE=1, and read the difference\n", path);
		strbuf_clear(&result.screens);
	}
	if (result.faults.text)
		fputs(result.faults.text, stderr);
	assert_null(result.faults.text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_cell_has_its_golden_screens_and_they_agree_with_the_table),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
