"""The package is upgraded on a primary whose node is in maintenance, so that no monitor follows. Then that node is cut off."""
import contextlib
import os
import signal
import time

from suite import check
from durabilitykit.look import set_parameter
from labkit import process
from labkit.paths import PROJECT
from labkit.shell import read_text
from topologykit.maintenance import REPLACE
from upgradekit.package import Package

from .screens import screen_of
from .table import Cell
from .walk import WAYS, Walk

RELEASE = "168f8761"        # COMPAT 0.6.0: its processes end when their program is replaced
RESIDENTS = ("systole-guard", "systole-tracker", "systole-archive")
ENDED_S = 3                 # a process that ends with an upgrade has done so by then
ARCHIVE = "/run/systole-lab/archive"


@contextlib.contextmanager
def to_a_later_release(_lab, node):
    """The agent's file is replaced, and its module for Pacemaker by one that today's guard cannot load. The guard's helper process, which has
    loaded the old module, ends, as it does whenever Corosync answers late."""
    module = node.run("find /usr/lib /usr/local/lib -path '*/systole/cluster.so'", check=True).stdout.strip()
    node.run(f"cp -p {module} /run/module && cp {os.path.dirname(module)}/sql-mariadb.so {module}.new && mv {module}.new {module} && {REPLACE}", check=True)
    for helper in node.processes("systole-cluster"):
        process.send(helper, signal.SIGKILL)
    try:
        yield
    finally:
        node.run(f"cp -p /run/module {module}.new && mv {module}.new {module}", check=True)


def from_the_release(server):
    """Returns the upgrade from RELEASE to this version, with the script of Debian's package."""
    @contextlib.contextmanager
    def upgrade(_lab, node):
        Package(server, True).install(node)
        time.sleep(ENDED_S)
        node.run(["sh", "-s", "configure", "0.6.0"], stdin=read_text(PROJECT + "/src/packages/debian/postinst"), timeout=120, check=True)
        yield
    return upgrade


def cut_off_after(upgrade):
    """Returns a test in which the resident processes run after this upgrade, and the guard keeps clients from the replaced primary."""
    def test(lab) -> str:
        this = Walk(lab, Cell("three", "node", "primary", "cut", "moves"))
        this.victim.run(["mkdir", "-p", ARCHIVE], check=True)
        set_parameter(lab, "archive", ARCHIVE)
        lab.wait_until(lambda: this.victim.processes("systole-archive"), 30, "the archiver to start")
        with this.trial(screens=False) as trial:
            lab.expect_failure(this.victim)
            with upgrade(lab, this.victim):
                time.sleep(ENDED_S)
                ended = [name for name in RESIDENTS if not this.victim.processes(name)]
                this.break_node(this.victim)
                this.expect_writes(trial.application, "moves")
                this.expect_one_primary()
                check(not ended, f"ended with the upgrade: {ended}")
            this.obey(screen_of(lab, this.observer))
            set_parameter(lab, "archive", None)
        return this.note
    return test


def without_pacemaker(upgrade):
    """Returns a test of an upgrade while the primary's Pacemaker is stopped. Maintenance mode is ended too soon, and only the other servers can
    tell the new guard of the election."""
    def test(lab) -> str:
        this = Walk(lab, Cell("three", "cluster", "primary", "stopped", "on"))
        with this.trial(screens=False) as trial:
            lab.expect_failure(this.victim)
            this.break_node(this.victim)
            with upgrade(lab, this.victim):
                this.expect_writes(trial.application, "on")
                this.observer.run(WAYS["cluster"][1], check=True)
                this.expect_writes(trial.application, "moves")
        return this.note
    return test


def replaced_by_a_monitor(lab) -> None:
    """Where monitors run, they replace the processes of the old program."""
    node = lab.node(lab.wait_settled(60, failures_ok=True))
    before = {name: lab.wait_until(lambda name=name: node.processes(name), 30, name) for name in RESIDENTS[:2]}
    node.run(REPLACE, check=True)
    for name, old in before.items():
        lab.wait_until(lambda name=name, old=old: len(now := node.processes(name)) == 1 and now != old, 30, f"a new {name}")
