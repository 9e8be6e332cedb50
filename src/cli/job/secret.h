/* secret.h - makes passwords. */
#pragma once

#include "base/str.h" /* secret_free() */

/* Returns a random password of 32 characters, the most that replication takes. Upper case, digits, lower case and punctuation alternate, so it
 * has eight of each for a password policy and no dictionary word. It needs no quoting. */
char *secret_make(void);
