#include "run/cluster/property.h"

#include <string.h>

#include "base/str.h"
#include "core/facts/reason.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/proc_program.h"
#include "run/node/local.h"
#include "run/node/store.h"

static char *property_name(const struct context *ctx)
{
	return str_printf("systole-%s", ctx->config.instance.resource);
}

/* Returns the identity in the property's text, or none. */
static struct identity identity_in(const char *text)
{
	struct identity identity = {0};
	const char *last = text ? strrchr(text, ' ') : nullptr;
	(void)identity_parse(last ? last + 1 : nullptr, &identity);
	return identity;
}

int property_identity(const struct context *ctx, struct identity *ret, struct error *err)
{
	struct local_state local;
	_cleanup_free_ char *name = property_name(ctx), *text = nullptr;
	if (local_read(ctx, &local, err) || (!local.identity.database && cluster_property_get(name, &text, ctx->deadline_ms, err)))
		return -1;
	*ret = local.identity.database ? local.identity : identity_in(text);
	return 0;
}

int property_write(const struct context *ctx, const struct record *record, const struct identity *identity, struct error *err)
{
	_cleanup_free_ char *name = property_name(ctx), *text = record_told_format(record), *third = identity_format(identity);
	_cleanup_free_ char *all = *third ? str_printf("%s%s %s", text, *record->named ? "" : " ", third) : str_dup(text);
	return cluster_property_set(name, all, ctx->deadline_ms, err) || note_set(ctx, NOTE_PROPERTY, text, err) ? -1 : 0;
}

/* Once it is there, every member of the cluster that begins to have an instance reads it. */
int property_set(const struct context *ctx, const struct record *record, struct error *err)
{
	struct identity identity;
	return property_identity(ctx, &identity, err) ? -1 : property_write(ctx, record, &identity, err);
}

bool property_is_gone(const struct context *ctx)
{
	_cleanup_free_ char *name = property_name(ctx), *text = nullptr;
	return cluster_property_get(name, &text, ctx->deadline_ms, &(struct error){0}) == 0 && !text;
}

int property_forget(const struct context *ctx, uint64_t database, struct error *err)
{
	_cleanup_free_ char *name = property_name(ctx), *text = nullptr;
	if (cluster_property_get(name, &text, ctx->deadline_ms, err))
		return -1;
	if (!text || identity_conflicts(identity_in(text).database, database))
		return 0;
	_cleanup_free_ char *set = str_printf("<cluster_property_set id=\"%s\"/>", name);
	if (cluster_nobody_joins(ctx->deadline_ms, err))
		return -1;
	return program_run(&(struct program){.argv = WORDS("cibadmin", "--delete", "--xml-text", set), .limit_ms = 1000}, err);
}

/* This node took writes alone and died, and there is a newer record: people have given it up. Its clients have heard "OK" up to the end of its
 * binary log, so it starts with all of it, as a replica does: nothing is undone, and what the others lack is set aside. */
static bool was_given_up(const struct context *ctx, const struct local_state *local, const struct record *newest)
{
	return local->role == ROLE_PRIMARY && local->record.mode == RECORD_ALONE &&
	       str_equal(local->record.primary, ctx->config.instance.node) && record_newer(newest, &local->record);
}

/* Stores the property's identity, unless the local file is newer. Fails where the two are of different clusters. */
static int identity_keep(const struct context *ctx, const struct local_state *local, const struct record *record, const char *text,
			 struct error *err)
{
	const struct identity told = identity_in(text);
	if (identity_conflicts(told.cluster, local->identity.cluster)) {
		error_because(err, REASON_FOREIGN_STATE, OCF_ERR_GENERIC,
			      "foreign state: %s is of cluster " IDENTITY_FORMAT ", and the CIB is of cluster " IDENTITY_FORMAT,
			      ctx->state_dir, (unsigned long long)local->identity.cluster, (unsigned long long)told.cluster);
		return error_remedy(err, "See \"Foreign state\" in the guide");
	}
	bool newer = told.database && (!local->identity.database || record_newer(record, &local->record));
	return newer ? local_keep_identity(ctx, &told, err) : 0;
}

/* For a node whose own file was lost with its disk, for one that had no instance while another took writes alone, and for all when people have
 * given that up. */
int property_keep(struct context *ctx, struct error *err)
{
	struct local_state local;
	struct record record;
	_cleanup_free_ char *name = property_name(ctx), *text = nullptr;
	if (!ctx->config.instance.clustered || local_read(ctx, &local, err))
		return 0; /* what the file is, its readers say */
	bool known = local.record.epoch > 0;
	/* What another took alone meanwhile may stand nowhere else. */
	for (unsigned int tries = 1; cluster_property_get(name, &text, ctx->deadline_ms, err); tries++) {
		if (tries == 3 || clock_now_ms() >= ctx->near_ms)
			return -1;
		clock_pause_ms(500);
	}
	if (!text)
		return 0;
	if (!record_told_parse(text, &record) && known)
		return 0;
	if (!record_told_parse(text, &record))
		return error_set(
		    err, OCF_ERR_GENERIC,
		    "cluster property %s is not a valid epoch record: correct it, or delete it if an earlier resource left it: \"%.64s\"",
		    name, text);
	if (identity_keep(ctx, &local, &record, text, err) || (was_given_up(ctx, &local, &record) && local_drop_role(ctx, err)))
		return -1;
	return local_keep_record(ctx, &record, err);
}
