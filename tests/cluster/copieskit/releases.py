"""During a rolling upgrade, dumps go between this agent and that of the last release."""
from suite import check, check_law
from durabilitykit.look import wait_whole
from labkit import build
from rejoinkit.data import worker_log
from rejoinkit.objects import dumps_only, switch_over
from upgradekit.package import Package

from . import indexes
from .rebuilds import rebuild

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


def both_ways(lab):
    indexes.fill(lab, wait_whole(lab))
    for name, donor in ((NEW, OLD), (OLD, NEW)):
        wait_whole(lab)
        with dumps_only(lab, name):
            rebuild(lab, name)
        check(f"copies from {donor}, as statements" in worker_log(lab, name), f"{name} was not copied by a dump of {donor}")
        for table in indexes.tables(lab):
            found, wanted = indexes.described(lab, name, table), indexes.described(lab, PRIMARY, table)
            check_law(found == wanted, f"{name} has {found} for {table}, and the primary {wanted}")


TESTS = [("dumps go to and from a node of the last release", both_ways)]
