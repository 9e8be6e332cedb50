/* setup.h - asks for what only the administrator knows, and prints the commands that configure the cluster, or runs them. What is there already
 * stays as it is. */
#ifndef SYSTOLE_CLI_SETUP_SETUP_H
#define SYSTOLE_CLI_SETUP_SETUP_H

/* It has options of its own. Returns an exit status: 0: done, or printed. 1: it has failed. 2: an answer is missing or wrong. */
int setup(int argc, char **argv);

#endif
