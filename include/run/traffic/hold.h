/* hold.h - clients that connect for each request see a switchover as a pause: before writes are closed, whoever wants a new connection to an address that
 * goes with the primary is not answered, and tries again, until the address has moved. Those that are connected end what they have begun. */
#pragma once

#include "run/node/context.h"

/* Before a demotion, and when this node is promoted again. False: they are not held. */
bool clients_hold(struct context *ctx);
void clients_let_in(struct context *ctx);
