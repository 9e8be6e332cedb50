/* tell.h - what a recurring monitor tells Pacemaker, and when. */
#pragma once

#include "core/facts/facts.h"
#include "core/facts/verdict.h"
#include "run/node/context.h"

/* The verdict of a recurring monitor as Pacemaker is to have it: each thing is told once. */
struct verdict tell(struct context *ctx, enum role role, struct verdict verdict);
/* Deletes from the CIB the degraded monitors that a stop has cancelled, and that Pacemaker would keep as pending. */
void tell_stopped(struct context *ctx);
/* Pacemaker does not know what is here: of what it was told it may have forgotten everything. */
void tell_anew(struct context *ctx);
