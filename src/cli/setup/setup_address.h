/* setup_address.h - whether the nodes can have the virtual IP, also in different subnets. It changes nothing. */
#pragma once

#include "base/error.h"
#include "core/setup/setup.h"

/* Refuses an address that IPaddr2 could not start on this node, or with --ssh on another one, or whose prefix would take over the route to
 * another node. Also refuses a program on_role_change that is missing there. */
[[nodiscard]] int address_foresee(const struct setup *setup, struct error *err);
