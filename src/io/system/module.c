#include "io/module.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <stddef.h>

#include "base/str.h"
#include "io/clock.h"

static bool head_fits(const struct module_head *head, const struct module_head *wanted)
{
	return head && head->version == wanted->version && head->size == wanted->size;
}

static char *module_path(const char *name)
{
	return str_printf(SYSTOLE_MODULEDIR "/%s.so", name);
}

int module_open(const char *name)
{
	_cleanup_free_ char *path = module_path(name);
	return open(path, O_RDONLY | O_CLOEXEC);
}

/* Returns the struct of the module that is open as `kept`, or NULL if that does not fit or cannot be loaded any more. */
static const void *kept_load(int kept, const char *symbol, const struct module_head *wanted)
{
	_cleanup_free_ char *path = str_printf("/proc/self/fd/%d", kept);
	void *handle = dlopen(path, RTLD_NOW | RTLD_LOCAL);
	if (!handle)
		return nullptr;
	const struct module_head *head = dlsym(handle, symbol);
	if (head_fits(head, wanted))
		return head;
	dlclose(handle);
	return nullptr;
}

const void *module_load(const char *name, int kept, const char *symbol, const struct module_head *wanted, struct error *err)
{
	const void *module = kept >= 0 ? kept_load(kept, symbol, wanted) : nullptr;
	if (module)
		return module;
	_cleanup_free_ char *path = module_path(name);
	const uint64_t until_ms = clock_now_ms() + MODULE_REPLACED_MS;
	const struct module_head *head;
	void *handle;

	for (;;) {
		handle = dlopen(path, RTLD_NOW | RTLD_LOCAL);
		head = handle ? dlsym(handle, symbol) : nullptr;
		if (!head || head_fits(head, wanted) || clock_left_ms(until_ms) == 0)
			break;
		dlclose(handle);
		clock_pause_ms(20);
	}
	if (head_fits(head, wanted))
		return head;
	if (!handle)
		error_set(err, OCF_ERR_INSTALLED, "the %s module cannot be loaded: %s", name, dlerror());
	else if (!head)
		error_set(err, OCF_ERR_INSTALLED, "%s is not a %s module: %s", path, name, dlerror());
	else
		error_set(err, OCF_ERR_INSTALLED, "%s belongs to another version of the agent: install both from the same package", path);
	return nullptr;
}
