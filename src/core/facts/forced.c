#include "core/facts/forced.h"

#include "base/str.h"
#include "core/facts/identity.h"

#define EPOCHS_FORCED 100000
#define FORCED "force-quorum "

uint64_t forced_epoch(uint64_t known)
{
	return (known / EPOCHS_FORCED + 1) * EPOCHS_FORCED;
}

bool forced_between(uint64_t earlier, uint64_t later)
{
	return later >= forced_epoch(earlier);
}

char *forced_reason(uint64_t cluster)
{
	return str_printf(FORCED IDENTITY_FORMAT, (unsigned long long)cluster);
}

bool forced_without(uint64_t cluster, uint64_t known, uint64_t row_epoch, const char *row_reason)
{
	_cleanup_free_ char *reason = forced_reason(cluster);
	return known && forced_between(known, row_epoch) && (cluster ? str_equal(row_reason, reason) : str_starts(row_reason, FORCED));
}
