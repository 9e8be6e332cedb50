/* query.h - questions to the CIB, for the rules. Pure. */
#ifndef SYSTOLE_CLI_RULES_QUERY_H
#define SYSTOLE_CLI_RULES_QUERY_H

#include <libxml/xpath.h>
#include <stdbool.h>

#include "cli/rules/rules.h"

/* For whom there is a rule. */
enum scope {
	SCOPE_CLUSTER,
	SCOPE_DATABASE,
	SCOPE_CLONE,   /* that has a clone around it */
	SCOPE_ADDRESS, /* and an address for its clients */
};

struct rule_check {
	const struct rules_texts *texts;
	const struct overview *overview;
	const struct database *database; /* NULL: the rules of the cluster */
	xmlXPathContext *xpath;
	const struct rule *rule;
	char *address;	      /* the resource that goes with the primary, or should; NULL: there is none */
	char *detail, *value; /* of the command that mends it */
};

struct rule {
	const char *what;
	enum scope scope;
	/* What is there instead of what is right; NULL: it is right. The caller frees. */
	char *(*why_not)(struct rule_check *check);
	const char *unset; /* what Pacemaker takes where nothing is said */
	const char *right, *why;
	const char *pcs, *plain; /* commands; see fix_command_render() for the names in braces */
};

/* --- Looking into the CIB. Names are XPath variables: $db, $clone, $address, $what and $one. --- */

#define CONFIGURATION "/cib/configuration"
#define PRIMITIVE CONFIGURATION "/resources//primitive[@id=$db]"
#define CLONE CONFIGURATION "/resources//*[@id=$clone]"
#define CONSTRAINTS CONFIGURATION "/constraints"
#define PROMOTED(role) "(" role "='Promoted' or " role "='Master')"
#define IS_ADDRESS "@type='IPaddr2' or (@provider='systole' and @type='address')"

void rule_variable_set(struct rule_check *check, const char *name, const char *text);
/* NULL for "". The caller frees, here and below. */
char *rule_query_text(struct rule_check *check, const char *expression);
bool rule_query_exists(struct rule_check *check, const char *expression);
/* Of the attributes that are found: names and times, which have no blanks, with blanks between them. */
char *rule_query_words(struct rule_check *check, const char *expression);
/* The next one; NULL: there is none. */
char *words_next(const char **at);
char *rule_property(struct rule_check *check, const char *name);
/* As it is written; true, yes and 1 are the same. */
char *why_not_right_value(const struct rule *rule, const char *value);

#endif
