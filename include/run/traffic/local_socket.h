/* local_socket.h - keeps clients away from the server's unix sockets, which no packet filter sees. Each gets another name, under which
 * the agent and an administrator still reach the server. File permissions would not stop the clients that run as root. */
#pragma once

#include "run/node/context.h"

/* Appends SOCKET_SUSPENDED to the name of each socket. A socket that is not there is no error. */
[[nodiscard]] int local_socket_hide(const struct context *ctx, struct error *err);
/* Gives each socket its name back, unless a later server has made a new one. */
[[nodiscard]] int local_socket_restore(const struct context *ctx, struct error *err);
