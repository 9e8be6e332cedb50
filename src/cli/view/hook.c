#include "cli/view/hook.h"

#include "base/str.h"
#include "cli/view/judge.h"
#include "core/config/param.h"
#include "core/report/role_call.h"

const char *hook_program(const struct database *database)
{
	const char *program = database->parameters ? env_get(database->parameters, "OCF_RESKEY_on_role_change") : nullptr;
	return str_empty(program) ? nullptr : program;
}

char *why_not_announced(const struct database *database, const struct node_view *primary)
{
	_cleanup_(role_call_clear) struct role_call call = {0};
	if (!hook_program(database))
		return nullptr;
	if (!role_call_parse(primary->hook, &call) || call.role != CALL_PRIMARY || call.epoch < primary->published.epoch)
		return str_dup("on_role_change has not begun");
	if (call.state == CALL_DONE)
		return nullptr;
	return str_dup(call.state == CALL_FAILED ? call.text : "on_role_change is still running");
}

char *hook_text(const struct database *database, const struct node_view *node)
{
	_cleanup_(role_call_clear) struct role_call call = {0};
	bool told = node->trouble_id == REASON_ROLE_CHANGE_FAILED;
	if (!hook_program(database) || !node->online || !role_call_parse(node->hook, &call) || call.state == CALL_DONE)
		return nullptr;
	if (node != database_primary(database) || call.role != CALL_PRIMARY)
		return call.state == CALL_FAILED && !told ? str_printf("%s: %s", node->name, call.text) : nullptr;
	_cleanup_free_ char *why = told ? str_dup("on_role_change fails, and is tried again.") : why_not_announced(database, node);
	return str_printf("Clients may not reach %s yet: %s%s", node->name, why, call.state == CALL_PENDING && !told ? "." : "");
}

char *hook_failure_text(const struct database *database, const struct node_view *node)
{
	_cleanup_(role_call_clear) struct role_call call = {0};
	return hook_program(database) && role_call_parse(node->hook, &call) && call.state == CALL_FAILED ? str_dup(call.text) : nullptr;
}
