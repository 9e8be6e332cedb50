/* secret.h - makes passwords, and wipes them from memory. */
#ifndef SYSTOLE_CLI_JOB_SECRET_H
#define SYSTOLE_CLI_JOB_SECRET_H

/* Returns a random password of 32 characters, the most that replication takes. Upper case, digits, lower case and punctuation alternate, so it
 * has eight of each for a password policy and no dictionary word. It needs no quoting. */
char *secret_make(void);
/* Wipes and frees the text, and sets the pointer to NULL. */
void secret_free(char **text);

#endif
