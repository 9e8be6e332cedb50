/* query.h - what all rules share: their form, and queries on the CIB. Pure. */
#pragma once

#include <libxml/xpath.h>

#include "cli/cib/xpath.h"
#include "cli/rules/rules.h"
#include "core/setup/setup_words.h"

/* What a rule applies to. */
enum scope {
	SCOPE_CLUSTER,
	SCOPE_DATABASE,
	SCOPE_CLONE,   /* a database that has a clone around it */
	SCOPE_ADDRESS, /* a cloned database that has a virtual IP */
};

struct rule_check {
	const struct rules_texts *texts;
	const struct overview *overview;
	const struct database *database; /* NULL: the rules of the cluster */
	xmlXPathContext *xpath;
	const struct rule *rule;
	char *address;	      /* the virtual IP's resource; NULL: there is none */
	char *detail, *value; /* set by a rule, for {detail} and {value} in its command */
};

struct rule {
	const char *what;
	enum scope scope;
	/* Returns the wrong value that is configured, or NULL if the rule passes. The caller frees. */
	char *(*why_not)(struct rule_check *check);
	const char *unset; /* Pacemaker's default */
	const char *right, *why;
	const char *pcs, *plain; /* commands; see fix_command_render() for the names in braces */
};

/* --- Looking into the CIB. Names are XPath variables: $db, $clone, $address, $what and $one. --- */

#define CONFIGURATION "/cib/configuration"
#define PRIMITIVE CONFIGURATION "/resources//primitive[@id=$db]"
#define CLONE CONFIGURATION "/resources//*[@id=$clone]"
#define CONSTRAINTS CONFIGURATION "/constraints"

/* Evaluates an XPath expression on the CIB, and returns the result as text, or NULL if it is empty. The caller frees. */
char *rule_query_text(struct rule_check *check, const char *expression);
bool rule_query_exists(struct rule_check *check, const char *expression);
/* Returns the first element that an XPath expression finds, or NULL. */
xmlNode *rule_query_element(const struct rule_check *check, const char *expression);
/* Returns the words of all that an XPath expression finds. The caller clears. */
struct words rule_query_words(struct rule_check *check, const char *expression);
/* Returns the value of a cluster property, or NULL if it is not set. It ignores property sets with a rule. The caller frees. */
char *rule_property(struct rule_check *check, const char *name);
/* Returns NULL if the value, or for NULL its default, is what the rule wants (yes = true = 1); else a copy of it, or of "not set". */
char *why_not_right_value(const struct rule *rule, const char *value);
