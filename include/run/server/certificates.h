/* certificates.h - keeps the server's TLS certificate that of the files, as long as those are valid. Nothing here makes one, or restarts a
 * server. */
#ifndef SYSTOLE_RUN_SERVER_CERTIFICATES_H
#define SYSTOLE_RUN_SERVER_CERTIFICATES_H

#include "run/node/context.h"

/* The server has just read them. */
void certificates_loaded(const struct context *ctx);
/* Checks them, has new ones loaded, and stores when they expire and what is wrong. It starts a program: not for every monitor. */
void certificates_tend(struct context *ctx);

#endif
