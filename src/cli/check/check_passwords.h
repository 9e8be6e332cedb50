/* check_passwords.h - finds accounts whose password a page of the guide has printed. It tries no login, because that could lock them. */
#pragma once

#include "cli/check/check_report.h"
#include "run/node/context.h"

/* Reports such accounts of the credentials file. If there are none and the server is connected, it reports those of the server, as far as
 * their hashes have no salt: MariaDB's default, and mysql_native_password. */
void printed_passwords_check(struct check_report *report, const struct database *database, struct context *ctx);
