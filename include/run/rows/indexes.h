/* indexes.h - lets the target build a table's secondary indexes after its rows have arrived. Sorting all rows once writes each page of an
 * index once. Row by row, an index that outgrows the buffer pool costs a read and a write for most rows.
 * A table that core/backup/index_text.h does not understand keeps all its indexes. */
#pragma once

#include "base/error.h"
#include "run/rows/row_copy.h"
#include "run/rows/row_target.h"

/* Takes those indexes from the empty destination that it can do without. It also finds out in which order the rows may be stored. */
[[nodiscard]] int indexes_postpone(struct row_copy *copy, const struct row_target *target, struct error *err);
/* Builds them. Fails unless the destination then has the definition that it had before. */
[[nodiscard]] int indexes_build(const struct row_copy *copy, const struct row_target *target, struct error *err);
