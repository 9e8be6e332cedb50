/* xpath.h - questions to the CIB, asked from one of its elements. */
#ifndef SYSTOLE_CLI_VIEW_XPATH_H
#define SYSTOLE_CLI_VIEW_XPATH_H

#include <libxml/xpath.h>
#include <stdbool.h>

/* What the expression finds, as text; NULL for "". The caller frees. */
char *xpath_text(xmlXPathContext *xpath, xmlNode *from, const char *expression);
/* That text is one of Pacemaker's words for yes. */
bool xpath_is(xmlXPathContext *xpath, xmlNode *from, const char *expression);
/* Calls back for every element that is found. */
void xpath_each(xmlXPathContext *xpath, xmlNode *from, const char *expression, void (*take)(xmlXPathContext *, xmlNode *, void *),
		void *data);

/* Of an lrm_resource: its newest action that has ended. */
#define LAST_ACTION "lrm_rsc_op[@call-id > 0][not(@call-id < ../lrm_rsc_op/@call-id)]"

#endif
