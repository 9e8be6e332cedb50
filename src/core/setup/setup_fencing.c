#include "core/setup/setup_fencing.h"

#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "core/setup/setup.h"

/* An element that begins so, and has or lacks this. Pacemaker writes attributes with one blank and double quotes. */
static bool has_element(const char *cib, const char *begins, const char *part, bool with)
{
	for (const char *at = cib; at && (at = strstr(at, begins)); at++) {
		_cleanup_free_ char *element = str_ndup(at, strcspn(at, ">"));
		if ((strstr(element, part) != nullptr) == with)
			return true;
	}
	return false;
}

int setup_fencing_check(const struct setup *setup, const struct setup_way *way, struct error *err)
{
	if (setup->fencing == FENCING_NONE && !setup->insists && has_element(way->cib, "<primitive ", " class=\"stonith\"", false))
		return error_set(
		    err, OCF_ERR_ARGS,
		    "this cluster has other resources, and without fencing they could run on two nodes at once. Choose watchdog "
		    "or a device; --" WITHOUT_FENCING " goes on all the same");
	if (setup->watchdog && setup->nodes.count == 2 && !setup->witness && !way->arbiter)
		return error_set(err, OCF_ERR_ARGS,
				 "a watchdog resets the node that has lost quorum, and that needs three votes. Choose a device, or add "
				 "--witness NODE");
	if (setup->watchdog && way->cib && !has_element(way->cib, " name=\"have-watchdog\"", " value=\"true\"", true))
		return error_set(err, OCF_ERR_ARGS,
				 "sbd does not run in this cluster, and enabling it restarts the cluster, so nothing was changed. "
				 "First: " WATCHDOG_ENABLE "; pcs cluster stop --all; pcs cluster start --all");
	return 0;
}
