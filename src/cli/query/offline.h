/* offline.h - what this node knows by itself, while Pacemaker does not answer. */
#ifndef SYSTOLE_CLI_QUERY_OFFLINE_H
#define SYSTOLE_CLI_QUERY_OFFLINE_H

void offline_print(void);

#endif
