#include "core/archive/archiver_status.h"

#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/config/config.h"
#include "core/facts/reason.h"

#define WITHIN_LEAST_S 4

char *standing_format(const struct standing *standing)
{
	return str_printf("%d %llu %llu %llu %llu %d %s", standing->primary, (unsigned long long)standing->since_s,
			  (unsigned long long)standing->round_s, (unsigned long long)standing->until_s,
			  (unsigned long long)standing->backup_s, standing->failed, standing->sentence);
}

bool standing_parse(const char *text, struct standing *ret)
{
	uint64_t numbers[6];
	for (size_t i = 0; i < ARRAY_LENGTH(numbers); i++)
		if (!text || !parse_digits(&text, &numbers[i]) || *text++ != ' ')
			return false;
	*ret = (struct standing){.primary = numbers[0],
				 .since_s = numbers[1],
				 .round_s = numbers[2],
				 .until_s = numbers[3],
				 .backup_s = numbers[4],
				 .failed = numbers[5]};
	snprintf(ret->sentence, sizeof(ret->sentence), "%s", text);
	return true;
}

uint64_t standing_within_s(const struct config *config)
{
	return config->archive_within_ms / 1000 > WITHIN_LEAST_S ? config->archive_within_ms / 1000 : WITHIN_LEAST_S;
}

static bool is_older(uint64_t time_s, uint64_t limit_s, uint64_t now_s)
{
	return now_s > time_s && now_s - time_s > limit_s;
}

/* A replica sees in its own round what the primary has written in the one before. */
bool standing_is_late(const struct config *config, const struct standing *standing, uint64_t now_s)
{
	return is_older(standing->until_s, standing_within_s(config) * (standing->primary ? 1 : 2), now_s);
}

static int backup_judge(const struct config *config, const struct standing *standing, uint64_t now_s, struct error *err)
{
	if (*standing->sentence)
		return error_because(err, REASON_ARCHIVE_WITHOUT_BACKUP, OCF_ERR_GENERIC, "%s", standing->sentence);
	if (!config->backup_max_age_ms || !standing->round_s || !standing->backup_s ||
	    !is_older(standing->backup_s, config->backup_max_age_ms / 1000, now_s))
		return 0;
	return error_because(
	    err, REASON_ARCHIVE_WITHOUT_BACKUP, OCF_ERR_GENERIC,
	    "the newest backup is %llu hours old, more than backup_max_age. Check systole-backup.timer, and run: systole backup",
	    (unsigned long long)((now_s - standing->backup_s) / 3600));
}

int standing_judge(const struct config *config, const struct standing *standing, uint64_t now_s, struct error *err)
{
	uint64_t within_s = standing_within_s(config), heard_s = standing->round_s ? standing->round_s : standing->since_s;
	bool overdue = is_older(standing->since_s, within_s, now_s), silent = is_older(heard_s, within_s, now_s);
	bool late = standing->primary && standing_is_late(config, standing, now_s);
	if (!overdue || !(silent || late || (standing->failed && !standing->primary)))
		return standing->primary && !standing->failed ? backup_judge(config, standing, now_s, err) : 0;
	_cleanup_free_ char *why = !silent && standing->failed ? str_dup(standing->sentence)
							       : str_printf("%.300s is slow, or hangs. Check its mount", config->archive);
	if (!standing->primary)
		return error_because(err, REASON_ARCHIVE_LATE, OCF_ERR_GENERIC, "as the primary this node could not archive: %s", why);
	uint64_t since_s = standing->until_s ? standing->until_s : standing->since_s;
	return error_because(err, REASON_ARCHIVE_LATE, OCF_ERR_GENERIC, "the archive is %llu s behind: %s",
			     (unsigned long long)(now_s > since_s ? now_s - since_s : 0), why);
}
