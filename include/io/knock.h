/* knock.h - whether packets get to a port of another machine and back. Nothing is said there. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "base/str.h"

/* 0: the machine has answered, be it that nobody listens there. */
[[nodiscard]] int knock(const char *host, const char *port, uint64_t deadline_ms, struct error *err);
/* Appends the numeric addresses of a host, each followed by a blank. It appends nothing if the name is not resolved in time. */
void host_addresses_add(struct strbuf *list, const char *host, uint64_t deadline_ms);
