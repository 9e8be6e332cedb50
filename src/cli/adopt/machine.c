#include "cli/adopt/machine.h"

#include <stdio.h>
#include <sys/statvfs.h>

#include "cli/job/remote.h"
#include "io/proc_program.h"
#include "run/server/preflight.h"

void machine_look(const struct job *job, const struct config *config, const char *address, struct adopt_server *server)
{
	_cleanup_free_ char *output = nullptr;
	struct error err = {.sentence = "its answer is not complete"};
	const char *database = server->is_node && server->not_adopted ? job->database->name : nullptr;
	if (remote_is_allowed(server->name) &&
	    (remote_run(server->name, WORDS("machine_describe", OR_EMPTY(address), config->datadir, OR_EMPTY(server->pid_file), database),
			&output, &err) ||
	     !adopt_machine_parse(output, &server->machine)))
		server->machine = (struct adopt_machine){.seen = TRI_NO, .error = str_dup(err.sentence)};
}

int machine_describe(struct job *job)
{
	struct context *ctx = &job->ctx;
	struct statvfs disk;
	_cleanup_free_ char *version = nullptr;
	if (context_open(ctx, job->env, &job->err) || server_foresee(ctx, &job->err) ||
	    program_run(&(struct program){.argv = WORDS(ctx->config.binary, "--no-defaults", "--version"), .ret_output = &version},
			&job->err))
		printf("problem=%s\n", job->err.sentence);
	else
		printf("server_id=%llu\nfree=%llu\nversion=%s\n", (unsigned long long)ctx->server_id,
		       statvfs(ctx->config.datadir, &disk) ? 0 : (unsigned long long)disk.f_bavail * disk.f_frsize, version);
	return 0;
}
