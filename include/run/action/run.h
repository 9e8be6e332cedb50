/* run.h - the actions of the agent, which give OCF codes. Their table is in actions.c. */
#pragma once

int action_run(const char *name, char *const *env);
void action_usage(void);
