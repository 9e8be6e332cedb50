/* options.h - parses the command line by the table of commands. What a command does not declare is refused, and nothing is dropped. */
#pragma once

#include "base/error.h"
#include "cli/job/request.h"
#include "cli/table.h"

/* Finds the command, and fills the request from its options and operand. *ret_command is set also on failure. request->command stays NULL if
 * the line names none. Values of secret options are wiped from argv. */
[[nodiscard]] int options_parse(int argc, char **argv, const struct command **ret_command, struct request *request, struct error *err);
