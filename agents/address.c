/* address.c - the resource agent ocf:systole:address. One action a process; everything is in src/run/address/address.c. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "core/config/metadata.h"
#include "io/log_module.h"
#include "run/address/address.h"

/* An action says a line or two, which Pacemaker takes from stderr into its log: to load libqb would take longer than all the rest. */
const struct log_module *log_module_load(void)
{
	return nullptr;
}

int main(int argc, char **argv)
{
	const char *action = argc > 1 ? argv[1] : "";
	if (strcmp(action, "meta-data") == 0) {
		fputs(metadata_text, stdout);
		exit(OCF_SUCCESS);
	}
	if (!*action || strcmp(action, "usage") == 0 || strcmp(action, "help") == 0 || strcmp(action, "--help") == 0) {
		address_usage();
		exit(*action ? OCF_SUCCESS : OCF_ERR_ARGS);
	}
	exit(address_run(action, environ));
}
