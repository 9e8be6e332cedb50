#include "run/backup/backup_size.h"

#include <fts.h>
#include <string.h>
#include <sys/stat.h>

#include "base/str.h"

int backup_size_estimate(const char *datadir, uint64_t innodb, uint64_t *ret_bytes, struct error *err)
{
	char *const roots[] = {(char *)datadir, nullptr};
	FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, nullptr);
	uint64_t own_innodb = 0, others = 0;
	for (FTSENT *entry = tree ? fts_read(tree) : nullptr; entry; entry = fts_read(tree)) {
		const char *name = entry->fts_name, *suffix = strrchr(name, '.');
		if (entry->fts_level > 0 && *name == '.') /* copies, and data that was set aside */
			(void)fts_set(tree, entry, FTS_SKIP);
		else if (entry->fts_info != FTS_F)
			continue;
		else if (str_equal(suffix, ".ibd") || (!suffix && (str_starts(name, "ibdata") || str_starts(name, "undo"))))
			own_innodb += (uint64_t)entry->fts_statp->st_size;
		else if (suffix && str_in_list(".MYD .MYI .MAD .MAI .ARZ .CSV .sst", suffix))
			others += (uint64_t)entry->fts_statp->st_size;
	}
	if (tree)
		fts_close(tree);
	if (!innodb && !own_innodb)
		return error_set(err, OCF_ERR_GENERIC, "the size of the data is not known: no server says it, and %s has no tables", datadir);
	*ret_bytes = others + (innodb > own_innodb ? innodb : own_innodb);
	return 0;
}
