/* What Pacemaker has given up is not even declared. */
#define PCMK_ALLOW_DEPRECATED 0

#include "base/list.h"
#include "base/text.h"
#include "io/cluster_module.h"

#include <corosync/corotypes.h>
#include <corosync/quorum.h>
#include <crm/cib.h>
#include <crm/common/ipc.h>
#include <crm/common/ipc_controld.h>
#include <crm/common/results.h>
#include <errno.h>
#include <glib.h>
#include <libxml/parser.h>
#include <libxml/tree.h>

#include "base/str.h"
#include "cluster_attrd.h"
#include "cluster_cib.h"
#include "cluster_cmap.h"
#include "cluster_instances.h"
#include "io/cluster_hazards.h"
#include "io/cluster_settings.h"

static cib_t *cib; /* NULL: not connected */

static struct {
	bool open;
	quorum_handle_t handle;
	uint32_t type;
} corosync;

static void cib_close(void)
{
	if (cib == nullptr)
		return;
	cib->cmds->signoff(cib);
	cib_delete(cib);
	cib = nullptr;
}

/* The library's codes are negative errno values. */
static int cib_fail(int rc, const char *what, struct error *err)
{
	cib_close();
	return error_set(err, OCF_ERR_GENERIC, "Pacemaker's CIB manager (pacemaker-based) does not %s: %s", what, pcmk_strerror(rc));
}

static int cib_open(struct error *err)
{
	if (cib != nullptr)
		return 0;
	cib = cib_new();
	int rc = cib == nullptr ? -ENOMEM : cib->cmds->signon(cib, "systole", cib_command);
	return rc == pcmk_ok ? 0 : cib_fail(rc, "answer", err);
}

/* *ret_found NULL: nothing matches. The caller frees it. */
static int cib_find(const char *xpath, xmlNode **ret_found, struct error *err)
{
	xmlNode *found = nullptr;

	if (cib_open(err) < 0)
		return -1;
	int rc = cib->cmds->query(cib, xpath, &found, cib_sync_call | cib_xpath);
	if (rc == -ENXIO) {
		*ret_found = nullptr;
		return 0;
	}
	if (rc != pcmk_ok)
		return cib_fail(rc, "answer", err);
	*ret_found = found;
	return 0;
}

static int pacemaker_cib(char **ret_text, struct error *err)
{
	xmlNode *whole = nullptr;

	if (cib_find("/cib", &whole, err) < 0)
		return -1;
	xmlBuffer *text = xmlBufferCreate();
	if (text != nullptr && whole != nullptr && xmlNodeDump(text, whole->doc, whole, 0, 0) > 0)
		*ret_text = str_dup((const char *)xmlBufferContent(text));
	xmlBufferFree(text);
	xmlFreeNode(whole);
	return *ret_text != nullptr ? 0 : error_set(err, OCF_ERR_GENERIC, "Pacemaker's CIB manager (pacemaker-based) has sent no CIB");
}

static int pacemaker_other_actions(const char *resource, char **ret_text, struct error *err)
{
	xmlNode *whole = nullptr;

	if (cib_find("/cib", &whole, err) < 0)
		return -1;
	*ret_text = whole != nullptr ? other_actions(whole, resource) : nullptr;
	xmlFreeNode(whole);
	return 0;
}

static int pacemaker_nodes_query(const char *resource, struct cluster_nodes *ret_nodes, struct error *err)
{
	xmlNode *whole = nullptr;

	if (cib_find("/cib", &whole, err) < 0)
		return -1;
	cib_nodes(whole, resource, ret_nodes);
	xmlFreeNode(whole);
	return 0;
}

static int pacemaker_attr_stored(const char *name, const char *node, char **ret_value, struct error *err)
{
	_cleanup_free_ char *xpath =
	    str_printf("/cib/status/node_state[@uname='%s']/transient_attributes/instance_attributes/nvpair[@name='%s']", node, name);
	xmlNode *pair = nullptr;

	if (cib_find(xpath, &pair, err) < 0)
		return -1;
	*ret_value = pair != nullptr ? xml_attribute(pair, "value") : nullptr;
	xmlFreeNode(pair);
	return 0;
}

static void take_permanent(xmlNode *node, const char *name, struct attr_values *values)
{
	for (xmlNode *set = node->children; set != nullptr; set = set->next) {
		for (xmlNode *pair = set->children; pair != nullptr; pair = pair->next) {
			_cleanup_free_ char *key = pair->type == XML_ELEMENT_NODE ? xml_attribute(pair, "name") : nullptr;

			if (str_equal((const char *)set->name, "instance_attributes") && str_equal(key, name))
				list_add(values,
					 (struct attr_value){.node = xml_attribute(node, "uname"), .value = xml_attribute(pair, "value")});
		}
	}
}

static int pacemaker_attr_permanent(const char *name, struct attr_values *ret_values, struct error *err)
{
	xmlNode *nodes = nullptr;

	if (cib_find("/cib/configuration/nodes", &nodes, err) < 0)
		return -1;
	for (xmlNode *node = nodes != nullptr ? nodes->children : nullptr; node != nullptr; node = node->next)
		if (node->type == XML_ELEMENT_NODE)
			take_permanent(node, name, ret_values);
	xmlFreeNode(nodes);
	return 0;
}

/* Pacemaker may have been stopped a moment after maintenance was switched on. */
static int stored_managed(const char *resource, const char *node, bool *ret_managed)
{
	xmlDoc *stored = xmlReadFile(CLUSTER_CIB_FILE, nullptr, XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);

	if (stored == nullptr)
		return -1;
	*ret_managed = cib_managed(xmlFirstElementChild(xmlDocGetRootElement(stored)), resource, node);
	xmlFreeDoc(stored);
	return 0;
}

static int pacemaker_managed(const char *resource, const char *node, bool *ret_managed, struct error *err)
{
	xmlNode *configuration = nullptr;

	if (cib_find("/cib/configuration", &configuration, err) < 0)
		return stored_managed(resource, node, ret_managed);
	*ret_managed = cib_managed(configuration, resource, node);
	xmlFreeNode(configuration);
	return 0;
}

/* A value's second word is another pair of the same set, "voters.NAME": whoever reads the first by its name finds what it always was. */
#define SECOND "voters."
/* The third word is "identity.NAME". The second one may be empty before it. */
#define THIRD "identity."

static char *pair_take(xmlNode *properties, const char *name)
{
	for (xmlNode *pair = properties->children; pair != nullptr; pair = pair->next) {
		_cleanup_free_ char *found = pair->type == XML_ELEMENT_NODE ? xml_attribute(pair, "name") : nullptr;

		if (str_equal(found, name))
			return xml_attribute(pair, "value");
	}
	return nullptr;
}

static int pacemaker_property_get(const char *name, char **ret_value, struct error *err)
{
	_cleanup_free_ char *xpath = str_printf("//crm_config/cluster_property_set[@id='%s']", name);
	_cleanup_free_ char *second_name = str_printf(SECOND "%s", name), *first = nullptr, *second = nullptr;
	_cleanup_free_ char *third_name = str_printf(THIRD "%s", name), *third = nullptr;
	xmlNode *properties = nullptr;

	if (cib_find(xpath, &properties, err) < 0)
		return -1;
	if (properties != nullptr) {
		first = pair_take(properties, name);
		second = pair_take(properties, second_name);
		third = pair_take(properties, third_name);
	}
	xmlFreeNode(properties);
	if (first != nullptr && !str_empty(third))
		*ret_value = str_printf("%s %s %s", first, second ? second : "", third);
	else
		*ret_value = first != nullptr && !str_empty(second) ? str_printf("%s %s", first, second) : str_dup(first);
	return 0;
}

static void pair_add(xmlNode *properties, const char *id, const char *name, const char *value)
{
	xmlNode *pair = xmlNewChild(properties, nullptr, (const xmlChar *)"nvpair", nullptr);

	xmlNewProp(pair, (const xmlChar *)"id", (const xmlChar *)id);
	xmlNewProp(pair, (const xmlChar *)"name", (const xmlChar *)name);
	xmlNewProp(pair, (const xmlChar *)"value", (const xmlChar *)value);
}

static int pacemaker_property_put(const char *name, const char *value, struct error *err)
{
	size_t length = strcspn(value, " ");
	_cleanup_free_ char *id = str_printf("%s-value", name), *first = str_ndup(value, length), *second = str_printf(SECOND "%s", name);
	const char *rest = value + length + (value[length] != '\0'), *last = strchr(rest, ' ');
	_cleanup_free_ char *middle = text_before(rest, " "), *third = str_printf(THIRD "%s", name);
	xmlNode *config = xmlNewNode(nullptr, (const xmlChar *)"crm_config");
	xmlNode *properties = xmlNewChild(config, nullptr, (const xmlChar *)"cluster_property_set", nullptr);

	xmlNewProp(properties, (const xmlChar *)"id", (const xmlChar *)name);
	pair_add(properties, id, name, first);
	pair_add(properties, second, second, middle);
	pair_add(properties, third, third, last ? last + 1 : "");
	int rc = cib_open(err) < 0 ? 1 : cib->cmds->modify(cib, "crm_config", config, cib_sync_call | cib_can_create);
	xmlFreeNode(config);
	return rc == pcmk_ok ? 0 : rc > 0 ? -1 : cib_fail(rc, "take a change", err);
}

/* The controller's answer to the only question that it is asked. */
struct local_answer {
	char *name;
	uint64_t id;
	bool ended;
};

static void on_controller_event(pcmk_ipc_api_t *, enum pcmk_ipc_event event, crm_exit_t status, void *data, void *user_data)
{
	struct local_answer *answer = user_data;
	const pcmk_controld_api_reply_t *reply = data;

	if (event != pcmk_ipc_event_reply && event != pcmk_ipc_event_disconnect)
		return;
	answer->ended = true;
	if (event == pcmk_ipc_event_reply && status == CRM_EX_OK && reply != nullptr && reply->reply_type == pcmk_controld_reply_info) {
		str_set(&answer->name, reply->data.node_info.uname);
		answer->id = reply->data.node_info.id > 0 ? (uint64_t)reply->data.node_info.id : 0;
	}
}

/* Asks the controller which node this is. Unless `purged` is NULL, it first has the controller forget that node. */
static int controller_ask(const char *purged, char **ret_name, uint64_t *ret_id, struct error *err)
{
	struct local_answer answer = {0};
	pcmk_ipc_api_t *api = nullptr;
	int rc = pcmk_new_ipc_api(&api, pcmk_ipc_controld);

	if (rc == pcmk_rc_ok) {
		pcmk_register_ipc_callback(api, on_controller_event, &answer);
		rc = pcmk_connect_ipc(api, pcmk_ipc_dispatch_poll);
	}
	if (rc == pcmk_rc_ok && purged)
		rc = pcmk_ipc_purge_node(api, purged, 0);
	if (rc == pcmk_rc_ok)
		rc = pcmk_controld_api_node_info(api, 0);
	while (rc == pcmk_rc_ok && !answer.ended) {
		rc = pcmk_poll_ipc(api, -1);
		if (rc == pcmk_rc_ok)
			pcmk_dispatch_ipc(api);
	}
	if (api != nullptr) {
		pcmk_disconnect_ipc(api);
		pcmk_free_ipc_api(api);
	}
	if (answer.name == nullptr)
		return error_set(err, OCF_ERR_GENERIC, "Pacemaker's controller (pacemaker-controld) does not say which node this is: %s",
				 pcmk_rc_str(rc));
	*ret_name = answer.name;
	*ret_id = answer.id;
	return 0;
}

static int pacemaker_node_local(char **ret_name, uint64_t *ret_id, struct error *err)
{
	return controller_ask(nullptr, ret_name, ret_id, err);
}

/* The controller does not answer a purge, and drops it if the client has gone. The answer to a second request proves that it was read. */
static int pacemaker_node_purge(const char *name, struct error *err)
{
	_cleanup_free_ char *local = nullptr;
	uint64_t id;

	return controller_ask(name, &local, &id, err);
}

static void corosync_close(void)
{
	if (corosync.open)
		quorum_finalize(corosync.handle);
	corosync.open = false;
}

static enum quorum corosync_quorum(void)
{
	quorum_callbacks_t callbacks = {0};
	int quorate;

	if (!corosync.open && quorum_initialize(&corosync.handle, &callbacks, &corosync.type) != CS_OK)
		return QUORUM_UNKNOWN;
	corosync.open = true;
	/* Without a quorum provider Corosync says "quorate" to everybody: it counts nothing, so it knows nothing. */
	if (quorum_getquorate(corosync.handle, &quorate) != CS_OK || corosync.type != QUORUM_SET) {
		corosync_close();
		return QUORUM_UNKNOWN;
	}
	return quorate != 0 ? QUORUM_YES : QUORUM_NO;
}

static int pacemaker_clone(const char *resource, struct cluster_clone *ret, struct error *err)
{
	xmlNode *configuration = nullptr;

	if (cib_find("/cib/configuration", &configuration, err) < 0)
		return -1;
	*ret = (struct cluster_clone){.notified = true};
	if (configuration != nullptr) {
		gchar *corosync_conf = nullptr;
		(void)g_file_get_contents(COROSYNC_CONF, &corosync_conf, nullptr, nullptr);
		const struct hazard_sources sources = {.configuration = configuration, .corosync = corosync_conf};
		ret->instances = instances_wanted(configuration, resource, &ret->notified);
		ret->loose = address_loose(configuration, resource);
		ret->first = database_first(configuration);
		ret->unfenced = cib_unfenced(configuration, resource) && !pair_ignores_quorum(&sources);
		ret->led = addresses_led(configuration, resource);
		ret->addresses = addresses_all(configuration, resource);
		ret->lost = addresses_lost(configuration, resource);
		ret->freezes = cib_freezes(configuration);
		ret->places = address_places(configuration, resource);
		ret->hazard = hazard_message(&sources, resource);
		ret->halted = fencing_halts_cluster(configuration);
		g_free(corosync_conf);
	}
	xmlFreeNode(configuration);
	return 0;
}

static void pacemaker_close(void)
{
	attrd_close();
	cib_close();
	corosync_close();
	cmap_maps_close();
}

__attribute__((visibility("default"))) const struct cluster_module systole_cluster_module = {
    .head = {CLUSTER_MODULE_VERSION, sizeof(struct cluster_module)},
    .attr_query = pacemaker_attr_query,
    .attr_permanent = pacemaker_attr_permanent,
    .clone_query = pacemaker_clone,
    .attr_local = pacemaker_attr_local,
    .attr_update = pacemaker_attr_update,
    .attr_give = pacemaker_attr_give,
    .attr_stored = pacemaker_attr_stored,
    .attr_refresh = pacemaker_attr_refresh,
    .managed = pacemaker_managed,
    .nodes_query = pacemaker_nodes_query,
    .node_local = pacemaker_node_local,
    .node_purge = pacemaker_node_purge,
    .property_get = pacemaker_property_get,
    .property_put = pacemaker_property_put,
    .cib = pacemaker_cib,
    .other_actions = pacemaker_other_actions,
    .keys = cmap_keys_print,
    .quorum = corosync_quorum,
    .close = pacemaker_close,
};
