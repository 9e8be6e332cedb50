/* xpath.h - XPath queries on the CIB, relative to one of its elements. */
#pragma once

#include <libxml/xpath.h>

#include "core/address/address_agents.h"
#include "io/cluster_hazards.h"

/* Gives $name a text, which needs no quoting, for the expressions that follow. NULL is empty. */
void xpath_variable_set(xmlXPathContext *xpath, const char *name, const char *text);
/* Evaluates an XPath expression at the element `from`, and returns the result as text, or NULL if it is empty. The caller frees. */
char *xpath_text(xmlXPathContext *xpath, xmlNode *from, const char *expression);
/* Tells whether an XPath expression gives true, or another of Pacemaker's words for yes. */
bool xpath_is(xmlXPathContext *xpath, xmlNode *from, const char *expression);
/* Calls `take` for every element that an XPath expression finds. */
void xpath_each(xmlXPathContext *xpath, xmlNode *from, const char *expression, void (*take)(xmlXPathContext *, xmlNode *, void *),
		void *data);

/* Selects the newest finished action of an lrm_resource element. */
#define LAST_ACTION "lrm_rsc_op[@call-id > 0][not(@call-id < ../lrm_rsc_op/@call-id)]"
/* Tests that an nvpair has one of Pacemaker's words for no. */
#define VALUE_IS_NO "contains(' false no n off 0 ', concat(' ', translate(@value, 'FALSENO', 'falseno'), ' '))"

/* Selects the transient attributes of the node in the variable $node. */
#define NODE_TRANSIENT "/cib/status/node_state[@uname=$node]/transient_attributes/instance_attributes/nvpair"
/* At a primitive: the value of a meta attribute that it has, or inherits from its clone, or else from the defaults. */
#define META_VALUE(name) \
	"string((ancestor-or-self::* | /cib/configuration/rsc_defaults)/meta_attributes[not(rule)]/nvpair[@name='" name "']/@value)"
