/* row_sender.h - makes statements of a table's rows, each within the target's limits on packets and on its binary log. It changes no limit:
 * a row that no client could store under them is refused, with the setting that it needs. */
#pragma once

#include "base/error.h"
#include "run/rows/row_copy.h"
#include "run/rows/row_target.h"

/* Reads all rows from the source, and gives them to the target. */
[[nodiscard]] int rows_send(struct row_copy *copy, const struct row_target *target, struct error *err);
/* Empties the table that rows_send() has filled, and sends the rows again, each in the offset that the source's time zone had at its anchor.
 * A stored column such as DATE(created_at) has the value that its writer's time zone gave it, and the target computes it again. */
[[nodiscard]] int rows_send_in_zone(struct row_copy *copy, const struct row_target *target, struct error *err);
