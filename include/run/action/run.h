/* run.h - the actions of the agent, which give OCF codes. Their table is in actions.c. */
#ifndef SYSTOLE_RUN_ACTION_RUN_H
#define SYSTOLE_RUN_ACTION_RUN_H

int action_run(const char *name, char *const *env);
void action_usage(void);

#endif
