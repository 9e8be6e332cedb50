#include "cli/metrics/changes.h"

#include "base/str.h"
#include "cli/metrics/metrics.h"

#define CHANGES_SHOWN 20 /* each is a time series of its own */
#define TIME "systole_change_timestamp_seconds"
#define DOWNTIME "systole_change_downtime_seconds"

static const char *const kind_names[] = {[CHANGE_OTHER] = "other", [CHANGE_FAILOVER] = "failover", [CHANGE_SWITCHOVER] = "switchover"};

static void series_add(struct strbuf *out, const char *name, const struct overview *overview, const struct database *database,
		       const struct change *change)
{
	metric_series_begin(out, name, overview, database, nullptr);
	strbuf_addf(out, ",epoch=\"%llu\",kind=\"%s\",", (unsigned long long)change->epoch, kind_names[change_kind(change)]);
	metric_label_add(out, "to", change->to);
	strbuf_add(out, "} ");
}

char *changes_metric_text(const struct overview *overview, const struct history *histories)
{
	struct strbuf times = {0};
	_cleanup_strbuf_ struct strbuf downtimes = {0};
	strbuf_add(&times, "# HELP " TIME " When the primary changed.\n# TYPE " TIME " gauge\n");
	strbuf_add(&downtimes, "# HELP " DOWNTIME " For how long nobody could write at that change.\n# TYPE " DOWNTIME " gauge\n");
	for (size_t i = 0; i < overview->count; i++) {
		const struct history *history = &histories[i];
		for (size_t n = history->count > CHANGES_SHOWN ? history->count - CHANGES_SHOWN : 0; n < history->count; n++) {
			const struct change *change = &history->items[n];
			/* Its kind is not known before its cause is, and a label must not change. */
			if (!change->cause)
				continue;
			series_add(&times, TIME, overview, &overview->databases[i], change);
			strbuf_addf(&times, "%lld\n", (long long)change->at);
			if (change_pause(change) == PHASE_UNKNOWN)
				continue;
			series_add(&downtimes, DOWNTIME, overview, &overview->databases[i], change);
			strbuf_addf(&downtimes, "%.3f\n", (double)change_pause(change) / 1000);
		}
	}
	strbuf_add(&times, downtimes.text);
	return strbuf_take(&times);
}
