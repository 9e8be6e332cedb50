/* outage.h - notes that a remote does not answer, and waits for it after storage_wait_with(). Only run/storage uses it. */
#pragma once

#include "base/error.h"

/* Forgets an outage. From now on, the store counts as answering when this small file can be read, or is known to be missing. */
void outage_reset(const char *dir, const char *name);
/* Makes storage_check() fail with this error. */
void outage_note(const struct error *why);
/* Asks the store for that file. A run of rclone on many files needs this watch, or it tries each of them for seconds. */
bool store_answers(void);
/* Tells whether to repeat a read that has failed, after waiting until the store answers. *failures counts those that were no outage. */
bool outage_retry(unsigned int *failures, const struct error *why);
