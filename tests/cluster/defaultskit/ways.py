"""The three ways to a cluster, and what is in effect on it afterwards."""
import re
from xml.etree import ElementTree

from suite import check
from durabilitykit.look import wait_whole
from labkit import initial_data, resources
from labkit.install import install
from labkit.resources import AGENT, LAB_CNF
from standalonekit import recipes
from upkeepkit import ssh
from upkeepkit.command import ends

# As a site has them that comes from MHA, and has events.
SITE_OPTIONS = "binlog_format = MIXED\nrelay_log_purge = 0\nevent_scheduler = ON\n"
OWN_PARAMETERS = {"binary", "config", "additional_parameters"}      # the lab's files, and the address to listen on
# These name a machine, or are state. The agent suspends the expiry at each start, so the one that it has stored is compared.
STATE = re.compile(r"hostname|report_host|server_u?u?id|gtid_.*(pos|state|executed|purged|owned)|.*_log_file|log_slow_query_file|wsrep_node_name|"
                   r".*expire_logs.*|max_connections|binlog_.*commit_(wait|sync).*")


def nodes_up(lab, server, options=SITE_OPTIONS, agent=True):
    """Brings up a new lab, whose nodes are a cluster without resources, and have more lines in their option files."""
    install(["dropbear-bin", "openssh-client"])
    lab.down()
    lab.up(server=server, agent=agent, in_memory=True, lived_in=False)
    initial_data.place(lab)
    for node in lab.nodes:
        node.run(f"cat >> {LAB_CNF}", stdin=options, check=True)


def by_pcs(lab):
    recipes.START[1](lab)


def by_setup(lab, *words, parameters=""):
    if "--ssh" in words:
        ssh.admit(lab)
    ends(lab, 1, 0, "", "setup", "--nodes", "node1,node2,node3", "--without-fencing", "--address", f"{lab.vip}/24",
         "--parameters", f"{recipes.own_files(lab)} {parameters}", "--apply", "--yes", *words)
    lab.wait_settled(60, failures_ok=True)
    lab.set_up_application()


def parameters_set(lab):
    primitive = ElementTree.fromstring(lab.on_live_node(["cibadmin", "--query", "--xpath", "//primitive[@id='db']"]).stdout)
    return {pair.get("name"): pair.get("value") for pair in primitive.findall("instance_attributes/nvpair")}


def parameters(lab):
    """Returns the resource's parameters in effect."""
    found = {**resources.defaults(lab.node(1).run([AGENT, "meta-data"], check=True).stdout), **parameters_set(lab)}
    return found


def settings(lab):
    """Returns the settings of the primary's server and of the replicas', by role and name. Replicas that differ give several values."""
    primary, found = wait_whole(lab), {}
    lab.wait_until(lambda: lab.node(primary).run("test -e /run/systole/db/events-resumed").ok, 10, "the primary to start its events")
    for node in lab.nodes:
        rows = [row for row in lab.sql(node, "SHOW GLOBAL VARIABLES") if len(row) > 1]      # a GTID set goes on in further lines
        own = {name: value for name, *value in rows if not STATE.fullmatch(name) and not name.startswith("clone_ssl_")}
        own["expiry"] = [node.run("cat /run/systole/db/expiry", check=True).stdout]
        for name, value in own.items():
            found.setdefault(("primary" if node.name == primary else "replica", name), set()).add("".join(value))
    return found


def expect_equal(reference, found):
    differing = {name: (reference.get(name), found.get(name)) for name in {*reference, *found} if reference.get(name) != found.get(name)}
    check(not differing, f"a new cluster by pcs has the first value, and this one the second: {differing}")


class Ways:
    """Keeps what the cluster by pcs has in effect, for those that come after it."""

    def __init__(self, server):
        self.server, self.reference = server, None

    def start(self, lab):
        nodes_up(lab, self.server)
        by_pcs(lab)

    def remember(self, lab):
        self.reference = self.reference or (parameters(lab), settings(lab))

    def same(self, *words):
        def test(lab):
            self.remember(lab)
            nodes_up(lab, self.server)
            by_setup(lab, *words)
            more = set(parameters_set(lab)) - OWN_PARAMETERS
            check(not more, f"setup has set {sorted(more)}")
            expect_equal(self.reference[0], parameters(lab))
            expect_equal(self.reference[1], settings(lab))
            return f"{len(self.reference[0])} parameters, {len(self.reference[1]) // 2} variables"
        return test

    def tests(self):
        return [("setup gives the same parameters and settings", self.same()), ("setup with --ssh gives them too", self.same("--ssh"))]
