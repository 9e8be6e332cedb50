/* draining.h - closes the connections to the virtual IP in a switchover, between their transactions. */
#pragma once

#include "run/node/context.h"

/* Closes each client's connection when it is idle, and the rest after drain_timeout. New connections must be held already. */
void clients_drain(struct context *ctx);
/* Closes all that are left, readers of the binary log too, while the clients can still be told. */
void clients_close(struct context *ctx);
