#include "cli/setup/setup_address.h"

#include <string.h>

#include "cli/job/remote.h"
#include "core/setup/setup_words.h"
#include "io/proc_program.h"

#define GUIDE "see \"Clouds and routed networks\" in the guide"

static int program_require(const struct setup *setup, const char *node, struct error *err)
{
	const char *word = words_find(&setup->parameters, "on_role_change=/");
	return word ? remote_run(node, WORDS("files_require", strchr(word, '=') + 1), nullptr, err) : 0;
}

int address_foresee(const struct setup *setup, struct error *err)
{
	const char *inside = nullptr, *outside = nullptr, *full = setup->ip && strchr(setup->ip, ':') ? "128" : "32";
	for (char **node = setup->nodes.items; *node; node++) {
		_cleanup_free_ char *answer = nullptr;
		if (!remote_is_allowed(*node))
			continue;
		if (program_require(setup, *node, err) ||
		    (setup->ip && remote_run(*node, WORDS("address_locate", setup->ip, OR_EMPTY(setup->nic)), &answer, err)))
			return -1;
		*(str_starts(answer, "outside") ? &outside : &inside) = *node;
	}
	if (outside && (!setup->nic || !setup->prefix))
		return error_set(err, OCF_ERR_ARGS,
				 "%s is in none of the networks of %s. Correct the address. For nodes in different subnets, write "
				 "--address '%s/%s INTERFACE', and " GUIDE,
				 setup->ip, outside, setup->ip, full);
	if (outside && inside && !str_equal(setup->prefix, full))
		return error_set(err, OCF_ERR_ARGS, "%s/%s on %s would cut that node off from the subnet of %s. Write %s/%s, and " GUIDE,
				 setup->ip, setup->prefix, outside, inside, setup->ip, full);
	return 0;
}
