"""A cluster in which one replica has an earlier agent, as during a rolling upgrade."""
from durabilitykit.look import wait_whole
from labkit import build
from rejoinkit.objects import switch_over
from upgradekit.package import Package

PRIMARY, NEW, OLD = "node1", "node2", "node3"


def up(lab, earlier=None, parameters=None, **machines):
    """Starts a cluster of MariaDB in which one replica has an earlier agent: that of a commit, or of the last release."""
    lab.up(**{"server": "mariadb", "in_memory": True, "lived_in": False, "tls": False, **machines})
    Package("mariadb", earlier or build.released()[-1]).install(lab.node(OLD))
    lab.resource(**(parameters or {}))
    lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    if wait_whole(lab) != PRIMARY:
        switch_over(lab, PRIMARY)
