/* demote.h - closes writes (doc/internals/protocol-changes.md, rule 11). It never releases a commit that waits: it kills the server instead. */
#pragma once

#include "core/facts/verdict.h"
#include "run/node/context.h"

struct verdict action_demote(struct context *ctx);
