#include "cli/help.h"

#include <stdio.h>

#include "base/str.h"
#include "cli/commands/command.h"

static void usage(const struct command *commands, size_t command_count, FILE *out)
{
	fputs("usage: systole [COMMAND] [--database NAME]\n\n", out);
	for (size_t i = 0; i < command_count; i++)
		fprintf(out, "  %-12s %-18s %s\n", commands[i].name, commands[i].arguments, commands[i].does);
	fputs("\nWithout a command: status. As root, on any node of the cluster.\n"
	      "adopt, restart, passwords, certificates, add and remove show a plan and ask; --yes does not ask, --dry-run only shows it.\n"
	      "--version: of this program, and of the client library.\n",
	      out);
}

/* A hyphen of roff is not the one that is typed. */
static void roff(const char *text, FILE *out)
{
	for (; *text; text++)
		fputs(*text == '-' ? "\\-" : (char[]){*text, '\0'}, out);
}

static void manual(const struct command *commands, size_t command_count, FILE *out)
{
	fputs(".TH SYSTOLE 8\n.SH NAME\nsystole \\- shows, explains and moves the databases of a Pacemaker cluster\n.SH SYNOPSIS\n"
	      ".B systole\n[COMMAND] [\\-\\-database NAME]\n.SH DESCRIPTION\n"
	      "Run it as root on any node of the cluster. Without a command it is\n.BR status .\n"
	      "Nothing is changed but by\n.BR switchover ,\n.BR drill ,\n.BR adopt ,\n.BR restart ,\n.BR passwords ,\n.BR certificates ,\n.BR add "
	      ",\n.BR remove ,\n.BR "
	      "accounts ,\n.BR \"setup \\-\\-apply\" ,\n.BR give\\-up ,\n.B "
	      "rebuild\nand\n.BR restore .\n"
	      ".B give\\-up\nand\n.B rebuild\nsay what would be lost, and ask; with\n.B \\-\\-yes\nthey do not ask.\n"
	      ".B \\-\\-version\ntells that of this program, and which client library it and the agent load.\n"
	      "BEHIND counts transactions that a replica has yet to apply.\n.SH COMMANDS\n",
	      out);
	for (size_t i = 0; i < command_count; i++) {
		fputs(".TP\n.B ", out);
		roff(commands[i].name, out);
		fputs("\\fR ", out);
		roff(commands[i].arguments, out);
		fputs("\n", out);
		roff(commands[i].does, out);
		fputs("\n", out);
	}
	fputs(".SH EXIT STATUS\n0: done, or yes. 1: no, refused, or a database without a primary. 2: it could not be asked.\n"
	      "Of\n.BR check :\n0: all is right. 1: something must be mended. 2: something could not be checked.\n"
	      ".SH SEE ALSO\nocf_systole_mysql(7), crm_mon(8)\n",
	      out);
}

static void completion(const struct command *commands, size_t command_count, FILE *out)
{
	fputs("complete -W '", out);
	for (size_t i = 0; i < command_count; i++)
		fprintf(out, "%s ", commands[i].name);
	fputs("--back --database --dry-run --finish --json --lost --node --rate --run --set --ssh --to --user --version --watch --yes' "
	      "systole\n",
	      out);
}

int help_print(const struct command *commands, size_t command_count, const char *what, FILE *out)
{
	if (str_equal(what, "man"))
		manual(commands, command_count, out);
	else if (str_equal(what, "completion"))
		completion(commands, command_count, out);
	else
		usage(commands, command_count, out);
	return 0;
}
