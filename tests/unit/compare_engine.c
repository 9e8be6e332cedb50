/* Drives the engine of run/compare in a lab's node, with any server as the reference. It prints lines of fields with tabs between them.
 *
 *   engine CREDENTIALS tls|plain REFERENCE NODE NODE passes SCHEMA COUNT      table, node's number, outcome or cause, rows, detail and keys
 *   engine CREDENTIALS tls|plain REFERENCE NODE NODE stepped SCHEMA COUNT     the same, but it waits for a line after the first step
 *   engine CREDENTIALS tls|plain REFERENCE NODE NODE pins SCHEMA TABLE COUNT KEY...      pins with an answer for both nodes, differences, attempts */
#include <stdio.h>
#include <stdlib.h>

#include "base/parse.h"
#include "base/str.h"
#include "run/compare/chunk_proof.h"
#include "run/compare/comparison.h"
#include "run/node/store.h"

enum {
	NODES = 2,
	BOTH = 3,
	ATTEMPTS_PER_PIN = 10
};

static bool awaits_a_line;

static void step_print(const struct compare_step *step)
{
	static const char *const outcomes[] = {[COMPARE_EQUAL] = "equal",
					       [COMPARE_ROWS_DIFFER] = "rows differ",
					       [COMPARE_DEFINITION_DIFFERS] = "definition differs",
					       [COMPARE_GENERATED_DIFFERS] = "generated differs"};
	_cleanup_free_ char *table = str_dup(step->table ? step->table : "");
	str_plain(table, '?');
	for (size_t i = 0; i < step->finding_count; i++) {
		const struct compare_finding *finding = &step->findings[i];
		const char *word = finding->outcome == COMPARE_NOT_COMPARED ? uncompared_word(finding->cause) : outcomes[finding->outcome];
		printf("%s\t%zu\t%s\t%llu\t%s", table, i, word, (unsigned long long)step->rows, finding->detail ? finding->detail : "");
		for (size_t key = 0; key < finding->key_count; key++)
			printf("(%s)", finding->keys[key]);
		printf("\n");
	}
}

static void pass(struct comparison *comparison)
{
	struct compare_place place = {0};
	for (bool ended = false; !ended;) {
		_cleanup_(compare_step_clear) struct compare_step step = {0};
		comparison_step(comparison, &place, &step);
		if (!step.pass_ended)
			step_print(&step);
		if (awaits_a_line && (fflush(stdout) || getchar() == EOF))
			abort();
		awaits_a_line = false;
		ended = !step.table;
		/* Through its text, as when another node goes on with the pass. */
		_cleanup_free_ char *text = compare_place_format(&step.next, true);
		compare_place_clear(&place);
		if (!compare_place_parse(text, &place))
			abort();
	}
	compare_place_clear(&place);
}

static int passes(struct context *ctx, const struct peer_facts *servers, char **words)
{
	struct comparison *comparison = comparison_open(ctx, &servers[0], (const struct peer_facts *[]){&servers[1], &servers[2]}, NODES);
	comparison_restrict(comparison, words[0], nullptr);
	for (uint64_t left = number_or(words[1], 0); left; left--)
		pass(comparison);
	comparison_close(comparison);
	return 0;
}

/* Counts each single pin that says "differs", although the engine demands two. */
static int pins(struct context *ctx, const struct peer_facts *servers, char **words, size_t key_count)
{
	static struct sessions sessions;
	static struct compare_finding findings[NODES];
	_cleanup_(compared_table_clear) struct compared_table table = {0};
	unsigned long long wanted = number_or(words[2], 0), answered = 0, differences = 0, attempts = 0;
	bool is_table;
	sessions = (struct sessions){.ctx = ctx, .reference.peer = servers[0], .nodes = {{.peer = servers[1]}, {.peer = servers[2]}}};
	compared_table_name(&table, words[0], words[1]);
	for (; answered < wanted && attempts < ATTEMPTS_PER_PIN * wanted; attempts++) {
		uint64_t differing, nodes = table_compare(&sessions, sessions_connect(&sessions, BOTH), &table, findings, &is_table);
		_cleanup_free_ char *condition = layout_row(&table.layout, words[3 + attempts % key_count]);
		if (!condition)
			continue;
		answered += row_pin(&sessions, nodes, &table, condition, &differing) == BOTH;
		differences += differing != 0;
	}
	printf("%llu\t%llu\t%llu\n", answered, differences, attempts);
	sessions_disconnect(&sessions);
	return 0;
}

int main(int argc, char **argv)
{
	static struct context ctx;
	static struct peer_facts servers[1 + NODES];
	struct error err;
	if (argc < 9)
		return 2;
	store_open(&ctx, "db"); /* whose notes say whether to present the node's certificate */
	ctx.config.credentials = argv[1];
	ctx.config.tls = str_equal(argv[2], "tls") ? TLS_ENCRYPT : TLS_OFF;
	if (context_read_credentials(&ctx, &err)) {
		fprintf(stderr, "%s\n", err.sentence);
		return 1;
	}
	for (size_t i = 0; i < countof(servers); i++)
		servers[i] = (struct peer_facts){.name = argv[3 + i], .address = argv[3 + i], .port = 3306};
	awaits_a_line = str_equal(argv[6], "stepped");
	if (awaits_a_line || str_equal(argv[6], "passes"))
		return passes(&ctx, servers, argv + 7);
	return argc > 10 ? pins(&ctx, servers, argv + 7, (size_t)argc - 10) : 2;
}
