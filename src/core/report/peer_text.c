#include "core/report/peer_text.h"

#include <string.h>

#include "base/str.h"
#include "core/facts/generation.h"
#include "core/facts/identity.h"
#include "core/facts/ownership.h"
#include "core/facts/record.h"
#include "core/facts/topology.h"
#include "core/facts/witness.h"
#include "core/health/decide_grey.h"
#include "core/replica/standing.h"

#define VERSION_MAX 40 /* characters */

static enum role role_now(const struct facts *facts, bool leaves_known)
{
	/* Busy is not dead. */
	if ((facts->server.state == SERVER_BUSY || facts->server.refuses == TRI_YES) && facts->local_role == ROLE_PRIMARY)
		return ROLE_PRIMARY;
	if (facts->server.state != SERVER_UP || facts->worker == TRI_YES || facts->detached == TRI_YES || facts->filling == TRI_YES)
		return ROLE_RECOVERING;
	/* In the very first start the others are filled from here before clients may write. */
	if (facts->opened_now == TRI_YES)
		return ROLE_PRIMARY;
	if (facts->local_role == ROLE_PRIMARY && facts->server.writable == TRI_YES)
		return ROLE_PRIMARY;
	if (!leaves_known || !ownership_admits(facts) || (facts->source && facts->server.replica_on == TRI_UNKNOWN))
		return ROLE_RECOVERING;
	return facts_leaf(facts) ? ROLE_LEAF : ROLE_REPLICA;
}

/* Nobody can count on such a replica for an acknowledgement, or a report. */
static bool is_ill(const struct config *config, const struct facts *facts)
{
	return facts_replica_ill(facts) || grey_hands_over(config, facts);
}

static enum tri data_now(const struct facts *facts)
{
	/* A copy may still be rejected, and the next node must not give its own data up before that is known. */
	if (!facts->server.executed || facts->copy_placed == TRI_YES)
		return TRI_UNKNOWN;
	if (!gtid_set_empty(facts->server.executed))
		return TRI_YES;
	return facts->server.user_data;
}

/* What is said only where it is so. */
static char *rare_fields(const struct facts *facts)
{
	struct strbuf out = {0};
	_cleanup_free_ char *identity = identity_field(&facts->identity);
	strbuf_add(&out, identity);
	if (facts->server.identity.database)
		strbuf_addf(&out, " database=" IDENTITY_FORMAT, (unsigned long long)facts->server.identity.database);
	if (facts->accept_data == TRI_YES)
		strbuf_add(&out, " accept_data=yes");
	if (facts->server.flavour)
		strbuf_addf(&out, " flavour=%s", flavour_id(facts->server.flavour));
	if (facts->server.flavour == GTID_FLAVOUR_MYSQL && facts->server.uuid)
		strbuf_addf(&out, " uuid=%.36s", facts->server.uuid);
	if (facts->server.unguarded == TRI_YES)
		strbuf_add(&out, " unguarded=yes");
	if (facts->local_role == ROLE_REPLICA && decide_disk(facts, OCF_DEGRADED).step != STEP_NONE)
		strbuf_add(&out, " disk=fault");
	if (facts->address_fault)
		strbuf_add(&out, " no_address=yes");
	if (facts->damage)
		strbuf_add(&out, " pages=damaged");
	/* A damaged primary takes this for an offer to succeed it. */
	else if (facts->pages_clean == TRI_YES && facts->preference != PREFERENCE_NEVER)
		strbuf_add(&out, " pages=clean");
	if (facts->server.applier_error)
		strbuf_add(&out, " stopped=yes");
	if (facts->generation)
		strbuf_addf(&out, " generation=%llu", (unsigned long long)facts->generation);
	if (facts->released == TRI_YES && facts->record.mode == RECORD_ALONE && witness_count(facts))
		strbuf_add(&out, " released=yes");
	if (facts->amnesia)
		strbuf_addf(&out, " amnesia=%s amnesia_epoch=%llu", amnesia_name(facts->amnesia), (unsigned long long)facts->amnesia_epoch);
	if (facts->loading == TRI_YES)
		strbuf_add(&out, " loading=yes");
	if (facts->server.channels)
		strbuf_addf(&out, " channels=%.128s", facts->server.channels);
	return strbuf_take(&out);
}

/* A witness has no address. */
static char *witness_text(const struct facts *facts)
{
	_cleanup_free_ char *record = facts->promised ? record_fields(&facts->record) : nullptr,
			    *identity = identity_field(&facts->identity);
	return str_printf("v=1 role=witness promised=%llu%s%s systole=" PACKAGE_VERSION, (unsigned long long)facts->promised, identity,
			  record ? record : "");
}

char *witness_report_text(uint64_t epoch, const char *candidate, const struct record *newest)
{
	_cleanup_free_ char *record = record_fields(newest);
	return str_printf("v=1 epoch=%llu candidate=%s%s", (unsigned long long)epoch, candidate, record);
}

char *state_text(const struct config *config, const struct facts *facts, bool leaves_known)
{
	if (facts->witness == TRI_YES)
		return witness_text(facts);
	const char *address = config_address(config);
	enum role role = role_now(facts, leaves_known);
	const struct standing standing = standing_of(config, facts);
	/* Who has stored a record confirms it, which is for voters only, and for those that know what they have promised. */
	bool confirms = facts->local_role == ROLE_PRIMARY || (leaves_known && !facts_leaf(facts) && facts->promised > 0);
	/* Its last one as the primary may have reached nobody before it became a leaf. */
	bool own = str_equal(facts->record.primary, config->instance.node);
	_cleanup_free_ char *record = confirms || own ? record_fields(&facts->record) : nullptr, *rare = rare_fields(facts),
			    *tls = tls_offer_format(&facts->tls);
	return str_printf("v=1 role=%s epoch=%llu promised=%llu address=%s port=%llu server_id=%llu series=%llu data=%s%s%s%s%s%s%s"
			  " tls=%s default=majority systole=" PACKAGE_VERSION,
			  role_name(role),
			  (unsigned long long)(role != ROLE_PRIMARY	      ? 0
					       : facts->opened_now == TRI_YES ? facts->promised
									      : facts->primary_epoch),
			  (unsigned long long)facts->promised, address, (unsigned long long)config->port,
			  (unsigned long long)facts->server.server_id, (unsigned long long)facts->server.series, tri_name(data_now(facts)),
			  facts->reads_before == TRI_YES ? " reads=yes" : "",
			  standing_is_diverged(&standing) || server_met_incident(&facts->server) ? " diverged=yes" : "",
			  facts->worker == TRI_YES || facts->detached == TRI_YES ? " worker=yes" : "",
			  is_ill(config, facts) ? " ill=yes" : "", rare, record ? record : "", tls);
}

char *report_text(const struct facts *facts, const char *candidate)
{
	_cleanup_gtid_ struct gtid_set *all = server_held(&facts->server);
	_cleanup_free_ char *held = gtid_set_format(all), *applied = gtid_set_format(facts->server.executed);
	if (!held || !applied || !candidate)
		return str_dup("none");
	/* Its binary log has GTIDs without their rows, and its published state may not say so yet. Nobody fetches from an empty node. */
	if (facts->gap && facts->generation == GENERATION_SPOILT)
		*held = *applied = '\0';
	_cleanup_free_ char *record = record_fields(&facts->record),
			    *data = facts->server.data_epoch_known == TRI_YES
					? str_printf(" data_epoch=%llu", (unsigned long long)facts->server.data_epoch)
					: nullptr;
	bool reluctant = facts->preference == PREFERENCE_NEVER || facts->preference == PREFERENCE_AVOID || facts->promotions_failed ||
			 facts->server.filter;
	return str_printf("v=1 epoch=%llu candidate=%s held=%s applied=%s%s%s%s%s", (unsigned long long)facts->promised, candidate, held,
			  applied, facts->server.applier_error ? " broken=yes" : "", reluctant ? " reluctant=yes" : "", data ? data : "",
			  record);
}

static uint64_t field_number(const struct fields *fields, const char *key)
{
	uint64_t value;
	const char *text = fields_get(fields, key);
	return text && parse_u64(text, 0, UINT64_MAX / 2, &value) ? value : 0;
}

/* The newest of what its two attributes say. */
static void peer_record(struct peer_facts *peer, const struct fields *fields)
{
	struct record record = {0};
	if (!record_parse(fields_get(fields, "record"), &record) || !record_newer(&record, &peer->record))
		return;
	record_fields_parse(fields, &record);
	peer->record = record;
}

void peer_state(struct peer_facts *peer, const struct fields *fields)
{
	peer_record(peer, fields);
	const char *data = fields_get(fields, "data");
	peer->role = role_parse(fields_get(fields, "role"));
	peer->epoch = field_number(fields, "epoch");
	peer->promised = field_number(fields, "promised");
	peer->port = field_number(fields, "port");
	peer->server_id = field_number(fields, "server_id");
	peer->series = field_number(fields, "series");
	peer->flavour = flavour_of_id(fields_get(fields, "flavour"));
	(void)identity_parse(fields_get(fields, "identity"), &peer->identity);
	(void)identity_parse(fields_get(fields, "database"), &peer->data_identity);
	peer->accept_data = tri_of(str_equal(fields_get(fields, "accept_data"), "yes"));
	peer->unguarded = tri_of(str_equal(fields_get(fields, "unguarded"), "yes"));
	str_set(&peer->uuid, fields_get(fields, "uuid"));
	peer->data = !data ? TRI_UNKNOWN : strcmp(data, "yes") == 0 ? TRI_YES : strcmp(data, "no") == 0 ? TRI_NO : TRI_UNKNOWN;
	peer->reads = tri_of(str_equal(fields_get(fields, "reads"), "yes"));
	peer->diverged = tri_of(str_equal(fields_get(fields, "diverged"), "yes"));
	peer->worker = tri_of(str_equal(fields_get(fields, "worker"), "yes"));
	peer->ill = tri_of(str_equal(fields_get(fields, "ill"), "yes"));
	peer->disk_fault = tri_of(str_equal(fields_get(fields, "disk"), "fault"));
	peer->stopped = tri_of(str_equal(fields_get(fields, "stopped"), "yes"));
	peer->damaged = tri_of(str_equal(fields_get(fields, "pages"), "damaged"));
	peer->pages_clean = tri_of(str_equal(fields_get(fields, "pages"), "clean"));
	peer->no_address = tri_of(str_equal(fields_get(fields, "no_address"), "yes"));
	peer->generation = field_number(fields, "generation");
	peer->amnesia = amnesia_parse(fields_get(fields, "amnesia"));
	peer->amnesia_epoch = field_number(fields, "amnesia_epoch");
	peer->loading = tri_of(str_equal(fields_get(fields, "loading"), "yes"));
	str_set(&peer->channels, fields_get(fields, "channels"));
	str_set(&peer->address, fields_get(fields, "address"));
	peer->tls = tls_offer_parse(fields_get(fields, "tls"));
	peer->assumes_adaptive = tri_of(!fields_get(fields, "default")); /* COMPAT 0.6.0: it lacks that field */
	peer->released = tri_of(str_equal(fields_get(fields, "released"), "yes"));
	if (peer->role != ROLE_WITNESS && (str_empty(peer->address) || peer->port == 0 || peer->port > 65535))
		peer->role = ROLE_UNKNOWN;
}

const char *peer_version(const struct fields *fields)
{
	static const char allowed[] = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.+-~";
	const char *version = fields_get(fields, "systole");
	return str_empty(version) || strlen(version) > VERSION_MAX || version[strspn(version, allowed)] ? nullptr : version;
}

void peer_report(struct peer_facts *peer, const struct fields *fields, enum gtid_flavour flavour)
{
	peer_record(peer, fields);
	peer->report_epoch = field_number(fields, "epoch");
	peer->data_epoch = field_number(fields, "data_epoch");
	peer->data_epoch_known = fields_get(fields, "data_epoch") ? TRI_YES : TRI_UNKNOWN;
	str_set(&peer->report_candidate, fields_get(fields, "candidate"));
	peer->broken = tri_of(str_equal(fields_get(fields, "broken"), "yes"));
	peer->reluctant = tri_of(str_equal(fields_get(fields, "reluctant"), "yes"));
	peer->left = tri_of(str_equal(fields_get(fields, "left"), "yes"));
	peer->held = gtid_set_parse(flavour, fields_get(fields, "held"));
	peer->applied = gtid_set_parse(flavour, fields_get(fields, "applied"));
}

/* A state has a role, and a report has none. */
bool peer_text_is(const struct fields *fields, bool report)
{
	return str_equal(fields_get(fields, "v"), "1") && report == !fields_get(fields, "role");
}
