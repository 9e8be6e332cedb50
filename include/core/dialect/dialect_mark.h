/* dialect_mark.h - how the statements of a comparison are told from those of clients. */
#pragma once

/* Stands before each of them. One that waits for a lock is no obstacle to a switchover. */
#define COMPARE_MARK "/* systole compare */ "
