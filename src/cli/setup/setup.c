#include "cli/setup/setup.h"

#include <getopt.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/rules/rules.h"
#include "cli/setup/leftovers.h"
#include "cli/setup/local_node.h"
#include "cli/setup/setup_certificates.h"
#include "cli/setup/setup_existing.h"
#include "cli/setup/setup_look.h"
#include "cli/setup/setup_nodes.h"
#include "cli/setup/setup_wait.h"
#include "cli/setup/site_options.h"
#include "cli/term/fold.h"
#include "cli/term/prompt.h"
#include "cli/view/overview.h"
#include "core/config/certificates.h"
#include "core/config/config.h"
#include "core/config/credentials.h"
#include "core/config/totem.h"
#include "core/setup/setup.h"
#include "core/setup/setup_answers.h"
#include "core/setup/setup_words.h"
#include "core/setup/timing.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "run/system/corosync.h"

enum {
	CIB_MS = 5000,
	CIB_MAX = 64 << 20,
	SECRETS = 2,
};
#define PREPARED "/run/systole-setup.cib"
#define CREDENTIALS "/etc/systole/credentials"
#define NO_CREDENTIALS "[administration]\nuser=systole\npassword=\n\n[replication]\nuser=systole_repl\npassword=\n"

struct run {
	struct setup setup;
	struct setup_way way;
	char *cib;
	const char *adopt, *save_data;
	struct existing existing;
	enum settings_choice settings;
	bool apply, ssh, yes, mask;
};

static void say(FILE *out, const char *text)
{
	_cleanup_free_ char *folded = text_fold(text);
	fprintf(out, "%s\n", folded);
}

static int usage(FILE *out)
{
	fputs("usage: systole setup [--apply [--ssh] [--yes]] [--crmsh] [--adopt HOST] [--OPTION ANSWER]...\n"
	      "       systole setup --mask-units [--apply] [--parameters ANSWER]\n\n",
	      out);
	for (size_t i = 0; i < SETUP_QUESTIONS; i++) {
		_cleanup_free_ char *line =
		    str_printf("--%s: %s. Example: '%s'", setup_rows[i].option, setup_rows[i].asks, setup_rows[i].example);
		say(out, line);
		fputs(i == SETUP_FENCING ? setup_fencing_ways : "", out);
	}
	fputs("\nWhat is needed and not given is asked for. --apply runs the commands, else they are only printed.\n"
	      "--ssh prepares the other nodes as well, as root, where keys let you in.\n"
	      "--yes stops servers that run with data, without a question.\n"
	      "--adopt names the primary of a database that runs: no server is stopped or\n"
	      "started, and `systole adopt` goes on from there.\n"
	      "--settings copy gives the nodes the settings that their option files lack;\n"
	      "--settings keep leaves them different. Otherwise a difference stops the command.\n"
	      "--save-data RESOURCE only moves this machine's data and state aside, for `systole add`.\n"
	      "--mask-units only stops this node's own server, and keeps systemd from starting it.\n",
	      out);
	return out == stderr ? 2 : 0;
}

/* --- The cluster as it is --- */

static void fencing_note(void *data, const struct finding *finding)
{
	bool *lacks = data;
	*lacks = *lacks || str_equal(finding->what, FINDING_FENCING_DEVICE);
}

static bool is_fenced(const char *cib)
{
	const struct rules_texts texts = {.cib = cib, .wants_fencing = true};
	struct overview overview = {0};
	struct error ignored;
	bool lacks = overview_read(cib, &overview, &ignored) != 0;
	(void)rules_check(&texts, &overview, fencing_note, &lacks);
	overview_clear(&overview);
	return !lacks;
}

static int names_order(const void *a, const void *b)
{
	return strverscmp(((const struct cluster_node *)a)->name, ((const struct cluster_node *)b)->name);
}

/* In an order that a person knows, too: it may decide which node a fencing device switches off. */
static int nodes_know(struct setup *setup, struct error *err)
{
	struct cluster_nodes nodes = {0};
	struct strbuf names = {0};
	int rc = cluster_nodes_query(NULL, &nodes, clock_now_ms() + CIB_MS, err);
	cluster_close();
	if (rc == 0 && nodes.count)
		qsort(nodes.items, nodes.count, sizeof(*nodes.items), names_order);
	for (size_t i = 0; rc == 0 && i < nodes.count; i++)
		strbuf_addf(&names, "%s ", nodes.items[i].name);
	_cleanup_free_ char *text = strbuf_take(&names);
	cluster_nodes_clear(&nodes);
	return rc ? rc : setup_take(setup, SETUP_NODES, text, err);
}

static int cluster_look(struct run *run, struct error *err)
{
	_cleanup_free_ char *corosync = NULL;
	if (file_read(COROSYNC_CONF, 1 << 20, &corosync, err))
		return -1;
	if (!corosync && run->way.crmsh)
		return error_set(err, OCF_ERR_ARGS,
				 "there is no cluster here yet, and only pcs makes one without ssh: install pcs, or make it first");
	if (!corosync)
		return 0;
	if (corosync_is_alone(corosync) && run->ssh)
		return 0;
	if (corosync_is_alone(corosync))
		return error_set(err, OCF_ERR_ARGS,
				 "this machine is still the one-node cluster that its package set up. Run on each node: pcs cluster "
				 "destroy; then run this again");
	if (cluster_cib(&run->cib, clock_now_ms() + CIB_MS, err))
		return error_wrap(err, "%s exists, but Pacemaker does not answer: pcs cluster start --all", COROSYNC_CONF);
	_cleanup_free_ char *arbiter = corosync_value(corosync, "device");
	run->way.arbiter = arbiter;
	run->way.cib = run->cib;
	if (nodes_know(&run->setup, err))
		return -1;
	if (is_fenced(run->cib))
		run->setup.fencing = FENCING_THERE;
	/* Before anything is asked: the database may be there. */
	struct command_lines lines = {0};
	int rc = setup_commands(&run->setup, &run->way, &lines, err);
	command_lines_clear(&lines);
	return rc;
}

/* --- The answers --- */

/* Each with a blank before it. The caller frees. */
static char *names_text(const struct setup *setup)
{
	struct strbuf names = {0};
	for (size_t i = 0; i < setup->nodes.count; i++)
		strbuf_addf(&names, " %s", setup->nodes.items[i]);
	return strbuf_take(&names);
}

/* The cluster's nodes are known: an answer may only say the same. */
static int nodes_compare(const struct setup *setup, const char *text, struct error *err)
{
	struct setup said = {0};
	if (setup_take(&said, SETUP_NODES, text, err))
		return -1;
	int rc = said.nodes.count == setup->nodes.count ? 0 : -1;
	for (size_t i = 0; i < said.nodes.count; i++) {
		bool there = false;
		for (size_t n = 0; n < setup->nodes.count; n++)
			there = there || str_equal(said.nodes.items[i], setup->nodes.items[n]);
		rc = there ? rc : -1;
	}
	setup_clear(&said);
	_cleanup_free_ char *all = names_text(setup);
	return rc ? error_set(err, OCF_ERR_ARGS, "this cluster has the nodes%s, and the database runs on all of them", all) : 0;
}

static int take(struct run *run, enum setup_question question, const char *text, struct error *err)
{
	bool same = question != SETUP_NODES || !run->cib || nodes_compare(&run->setup, text, err) == 0;
	int rc = same ? setup_take(&run->setup, question, text, err) : -1;
	return rc ? error_wrap(err, "%s", setup_rows[question].option) : 0;
}

/* On a terminal until it is right; else the next line of the input is all that there is. */
static int ask(struct run *run, enum setup_question question)
{
	char *line = NULL;
	size_t room = 0;
	int rc = -1;
	bool again = true;
	while (rc && again) {
		struct error err = {0};
		_cleanup_free_ char *names = question == SETUP_FENCING ? names_text(&run->setup) : str_dup(""),
				    *text = str_printf("%s%s%s. Example: %s", setup_rows[question].asks, *names ? ". The nodes are" : "",
						       names, setup_rows[question].example);
		say(stderr, text);
		fprintf(stderr, "%s> ", question == SETUP_FENCING ? setup_fencing_ways : "");
		if (getline(&line, &room, stdin) < 0) {
			fprintf(stderr, "\nAn answer is missing: --%s\n", setup_rows[question].option);
			break;
		}
		rc = take(run, question, line, &err);
		if (rc)
			say(stderr, err.sentence);
		again = isatty(STDIN_FILENO);
	}
	if (line)
		explicit_bzero(line, room);
	free(line);
	return rc;
}

static bool is_known(const struct run *run, enum setup_question question)
{
	return !setup_rows[question].needed || (question == SETUP_NODES && run->cib) ||
	       (question == SETUP_FENCING && run->setup.fencing == FENCING_THERE);
}

static int answers_take(struct run *run, char *const *given, enum setup_question first, enum setup_question last)
{
	struct error err = {0};
	for (enum setup_question question = first; question <= last; question++) {
		if (given[question] && take(run, question, given[question], &err)) {
			say(stderr, err.sentence);
			return -1;
		}
		if (!given[question] && !is_known(run, question) && ask(run, question))
			return -1;
	}
	return 0;
}

/* Each name leads to a machine, and none of them to the address that moves. */
static int names_check(const struct setup *setup, struct error *err)
{
	for (size_t i = 0; i < setup->nodes.count; i++) {
		const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
		struct addrinfo *found = NULL;
		char text[NI_MAXHOST] = "";
		const char *name = setup->nodes.items[i];
		int rc = getaddrinfo(name, NULL, &hints, &found);
		if (rc)
			return error_set(err, OCF_ERR_ARGS, "%s has no address (%s): write it into /etc/hosts on all nodes", name,
					 gai_strerror(rc));
		bool same = false;
		for (const struct addrinfo *one = found; one && setup->ip; one = one->ai_next)
			same = same || (getnameinfo(one->ai_addr, one->ai_addrlen, text, sizeof(text), NULL, 0, NI_NUMERICHOST) == 0 &&
					str_equal(text, setup->ip));
		freeaddrinfo(found);
		if (same)
			return error_set(err, OCF_ERR_ARGS,
					 "%s is the address of %s: the virtual IP must be an address that no machine has", setup->ip, name);
	}
	return 0;
}

/* --- The credentials --- */

static const char *credentials_path(const struct setup *setup)
{
	static const char name[] = "credentials=";
	for (size_t i = 0; i < setup->parameters.count; i++)
		if (str_starts(setup->parameters.items[i], name))
			return setup->parameters.items[i] + strlen(name);
	return CREDENTIALS;
}

/* *ret_made: the other nodes do not have it. */
static int credentials_make(const char *path, bool *ret_made, struct error *err)
{
	char *text = NULL, *secrets[SECRETS];
	struct credentials credentials = {0};
	if (file_read_secret(path, 1 << 16, &text, err))
		return -1;
	for (size_t i = 0; i < SECRETS; i++)
		secrets[i] = secret_make();
	char *filled = credentials_fill(text ? text : NO_CREDENTIALS, secrets, SECRETS);
	int rc = credentials_parse(path, filled ? filled : text, &credentials, err);
	if (rc == 0 && !credentials.replication.user)
		rc = error_set(err, OCF_ERR_ARGS, "credentials %s: the section [replication] is missing", path);
	credentials_clear(&credentials);
	_cleanup_free_ char *directory = str_ndup(path, (size_t)(strrchr(path, '/') - path));
	if (rc == 0 && filled)
		rc = dir_make(directory, 0700, 0, 0, err) || file_write_durably(path, filled, 0600, err) ? -1 : 0;
	*ret_made = filled != NULL;
	for (size_t i = 0; i < SECRETS; i++)
		explicit_bzero(secrets[i], strlen(secrets[i]));
	for (size_t i = 0; i < SECRETS; i++)
		free(secrets[i]);
	if (filled)
		explicit_bzero(filled, strlen(filled));
	free(filled);
	free(text);
	return rc;
}

static void copies_show(const struct setup *setup, const char *path)
{
	for (size_t i = 0; i < setup->nodes.count; i++)
		if (!node_is_here(setup->nodes.items[i]))
			printf("    scp -p %s %s:%s\n", path, setup->nodes.items[i], path);
}

/* Neither Pacemaker nor pcs carries files of others. */
static int credentials_bring(const struct run *run, struct error *err)
{
	char line[8];
	bool made = false;
	const struct setup *setup = &run->setup;
	const char *path = credentials_path(setup);
	if (credentials_make(path, &made, err))
		return -1;
	if (run->ssh)
		return nodes_prepare(setup, path, !run->cib, err);
	if (!made)
		return 0;
	printf("%s has new passwords. All nodes need the same file:\n", path);
	copies_show(setup, path);
	fputs("Press Enter when they have it: ", stdout);
	fflush(stdout);
	if (fgets(line, sizeof(line), stdin))
		return 0;
	return error_set(err, OCF_ERR_GENERIC, "the cluster was not changed: run this again when all nodes have the file");
}

/* --- The commands --- */

static int line_run(const struct setup *setup, const struct command_line *line, struct error *err)
{
	_cleanup_free_ char *program =
	    str_printf("/usr/%s/%s", str_equal(line->words.items[0], "env") ? "bin" : "sbin", line->words.items[0]);
	/* crmsh makes directories at home, which helpers have none of. */
	char *const start[] = {(char *)"/usr/bin/env", (char *)"HOME=/root", program};
	_cleanup_free_ char **argv = mem_alloc((line->words.count + ARRAY_LENGTH(start)) * sizeof(*argv));
	memcpy(argv, start, sizeof(start));
	for (size_t i = 1; i < line->words.count; i++)
		argv[i + ARRAY_LENGTH(start) - 1] = line->words.items[i];
	char *input = line->input ? setup_reveal(setup, line->input, false) : NULL;
	int rc = program_run(argv, input, true, err);
	if (input)
		explicit_bzero(input, strlen(input));
	free(input);
	return rc;
}

static int secrets_insert(const struct setup *setup, struct error *err)
{
	_cleanup_free_ char *text = NULL;
	if (file_read(PREPARED, CIB_MAX, &text, err))
		return -1;
	char *whole = setup_reveal(setup, text ? text : "", true);
	int rc = file_write(PREPARED, whole, 0600, err);
	explicit_bzero(whole, strlen(whole));
	free(whole);
	return rc;
}

static int lines_run(const struct run *run, const struct command_lines *lines, struct error *err)
{
	const struct setup *setup = &run->setup;
	const struct command_line *by_hand = NULL;
	for (size_t i = 0; i < lines->count; i++) {
		const struct command_line *line = &lines->items[i];
		_cleanup_free_ char *text = command_shown(line), *before = by_hand ? command_text(by_hand) : NULL;
		if (line->by_hand) {
			by_hand = line;
			continue;
		}
		/* pcs has prepared all of it: passwords were in none of its command lines. */
		if (i == lines->count - 1 && !line->input && secrets_insert(setup, err))
			return -1;
		/* The last one starts the database: the old servers have served until now. */
		if (i == lines->count - 1 && !setup_old_primary(setup) && nodes_mask(setup, run->ssh, err))
			return -1;
		puts(text);
		fflush(stdout);
		if (line_run(setup, line, err))
			return before
				   ? error_wrap(err, "the nodes may not be authenticated to each other yet; if so, first run: %s", before)
				   : -1;
		by_hand = NULL;
	}
	return 0;
}

static int outage_agree(const struct run *run, struct error *err)
{
	bool serving = false;
	if (!setup_old_primary(&run->setup) && look_at_servers(&run->setup, run->ssh, &serving, err))
		return -1;
	if (!serving)
		return 0;
	puts("The last step stops such a server, and its clients have no database until Pacemaker has promoted a node.");
	puts("To take it over while it runs, add: --adopt HOST");
	return prompt_confirm(run->yes)
		   ? 0
		   : error_set(err, OCF_ERR_GENERIC, "To learn which node's data is used, see \"Migrating with an outage\" in the guide.");
}

/* Keys reach the nodes by ssh only. False also where the administrator has chosen, or has certificates of another CA. */
static bool will_verify(struct run *run, const struct config *config)
{
	struct error why = {0};
	if (words_find(&run->setup.parameters, "tls=") || config->certificates)
		return false;
	if (setup_old_primary(&run->setup)) {
		say(stdout,
		    "Replication will not be encrypted, because the old primary has no certificate of this cluster. After the adoption, "
		    "see \"TLS\" in the guide.");
		return false;
	}
	if (!run->ssh || certificates_may_be_ours(&run->setup.nodes, config, &why)) {
		_cleanup_free_ char *text = str_printf("Replication will not be encrypted%s%s. See \"TLS\" in the guide.",
						       run->ssh ? ": " : " without --ssh", why.sentence);
		say(stdout, text);
		return false;
	}
	words_add(&run->setup.parameters, "tls=verify");
	return true;
}

static int certificates_bring(const struct setup *setup, const struct config *config, struct error *err)
{
	_cleanup_(authority_clear) struct authority authority = {0};
	printf("Making TLS certificates in " CERTIFICATES_DIRECTORY " on all nodes ...\n");
	fflush(stdout);
	if (authority_find(&setup->nodes, config, &authority, err))
		return -1;
	for (size_t i = 0; i < setup->nodes.count; i++) {
		_cleanup_free_ char *names = str_printf("%s %s", setup->nodes.items[i], setup->ip ? setup->ip : "");
		if (node_certify(setup->nodes.items[i], names, config, &authority, err))
			return -1;
	}
	return 0;
}

static int apply(struct run *run, struct error *err)
{
	_cleanup_(config_clear) struct config config = {0};
	if (setup_config(&run->setup, &config, err))
		return -1;
	_cleanup_(site_options_clear) struct site_options site = {.config = &config, .choice = run->settings};
	if (existing_compare(&run->setup, run->ssh, &run->existing, &site, err))
		return -1;
	bool verifies = will_verify(run, &config);
	struct command_lines lines = {0};
	run->way.file = PREPARED;
	run->way.hide = true;
	if (setup_commands(&run->setup, &run->way, &lines, err) || look_at_devices(&run->setup, run->ssh, err) || outage_agree(run, err) ||
	    site_options_copy(&site, err) || credentials_bring(run, err) || (verifies && certificates_bring(&run->setup, &config, err))) {
		command_lines_clear(&lines);
		return -1;
	}
	int rc = file_write(PREPARED, "", 0600, err) || lines_run(run, &lines, err) ? -1 : 0;
	struct error ignored;
	(void)file_remove(PREPARED, &ignored);
	command_lines_clear(&lines);
	if (rc == 0 && setup_old_primary(&run->setup)) {
		puts("Done: the cluster is configured, and no server was touched. Next:\n    systole adopt --user NAME --ssh");
		return 0;
	}
	return rc ? rc : setup_wait(&run->setup, err);
}

static int print(struct run *run, struct error *err)
{
	struct command_lines lines = {0};
	if (setup_commands(&run->setup, &run->way, &lines, err))
		return -1;
	for (size_t i = 0; i < lines.count; i++) {
		_cleanup_free_ char *text = command_text(&lines.items[i]);
		puts(text);
	}
	command_lines_clear(&lines);
	if (isatty(STDOUT_FILENO))
		fputs("\nNothing was changed. With --apply these commands are run, and the database's passwords are generated.\n", stderr);
	return 0;
}

static int refuse(const struct error *err, int status)
{
	fflush(stdout);
	say(stderr, err->sentence);
	return status;
}

static int mask(struct run *run, char *const *given)
{
	struct error err = {0};
	if (answers_take(run, given, SETUP_PARAMETERS, SETUP_PARAMETERS))
		return 2;
	return units_mask(&run->setup, run->apply, &err) ? refuse(&err, 1) : 0;
}

static int data_save(struct run *run, char *const *given)
{
	_cleanup_(config_clear) struct config config = {0};
	struct error err = {0};
	if (answers_take(run, given, SETUP_PARAMETERS, SETUP_PARAMETERS))
		return 2;
	return setup_config(&run->setup, &config, &err) || leftovers_save_here(run->save_data, config.datadir, &err) ? refuse(&err, 1) : 0;
}

/* Other resources may rely on it. */
static void timing_advise(const struct run *run)
{
	const struct timing *timing = &timings[run->setup.timing];
	uint64_t token_ms = corosync_totem().token_ms;
	bool differs = run->setup.timing_given ? token_ms != timing->token_ms : token_ms > timing->token_ms,
	     sleeps = !strstr(run->cib, " name=\"transition-delay\"");
	_cleanup_free_ char *command = timing_totem_command(timing, !run->way.crmsh);
	if (differs || sleeps)
		fprintf(stderr, "The timing of this cluster stays as it is. For the %s timing, type:\n", timing->name);
	if (differs)
		fprintf(stderr, "    %s\n", command);
	if (sleeps)
		fputs("    " TIMING_DELAY_COMMAND "\n", stderr);
}

static int adoption_take(struct run *run, struct error *err)
{
	_cleanup_(config_clear) struct config config = {0};
	if (!run->adopt)
		return 0;
	_cleanup_free_ char *word = str_printf(OLD_PRIMARY_WORD "%s", run->adopt);
	if (!*run->adopt || words_find(&run->setup.parameters, OLD_PRIMARY_WORD))
		return error_set(err, OCF_ERR_ARGS, "--adopt: name the old primary, and only once");
	words_add_one(&run->setup.parameters, word);
	return setup_config(&run->setup, &config, err) ? error_wrap(err, "--adopt") : 0;
}

static int go(struct run *run, char *const *given)
{
	struct error err = {0};
	if (cluster_look(run, &err))
		return refuse(&err, 2);
	if (answers_take(run, given, SETUP_NODES, SETUP_NODES))
		return 2;
	if (names_check(&run->setup, &err))
		return refuse(&err, 2);
	if (look_at_nodes(&run->setup, run->ssh, !run->cib, &err))
		return refuse(&err, 1);
	if (answers_take(run, given, SETUP_FENCING, SETUP_PARAMETERS))
		return 2;
	if (adoption_take(run, &err) || names_check(&run->setup, &err))
		return refuse(&err, 2);
	if (existing_find(&run->setup, run->ssh, &run->existing, &err)) {
		error_wrap(&err, "Nothing was changed");
		return refuse(&err, 1);
	}
	_cleanup_free_ char *meaning = setup_meaning(&run->setup);
	for (char *at = meaning, *end; (end = strchr(at, '\n')); at = end + 1) {
		*end = '\0';
		say(stderr, at);
	}
	if (run->cib)
		timing_advise(run);
	return (run->apply ? apply : print)(run, &err) ? refuse(&err, 1) : 0;
}

int setup(int argc, char **argv)
{
	enum {
		CRMSH = SETUP_QUESTIONS,
		APPLY,
		SSH,
		YES,
		MASK,
		NO_FENCING,
		ADOPT,
		SETTINGS,
		SAVE_DATA,
		HELP
	};
	struct option known[HELP + 2] = {
	    [CRMSH] = {"crmsh", no_argument, NULL, CRMSH},
	    [APPLY] = {"apply", no_argument, NULL, APPLY},
	    [SSH] = {"ssh", no_argument, NULL, SSH},
	    [YES] = {"yes", no_argument, NULL, YES},
	    [MASK] = {"mask-units", no_argument, NULL, MASK},
	    [NO_FENCING] = {WITHOUT_FENCING, no_argument, NULL, NO_FENCING},
	    [HELP] = {"help", no_argument, NULL, HELP},
	    [ADOPT] = {"adopt", required_argument, NULL, ADOPT},
	    [SETTINGS] = {"settings", required_argument, NULL, SETTINGS},
	    [SAVE_DATA] = {"save-data", required_argument, NULL, SAVE_DATA},
	};
	char *given[SETUP_QUESTIONS] = {0};
	struct run run = {.way = {.crmsh = path_exists("/usr/sbin/pcs") == PRESENCE_NO, .file = "systole.cib"}};
	int option;
	for (int i = 0; i < SETUP_QUESTIONS; i++)
		known[i] = (struct option){setup_rows[i].option, required_argument, NULL, i};
	while ((option = getopt_long(argc, argv, "", known, NULL)) != -1) {
		if (option == HELP)
			return usage(stdout);
		if (option == CRMSH)
			run.way.crmsh = true;
		else if (option == APPLY)
			run.apply = true;
		else if (option == SSH)
			run.ssh = true;
		else if (option == YES)
			run.yes = true;
		else if (option == MASK)
			run.mask = true;
		else if (option == ADOPT)
			run.adopt = optarg;
		else if (option == SAVE_DATA)
			run.save_data = optarg;
		else if (option == NO_FENCING)
			str_set(&given[SETUP_FENCING], WITHOUT_FENCING);
		else if (option >= 0 && option < SETUP_QUESTIONS)
			str_set(&given[option], optarg);
		else if (option != SETTINGS || !settings_choice_parse(optarg, &run.settings))
			return usage(stderr);
		if (option == SETUP_FENCING) /* whoever lists processes would see its password */
			memset(optarg, 'x', strlen(optarg));
	}
	if (optind < argc || (run.ssh && (!run.apply || run.mask)) || (run.save_data && (!run.apply || run.ssh || run.mask)))
		return usage(stderr);
	if (geteuid() != 0) {
		fputs("systole setup reads Pacemaker's configuration: run it as root\n", stderr);
		return 2;
	}
	if (!run.mask && path_exists(run.way.crmsh ? "/usr/sbin/crm" : "/usr/sbin/pcs") != PRESENCE_YES) {
		fprintf(stderr, "%s is not installed here\n", run.way.crmsh ? "crmsh" : "pcs");
		return 2;
	}
	int rc = (run.mask ? mask : run.save_data ? data_save : go)(&run, given);
	for (size_t i = 0; i < SETUP_QUESTIONS; i++) {
		if (given[i])
			explicit_bzero(given[i], strlen(given[i]));
		free(given[i]);
	}
	free(run.cib);
	existing_clear(&run.existing);
	setup_clear(&run.setup);
	return rc;
}
