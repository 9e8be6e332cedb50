#include "run/archive/recall.h"

#include "base/str.h"
#include "core/config/config.h"
#include "run/storage/storage.h"

static bool names_are_unchanged(const struct recall *recall)
{
	_cleanup_(names_clear) struct names now = {0};
	if (storage_list_again(archive_newest(&recall->archive)->dir, &now, nullptr) || now.count != recall->names.count)
		return false;
	for (size_t i = 0; i < now.count; i++)
		if (!str_equal(now.items[i], recall->names.items[i]))
			return false;
	return true;
}

bool recall_holds(struct recall *recall, bool primary, bool calm)
{
	recall->rounds++;
	const struct look_facts facts = {.remote = recall->archive.count && path_is_remote(recall->archive.dir),
					 .primary = primary,
					 .settled = recall->settled,
					 .calm = calm,
					 .rounds = recall->rounds,
					 .names = recall->names.count};
	enum archive_look look = decide_archive_look(&facts);
	recall->settled = false;
	recall->tip.alone &= calm;
	if (look == LOOK_NOTHING || (look == LOOK_HISTORY && names_are_unchanged(recall))) {
		if (primary && recall->rounds == 1)
			storage_economize(recall->archive.dir);
		return true;
	}
	storage_economize(nullptr);
	archive_clear(&recall->archive);
	return false;
}

void recall_renew(struct recall *recall)
{
	recall->rounds = 0;
	names_clear(&recall->names);
	if (recall->archive.count && path_is_remote(recall->archive.dir))
		(void)storage_list(archive_newest(&recall->archive)->dir, &recall->names, nullptr);
}

int recall_tip(struct recall *recall, enum gtid_flavour flavour, struct error *err)
{
	const struct archive_history *history = archive_newest(&recall->archive);
	struct tip *tip = &recall->tip;
	uint64_t known = tip->number;
	bool plausible = path_is_remote(history->dir) && tip->day && str_starts(tip->day, history->dir) && history->until_piece == known &&
			 !history->wanted;
	if (plausible && tip->alone)
		return 0;
	tip_clear(tip);
	if (tip_read(history, flavour, tip, err))
		return -1;
	tip->alone = plausible && tip->number == known;
	return 0;
}

int recall_mark_complete(struct recall *recall, uint64_t until_s, struct error *err)
{
	struct archive_history *history = &recall->archive.histories[recall->archive.count - 1];
	if (archive_history_mark_complete(history, until_s, recall->tip.number, err))
		return -1;
	history->until_s = until_s;
	history->until_piece = recall->tip.number;
	return 0;
}

void recall_clear(struct recall *recall)
{
	archive_clear(&recall->archive);
	tip_clear(&recall->tip);
	names_clear(&recall->names);
}
