/* address_config.h - the parameters of ocf:systole:address: those of IPaddr2, by the same names. */
#pragma once

#include "base/error.h"
#include "core/address/address.h"

/* env as for config_load(). lenient: a value that is not valid counts as not given; what is left without a valid ip has ip.length 0. */
[[nodiscard]] int address_config_load(char *const *env, bool lenient, struct address_config *ret, struct error *err);
void address_config_clear(struct address_config *config);
