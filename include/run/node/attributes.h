/* attributes.h - sets and reads the node attributes of attribute_table.h. */
#pragma once

#include "core/facts/facts.h"
#include "core/report/attribute_table.h"
#include "io/cluster.h"
#include "run/node/context.h"

/* Returns a deadline for one call about attributes, in a monitor, a worker or a command. */
uint64_t attributes_deadline_ms(const struct context *ctx);
/* Sets this node's attribute; NULL or "" removes it. */
[[nodiscard]] int attribute_set(const struct context *ctx, enum attribute attribute, const char *value, uint64_t deadline_ms,
				struct error *err);
/* Reads the attribute of all nodes that have it. */
int attribute_query(const char *resource, enum attribute attribute, uint64_t deadline_ms, struct attr_values *ret);
/* Sets an attribute that has a copy, if its value has changed. A change in the numbers of a sentence waits for up to half a minute.
 * renew: the cluster may have forgotten it. */
void attribute_publish(struct context *ctx, enum attribute attribute, const char *value, bool renew);
/* Returns the value that was published last, or "". The caller frees. */
char *attribute_published(const struct context *ctx, enum attribute attribute);
/* Tells whether this node may serve reads, as last published. UNKNOWN: it has not said so, or that is forgotten. */
enum tri reads_published(const struct context *ctx);
/* Forgets that this node may serve reads, until a monitor finds it again. */
void reads_forget(const struct context *ctx);
/* Returns db-state as last published, or "" if there is none or it is forgotten. The caller frees. */
char *word_published(const struct context *ctx);
/* Spoils the copies of the attributes that are to be reset. A node that serves reads goes on, so that its clients and leaves stay.
 * One that has diverged stays so until a recurring monitor finds it well. */
void attributes_reset(const struct context *ctx);
/* Removes the attributes that a stopped instance does not have. */
void attributes_withdraw(struct context *ctx);
#define ATTRIBUTE_UNSURE "?" /* noted in place of a value whose update has failed */
/* Logs a failed update of an attribute, and forgets the value that `file` has noted, because the update may still take effect. */
void attribute_update_failed(const struct context *ctx, const char *name, const char *file, const struct error *why);
