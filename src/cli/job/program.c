#include "cli/job/program.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/str.h"
#include "cli/job/secret.h"
#include "core/setup/setup_words.h"
#include "io/clock.h"
#include "io/proc.h"

#define LIMIT_MS 300000 /* pcs makes a cluster, and waits for it */
#define QUOTED_MAX 340

bool program_verbose;

/* Returns a descriptor of a file in memory that holds the text. Aborts if it cannot make one. */
static int input_open(const char *text)
{
	int fd = memfd_create("input", MFD_CLOEXEC);
	if (fd < 0 || pwrite(fd, text, strlen(text), 0) != (ssize_t)strlen(text))
		abort();
	return fd;
}

/* Trims a program's output, and returns as much of its end as an error has room for. */
static const char *output_tail(char *text)
{
	size_t length = strlen(text);
	while (length && strchr(". \r\n", text[length - 1]))
		text[--length] = '\0';
	const char *tail = length > QUOTED_MAX ? text + length - QUOTED_MAX : text;
	return tail > text && strchr(tail, '\n') ? strchr(tail, '\n') + 1 : tail;
}

int program_run(const struct program *program, struct error *err)
{
	_cleanup_(words_clear) struct words words = {0};
	_cleanup_(secret_free) char *output = NULL, *errors = NULL;
	words_add(&words, "/usr/bin/env HOME=/root"); /* crmsh makes directories there */
	for (const char *const *word = program->argv; word && *word; word++)
		words_add_one(&words, *word);
	if (program->more)
		words_copy(&words, program->more, 0);
	_cleanup_free_ char *line = command_shown(&(struct command_line){.words = {words.items + 2, words.count - 2}});
	if (program_verbose && !program->unlogged)
		printf("  + %s\n", line);
	int status = 0, input = program->input_fd ? dup(program->input_fd) : input_open(program->input ? program->input : "");
	const struct proc_helper helper = {.argv = words.items, .input = input, .uid = program->uid, .gid = program->gid};
	uint64_t deadline_ms = clock_now_ms() + (program->limit_ms ? program->limit_ms : LIMIT_MS);
	int rc = program->from ? proc_help_pipe(program->from, &helper, deadline_ms, err)
			       : proc_help(&helper, deadline_ms, &status, &output, &errors, err);
	close(input);
	if (program->from)
		return rc;
	if (program->ret_output)
		str_set(program->ret_output, rc ? "" : output);
	if (rc)
		return program->unlogged ? -1 : error_wrap(err, "%s", words.items[2]);
	if (program_verbose)
		printf("%s%s", program->ret_output ? "" : output, errors);
	if (status == 0)
		return 0;
	const char *first = output_tail(errors), *second = program->ret_output ? "" : output_tail(output);
	return *first || *second ? error_set(err, OCF_ERR_GENERIC, "%s%s%s", first, *first && *second ? " " : "", second)
				 : error_set(err, OCF_ERR_GENERIC, "it has ended with status %d", WEXITSTATUS(status));
}

int program_call(const char *const *argv, struct error *err)
{
	return program_run(&(struct program){.argv = argv}, err);
}
