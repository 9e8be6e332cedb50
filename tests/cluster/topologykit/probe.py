"""A probe, which follows a cleanup, a refresh or a new DC, takes no reads from a node that may serve them."""
from suite import check
from durabilitykit.look import others, wait_whole
from rejoinkit.filters import UNMONITORED

from .forgotten import on_record
from .maintenance import hands_off
from .reads import wait_for_attribute

PROBE = "[@id='db_last_0'][@operation='monitor'][@call-id>0]"


def serves(lab, name):
    """Returns the status that a load balancer gets, and whether the node offers itself to leaves."""
    node = lab.node(name)
    answer = node.run(["/usr/lib/systole/health"], stdin="GET /reads HTTP/1.0\r\n\r\n").stdout
    state = node.run(["attrd_updater", "--query", "--name", "systole-db", "--node", name], check=True).stdout
    return answer.split()[1], "reads=yes" in state


def refreshed(lab):
    """No recurring monitor follows the probes, so what they have left stays."""
    primary = wait_whole(lab)
    names = healthy, stopped = others(lab, primary)
    for name in (primary, *names):
        lab.wait_until(lambda name=name: serves(lab, name) == ("200", True), 60, f"{name} to serve reads")
    hands_off(lab, True)
    try:
        for node in lab.nodes:
            lab.wait_until(lambda node=node: node.run(UNMONITORED).ok, 60, "the monitors to end")
            node.run(["attrd_updater", "--delete", "--name", "db-reads"], check=True)
        lab.sql(stopped, "STOP SLAVE SQL_THREAD" if lab.flavour.name == "mariadb" else "STOP REPLICA SQL_THREAD")
        lab.on_live_node(["crm_resource", "--refresh", "--resource", "db-clone"], timeout=60)
        for name in (primary, *names):
            lab.wait_until(lambda name=name: on_record(lab, name, PROBE), 30, f"the probe of {name}")
        found = [serves(lab, name) for name in (primary, healthy, stopped)]
    finally:
        hands_off(lab, False)
    check(found == [("200", True), ("200", True), ("503", False)], f"the primary, a healthy and a stopped replica: {found}")
    for name in (primary, *names):
        wait_for_attribute(lab, name, "1")


TESTS = [("a probe takes reads only from a node that may not serve them", refreshed)]
