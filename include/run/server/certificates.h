/* certificates.h - renews a running server's certificates, has it load them, and says what is wrong with them. Nothing here restarts a
 * server. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"
#include "run/tls/serving.h"

/* Notes that a server was started just now, with the files as they are. */
void certificates_loaded(const struct context *ctx, const struct serving *serving);
/* Sets NOTE_TLS_TROUBLE and NOTE_TLS_UNTIL. It starts a program only when a file or a name has changed, once a day, and during a trouble. */
void certificates_tend(struct context *ctx, const struct facts *facts);
