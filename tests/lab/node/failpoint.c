/* Names each step of the agent to a test, and holds the agent until the test closes the connection.
 *
 * The lab links this file into the agent with the linker's --wrap. It is in no package. A message is "NODE ACTION STEP CANDIDATE", where
 * CANDIDATE is the node that Pacemaker is about to promote, or "-". Where no test listens, the agent goes on at once. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "core/facts/record.h"
#include "core/facts/verdict.h"
#include "io/log.h"
#include "run/action/apply.h"

typeof(apply) __real_apply, __wrap_apply;
typeof(log_open) __real_log_open, __wrap_log_open;

static char current_action[64] = "-";

static const char *variable_or_dash(const char *name)
{
	const char *value = getenv(name);
	return value && *value && *value != ' ' ? value : "-";
}

/* Notes what this process does. Each action and each detached worker opens the log under its own name. */
void __wrap_log_open(const char *resource, const char *action, const char *syslog_facility, const char *trace_path)
{
	if (strcmp(action, "notify") == 0)
		snprintf(current_action, sizeof(current_action), "%s-%s", variable_or_dash("OCF_RESKEY_CRM_meta_notify_type"),
			 variable_or_dash("OCF_RESKEY_CRM_meta_notify_operation"));
	else
		snprintf(current_action, sizeof(current_action), "%s", action);
	__real_log_open(resource, action, syslog_facility, trace_path);
}

static void send_and_wait(const char *message)
{
	const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "/run/systole-lab/failpoints.sock"};
	char answer;
	int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return;
	if (connect(fd, (const struct sockaddr *)&address, sizeof(address)) == 0 && send(fd, message, strlen(message), MSG_NOSIGNAL) > 0)
		while (read(fd, &answer, 1) < 0 && errno == EINTR)
			continue;
	close(fd);
}

/* Holds the agent before each step that does something. A step that stores a record is sent as "STEP=RECORD". */
int __wrap_apply(struct context *ctx, const struct facts *facts, const struct verdict *verdict, struct error *err)
{
	if (verdict->step != STEP_WAIT) {
		char message[1024];
		char *record = verdict->step == STEP_RECORD ? record_format(&verdict->record) : nullptr;
		snprintf(message, sizeof(message), "%s %s %s%s%s %s", variable_or_dash("OCF_RESKEY_CRM_meta_on_node"), current_action,
			 step_name(verdict->step), record ? "=" : "", record ? record : "",
			 variable_or_dash("OCF_RESKEY_CRM_meta_notify_promote_uname"));
		free(record);
		send_and_wait(message);
	}
	return __real_apply(ctx, facts, verdict, err);
}
