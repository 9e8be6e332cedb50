#include "cli/network/networks.h"

#include <stdlib.h>

#include "base/parse.h"
#include "cli/job/local_node.h"
#include "cli/job/pacemaker.h"
#include "cli/job/remote.h"
#include "cli/network/ports.h"
#include "cli/view/judge.h"
#include "core/setup/nodelist.h"
#include "core/setup/setup_words.h"
#include "io/proc_program.h"

#define SECOND_LINK "--second-link"
#define REPLICATION "--replication-network"
#define REPLICATION_PAIR                                                                                                               \
	"//primitive[@id='%s']/instance_attributes[rule/expression[@attribute='#uname'][@operation='eq'][@value='%s']]/nvpair[@name='" \
	"replication_address']"

/* Replaces *word, a network or an address, by the machine's address there. Fails if the machine lacks it. virtual_ip may be NULL. */
static int address_find(const char *machine, const char *virtual_ip, char **word, struct error *err)
{
	_cleanup_free_ char *found = nullptr;
	if (!remote_is_allowed(machine))
		return !address_is_network(*word)
			   ? 0
			   : error_set(err, OCF_ERR_ARGS, "the address of %s in %s is found only with --ssh. Or list each node's address",
				       machine, *word);
	if (remote_run(machine, WORDS("address_find", *word, OR_EMPTY(virtual_ip)), &found, err))
		return -1;
	if (!*found || (virtual_ip && hosts_are_same(found, virtual_ip)))
		return error_set(err, OCF_ERR_ARGS, "%s is no permanent address of %s", *word, machine);
	str_set(word, found);
	return 0;
}

static int second_link_check(const char *machine, const char *first, const char *second, struct error *err)
{
	return hosts_are_same(first, second)
		   ? error_set(err, OCF_ERR_ARGS, "%s has %s on the first link already: a second link needs another network", machine,
			       second)
		   : 0;
}

int setup_addresses_find(struct job *job, struct setup *setup)
{
	_cleanup_(words_clear) struct words members = setup_members(setup);
	for (size_t i = 0; i < setup->second_link.count; i++)
		if (address_find(members.items[i], setup->ip, &setup->second_link.items[i], &job->err) ||
		    second_link_check(members.items[i], members.items[i], setup->second_link.items[i], &job->err))
			return error_wrap(&job->err, SECOND_LINK);
	for (size_t i = 0; i < setup->replication.count; i++)
		if (address_find(setup->nodes.items[i], setup->ip, &setup->replication.items[i], &job->err))
			return error_wrap(&job->err, REPLICATION);
	return 0;
}

int setup_ports_check(struct job *job, const struct setup *setup, const struct setup_way *way, uint64_t port)
{
	_cleanup_(words_clear) struct words members = setup_members(setup);
	_cleanup_(ports_clear) struct ports ports = {0};
	for (size_t to = 0; to < members.count; to++)
		for (size_t from = 0; from < members.count; from++) {
			const char *source = members.items[from], *name = members.items[to];
			if (!way->cib || setup->second_link.count)
				ports_add(&ports, PORT_PCSD, source, name, name, PCSD_PORT);
			if (!way->cib)
				ports_add(&ports, PORT_COROSYNC, source, name, name, COROSYNC_PORT);
			if (setup->second_link.count)
				ports_add(&ports, PORT_COROSYNC, source, name, setup->second_link.items[to], COROSYNC_PORT + 1);
			if (to < setup->nodes.count && from < setup->nodes.count)
				ports_add_database(&ports, source, name, setup->replication.count ? setup->replication.items[to] : name,
						   port);
		}
	return ports_check(job, &ports);
}

/* --- A machine that joins --- */

/* A network on which each node has an address. */
struct network {
	const char *what;     /* "Corosync's link 1" */
	const char *option;   /* that names the machine's address; NULL: none does */
	const char *given;    /* by that option */
	const char *known;    /* the address that the cluster has for the machine's name */
	const char *of_model; /* the address of another node */
};

/* Finds the address that the machine has on the network, into *ret. It is the machine's name if the model goes by its name there. */
static int newcomer_address_find(struct job *job, const struct network *network, const char *model, const char *name, char **ret)
{
	_cleanup_(words_clear) struct words given = {0};
	_cleanup_free_ char *virtual_ip =
	    overview_find(&job->overview, "string(//primitive/instance_attributes/nvpair[@name='ip']/@value)");
	struct error *err = &job->err;
	if (network->given && addresses_parse(network->given, 1, &given, err))
		return error_wrap(err, "%s", network->option);
	if (given.count || network->known)
		str_set(ret, given.count ? given.items[0] : network->known);
	else if (hosts_are_same(network->of_model, model))
		str_set(ret, name);
	else if (remote_run(model, WORDS("network_of", network->of_model), ret, err))
		return error_wrap(err, "%s", network->what);
	if (str_equal(*ret, name) || address_find(name, virtual_ip, ret, err) == 0)
		return 0;
	_cleanup_free_ char *remedy = str_printf("To name its address, add %s ADDRESS", OR_EMPTY(network->option));
	error_wrap(err, "%s", network->what);
	return network->option && !network->given && !network->known ? error_remedy(err, remedy) : -1;
}

static int newcomer_links_find(struct job *job, const char *corosync, const char *model, struct newcomer *newcomer)
{
	const char *given = job->request->answers[SETUP_SECOND_LINK];
	unsigned int count = 0;
	for (unsigned int link = 0; link < COROSYNC_LINKS; link++) {
		_cleanup_free_ char *known = corosync_link_address(corosync, newcomer->name, link),
				    *of_model = corosync_link_address(corosync, model, link),
				    *what = str_printf("Corosync's link %u", link);
		bool second = of_model && ++count == 2;
		const struct network network = {what, second ? SECOND_LINK : nullptr, second ? given : nullptr, known, of_model};
		char **address = &newcomer->links[link];
		if (of_model && newcomer_address_find(job, &network, model, newcomer->name, address))
			return -1;
		if (known && *address && !hosts_are_same(known, *address))
			return job_fail(job, "corosync.conf has %s for %s: give the new machine that address", known, newcomer->name);
		if (second && newcomer->links[0] && second_link_check(newcomer->name, newcomer->links[0], *address, &job->err))
			return -1;
	}
	return given && count < 2 ? job_fail(job, SECOND_LINK ": this cluster has one link. See \"A second Corosync link\" in the guide")
				  : 0;
}

int newcomer_addresses_find(struct job *job, const char *corosync, const char *model, struct newcomer *newcomer)
{
	const char *published = database_node(job->database, model)->published.address;
	_cleanup_free_ char *known = replication_address_find(job, newcomer->name),
			    *other_rule = overview_find(
				&job->overview,
				"string(//primitive[@id='%s']/instance_attributes[rule][not(rule/expression/@attribute='#uname')]"
				"/nvpair[@name='replication_address']/@id)",
				job->database->name);
	const struct network network = {"the network for replication", REPLICATION, job->request->answers[SETUP_REPLICATION], known,
					published ? published : model};
	if (newcomer_links_find(job, corosync, model, newcomer))
		return -1;
	if (newcomer->witness)
		return network.given ? job_fail(job, REPLICATION ": a witness does not replicate") : 0;
	if (other_rule && !network.given && !known)
		return job_fail(job, "rules of your own set replication_address. To name that of %s, add " REPLICATION " ADDRESS",
				newcomer->name);
	if (newcomer_address_find(job, &network, model, newcomer->name, &newcomer->replication))
		return -1;
	if (!known && str_equal(newcomer->replication, newcomer->name))
		str_set(&newcomer->replication, nullptr);
	return 0;
}

int newcomer_ports_check(struct job *job, const char *corosync, const struct words *others, const struct newcomer *newcomer, uint64_t port)
{
	_cleanup_(ports_clear) struct ports ports = {0};
	_cleanup_free_ char *own_port = corosync_value(corosync, "/totem/interface/mcastport");
	const char *name = newcomer->name;
	for (size_t i = 0; i < others->count; i++) {
		const struct node_view *other = database_node(job->database, others->items[i]);
		ports_add(&ports, PORT_PCSD, other->name, name, name, PCSD_PORT);
		ports_add(&ports, PORT_PCSD, name, other->name, other->name, PCSD_PORT);
		/* Which of several links a port of the administrator's belongs to is not read. */
		for (unsigned int link = 0; link < COROSYNC_LINKS && !(own_port && newcomer->links[1]); link++) {
			_cleanup_free_ char *address = corosync_link_address(corosync, other->name, link);
			uint64_t number = number_or(own_port, COROSYNC_PORT + link);
			if (!address || !newcomer->links[link])
				continue;
			ports_add(&ports, PORT_COROSYNC, other->name, name, newcomer->links[link], number);
			ports_add(&ports, PORT_COROSYNC, name, other->name, address, number);
		}
		if (newcomer->witness || node_is_witness(other))
			continue;
		ports_add_database(&ports, other->name, name, newcomer->replication ? newcomer->replication : name, port);
		ports_add_database(&ports, name, other->name, other->published.address ? other->published.address : other->name, port);
	}
	return ports_check(job, &ports);
}

void newcomer_clear(struct newcomer *newcomer)
{
	for (size_t i = 0; i < COROSYNC_LINKS; i++)
		free(newcomer->links[i]);
	free(newcomer->replication);
}

char *replication_address_find(const struct job *job, const char *node)
{
	return overview_find(&job->overview, "string(" REPLICATION_PAIR "/@value)", job->database->name, node);
}

int replication_address_set(struct job *job, const char *node, const char *address)
{
	_cleanup_free_ char *id = overview_find(&job->overview, "string(" REPLICATION_PAIR "/@id)", job->database->name, node),
			    *xml = id ? str_printf("<nvpair id=\"%s\" value=\"%s\"/>", id, address)
				      : replication_address_xml(job->database->name, node, address);
	return resources_modify(job, xml);
}

int replication_address_delete(struct job *job, const char *node)
{
	_cleanup_free_ char *xml = str_printf("<instance_attributes id=\"" REPLICATION_SET_ID "\"/>", job->database->name, node);
	return element_delete(job, xml);
}
