#include "core/archive/origin.h"

#include "base/str.h"

static const struct {
	const char *name, *words;
} origins[] = {
    [ORIGIN_FIRST] = {"first", "the archive was begun"},
    [ORIGIN_RESTORE] = {"restore", "the cluster was restored"},
    [ORIGIN_GAP] = {"gap", "a gap: binary logs were purged before they were archived"},
    [ORIGIN_DIVERGED] = {"diverged", "the primary lacks transactions of the history before"},
    [ORIGIN_REWRITTEN] = {"rewritten", "RESET MASTER or a dump has changed the GTIDs"},
};

const char *origin_name(enum origin origin)
{
	return origins[origin].name;
}

const char *origin_words(enum origin origin)
{
	return origins[origin].words;
}

enum origin origin_parse(const char *name)
{
	for (size_t i = 0; i < countof(origins); i++)
		if (str_equal(origins[i].name, name))
			return (enum origin)i;
	return ORIGIN_FIRST;
}
