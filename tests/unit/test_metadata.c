#include "core/config/metadata.h"
#include "core/setup/setup_words.h"
#include "io/files.h"
#include "run/action/run.h"

#include <libxml/parser.h>
#include <libxml/relaxng.h>
#include <libxml/valid.h>
#include <libxml/xpath.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "unit.h"

/* Where resource-agents installs the definitions that ocf-tester and Pacemaker's checks validate against. */
#define DEFINITIONS "/usr/share/resource-agents/"

static void quiet(void *, const char *, ...)
{
}

static const struct agent_about *const agents[] = {&about_mysql, &about_address};

static xmlDocPtr document(const struct agent_about *about)
{
	_cleanup_free_ char *text = metadata_xml(about);
	xmlDocPtr doc;

	xmlSetGenericErrorFunc(nullptr, quiet);
	doc = xmlReadMemory(text, (int)strlen(text), nullptr, nullptr, XML_PARSE_NONET);
	assert_non_null(doc);
	return doc;
}

static int count(xmlDocPtr doc, const char *path)
{
	xmlXPathContextPtr context = xmlXPathNewContext(doc);
	xmlXPathObjectPtr found = xmlXPathEvalExpression(BAD_CAST path, context);
	int n = found && found->nodesetval ? found->nodesetval->nodeNr : 0;

	xmlXPathFreeObject(found);
	xmlXPathFreeContext(context);
	return n;
}

TEST(the_text_in_the_agent_is_what_the_tables_say)
{
	_cleanup_free_ char *text = metadata_xml(&about_mysql);

	assert_string_equal(metadata_text, text);
}

TEST(every_parameter_is_described_and_has_a_default)
{
	for (size_t i = 0; i < countof(agents); i++) {
		xmlDocPtr doc = document(agents[i]);
		_cleanup_free_ char *named = str_printf("/resource-agent[@name='%s']/version[.='1.1']", agents[i]->name);
		int n = (int)*agents[i]->param_count;

		assert_int_equal(count(doc, named), 1);
		assert_int_equal(count(doc, "/resource-agent/longdesc[@lang='en'][string-length(.) > 20]"), 1);
		assert_int_equal(count(doc, "/resource-agent/parameters/parameter"), n);
		assert_int_equal(count(doc, "//parameter[string-length(longdesc) > 10][string-length(shortdesc) > 3]"), n);
		assert_int_equal(count(doc, "//parameter/content[@type]"), n);
		assert_int_equal(count(doc, "//parameter[@required='0']/content[@default]"), count(doc, "//parameter[@required='0']"));
		assert_int_equal(count(doc, "//parameter[@required][@reloadable][@unique]"), n);
		assert_int_equal(count(doc, "//parameter[@unique='1'][@unique-group]"), count(doc, "//parameter[@unique='1']"));
		assert_int_equal(count(doc, "//parameter[@name = preceding::parameter/@name]"), 0);
		xmlFreeDoc(doc);
	}
}

TEST(each_role_has_two_monitors_with_different_intervals)
{
	xmlDocPtr doc = document(&about_mysql);

	assert_int_equal(count(doc, "//action[@name='monitor'][@role='Promoted'][@interval='1s' or @interval='10s']"), 2);
	assert_int_equal(count(doc, "//action[@name='monitor'][@role='Unpromoted'][@interval='2s' or @interval='11s']"), 2);
	assert_int_equal(count(doc, "//action[@name='monitor'][@interval = preceding::action[@name='monitor']/@interval]"), 0);
	assert_int_equal(count(doc, "//action[@timeout]"), (int)about_mysql.action_count);
	xmlFreeDoc(doc);
}

/* Pacemaker logs a "fatal assertion" for each, whenever it starts the resource. */
TEST(the_metadata_declares_nothing_itself)
{
	for (size_t i = 0; i < countof(agents); i++) {
		xmlDocPtr doc = document(agents[i]);

		assert_null(doc->intSubset->children);
		xmlFreeDoc(doc);
	}
}

/* As ocf-tester does it. A build host without resource-agents has no definitions to be valid for; tests/run, which installs them, counts
 * a skipped test as failed. */
TEST(the_metadata_is_valid_for_the_installed_dtd)
{
	if (access(DEFINITIONS "ra-api-1.dtd", R_OK))
		skip();
	const char *source = getenv("srcdir");
	_cleanup_free_ char *file = str_printf("%s/agents/metadata.dtd", source ? source : ".");
	xmlDtdPtr dtd = xmlParseDTD(nullptr, BAD_CAST file);

	assert_non_null(dtd);
	for (size_t i = 0; i < countof(agents); i++) {
		xmlDocPtr doc = document(agents[i]);
		xmlValidCtxtPtr context = xmlNewValidCtxt();

		assert_int_equal(xmlValidateDtd(context, doc, dtd), 1);
		xmlFreeValidCtxt(context);
		xmlFreeDoc(doc);
	}
	xmlFreeDtd(dtd);
}

static void attribute_remove(xmlNodePtr node, const char *name)
{
	xmlUnsetProp(node, BAD_CAST name);
	for (xmlNodePtr child = node->children; child; child = child->next) {
		if (child->type == XML_ELEMENT_NODE)
			attribute_remove(child, name);
	}
}

/* The schema that is installed is of OCF 1.0: what 1.1 added is taken out before. Without resource-agents there is none, and tests/run
 * counts that skip as a failure, too. */
TEST(the_metadata_is_valid_for_the_installed_schema)
{
	static const char file[] = DEFINITIONS "metadata.rng";

	if (access(file, R_OK))
		skip();
	xmlRelaxNGParserCtxtPtr parser = xmlRelaxNGNewParserCtxt(file);
	xmlRelaxNGPtr schema = xmlRelaxNGParse(parser);
	assert_non_null(schema);
	for (size_t i = 0; i < countof(agents); i++) {
		xmlDocPtr doc = document(agents[i]);
		xmlRelaxNGValidCtxtPtr context = xmlRelaxNGNewValidCtxt(schema);

		attribute_remove(xmlDocGetRootElement(doc), "reloadable");
		attribute_remove(xmlDocGetRootElement(doc), "unique-group");
		assert_int_equal(xmlRelaxNGValidateDoc(context, doc), 0);
		xmlRelaxNGFreeValidCtxt(context);
		xmlFreeDoc(doc);
	}
	xmlRelaxNGFree(schema);
	xmlRelaxNGFreeParserCtxt(parser);
}

/* "usage: mysql {start|stop|...|usage}" */
static void usage_read(char *text, size_t size)
{
	FILE *file = tmpfile();
	int saved = dup(STDOUT_FILENO);
	size_t n;

	assert_non_null(file);
	fflush(stdout);
	dup2(fileno(file), STDOUT_FILENO);
	action_usage();
	fflush(stdout);
	dup2(saved, STDOUT_FILENO);
	close(saved);
	rewind(file);
	n = fread(text, 1, size - 1, file);
	text[n] = '\0';
	fclose(file);
}

static bool in_metadata(const char *name)
{
	for (size_t i = 0; i < about_mysql.action_count; i++)
		if (strcmp(about_mysql.actions[i].name, name) == 0)
			return true;
	return false;
}

TEST(the_metadata_has_the_actions_that_the_agent_has)
{
	char text[4096], *save = nullptr;

	usage_read(text, sizeof(text));
	char *open = strchr(text, '{'), *close = strchr(text, '}');
	assert_true(open && close && open < close);
	*open = *close = '|';
	for (size_t i = 0; i < about_mysql.action_count; i++) {
		_cleanup_free_ char *word = str_printf("|%s|", about_mysql.actions[i].name);

		if (!strstr(open, word))
			fail_msg("the agent has no action %s", about_mysql.actions[i].name);
	}
	*close = '\0';
	for (char *word = strtok_r(open, "|", &save); word; word = strtok_r(nullptr, "|", &save)) {
		if (strcmp(word, "usage") != 0 && !in_metadata(word))
			fail_msg("the metadata does not have %s", word);
	}
}

TEST(the_manual_page_has_every_parameter_and_action)
{
	for (size_t agent = 0; agent < countof(agents); agent++) {
		_cleanup_free_ char *page = metadata_man(agents[agent]);

		assert_int_equal(strncmp(page, agent ? ".TH OCF_SYSTOLE_ADDRESS 7" : ".TH OCF_SYSTOLE_MYSQL 7", agent ? 25 : 23), 0);
		for (size_t i = 0; i < *agents[agent]->param_count; i++) {
			_cleanup_free_ char *heading = str_printf("\n.TP\n\\fB%s\\fR", agents[agent]->params[i].name);

			if (!strstr(page, heading))
				fail_msg("not in the manual page: %s", agents[agent]->params[i].name);
		}
		/* A line that begins with a quote would be a command. */
		assert_null(strstr(page, "\n'"));
	}
}

/* Returns the recipe's blocks of commands, each as a page prints it: indented, and between empty lines. */
static struct words recipe_blocks(void)
{
	struct words blocks = {0};
	for (const char *line = about_mysql.commands; *line;) {
		struct strbuf block = {0};
		strbuf_add(&block, "\n\n");
		for (; *line && *line != '\n'; line += strcspn(line, "\n") + 1)
			if (*line != '#')
				strbuf_addf(&block, "    %.*s\n", (int)strcspn(line, "\n"), line);
		strbuf_add(&block, "\n");
		words_take(&blocks, strbuf_take(&block));
		line += *line == '\n';
	}
	return blocks;
}

TEST(the_readme_and_the_guide_have_the_recipe_of_the_manual_page)
{
	static const char *const pages[] = {"README.md", "doc/how-to/pcs.md"};
	const char *source = getenv("srcdir");
	_cleanup_(words_clear) struct words blocks = recipe_blocks();
	_cleanup_free_ char *man = metadata_man(&about_mysql);
	assert_non_null(strstr(man, ".SH EXAMPLE\n.nf\n# On each of three"));
	assert_int_equal(blocks.count, 3);
	for (size_t i = 0; i < countof(pages); i++) {
		_cleanup_free_ char *path = str_printf("%s/%s", source ? source : ".", pages[i]), *page = nullptr;
		assert_int_equal(file_read(path, 1 << 20, &page, nullptr), 0);
		const char *at = page;
		for (size_t block = 0; block < blocks.count && at; block++) {
			at = strstr(at, blocks.items[block]);
			if (!at)
				fail_msg("%s lacks this block, or has it in another place:%s", pages[i], blocks.items[block]);
		}
	}
}

TEST(the_description_has_the_recipe_of_the_manual_page)
{
	_cleanup_free_ char *commands = str_dup(about_mysql.commands), *xml = metadata_xml(&about_mysql);
	const char *at = xml;
	char *rest = nullptr;
	for (char *line = strtok_r(commands, "\n\\", &rest); line && at; line = strtok_r(nullptr, "\n\\", &rest)) {
		at = *line == '#' ? at : strstr(at, line + strspn(line, " "));
		if (!at)
			fail_msg("the description lacks this line, or has it in another place: %s", line);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_text_in_the_agent_is_what_the_tables_say),
	    cmocka_unit_test(every_parameter_is_described_and_has_a_default),
	    cmocka_unit_test(each_role_has_two_monitors_with_different_intervals),
	    cmocka_unit_test(the_metadata_declares_nothing_itself),
	    cmocka_unit_test(the_metadata_is_valid_for_the_installed_dtd),
	    cmocka_unit_test(the_metadata_is_valid_for_the_installed_schema),
	    cmocka_unit_test(the_metadata_has_the_actions_that_the_agent_has),
	    cmocka_unit_test(the_manual_page_has_every_parameter_and_action),
	    cmocka_unit_test(the_readme_and_the_guide_have_the_recipe_of_the_manual_page),
	    cmocka_unit_test(the_description_has_the_recipe_of_the_manual_page),
	};
	int failed = cmocka_run_group_tests(tests, nullptr, nullptr);

	xmlCleanupParser();
	return failed;
}
