"""A suspended primary serves nobody: not at its further ports and sockets, and not the clients that run on other nodes."""
import contextlib
import os
import time

from suite import Trial, check, check_law
from amnesiakit.look import is_writable
from chaoskit.address import BOUND_S
from durabilitykit.look import others, wait_whole
from hiccupskit.witness import Servers
from labkit import faults
from labkit.paths import PYTHON
from labkit.shell import read_text

from .local import Clients

PROBER = os.path.join(os.path.dirname(os.path.realpath(__file__)), "prober.py")
X_SOCKET = "/tmp/x-protocol.sock"
OPTIONS = {"mariadb": "extra_port = 3307\n",
           "mysql": f"admin_address = {{address}}\nadmin_port = 3307\nmysqlx = ON\nmysqlx_socket = {X_SOCKET}\n"}
PORTS = {"mariadb": (3306, 3307), "mysql": (3306, 3307, 33060)}


def options_add(lab):
    for node in lab.nodes:
        node.run("cat >> /etc/mysql/lab.cnf", stdin="[mysqld]\n" + OPTIONS[lab.flavour.name].format(address=node.address), check=True)


def answers(lab, primary) -> dict[str, bool]:
    """Tells, for each port and for the client, another node and the primary's own machine, whether the primary's server answers."""
    ports = [f"{primary.address}:{port}" for port in PORTS[lab.flavour.name]]
    sockets = [X_SOCKET] if lab.flavour.name == "mysql" else []
    askers = {"the client": (lab.client, ports), "another node": (lab.node(others(lab, primary.name)[0]).run, ports),
              "its own node": (primary.run, ports + sockets)}
    found = {}
    for who, (run, places) in askers.items():
        answered = run([PYTHON, "-c", read_text(PROBER), *places], check=True).stdout.split()
        found.update({f"{who} at {place}": place in answered for place in places})
    return found


def wait_answers(lab, primary) -> None:
    lab.wait_until(lambda: ", ".join(way for way, answered in answers(lab, primary).items() if not answered) or True, 30, "all to be answered")


@contextlib.contextmanager
def blind(lab, node):
    """The node loses Corosync, and can ask no other server for an election. Its own server can still be reached from everywhere."""
    faults.filter_rules(node, "lab_blind", [f"add rule inet {{table}} out ip daddr {lab.node(name).address} tcp dport 3306 drop"
                                            for name in others(lab, node.name)])
    lab.fault("block-cluster", node)
    try:
        yield
    finally:
        faults.clear_filter(node, "lab_blind")
        lab.fault("clear-block-cluster", node)


def replaced(lab):
    """Another node is elected, and the old primary cannot learn of that. It answers nobody."""
    old = lab.node(wait_whole(lab))
    replicas = others(lab, old.name)
    wait_answers(lab, old)
    with Trial(lab, expect_move=True) as trial, Clients(lab, lab.node(replicas[0])) as reader:
        reader.start("a session from another node", old.address, "SELECT COUNT(*) FROM lab.writes")
        reader.wait_served()
        with blind(lab, old):
            lab.wait_until(lambda: any(is_writable(lab, name) for name in replicas), 60, "a new primary")
            time.sleep(BOUND_S)
            served = [way for way, answered in answers(lab, old).items() if answered]
            check(old.mysqld(), "the old primary's server has ended: the test would show nothing")
            check_law(not served, f"a primary that is replaced still answers {', '.join(served)}")
            reader.wait_stopped()
    return trial.note


def resumed(lab):
    """Corosync stays silent on all nodes, and replication is cut for a while. The replicas get back in, and then all clients do."""
    primary = lab.node(wait_whole(lab))
    servers = Servers(lab)
    with Trial(lab, expect_move=False) as trial:
        for node in lab.nodes:
            lab.fault("block-cluster", node)
        lab.fault("block-replication", primary)
        lab.wait_until(lambda: not any(answers(lab, primary).values()), 30, "all clients to be suspended")
        lab.fault("clear-block-replication", primary)
        wait_answers(lab, primary)
        trial.application.wait_for_ack(after=time.monotonic(), timeout=60)
        for node in lab.nodes:
            lab.fault("clear-block-cluster", node)
    servers.check_kept()
    return trial.note


TESTS = [("replicas get back in to a suspended primary without Corosync, and every port is served again", resumed),
         ("a primary that is replaced answers at no port, and no client on another node", replaced)]
