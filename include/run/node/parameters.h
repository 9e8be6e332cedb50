/* parameters.h - the parameters of before: what runs goes on with them where those of now cannot be taken, or no server starts with them. It
 * never goes back to an earlier data directory. */
#pragma once

#include "base/error.h"
#include "core/config/events.h"
#include "run/node/context.h"

/* context_open() with the parameters that are in force; config.doubt says why they are not those that are given. */
[[nodiscard]] int parameters_open(struct context *ctx, char *const *env, struct error *err);
/* A server runs with them. */
void parameters_keep(const struct context *ctx);
/* COMPAT 0.6.0: Returns an earlier action's environment with the parameters that the last monitor had. argv_free() frees it. */
char **parameters_renewed(char *const *env);
/* Returns max_lag as the last monitor had it. A resident worker's own parameters are as old as the worker. */
uint64_t parameters_max_lag_ms(const struct context *ctx);
/* Returns the data directory with which a server has run last, or NULL if none has. The caller frees. */
char *parameters_datadir(const struct context *ctx);
/* Like parameters_keep(), of the option file, which somebody may edit. */
void parameters_keep_options(const struct context *ctx);
/* ctx->server was launched just now. */
void parameters_launched(const struct context *ctx);
/* The name of one that takes a restart, and of which that server still has another value; NULL: none is known. Pacemaker forgets the restart
 * of a primary when anything calls the transition off during its demotion. */
const char *parameter_stale(const struct context *ctx);
/* No server has started, for this reason: true if there are others with which one did, which are in force from now on. */
bool parameters_go_back(struct context *ctx, const char *reason);
/* The next start tries those that are given. */
void parameters_try_anew(const struct context *ctx);
/* Notes what these options configure for the event scheduler, and returns it. The option file may be edited while the server runs. */
enum scheduler scheduler_remember(const struct context *ctx, const struct user_options *options);
