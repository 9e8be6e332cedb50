/* contract.h - what every agent says and asks in the same way, because the OCF Resource Agent API or Pacemaker wants it so. */
#pragma once

#include "base/error.h"

/* The sentence as crm_mon is to show it: of a long one the command that helps comes first. The caller frees. */
char *tell_in_short(const char *reason, unsigned int remedy);
/* Returns as much of a message as Pacemaker keeps: whole words, and " ..." if some are left out. The caller frees. */
char *tell_within_limit(const char *text);
/* "": nothing is printed. */
void exit_reason_print(char *const *env, const char *reason, unsigned int remedy);
/* Whether it is a version of the API that the agents speak. */
[[nodiscard]] int version_check(char *const *env, struct error *err);
