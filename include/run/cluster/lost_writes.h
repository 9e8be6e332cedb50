/* lost_writes.h - the notes which say that acknowledged writes are lost, or may be. Only a person removes them. */
#pragma once

#include "base/error.h"
#include "run/node/context.h"

/* The note in a directory of saved transactions. It lists their GTIDs. */
#define LOST_NOTE "/lost"

/* Notes durably why writes may be lost. */
[[nodiscard]] int lost_writes_note(const struct context *ctx, const char *why, struct error *err);
/* Returns the message of a note that is there, even if that cannot be read, or NULL. The caller frees. */
char *lost_writes_text(const struct context *ctx);
/* Keeps a permanent node attribute while there is a note, so that the alert goes on when this node is off. */
void lost_writes_tend(const struct context *ctx);
