#include "query.h"

#include <libxml/xpathInternals.h>
#include <string.h>

#include "base/parse.h"
#include "base/str.h"

void rule_variable_set(struct rule_check *check, const char *name, const char *text)
{
	xmlXPathRegisterVariable(check->xpath, BAD_CAST name, xmlXPathNewCString(text ? text : ""));
}

char *rule_query_text(struct rule_check *check, const char *expression)
{
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, check->xpath);
	xmlChar *text = found ? xmlXPathCastToString(found) : NULL;
	char *copy = text && *text ? str_dup((const char *)text) : NULL;
	xmlFree(text);
	xmlXPathFreeObject(found);
	return copy;
}

bool rule_query_exists(struct rule_check *check, const char *expression)
{
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, check->xpath);
	bool there = found && xmlXPathCastToBoolean(found);
	xmlXPathFreeObject(found);
	return there;
}

char *rule_query_words(struct rule_check *check, const char *expression)
{
	struct strbuf words = {0};
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, check->xpath);
	for (int i = 0; found && found->nodesetval && i < found->nodesetval->nodeNr; i++) {
		xmlChar *text = xmlNodeGetContent(found->nodesetval->nodeTab[i]);
		strbuf_addf(&words, "%s%s", words.text ? " " : "", text ? (const char *)text : "");
		xmlFree(text);
	}
	xmlXPathFreeObject(found);
	return strbuf_take(&words);
}

char *words_next(const char **at)
{
	*at += strspn(*at, " ");
	size_t n = strcspn(*at, " ");
	char *word = n ? str_ndup(*at, n) : NULL;
	*at += n;
	return word;
}

char *rule_property(struct rule_check *check, const char *name)
{
	rule_variable_set(check, "what", name);
	return rule_query_text(check, "string(" CONFIGURATION "/crm_config/cluster_property_set[not(rule)]/nvpair[@name=$what]/@value)");
}

char *why_not_right_value(const struct rule *rule, const char *value)
{
	bool is, wanted;
	const char *counts = value ? value : rule->unset;
	if (str_equal(counts, rule->right) || (counts && parse_bool(counts, &is) && parse_bool(rule->right, &wanted) && is == wanted))
		return NULL;
	return str_dup(value ? value : "not set");
}
