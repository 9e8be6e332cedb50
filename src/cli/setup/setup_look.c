#include "cli/setup/setup_look.h"

#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/setup/setup_nodes.h"
#include "core/setup/setup.h"

#define REFUSE "refuse() { echo \"$*\" >&2; exit 1; }\n"

static const char installed[] =
    REFUSE "systole setup --mask-units > /dev/null 2>&1 || refuse 'this version of Systole is not installed there'\n";

/* $names: of all nodes. */
static const char free_for_a_cluster[] =
    REFUSE "for name in $names; do\n"
	   "	address=$(getent ahosts $name | sed 's/ .*//' | grep -m 1 -x '127\\..*\\|::1') || continue\n"
	   "	line=$(grep -w \"^ *$address\" /etc/hosts | grep -m 1 -w -F $name)\n"
	   "	refuse \"$name resolves to $address there, and Corosync forms no cluster with that. In /etc/hosts, take $name out of the "
	   "line\" \\\n"
	   "		\"'$line', and give it the address that the other nodes reach\"\n"
	   "done\n"
	   "conf=/etc/corosync/corosync.conf\n"
	   "if [ -e $conf ] && { [ \"$(grep -c 'ring0_addr:' $conf)\" != 1 ] || ! grep -q 'ring0_addr: *127' $conf; }; then\n"
	   "	refuse 'it is a node of a cluster already'\n"
	   "fi\n"
	   "resources=$({ cibadmin --query || cat /var/lib/pacemaker/cib/cib.xml; } 2> /dev/null | sed -n 's/.*<primitive.* "
	   "id=\"\\([^\"]*\\)\".*/\\1/p')\n"
	   "[ -z \"$resources\" ] || refuse 'its own cluster has resources:' $resources. 'If they may go, run there: pcs cluster destroy'\n"
	   "command -v pcs > /dev/null || refuse 'pcs is not installed there'\n";

static const char has_watchdog[] = REFUSE "command -v sbd > /dev/null || refuse 'sbd is not installed there'\n"
					  "[ -c /dev/watchdog ] || refuse 'there is no /dev/watchdog: see \"A watchdog\" in the guide'\n";

/* $remedy: names the units. A server's working directory is its data directory. */
static const char schemas_in_use[] =
    "for name in $(grep -lsx 'mysqld\\|mariadbd' /proc/[0-9]*/comm); do\n"
    "	unit=$(sed -n 's|.*/\\(.*\\)\\.service$|\\1|p' ${name%/*}/cgroup | head -n 1)\n"
    "	case \"$remedy \" in *\" $unit \"*) find -L ${name%/*}/cwd -mindepth 1 -maxdepth 1 -type d -printf '%f\\n' ;; esac\n"
    "done | grep -vx 'mysql\\|sys\\|performance_schema\\|lost+found\\|[#.].*' | head -n 10 | paste -s -d ' ' | tr -d '\\n'\n";

int look_at_nodes(const struct setup *setup, bool ssh, bool bare, struct error *err)
{
	_cleanup_strbuf_ struct strbuf script = {0};
	for (size_t i = 0; i < setup->nodes.count; i++)
		strbuf_addf(&script, "names=\"$names %s\"\n", setup->nodes.items[i]);
	strbuf_addf(&script, "%s%s", ssh ? installed : "", bare ? free_for_a_cluster : "");
	for (size_t i = 0; i < setup->nodes.count; i++) {
		const char *node = setup->nodes.items[i];
		struct error why;
		if (ssh && node_run(node, ":", NULL, &why))
			return error_set(err, OCF_ERR_GENERIC, "%.500sRoot needs a key for it, and its host key: ssh-copy-id root@%s",
					 why.sentence, node);
		if ((ssh || node_is_here(node)) && node_run(node, script.text, NULL, err))
			return -1;
	}
	return 0;
}

/* A machine often cannot reach its own board, and never has to. */
static int device_try(const struct setup *setup, size_t number, const char *trial, bool ssh, struct error *err)
{
	const struct words *device = &setup->devices[number];
	for (size_t i = 0; i < setup->nodes.count; i++) {
		const char *node = setup->nodes.items[i];
		bool own = setup->device_count > 1 && i == number;
		if (!own && (ssh || node_is_here(node)) && node_run(node, trial, NULL, err))
			return error_wrap(err, "Nothing was changed: the fencing device %s (%s) does not work", device->items[0],
					  setup_device_address(device));
	}
	return 0;
}

int look_at_devices(const struct setup *setup, bool ssh, struct error *err)
{
	int rc = 0;
	for (size_t i = 0; setup->watchdog && i < setup->nodes.count; i++)
		if ((ssh || node_is_here(setup->nodes.items[i])) && node_run(setup->nodes.items[i], has_watchdog, NULL, err))
			return error_wrap(err, "Nothing was changed");
	for (size_t i = 0; rc == 0 && i < setup->device_count; i++) {
		_cleanup_free_ char *trial = setup_device_trial(&setup->devices[i]);
		if (!trial)
			continue;
		rc = device_try(setup, i, trial, ssh, err);
		explicit_bzero(trial, strlen(trial));
	}
	return rc;
}

int look_at_servers(const struct setup *setup, bool ssh, bool *ret_found, struct error *err)
{
	_cleanup_free_ char *command = setup_mask_command(setup), *script = str_printf("remedy=$(%s) || exit\n%s", command, schemas_in_use);
	*ret_found = false;
	for (size_t i = 0; i < setup->nodes.count; i++) {
		const char *node = setup->nodes.items[i];
		_cleanup_free_ char *schemas = NULL;
		if ((ssh || node_is_here(node)) && node_run(node, script, &schemas, err))
			return -1;
		if (str_empty(schemas))
			continue;
		str_plain(schemas, '?');
		printf("A server runs on %s, with the schemas: %s\n", node, schemas);
		*ret_found = true;
	}
	return 0;
}
