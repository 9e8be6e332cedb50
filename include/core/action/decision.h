/* decision.h - which decision is made, and with which configuration, as text: "monitor mariadb node=node1 interval=1000 durability=majority".
 * A trace has it in front of the facts, and so has a case of tests/golden: with both the decision can be made anew. Pure. */
#pragma once

#include "base/error.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

struct decision {
	char *name;
	decide_function *decide; /* NULL: there is no verdict of this name */
	enum gtid_flavour flavour;
	struct config config;
	char **env; /* that the configuration was loaded from, and refers to */
};

/* What the text leaves out is as usual: node1 of three, with notifications and credentials. A comma in a value becomes a blank. */
[[nodiscard]] int decision_parse(const char *text, struct decision *ret, struct error *err);
void decision_clear(struct decision *decision);
/* env: that config was loaded from. The caller frees. */
char *decision_format(decide_function *decide, const struct config *config, char *const *env, const struct facts *facts);
