#include "cli/cib/xpath.h"

#include <libxml/xpathInternals.h>

#include "base/parse.h"
#include "base/str.h"

char *xpath_text(xmlXPathContext *xpath, xmlNode *from, const char *expression)
{
	xmlXPathSetContextNode(from, xpath);
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, xpath);
	xmlChar *text = found ? xmlXPathCastToString(found) : nullptr;
	char *copy = text && *text ? str_dup((const char *)text) : nullptr;
	xmlFree(text);
	xmlXPathFreeObject(found);
	return copy;
}

bool xpath_is(xmlXPathContext *xpath, xmlNode *from, const char *expression)
{
	_cleanup_free_ char *text = xpath_text(xpath, from, expression);
	bool is = false;
	return text && parse_bool(text, &is) && is;
}

void xpath_each(xmlXPathContext *xpath, xmlNode *from, const char *expression, void (*take)(xmlXPathContext *, xmlNode *, void *),
		void *data)
{
	xmlXPathSetContextNode(from, xpath);
	xmlXPathObject *found = xmlXPathEvalExpression(BAD_CAST expression, xpath);
	for (int i = 0; found && found->nodesetval && i < found->nodesetval->nodeNr; i++)
		take(xpath, found->nodesetval->nodeTab[i], data);
	xmlXPathFreeObject(found);
}

void xpath_variable_set(xmlXPathContext *xpath, const char *name, const char *text)
{
	xmlXPathRegisterVariable(xpath, BAD_CAST name, xmlXPathNewCString(text ? text : ""));
}
