#include "core/facts/verdict.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "core/facts/record.h"

static const struct {
	const char *name;
	bool destructive;
} steps[] = {
    [STEP_NONE] = {"none", false},
    [STEP_DONE] = {"done", false},
    [STEP_WAIT] = {"wait", false},
    [STEP_LOOK] = {"look", false},
    [STEP_INITIALISE] = {"initialise", false},
    [STEP_LAUNCH] = {"launch", false},
    [STEP_LAUNCH_BEHIND] = {"launch-behind", false},
    [STEP_CUT_TAIL] = {"cut-tail", true},
    [STEP_SHUTDOWN] = {"shutdown", false},
    [STEP_KILL_SERVER] = {"kill-server", true},
    [STEP_DEFER] = {"defer", false},
    [STEP_KILL_WORKER] = {"kill-worker", false},
    [STEP_PROVISION] = {"provision", true},
    [STEP_SET_ASIDE] = {"set-aside", true},
    [STEP_PLACE_COPY] = {"place-copy", false},
    [STEP_COPY_POSITION] = {"copy-position", false},
    [STEP_DROP_ASIDE] = {"drop-aside", true},
    [STEP_DONATE] = {"donate", false},
    [STEP_HOLD_BINLOGS] = {"hold-binlogs", false},
    [STEP_EXPIRE_BINLOGS] = {"expire-binlogs", false},
    [STEP_PURGE_BINLOGS] = {"purge-binlogs", true},
    [STEP_SEMISYNC_REPLICA] = {"semisync-replica", false},
    [STEP_STOP_RECEIVER] = {"stop-receiver", false},
    [STEP_START_APPLIER] = {"start-applier", false},
    [STEP_FOLLOW] = {"follow", false},
    [STEP_FORGET_SOURCE] = {"forget-source", false},
    [STEP_CUT_HOLDERS] = {"cut-holders", false},
    [STEP_CUT_OUTSIDERS] = {"cut-outsiders", false},
    [STEP_SEMISYNC_SOURCE] = {"semisync-source", false},
    [STEP_CLOSE_WRITES] = {"close-writes", false},
    [STEP_KILL_SESSIONS] = {"kill-sessions", false},
    [STEP_SEMISYNC_SOURCE_OFF] = {"semisync-source-off", false},
    [STEP_FORGET_ROLE] = {"forget-role", false},
    [STEP_SYSVARS_PRIMARY] = {"sysvars-primary", false},
    [STEP_SYSVARS_REPLICA] = {"sysvars-replica", false},
    [STEP_BOOTSTRAP] = {"bootstrap", false},
    [STEP_MARK] = {"mark", false},
    [STEP_RELEASE_COMMITS] = {"release-commits", true},
    [STEP_OPEN_WRITES] = {"open-writes", true},
    [STEP_PROMISE] = {"promise", false},
    [STEP_REPORT] = {"report", false},
    [STEP_RECORD] = {"record", false},
    [STEP_TELL] = {"tell", false},
    [STEP_SYNCED] = {"synced", false},
    [STEP_PUBLISH] = {"publish", false},
};
_Static_assert(ARRAY_LENGTH(steps) == STEP_COUNT, "every step has a name");

const char *step_name(enum step step)
{
	return steps[step].name;
}

bool step_is_destructive(enum step step)
{
	return steps[step].destructive;
}

struct verdict verdict_done(enum ocf_code code, const char *fmt, ...)
{
	struct verdict v = {.step = STEP_DONE, .code = code};
	va_list args;
	va_start(args, fmt);
	vsnprintf(v.reason, sizeof(v.reason), fmt, args);
	va_end(args);
	return v;
}

struct verdict verdict_step(enum step step, const char *fmt, ...)
{
	struct verdict v = {.step = step};
	va_list args;
	va_start(args, fmt);
	vsnprintf(v.reason, sizeof(v.reason), fmt, args);
	va_end(args);
	return v;
}

struct verdict verdict_target(enum step step, const char *target, const char *fmt, ...)
{
	struct verdict v = {.step = step};
	va_list args;
	va_start(args, fmt);
	vsnprintf(v.reason, sizeof(v.reason), fmt, args);
	va_end(args);
	snprintf(v.target, sizeof(v.target), "%s", target);
	return v;
}

struct verdict verdict_look(unsigned int look)
{
	return (struct verdict){.step = STEP_LOOK, .look = look};
}

struct verdict verdict_with(enum condition condition, struct verdict verdict)
{
	verdict.condition = condition;
	return verdict;
}

struct verdict verdict_record(const struct record *record, const char *reason)
{
	struct verdict v = verdict_step(STEP_RECORD, "%s", reason);
	v.record = *record;
	return v;
}
