#include "query.h"

#include "base/parse.h"
#include "base/str.h"

char *rule_query_text(struct rule_check *check, const char *expression)
{
	return xpath_text(check->xpath, xmlDocGetRootElement(check->overview->document), expression);
}

bool rule_query_exists(struct rule_check *check, const char *expression)
{
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, check->xpath);
	bool there = found && xmlXPathCastToBoolean(found);
	xmlXPathFreeObject(found);
	return there;
}

xmlNode *rule_query_element(const struct rule_check *check, const char *expression)
{
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, check->xpath);
	xmlNode *element = found && found->nodesetval && found->nodesetval->nodeNr ? found->nodesetval->nodeTab[0] : nullptr;
	xmlXPathFreeObject(found);
	return element;
}

struct words rule_query_words(struct rule_check *check, const char *expression)
{
	struct words words = {0};
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, check->xpath);
	for (int i = 0; found && found->nodesetval && i < found->nodesetval->nodeNr; i++) {
		xmlChar *text = xmlNodeGetContent(found->nodesetval->nodeTab[i]);
		words_add(&words, text ? (const char *)text : "");
		xmlFree(text);
	}
	xmlXPathFreeObject(found);
	return words;
}

char *rule_property(struct rule_check *check, const char *name)
{
	xpath_variable_set(check->xpath, "what", name);
	return rule_query_text(check, "string(" CONFIGURATION "/crm_config/cluster_property_set[not(rule)]/nvpair[@name=$what]/@value)");
}

char *why_not_right_value(const struct rule *rule, const char *value)
{
	bool is, wanted;
	const char *counts = value ? value : rule->unset;
	if (str_equal(counts, rule->right) || (counts && parse_bool(counts, &is) && parse_bool(rule->right, &wanted) && is == wanted))
		return nullptr;
	return str_dup(value ? value : "not set");
}
