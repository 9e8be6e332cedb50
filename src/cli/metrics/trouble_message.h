/* trouble_message.h - the message about the chosen troubles: a subject, an empty line, and the text. There must be one. Pure. The caller frees. */
#pragma once

#include "base/str.h"
#include "cli/metrics/troubles.h"

enum gravity {
	GRAVITY_CRITICAL,
	GRAVITY_WARNING,
	GRAVITY_NOTICE,
	GRAVITY_RESOLVED,
};
/* Adds the subject of any message, such as "db of shop: warning: a disk is full on node3", and the empty line. */
void message_subject_add(struct strbuf *out, enum gravity gravity, const char *title, const struct trouble_look *look);
/* Adds the headline of `systole status`, and the nodes' messages with their commands. */
void message_status_add(struct strbuf *out, const struct trouble_look *look);

/* Says what is wrong, what the nodes say of it, which command helps, and where the runbook is. */
char *message_of_begun(const struct troubles *troubles, const struct trouble_look *look);
/* Says what is over, and what is not. */
char *message_of_over(const struct troubles *troubles, const struct trouble_look *look);
