/* libqb's side of the log: the module log.so. */
#include "io/log_module.h"

#include <qb/qbdefs.h>
#include <qb/qblog.h>
#include <syslog.h>

#include "base/str.h"

/* Marks our own lines: libqb also logs about itself, which is nobody's business here. */
#define OUR_TAG (1u << 16)

static const uint8_t priorities[] = {
    [LOG_LEVEL_ERROR] = LOG_ERR,
    [LOG_LEVEL_WARNING] = LOG_WARNING,
    [LOG_LEVEL_INFO] = LOG_INFO,
    [LOG_LEVEL_TRACE] = LOG_DEBUG, /* log.c writes it by itself */
};
static_assert(countof(priorities) == LOG_LEVEL_COUNT, "one row a level");

static bool to_syslog;

static void target_choose(struct qb_log_callsite *callsite)
{
	bool ours = (callsite->tags & OUR_TAG) != 0;

	callsite->targets = 0;
	if (ours)
		qb_bit_set(callsite->targets, QB_LOG_STDERR);
	if (ours && to_syslog)
		qb_bit_set(callsite->targets, QB_LOG_SYSLOG);
}

/* Of a detached process nobody else notes when it has said something. */
static bool is_detached(void)
{
	return getsid(0) == getpid();
}

static void target_enable(int32_t target, bool wanted)
{
	qb_log_format_set(target, target == QB_LOG_STDERR && is_detached() ? "%t %b" : "%b");
	qb_log_ctl(target, QB_LOG_CONF_MAX_LINE_LEN, LOG_LINE_MAX);
	qb_log_ctl(target, QB_LOG_CONF_ENABLED, wanted);
}

static void qb_open(const char *identity, const char *facility)
{
	int32_t number = facility ? qb_log_facility2int(facility) : -1;

	to_syslog = number >= 0;
	qb_log_init(identity, to_syslog ? number : LOG_DAEMON, LOG_INFO);
	target_enable(QB_LOG_SYSLOG, to_syslog);
	target_enable(QB_LOG_STDERR, true);
	qb_log_filter_fn_set(target_choose);
}

static void qb_close(void)
{
	qb_log_filter_fn_set(nullptr);
	qb_log_fini();
}

static void qb_line(enum log_level level, const char *file, unsigned int line, const char *function, const char *text)
{
	qb_log_from_external_source(function, file, "%s: %s", priorities[level], line, OUR_TAG, log_level_name(level), text);
}

__attribute__((visibility("default"))) const struct log_module systole_log_module = {
    .head = {LOG_MODULE_VERSION, sizeof(struct log_module)},
    .open = qb_open,
    .line = qb_line,
    .close = qb_close,
};
