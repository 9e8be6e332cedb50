/* alert_text.h - the alert rules as texts: the file for Prometheus, a metric, and sentences for people. Pure. The caller frees each. */
#pragma once

#include "cli/metrics/alert_table.h"

#define GUIDE_DIRECTORY "/usr/share/doc/resource-agents-systole/doc"

/* Returns doc/examples/alerts.yml. */
char *alert_rules_file(void);
/* Returns the metric systole_alert of the database `name`, or of all if that is NULL. */
char *alerts_metric_text(const struct overview *overview, const char *name, uint64_t now_s);
/* Returns a rule's summary as Prometheus would write it. `here` is this node's name. */
char *alert_summary(const struct alert_rule *rule, const struct alert_subject *subject, const char *here);
