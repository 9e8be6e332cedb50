/* rule.h - evaluates a rule of the CIB for a node, as Pacemaker's scheduler does. */
#pragma once

#include <libxml/xpath.h>
#include <stdint.h>

#include "core/facts/facts.h"

/* Tells whether an element `rule` holds at the time `now_s` for the node in the XPath variable $node. It is UNKNOWN if that depends on what
 * is not evaluated here: recurring dates, durations, versions, and values that come from a resource's parameters. */
enum tri rule_holds(xmlXPathContext *xpath, xmlNode *rule, uint64_t now_s);
