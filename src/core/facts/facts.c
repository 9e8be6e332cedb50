#include "core/facts/facts.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/facts/identity.h"
#include "core/facts/record.h"

static const char *const tri_names[] = {"unknown", "no", "yes", nullptr};
static const char *const preference_names[] = {"unknown", "never", "avoid", "neutral", "prefer", nullptr};
static const char *const amnesia_names[] = {"none", "power", "data", "restore", nullptr};
static const char *const rewrite_names[] = {"unknown", "none", "back", "ahead", nullptr};
static const char *const role_names[] = {"unknown", "replica", "primary", "recovering", "leaf", "witness", nullptr};
static const char *const state_names[] = {"unknown", "dead", "starting", "up", "busy", "frozen", "killed", nullptr};
static const char *const tail_names[] = {"unknown", "none", "cut", "other", nullptr};
static const char *const disk_names[] = {"unknown", "waits", "writes", "full", "read-only", "broken", nullptr};
static const char *const thread_names[] = {"unknown", "stopped", "connecting", "running", nullptr};
static const char *const flavour_names[] = {
    [GTID_FLAVOUR_UNKNOWN] = "unknown", [GTID_FLAVOUR_MYSQL] = "mysql", [GTID_FLAVOUR_MARIADB] = "mariadb", nullptr};

const char *tri_name(enum tri value)
{
	return tri_names[value];
}

const char *role_name(enum role value)
{
	return role_names[value];
}

static int name_find(const char *const *names, const char *name)
{
	for (int i = 0; names[i]; i++)
		if (strcmp(names[i], name) == 0)
			return i;
	return -1;
}

const char *amnesia_name(enum amnesia value)
{
	return amnesia_names[value];
}

enum amnesia amnesia_parse(const char *name)
{
	for (int i = 0; amnesia_names[i]; i++)
		if (str_equal(name, amnesia_names[i]))
			return (enum amnesia)i;
	return name ? AMNESIA_DATA : AMNESIA_NONE;
}

enum role role_parse(const char *name)
{
	int i = name ? name_find(role_names, name) : -1;
	return i < 0 ? ROLE_UNKNOWN : (enum role)i;
}

enum tri tri_read_only(const char *value)
{
	bool on = true;
	return value && (str_starts(value, "NO_LOCK") || parse_bool(value, &on)) ? tri_of(on) : TRI_UNKNOWN;
}

const char *flavour_id(enum gtid_flavour flavour)
{
	return flavour_names[flavour];
}

enum gtid_flavour flavour_of_id(const char *name)
{
	int i = name ? name_find(flavour_names, name) : -1;
	return i < 0 ? GTID_FLAVOUR_UNKNOWN : (enum gtid_flavour)i;
}

enum preference preference_parse(const char *name)
{
	int i = name ? name_find(preference_names, name) : -1;
	return i < 0 ? PREFERENCE_UNKNOWN : (enum preference)i;
}

enum fact_type {
	FACT_NAMES, /* an enum, by its names */
	FACT_NUMBER,
	FACT_TEXT, /* blanks are written as '_' */
	FACT_SET,
	FACT_RECORD,
	FACT_VOTERS, /* whom that record names */
	FACT_IDENTITY,
};

struct fact_row {
	const char *name;
	enum fact_type type;
	size_t offset;
	const char *const *names;
};

#define SERVER(f) offsetof(struct facts, server.f)
#define OWN(f) offsetof(struct facts, f)
#define PEER(f) offsetof(struct peer_facts, f)

static const struct fact_row own_rows[] = {
    {"server.state", FACT_NAMES, SERVER(state), state_names},
    {"server.writable", FACT_NAMES, SERVER(writable), tri_names},
    {"server.agent_writable", FACT_NAMES, SERVER(agent_writable), tri_names},
    {"server.server_id", FACT_NUMBER, SERVER(server_id), nullptr},
    {"server.uuid", FACT_TEXT, SERVER(uuid), nullptr},
    {"server.series", FACT_NUMBER, SERVER(series), nullptr},
    {"server.flavour", FACT_NAMES, SERVER(flavour), flavour_names},
    {"server.identity", FACT_IDENTITY, SERVER(identity), nullptr},
    {"server.identity_known", FACT_NAMES, SERVER(identity_known), tri_names},
    {"server.admitted", FACT_NAMES, SERVER(admitted), tri_names},
    {"server.scheduler", FACT_NAMES, SERVER(scheduler), tri_names},
    {"server.sync_failed", FACT_NAMES, SERVER(sync_failed), tri_names},
    {"server.unguarded", FACT_NAMES, SERVER(unguarded), tri_names},
    {"server.executed", FACT_SET, SERVER(executed), nullptr},
    {"server.received", FACT_SET, SERVER(received), nullptr},
    {"server.has_source", FACT_NAMES, SERVER(has_source), tri_names},
    {"server.source_host", FACT_TEXT, SERVER(source_host), nullptr},
    {"server.source_port", FACT_NUMBER, SERVER(source_port), nullptr},
    {"server.auto_position", FACT_NAMES, SERVER(auto_position), tri_names},
    {"server.receiver", FACT_NAMES, SERVER(receiver), thread_names},
    {"server.applier", FACT_NAMES, SERVER(applier), thread_names},
    {"server.receiver_denied", FACT_NAMES, SERVER(receiver_denied), tri_names},
    {"server.receiver_error", FACT_TEXT, SERVER(receiver_error), nullptr},
    {"server.applier_error", FACT_TEXT, SERVER(applier_error), nullptr},
    {"server.refuses", FACT_NAMES, SERVER(refuses), tri_names},
    {"server.domain", FACT_NUMBER, SERVER(domain), nullptr},
    {"server.channels", FACT_TEXT, SERVER(channels), nullptr},
    {"server.keyless", FACT_TEXT, SERVER(keyless), nullptr},
    {"server.plugin_missing", FACT_NAMES, SERVER(plugin_missing), tri_names},
    {"server.unheard", FACT_NUMBER, SERVER(unheard), nullptr},
    {"server.accounts_lapse", FACT_NAMES, SERVER(accounts_lapse), tri_names},
    {"server.purged", FACT_SET, SERVER(purged), nullptr},
    {"server.denied", FACT_NAMES, SERVER(denied), tri_names},
    {"server.filter", FACT_TEXT, SERVER(filter), nullptr},
    {"server.drops", FACT_NAMES, SERVER(drops), tri_names},
    {"server.lag_s", FACT_NUMBER, SERVER(lag_s), nullptr},
    {"server.relay_bytes", FACT_NUMBER, SERVER(relay_bytes), nullptr},
    {"server.lasting", FACT_NUMBER, SERVER(lasting), nullptr},
    {"server.delay_s", FACT_NUMBER, SERVER(delay_s), nullptr},
    {"server.lagging", FACT_NAMES, SERVER(lagging), tri_names},
    {"server.left_ms", FACT_NUMBER, SERVER(left_ms), nullptr},
    {"server.still_ms", FACT_NUMBER, SERVER(still_ms), nullptr},
    {"server.lock_known", FACT_NAMES, SERVER(lock_known), tri_names},
    {"server.lock", FACT_TEXT, SERVER(lock), nullptr},
    {"server.source_on", FACT_NAMES, SERVER(source_on), tri_names},
    {"server.replica_on", FACT_NAMES, SERVER(replica_on), tri_names},
    {"server.lossless", FACT_NAMES, SERVER(lossless), tri_names},
    {"server.wait_count", FACT_NUMBER, SERVER(wait_count), nullptr},
    {"server.clients", FACT_NUMBER, SERVER(clients), nullptr},
    {"server.ours", FACT_NUMBER, SERVER(ours), nullptr},
    {"server.replicas_known", FACT_NAMES, SERVER(replicas_known), tri_names},
    {"server.foreign", FACT_NUMBER, SERVER(foreign), nullptr},
    {"server.foreign_acknowledge", FACT_NAMES, SERVER(foreign_acknowledge), tri_names},
    {"server.waiting", FACT_NUMBER, SERVER(waiting), nullptr},
    {"server.waiting_known", FACT_NAMES, SERVER(waiting_known), tri_names},
    {"server.acknowledged", FACT_NUMBER, SERVER(acknowledged), nullptr},
    {"server.data_epoch", FACT_NUMBER, SERVER(data_epoch), nullptr},
    {"server.data_epoch_known", FACT_NAMES, SERVER(data_epoch_known), tri_names},
    {"server.user_data", FACT_NAMES, SERVER(user_data), tri_names},
    {"server.accounts", FACT_NAMES, SERVER(accounts), tri_names},
    {"server.copy_wanted", FACT_NAMES, SERVER(copy_wanted), tri_names},
    {"server.drill_wanted", FACT_NAMES, SERVER(drill_wanted), tri_names},
    {"server.pages_wanted", FACT_NUMBER, SERVER(pages_wanted), nullptr},
    {"server.sessions", FACT_NUMBER, SERVER(sessions), nullptr},
    {"server.sessions_known", FACT_NAMES, SERVER(sessions_known), tri_names},
    {"binlogs.wanted", FACT_NAMES, OWN(binlogs.wanted), tri_names},
    {"binlogs.expire", FACT_NAMES, OWN(binlogs.expire), tri_names},
    {"binlogs.scarce", FACT_NAMES, OWN(binlogs.scarce), tri_names},
    {"binlogs.unarchived", FACT_NAMES, OWN(binlogs.unarchived), tri_names},
    {"binlogs.known", FACT_NAMES, OWN(binlogs.known), tri_names},
    {"binlogs.bytes", FACT_NUMBER, OWN(binlogs.bytes), nullptr},
    {"binlogs.age_ms", FACT_NUMBER, OWN(binlogs.age_ms), nullptr},
    {"disk.state", FACT_NAMES, OWN(disk.state), disk_names},
    {"disk.directory", FACT_TEXT, OWN(disk.directory), nullptr},
    {"disk.ms", FACT_NUMBER, OWN(disk.ms), nullptr},
    {"disk.counted", FACT_NAMES, OWN(disk.counted), tri_names},
    {"disk.requests", FACT_NUMBER, OWN(disk.requests), nullptr},
    {"disk.bytes", FACT_NUMBER, OWN(disk.bytes), nullptr},
    {"disk.delayed_ms", FACT_NUMBER, OWN(disk.delayed_ms), nullptr},
    {"grey.ms", FACT_NUMBER, OWN(grey.ms), nullptr},
    {"grey.ill_ms", FACT_NUMBER, OWN(grey.ill_ms), nullptr},
    {"grey.ill_looks", FACT_NUMBER, OWN(grey.ill_looks), nullptr},
    {"grey.still_ms", FACT_NUMBER, OWN(grey.still_ms), nullptr},
    {"grey.idle", FACT_NAMES, OWN(grey.idle), tri_names},
    {"grey.lock_ms", FACT_NUMBER, OWN(grey.lock_ms), nullptr},
    {"grey.holder", FACT_TEXT, OWN(grey.holder), nullptr},
    {"grey.statement", FACT_TEXT, OWN(grey.statement), nullptr},
    {"local_role", FACT_NAMES, OWN(local_role), role_names},
    {"promised", FACT_NUMBER, OWN(promised), nullptr},
    {"primary_epoch", FACT_NUMBER, OWN(primary_epoch), nullptr},
    {"record", FACT_RECORD, OWN(record), nullptr},
    {"voters", FACT_VOTERS, OWN(record), nullptr},
    {"waiver", FACT_NAMES, OWN(record.waiver), waiver_names},
    {"growth", FACT_NAMES, OWN(record.growth), growth_names},
    {"alone_asked", FACT_NAMES, OWN(alone_asked), tri_names},
    {"datadir_empty", FACT_NAMES, OWN(datadir_empty), tri_names},
    {"stranger", FACT_TEXT, OWN(stranger), nullptr},
    {"damaged", FACT_NAMES, OWN(damaged), tri_names},
    {"undo_refused", FACT_NAMES, OWN(undo_refused), tri_names},
    {"damage", FACT_TEXT, OWN(damage), nullptr},
    {"differing", FACT_TEXT, OWN(differing), nullptr},
    {"pages_clean", FACT_NAMES, OWN(pages_clean), tri_names},
    {"filling", FACT_NAMES, OWN(filling), tri_names},
    {"leaving", FACT_NAMES, OWN(leaving), tri_names},
    {"copy_whole", FACT_NAMES, OWN(copy_whole), tri_names},
    {"copy_placed", FACT_NAMES, OWN(copy_placed), tri_names},
    {"aside", FACT_NAMES, OWN(aside), tri_names},
    {"crowded", FACT_NAMES, OWN(crowded), tri_names},
    {"copies_failed", FACT_NUMBER, OWN(copies_failed), nullptr},
    {"copy_remedy", FACT_NUMBER, OWN(copy_remedy), nullptr},
    {"copy_error", FACT_TEXT, OWN(copy_error), nullptr},
    {"replaced", FACT_NUMBER, OWN(replaced), nullptr},
    {"rebuilds", FACT_NUMBER, OWN(rebuilds), nullptr},
    {"rebuilds_alike", FACT_NUMBER, OWN(rebuilds_alike), nullptr},
    {"rebuild_cause", FACT_TEXT, OWN(rebuild_cause), nullptr},
    {"identity", FACT_IDENTITY, OWN(identity), nullptr},
    {"accept_data", FACT_NAMES, OWN(accept_data), tri_names},
    {"state_was_foreign", FACT_NAMES, OWN(state_was_foreign), tri_names},
    {"copy_due", FACT_NAMES, OWN(copy_due), tri_names},
    {"fill_asked", FACT_NAMES, OWN(fill_asked), tri_names},
    {"donating", FACT_NAMES, OWN(donating), tri_names},
    {"tail", FACT_NAMES, OWN(tail), tail_names},
    {"tail_at", FACT_NUMBER, OWN(tail_at), nullptr},
    {"tail_count", FACT_NUMBER, OWN(tail_count), nullptr},
    {"worker", FACT_NAMES, OWN(worker), tri_names},
    {"same_boot", FACT_NAMES, OWN(same_boot), tri_names},
    {"shutdown_sent", FACT_NAMES, OWN(shutdown_sent), tri_names},
    {"deadline_near", FACT_NAMES, OWN(deadline_near), tri_names},
    {"moment_over", FACT_NAMES, OWN(moment_over), tri_names},
    {"patience_over", FACT_NAMES, OWN(patience_over), tri_names},
    {"close_failures", FACT_NUMBER, OWN(close_failures), nullptr},
    {"cut_since_failure", FACT_NAMES, OWN(cut_since_failure), tri_names},
    {"diverged_twice", FACT_NAMES, OWN(diverged_twice), tri_names},
    {"sysvars_set", FACT_NAMES, OWN(sysvars_set), tri_names},
    {"source_set", FACT_NAMES, OWN(source_set), tri_names},
    {"published", FACT_NAMES, OWN(published), tri_names},
    {"round_begun", FACT_NAMES, OWN(round_begun), tri_names},
    {"reported", FACT_NAMES, OWN(reported), tri_names},
    {"killed_ms", FACT_NUMBER, OWN(killed_ms), nullptr},
    {"killed_for", FACT_TEXT, OWN(killed_for), nullptr},
    {"disconnected_before", FACT_NAMES, OWN(disconnected_before), tri_names},
    {"disconnected_ms", FACT_NUMBER, OWN(disconnected_ms), nullptr},
    {"promotions_failed", FACT_NUMBER, OWN(promotions_failed), nullptr},
    {"diverged_before", FACT_NAMES, OWN(divergence_noted), tri_names}, /* the name that released traces have */
    {"divergence", FACT_TEXT, OWN(divergence), nullptr},
    {"differing_row_until", FACT_NUMBER, OWN(differing_row_until), nullptr},
    {"was_outdated", FACT_NAMES, OWN(was_outdated), tri_names},
    {"behind_still_ms", FACT_NUMBER, OWN(behind_still_ms), nullptr},
    {"reads_before", FACT_NAMES, OWN(reads_before), tri_names},
    {"kept_voting", FACT_NAMES, OWN(kept_voting), tri_names},
    {"detached", FACT_NAMES, OWN(detached), tri_names},
    {"opened_now", FACT_NAMES, OWN(opened_now), tri_names},
    {"sessions_left", FACT_NUMBER, OWN(sessions_left), nullptr},
    {"stalled", FACT_NAMES, OWN(stalled), tri_names},
    {"stuck", FACT_NAMES, OWN(stuck), tri_names},
    {"generation", FACT_NUMBER, OWN(generation), nullptr},
    {"loading", FACT_NAMES, OWN(loading), tri_names},
    {"unreplicated", FACT_NAMES, OWN(unreplicated), tri_names},
    {"commits_escaped", FACT_NAMES, OWN(commits_escaped), tri_names},
    {"written_here", FACT_NAMES, OWN(written_here), tri_names},
    {"disk.limit_ms", FACT_NUMBER, OWN(disk.limit_ms), nullptr},
    {"rewrite", FACT_NAMES, OWN(rewrite), rewrite_names},
    {"rewritten", FACT_NAMES, OWN(rewritten), rewrite_names},
    {"grey.tangled", FACT_NAMES, OWN(grey.tangled), tri_names},
    {"grey.own_lock", FACT_NAMES, OWN(grey.own_lock), tri_names},
    {"copy_held_up", FACT_NAMES, OWN(copy_held_up), tri_names},
    {"outsiders_cut", FACT_NAMES, OWN(outsiders_cut), tri_names},
    {"outsider", FACT_TEXT, OWN(outsider), nullptr},
    {"rejoining", FACT_NAMES, OWN(rejoining), tri_names},
    {"primary_heard", FACT_NAMES, OWN(primary_heard), tri_names},
    {"address_fault", FACT_TEXT, OWN(address_fault), nullptr},
    {"applier_tried", FACT_NAMES, OWN(applier_tried), tri_names},
    {"back_failed", FACT_NAMES, OWN(back_failed), tri_names},
    {"told", FACT_NAMES, OWN(told), tri_names},
    {"released", FACT_NAMES, OWN(released), tri_names},
    {"marked", FACT_NAMES, OWN(marked), tri_names},
    {"marker_stalled", FACT_NAMES, OWN(marker_stalled), tri_names},
    {"synced", FACT_NAMES, OWN(synced), tri_names},
    {"managed", FACT_NAMES, OWN(managed), tri_names},
    {"quorum", FACT_NAMES, OWN(quorum), tri_names},
    {"switchover_refused", FACT_TEXT, OWN(switchover_refused), nullptr},
    {"refused_before", FACT_NAMES, OWN(refused_before), tri_names},
    {"delay_s", FACT_NUMBER, OWN(delay_s), nullptr},
    {"source", FACT_TEXT, OWN(source), nullptr},
    {"witness", FACT_NAMES, OWN(witness), tri_names},
    {"amnesia", FACT_NAMES, OWN(amnesia), amnesia_names},
    {"amnesia_epoch", FACT_NUMBER, OWN(amnesia_epoch), nullptr},
    {"mismatch", FACT_TEXT, OWN(mismatch), nullptr},
    {"gap", FACT_TEXT, OWN(gap), nullptr},
    {"drift", FACT_TEXT, OWN(drift), nullptr},
    {"differs", FACT_NAMES, OWN(differs), tri_names},
    {"objects_differ", FACT_NAMES, OWN(objects_differ), tri_names},
    {"dispute_turned", FACT_NAMES, OWN(dispute_turned), tri_names},
    {"chosen", FACT_NAMES, OWN(chosen), tri_names},
    {"preference", FACT_NAMES, OWN(preference), preference_names},
    {"preferred_elsewhere", FACT_NAMES, OWN(preferred_elsewhere), tri_names},
    {"peers_known", FACT_NAMES, OWN(peers_known), tri_names},
    {"nodes_known", FACT_NAMES, OWN(nodes_known), tri_names},
};

static const struct fact_row peer_rows[] = {
    {"role", FACT_NAMES, PEER(role), role_names},
    {"epoch", FACT_NUMBER, PEER(epoch), nullptr},
    {"promised", FACT_NUMBER, PEER(promised), nullptr},
    {"address", FACT_TEXT, PEER(address), nullptr},
    {"port", FACT_NUMBER, PEER(port), nullptr},
    {"server_id", FACT_NUMBER, PEER(server_id), nullptr},
    {"series", FACT_NUMBER, PEER(series), nullptr},
    {"flavour", FACT_NAMES, PEER(flavour), flavour_names},
    {"identity", FACT_IDENTITY, PEER(identity), nullptr},
    {"data_identity", FACT_IDENTITY, PEER(data_identity), nullptr},
    {"accept_data", FACT_NAMES, PEER(accept_data), tri_names},
    {"unguarded", FACT_NAMES, PEER(unguarded), tri_names},
    {"data", FACT_NAMES, PEER(data), tri_names},
    {"reads", FACT_NAMES, PEER(reads), tri_names},
    {"diverged", FACT_NAMES, PEER(diverged), tri_names},
    {"worker", FACT_NAMES, PEER(worker), tri_names},
    {"ill", FACT_NAMES, PEER(ill), tri_names},
    {"disk_fault", FACT_NAMES, PEER(disk_fault), tri_names},
    {"stopped", FACT_NAMES, PEER(stopped), tri_names},
    {"no_address", FACT_NAMES, PEER(no_address), tri_names},
    {"damaged", FACT_NAMES, PEER(damaged), tri_names},
    {"pages_clean", FACT_NAMES, PEER(pages_clean), tri_names},
    {"source", FACT_TEXT, PEER(source), nullptr},
    {"witness", FACT_NAMES, PEER(witness), tri_names},
    {"released", FACT_NAMES, PEER(released), tri_names},
    {"record", FACT_RECORD, PEER(record), nullptr},
    {"voters", FACT_VOTERS, PEER(record), nullptr},
    {"waiver", FACT_NAMES, PEER(record.waiver), waiver_names},
    {"growth", FACT_NAMES, PEER(record.growth), growth_names},
    {"assumes_adaptive", FACT_NAMES, PEER(assumes_adaptive), tri_names},
    {"clean", FACT_NAMES, PEER(clean), tri_names},
    {"idle", FACT_NAMES, PEER(idle), tri_names},
    {"maintenance", FACT_NAMES, PEER(maintenance), tri_names},
    {"report_epoch", FACT_NUMBER, PEER(report_epoch), nullptr},
    {"report_candidate", FACT_TEXT, PEER(report_candidate), nullptr},
    {"held", FACT_SET, PEER(held), nullptr},
    {"applied", FACT_SET, PEER(applied), nullptr},
    {"broken", FACT_NAMES, PEER(broken), tri_names},
    {"reluctant", FACT_NAMES, PEER(reluctant), tri_names},
    {"left", FACT_NAMES, PEER(left), tri_names},
    {"data_epoch", FACT_NUMBER, PEER(data_epoch), nullptr},
    {"data_epoch_known", FACT_NAMES, PEER(data_epoch_known), tri_names},
    {"asked", FACT_NAMES, PEER(asked), tri_names},
    {"position", FACT_SET, PEER(position), nullptr},
    {"purged", FACT_SET, PEER(purged), nullptr},
    {"uuid", FACT_TEXT, PEER(uuid), nullptr},
    {"waiting", FACT_NUMBER, PEER(waiting), nullptr},
    {"committing", FACT_NAMES, PEER(committing), tri_names},
    {"clients", FACT_NUMBER, PEER(clients), nullptr},
    {"obstacle", FACT_TEXT, PEER(obstacle), nullptr},
    {"generation", FACT_NUMBER, PEER(generation), nullptr},
    {"amnesia", FACT_NAMES, PEER(amnesia), amnesia_names},
    {"amnesia_epoch", FACT_NUMBER, PEER(amnesia_epoch), nullptr},
    {"unproved_epoch", FACT_NUMBER, PEER(unproved_epoch), nullptr},
    {"loading", FACT_NAMES, PEER(loading), tri_names},
    {"channels", FACT_TEXT, PEER(channels), nullptr},
    {"denied", FACT_NAMES, PEER(denied), tri_names},
    {"ask_error", FACT_TEXT, PEER(ask_error), nullptr},
};

static_assert(sizeof(enum tri) == sizeof(int) && sizeof(enum role) == sizeof(int), "named facts are stored as int");

static void row_clear(const struct fact_row *row, void *base)
{
	void *field = (char *)base + row->offset;
	if (row->type == FACT_TEXT)
		str_set(field, nullptr);
	else if (row->type == FACT_SET)
		gtid_set_freep(field);
}

static void peer_clear(struct peer_facts *peer)
{
	for (size_t i = 0; i < countof(peer_rows); i++)
		row_clear(&peer_rows[i], peer);
	free(peer->name);
}

void peer_facts_reset(struct peer_facts *peer)
{
	const struct peer_facts kept = {.name = str_dup(peer->name), .source = str_dup(peer->source), .witness = peer->witness};
	peer_clear(peer);
	*peer = kept;
}

void facts_clear(struct facts *facts)
{
	for (size_t i = 0; i < countof(own_rows); i++)
		row_clear(&own_rows[i], facts);
	for (size_t p = 0; p < facts->peer_count; p++)
		peer_clear(&facts->peers[p]);
	free(facts->peers);
	peer_clear(&facts->site);
	*facts = (struct facts){0};
}

void server_facts_clear(struct server_facts *server)
{
	struct facts facts = {.server = *server};
	facts_clear(&facts);
	*server = facts.server;
}

const struct peer_facts *facts_find(const struct facts *facts, const char *name)
{
	for (size_t i = 0; name && i < facts->peer_count; i++)
		if (strcmp(facts->peers[i].name, name) == 0)
			return &facts->peers[i];
	return name && facts->site.name && strcmp(facts->site.name, name) == 0 ? &facts->site : nullptr;
}

struct peer_facts *facts_peer(struct facts *facts, const char *name)
{
	for (size_t i = 0; i < facts->peer_count; i++)
		if (strcmp(facts->peers[i].name, name) == 0)
			return &facts->peers[i];
	facts->peers = mem_grow(facts->peers, facts->peer_count + 1, sizeof(*facts->peers));
	struct peer_facts *peer = &facts->peers[facts->peer_count++];
	*peer = (struct peer_facts){.name = str_dup(name)};
	return peer;
}

static void row_format(const struct fact_row *row, const char *prefix, const void *base, struct strbuf *out)
{
	const void *field = (const char *)base + row->offset;
	const char *lead = out->length ? " " : "";
	switch (row->type) {
	case FACT_NAMES:
		if (*(const int *)field)
			strbuf_addf(out, "%s%s%s=%s", lead, prefix, row->name, row->names[*(const int *)field]);
		return;
	case FACT_NUMBER:
		if (*(const uint64_t *)field)
			strbuf_addf(out, "%s%s%s=%llu", lead, prefix, row->name, *(const unsigned long long *)field);
		return;
	case FACT_TEXT:
		if (*(char *const *)field) {
			_cleanup_free_ char *text = str_dup(*(char *const *)field);
			for (char *c = text; *c; c++)
				if (*c == ' ' || *c == '\n' || *c == '\t')
					*c = '_';
			strbuf_addf(out, "%s%s%s=%s", lead, prefix, row->name, text);
		}
		return;
	case FACT_SET:
		if (*(struct gtid_set *const *)field) {
			_cleanup_free_ char *text = gtid_set_format(*(struct gtid_set *const *)field);
			strbuf_addf(out, "%s%s%s=%s", lead, prefix, row->name, text);
		}
		return;
	case FACT_RECORD:
		if (((const struct record *)field)->epoch) {
			_cleanup_free_ char *text = record_format(field);
			strbuf_addf(out, "%s%s%s=%s", lead, prefix, row->name, text);
		}
		return;
	case FACT_IDENTITY:
		if (((const struct identity *)field)->database) {
			_cleanup_free_ char *text = identity_format(field);
			strbuf_addf(out, "%s%s%s=%s", lead, prefix, row->name, text);
		}
		return;
	case FACT_VOTERS:
		if (*((const struct record *)field)->named)
			strbuf_addf(out, "%s%s%s=%s", lead, prefix, row->name, ((const struct record *)field)->named);
		return;
	}
}

static void peer_format(const char *name, const struct peer_facts *peer, struct strbuf *out)
{
	_cleanup_free_ char *prefix = str_printf("%s.", name);
	for (size_t i = 0; i < countof(peer_rows); i++)
		row_format(&peer_rows[i], prefix, peer, out);
}

char *facts_format(const struct facts *facts)
{
	struct strbuf out = {0};
	for (size_t i = 0; i < countof(own_rows); i++)
		row_format(&own_rows[i], "", facts, &out);
	for (size_t p = 0; p < facts->peer_count; p++)
		peer_format(facts->peers[p].name, &facts->peers[p], &out);
	if (facts->site.name)
		peer_format(facts->site.name, &facts->site, &out);
	return strbuf_take(&out);
}

static bool row_store(const struct fact_row *row, void *base, const char *text, enum gtid_flavour flavour)
{
	void *field = (char *)base + row->offset;
	int found;
	switch (row->type) {
	case FACT_NAMES:
		found = name_find(row->names, text);
		if (found >= 0)
			*(int *)field = found;
		return found >= 0;
	case FACT_NUMBER:
		return parse_u64(text, 0, UINT64_MAX, field);
	case FACT_TEXT:
		str_set(field, text);
		return true;
	case FACT_SET:
		gtid_set_freep(field);
		*(struct gtid_set **)field = gtid_set_parse(flavour, text);
		return *(struct gtid_set **)field != nullptr;
	case FACT_RECORD:
		return record_parse(text, field);
	case FACT_IDENTITY:
		return identity_parse(text, field);
	case FACT_VOTERS:
		return record_named_parse(text, field);
	}
	return false;
}

static bool field_store(struct facts *facts, const char *key, const char *value, enum gtid_flavour flavour)
{
	for (size_t i = 0; i < countof(own_rows); i++)
		if (strcmp(own_rows[i].name, key) == 0)
			return row_store(&own_rows[i], facts, value, flavour);
	const char *dot = strrchr(key, '.');
	for (size_t i = 0; dot && i < countof(peer_rows); i++) {
		if (strcmp(peer_rows[i].name, dot + 1) != 0)
			continue;
		_cleanup_free_ char *name = str_ndup(key, (size_t)(dot - key));
		if (!str_in_list(OUTSIDE_NAMES, name))
			return row_store(&peer_rows[i], facts_peer(facts, name), value, flavour);
		str_set(&facts->site.name, name);
		return row_store(&peer_rows[i], &facts->site, value, flavour);
	}
	return false;
}

int facts_parse(const char *line, enum gtid_flavour flavour, struct facts *ret, struct error *err)
{
	struct facts facts = {0};
	struct fields fields;
	if (!fields_parse(line, &fields))
		return error_set(err, OCF_ERR_GENERIC, "not a line of facts: expected fields of the form key=value, each once");
	for (size_t i = 0; i < fields.count; i++) {
		if (field_store(&facts, fields.items[i].key, fields.items[i].value, flavour))
			continue;
		error_set(err, OCF_ERR_GENERIC, "unknown fact, or invalid value: %.200s=%.200s", fields.items[i].key,
			  fields.items[i].value);
		fields_clear(&fields);
		facts_clear(&facts);
		return -1;
	}
	fields_clear(&fields);
	*ret = facts;
	return 0;
}

static enum gtid_flavour rows_flavour(const struct fact_row *rows, size_t count, const void *base)
{
	for (size_t i = 0; i < count; i++) {
		struct gtid_set *const *set = (const void *)((const char *)base + rows[i].offset);
		if (rows[i].type == FACT_SET && *set)
			return gtid_set_flavour(*set);
	}
	return GTID_FLAVOUR_UNKNOWN;
}

enum gtid_flavour facts_flavour(const struct facts *facts)
{
	enum gtid_flavour flavour = rows_flavour(own_rows, countof(own_rows), facts);
	for (size_t i = 0; !flavour && i < facts->peer_count; i++)
		flavour = rows_flavour(peer_rows, countof(peer_rows), &facts->peers[i]);
	return flavour;
}

struct gtid_set *server_held(const struct server_facts *server)
{
	/* A server with a source may hold what cannot be seen: less than all must not be taken for all. */
	if (server->has_source == TRI_UNKNOWN || (server->has_source == TRI_YES && !server->received))
		return nullptr;
	struct gtid_set *held = gtid_set_copy(server->executed);
	if (held && server->has_source == TRI_YES)
		gtid_set_add(held, server->received);
	return held;
}

enum tri server_drained(const struct server_facts *server)
{
	if (!server->executed || server->has_source == TRI_UNKNOWN)
		return TRI_UNKNOWN;
	if (server->has_source == TRI_NO)
		return TRI_YES;
	if (!server->received)
		return TRI_UNKNOWN;
	return tri_of(gtid_set_contains(server->executed, server->received));
}

uint64_t server_left(const struct server_facts *server)
{
	return server_drained(server) == TRI_NO ? gtid_set_missing_count(server->received, server->executed) : 0;
}
