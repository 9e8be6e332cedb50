/* The golden decisions: the .txt files in tests/golden, which say what a decision makes of facts. A case:
 *
 *   # The sentence that it proves.
 *   monitor mariadb clone_max=3 interval=5000
 *   	server.state=up server.writable=yes ...
 *   => done OCF_DEGRADED_PROMOTED -- commits wait: ...
 *
 * Decision, flavour of the GTID sets, and what differs from the usual configuration (node=node1 clone_max=3, a replica set with
 * credentials): the names of Pacemaker's meta attributes and of parameters, a comma for a blank. Then the facts as facts_format() writes
 * them, on any number of indented lines. Then the step, its target, its number, its record or its code, and the reason. A case that fails prints its
 * verdict in these same words, to be pasted here once somebody has thought about it.
 *
 * The decision "warning" is the monitor's last word, with its id. Lines like "! room the disk is 91 % full" give it the warnings. */
#include <dirent.h>
#include <stdio.h>

#include "core/action/decide.h"
#include "core/action/decide_warning.h"
#include "core/action/decision.h"
#include "core/config/config.h"
#include "core/election/decide_round.h"
#include "core/election/decide_score.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "core/facts/verdict.h"
#include "core/replica/decide_follow.h"
#include "core/replica/decide_follower.h"
#include "core/replica/decide_reads.h"
#include "core/report/state_word.h"
#include "ocf_names.h"
#include "unit.h"

struct golden {
	char *title;	/* "file: the first line of the sentence" */
	char *decision; /* as decision_parse() reads it */
	char *facts;
	char *expected;
	struct warnings warnings;
};

static struct golden *cases;
static size_t case_count;
static bool step_seen[STEP_COUNT];

/* The facts are those of a server outside of the cluster; the one peer is the primary that asks. */
static struct verdict follower_of_first(const struct facts *facts)
{
	return decide_follower(&facts->server, &facts->peers[0], facts->diverged_twice == TRI_YES);
}

static const char *const look_names[] = {"server", "peers", "primary", "accounts", "quorum",   "sessions", "user-data",
					 "mark",   "clean", "tail",    "binlogs",  "obstacle", "managed",  "lock"};

static void warning_read(struct warnings *warnings, const char *line)
{
	for (enum warning warning = 0; warning < WARNING_COUNT; warning++) {
		_cleanup_free_ char *head = str_printf("! %s ", warning_name(warning));

		if (str_starts(line, head)) {
			str_set(&warnings->of[warning], line + strlen(head));
			return;
		}
	}
	fail_msg("no such warning: %s", line);
}

static void line_read(const char *file, struct golden *golden, const char *line)
{
	if (line[0] == '#') {
		if (!golden->title && line[1] == ' ')
			golden->title = str_printf("%s: %s", file, line + 2);
	} else if (strncmp(line, "=> ", 3) == 0) {
		golden->expected = str_dup(line + 3);
		if (!golden->title || !golden->decision)
			fail_msg("%s: a verdict without a sentence or a decision: %s", file, line);
		cases = mem_grow(cases, case_count + 1, sizeof(*cases));
		cases[case_count++] = *golden;
		*golden = (struct golden){0};
	} else if (line[0] == '!') {
		warning_read(&golden->warnings, line);
	} else if (line[0] == '\t') {
		char *joined = str_printf("%s%s%s", golden->facts ? golden->facts : "", golden->facts ? " " : "", line + 1);

		free(golden->facts);
		golden->facts = joined;
	} else if (*line) {
		if (golden->decision)
			fail_msg("%s: two decisions in one case: %s", file, line);
		golden->decision = str_dup(line);
	}
}

static void file_load(const char *directory, const char *name)
{
	_cleanup_free_ char *path = str_printf("%s/%s", directory, name);
	struct golden golden = {0};
	char line[8192];
	FILE *file = fopen(path, "r");

	if (!file)
		fail_msg("%s cannot be read", path);
	while (fgets(line, sizeof(line), file)) {
		line[strcspn(line, "\n")] = '\0';
		line_read(name, &golden, line);
	}
	fclose(file);
	if (golden.decision || golden.facts)
		fail_msg("%s: the last case has no verdict", name);
	free(golden.title);
}

static void golden_load(void)
{
	const char *source = getenv("srcdir");
	_cleanup_free_ char *directory = str_printf("%s/tests/golden", source ? source : ".");
	struct dirent **files;
	int count = scandir(directory, &files, nullptr, alphasort);

	if (count < 0)
		fail_msg("%s cannot be read", directory);
	for (int i = 0; i < count; i++) {
		size_t length = strlen(files[i]->d_name);

		if (length > 4 && strcmp(files[i]->d_name + length - 4, ".txt") == 0)
			file_load(directory, files[i]->d_name);
		free(files[i]);
	}
	free(files);
}

static void golden_free(void)
{
	for (size_t i = 0; i < case_count; i++) {
		free(cases[i].title);
		free(cases[i].decision);
		free(cases[i].facts);
		free(cases[i].expected);
		warnings_clear(&cases[i].warnings);
	}
	free(cases);
}

static char *verdict_format(const struct verdict *v)
{
	struct strbuf out = {0};

	step_seen[v->step] = true;
	if (v->step == STEP_DONE && strlen(v->reason) > 128 && (!v->remedy || v->remedy > 128))
		fail_msg("of this, crm_mon may show 128 bytes, and what to do is not among them: %s", v->reason);
	if (v->step == STEP_DONE && *v->reason && !verdict_is_well(v) && !v->id)
		fail_msg("this has no id: %s", v->reason);
	strbuf_add(&out, step_name(v->step));
	if (*v->target)
		strbuf_addf(&out, " %s", v->target);
	if (v->number)
		strbuf_addf(&out, " %llu", (unsigned long long)v->number);
	_cleanup_free_ char *record = record_format(&v->record);
	if (record)
		strbuf_addf(&out, " %s", record);
	if (v->record.waiver)
		strbuf_addf(&out, " waiver=%s", waiver_names[v->record.waiver]);
	if (v->record.growth)
		strbuf_addf(&out, " growth=%s", growth_names[v->record.growth]);
	if (v->step == STEP_DONE)
		strbuf_addf(&out, " %s", ocf_code_name(v->code));
	for (size_t i = 0; i < countof(look_names); i++) {
		if (v->look & (1u << i))
			strbuf_addf(&out, " %s", look_names[i]);
	}
	if (*v->reason)
		strbuf_addf(&out, " -- %s", v->reason);
	return strbuf_take(&out);
}

static char *score_format(const struct config *config, const struct facts *facts)
{
	struct unfit unfit;
	enum score score = decide_score(config, facts, &unfit);

	return str_printf("%d%s%s", (int)score, *unfit.text ? " -- " : "", unfit.text);
}

/* What crm_mon shows of the node after this monitor. */
static char *word_format(const struct config *config, const struct facts *facts)
{
	struct verdict v = decide_monitor(config, facts);

	return str_printf("%s \"%s\"", ocf_code_name(v.code), publication_of(config, facts, &v).word);
}

static char *decision_run(const struct decision *decision, const struct facts *facts, const struct warnings *warnings)
{
	const struct config *config = &decision->config;

	if (strcmp(decision->name, "score") == 0)
		return score_format(config, facts);
	if (strcmp(decision->name, "settled") == 0)
		return str_dup(round_settled(config, facts) ? "yes" : "no");
	if (strcmp(decision->name, "forgotten") == 0)
		return str_dup(round_needs_demotion(config, facts) ? "yes" : "no");
	if (strcmp(decision->name, "awaits-last") == 0)
		return str_dup(round_awaits_last_primary(config, facts) ? "yes" : "no");
	if (strcmp(decision->name, "vain") == 0)
		return str_dup(round_in_vain(config, facts) ? "yes" : "no");
	if (strcmp(decision->name, "needless") == 0) {
		struct verdict v = decide_monitor(config, facts);

		return str_dup(facts_fill_needless(facts, &v) ? "yes" : "no");
	}
	if (strcmp(decision->name, "warning") == 0) {
		struct verdict v = decide_warning(config, facts, warnings, decide_monitor(config, facts));
		_cleanup_free_ char *text = verdict_format(&v);

		return str_printf("%s [%s]", text, reason_id(v.id));
	}
	if (strcmp(decision->name, "reads") == 0)
		return str_dup(tri_name(decide_reads(config, facts)));
	if (strcmp(decision->name, "word") == 0)
		return word_format(config, facts);
	if (!decision->decide && strcmp(decision->name, "follower") != 0)
		fail_msg("no such decision: %s", decision->name);
	struct verdict v = decision->decide ? decision->decide(config, facts) : follower_of_first(facts);

	return verdict_format(&v);
}

static void case_run(void **state)
{
	const struct golden *golden = *state;
	struct decision decision;
	struct facts facts, again;
	struct error err;

	if (decision_parse(golden->decision, &decision, &err))
		fail_msg("%s", err.sentence);
	if (facts_parse(golden->facts ? golden->facts : "", decision.flavour, &facts, &err))
		fail_msg("%s", err.sentence);
	_cleanup_free_ char *seen = decision_run(&decision, &facts, &golden->warnings), *line = facts_format(&facts);
	if (strcmp(seen, golden->expected) != 0)
		fail_msg("\nhere:\n=> %s\nverdict now:\n=> %s", golden->expected, seen);
	/* What facts_format() writes means the same. */
	if (facts_parse(line, decision.flavour, &again, &err))
		fail_msg("%s: %s", err.sentence, line);
	_cleanup_free_ char *seen_again = decision_run(&decision, &again, &golden->warnings);
	assert_string_equal(seen_again, seen);
	facts_clear(&again);
	facts_clear(&facts);
	decision_clear(&decision);
}

TEST(every_step_stands_in_a_golden_case)
{
	for (int step = STEP_NONE + 1; step < STEP_COUNT; step++) {
		if (!step_seen[step])
			fail_msg("no case has the step %s", step_name((enum step)step));
	}
}

int main(void)
{
	golden_load();
	struct CMUnitTest *tests = mem_alloc((case_count + 1) * sizeof(*tests));
	for (size_t i = 0; i < case_count; i++)
		tests[i] = (struct CMUnitTest){.name = cases[i].title, .test_func = case_run, .initial_state = &cases[i]};
	tests[case_count] = (struct CMUnitTest)cmocka_unit_test(every_step_stands_in_a_golden_case);
	int failed = _cmocka_run_group_tests("golden", tests, case_count + 1, nullptr, nullptr);
	free(tests);
	golden_free();
	return failed;
}
