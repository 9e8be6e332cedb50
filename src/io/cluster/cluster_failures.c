/* The library has no call for this request. A cleanup would cause another probe, and an entry that is only deleted from the CIB comes back at
 * the next election. So this is the message that the DC sends, which all versions of Pacemaker must understand alike in a rolling upgrade.
 * It names no operation, because the controller crashes on one if it holds no failure. */
#include "cluster_failures.h"

#include <crm/common/ipc.h>
#include <libxml/tree.h>
#if __has_include(<crm/common/ipc_client_compat.h>)
#include <crm/common/ipc_client_compat.h> /* Pacemaker 3 has crm_ipc_connect() there */
#endif

#include "io/proc_program.h"

/* Gives an element attributes. `pairs` has each name and then its value. */
static xmlNode *with_attributes(xmlNode *element, const char *const *pairs)
{
	for (; *pairs; pairs += 2)
		xmlNewProp(element, (const xmlChar *)pairs[0], (const xmlChar *)pairs[1]);
	return element;
}

static xmlNode *child_add(xmlNode *parent, const char *name)
{
	return xmlNewChild(parent, nullptr, (const xmlChar *)name, nullptr);
}

int pacemaker_failures_forget(const char *resource, const char *node, struct error *err)
{
	xmlNode *request = with_attributes(xmlNewNode(nullptr, (const xmlChar *)"message"),
					   WORDS("t", "crmd", "subt", "request", "reference", "systole", "crm_task", "clear_failcount",
						 "crm_sys_to", "crmd", "crm_host_to", node));
	xmlNode *event = with_attributes(child_add(child_add(request, "crm_xml"), "crm_event"), WORDS("on_node", node));
	with_attributes(child_add(event, "primitive"), WORDS("id", resource));

	crm_ipc_t *controller = crm_ipc_new("crmd", 0);
	bool is_read =
	    controller && crm_ipc_connect(controller) && crm_ipc_send(controller, request, crm_ipc_client_response, 0, nullptr) > 0;
	crm_ipc_close(controller);
	crm_ipc_destroy(controller);
	xmlFreeNode(request);
	return is_read ? 0 : error_set(err, OCF_ERR_GENERIC, "Pacemaker's controller (pacemaker-controld) does not answer");
}
