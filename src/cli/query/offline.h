/* offline.h - what this node knows by itself, while Pacemaker does not answer. */
#ifndef SYSTOLE_CLI_QUERY_OFFLINE_H
#define SYSTOLE_CLI_QUERY_OFFLINE_H

/* Prints, for each database, this node's last role and the last primary that it knows of, from its local files. */
void offline_print(void);
/* Prints a line if the guard keeps clients away from this node's server. */
void suspension_print(const char *resource);

#endif
