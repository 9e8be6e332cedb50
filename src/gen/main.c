/* systole-gen AGENT WHAT - prints what is made from the tables when the project is built: xml, c (the XML as a C string), man or
 * the name of a page in doc that ends with such a table. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/str.h"
#include "core/config/metadata.h"
#include "core/facts/reason.h"
#include "core/replica/standing.h"
#include "core/report/attribute_table.h"
#include "core/report/worker_table.h"
#include "run/node/store.h"

static void print_c(const char *text)
{
	printf("/* Generated from the parameter table. */\n#include \"core/config/metadata.h\"\n\nconst char metadata_text[] =\n\t\"");
	for (; *text; text++) {
		if (*text == '\n')
			printf("\\n\"\n\t\"");
		else if (*text == '"' || *text == '\\')
			printf("\\%c", *text);
		else
			putchar(*text);
	}
	printf("\";\n");
}

static char *files_page(void)
{
	_cleanup_free_ char *files = store_table(), *workers = workers_manual(), *attributes = attributes_manual();
	return str_printf("## Permanent files\n\n%s\n## Processes\n\n%s\n## Node attributes that Systole sets\n\n%s", files, workers,
			  attributes);
}

static char *text_of(const struct agent_about *about, const char *what)
{
	if (str_equal(what, "man"))
		return metadata_man(about);
	if (str_equal(what, "parameters"))
		return metadata_table(about);
	if (str_equal(what, "files"))
		return files_page();
	if (str_equal(what, "messages"))
		return reasons_manual();
	if (str_equal(what, "protocol"))
		return standing_manual();
	return str_in_list("xml c", what) ? metadata_xml(about) : nullptr;
}

int main(int argc, char **argv)
{
	const char *agent = argc > 1 ? argv[1] : "", *what = argc > 2 ? argv[2] : "";
	const struct agent_about *about = strcmp(agent, about_address.name) == 0 ? &about_address : &about_mysql;
	_cleanup_free_ char *text = text_of(about, what);
	if (!text)
		return 2;
	if (strcmp(what, "c") == 0)
		print_c(text);
	else
		fputs(text, stdout);
	return 0;
}
