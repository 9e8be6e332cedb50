/* setup_answers.h - what people answer, made into what is meant, or refused with the cause. */
#pragma once

#include "base/error.h"
#include "core/config/config.h"
#include "core/setup/setup.h"

/* Takes an answer as people type it. 0, or -1 with what is wrong with it; the answer before it is gone then. */
[[nodiscard]] int setup_take(struct setup *setup, enum setup_question question, const char *text, struct error *err);
void setup_clear(struct setup *setup);
/* What the answers mean, where that is not what everybody would expect: a sentence a line. The caller frees; "": nothing. */
char *setup_meaning(const struct setup *setup);
/* The parameters as the agent would read them. The caller clears. */
[[nodiscard]] int setup_config(const struct setup *setup, struct config *ret, struct error *err);
