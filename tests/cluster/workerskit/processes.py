"""A worker's log is rotated, or it cannot start, crashes, hangs, or gets new parameters or a new program."""
import re
import signal

from suite import Trial, check
from commandkit.ask import plain, says, systole
from durabilitykit.look import others, set_parameter
from labkit import process
from topologykit.maintenance import REPLACE
from topologykit.probe import unmonitored
from upkeepkit.command import ready

LOG, MARKER = "/var/lib/systole/db/worker.log", "/run/systole/db/guard"

MONITORS = """cibadmin --query --xpath '//primitive[@id="db"]//op[@name="monitor"]' | grep -o ' id="[^"]*"' | while read -r id; do
    cibadmin --modify --xml-text "<op $id enabled='{}'/>" || exit; done"""


def start(lab):
    lab.resource()
    lab.wait_settled(180)
    lab.set_up_application()
    ready(lab)


def running(lab, node, name, but=None):
    """Waits for one process of this name, and returns it."""
    return lab.wait_until(lambda: len(found := node.processes(name)) == 1 and but not in found and found, 30, f"a new {name}")[0]


def wait_unnamed(lab, name):
    lab.wait_until(lambda: name not in (screen := systole(lab, 1)[1]) or screen, 90, f"the message about {name} to go")


def rotated(lab):
    primary = lab.node(ready(lab))
    guard = running(lab, primary, "systole-guard")
    primary.run(f"mv {LOG} {LOG}.1; gzip {LOG}.1", check=True)         # what two rotations do
    with Trial(lab, writers=1):
        lab.expect_failure(primary.name)
        lab.network.silence(True)
        lab.wait_until(lambda: primary.run("test -e /run/systole/db/suspended").ok, 20, "clients to be suspended")
        lab.network.silence(False)
    check(primary.run(["grep", "clients are suspended", LOG]).ok, f"the line of the guard {guard} is not in worker.log")


def cannot_start(lab):
    node = lab.node(ready(lab))
    with Trial(lab, writers=1, expect_move=False):
        node.run(f"until rm -f {MARKER}; mkdir {MARKER}; do :; done", check=True)
        try:
            says(lab, 1, "systole-guard cannot start")
            lab.wait_until(lambda: "systole-guard cannot start" in node.run("crm_mon -1").stdout, 60, "crm_mon to say so")
        finally:
            node.run(["rmdir", MARKER], check=True)
        wait_unnamed(lab, "systole-guard")


def without_log(lab):
    node = lab.node(ready(lab))
    guard = running(lab, node, "systole-guard")
    node.run(f"ln -sf /etc/nowhere {LOG}", check=True)
    process.send(guard, signal.SIGKILL)
    running(lab, node, "systole-guard", but=guard)
    check(node.run(f"rm {LOG}; test ! -e /etc/nowhere").ok, "the link was followed")


def new_parameters(lab):
    node = lab.node(ready(lab))
    guard, tracker = (running(lab, node, name) for name in ("systole-guard", "systole-tracker"))
    with Trial(lab, writers=1, expect_move=False):
        set_parameter(lab, "max_lag", "77s")
        running(lab, node, "systole-guard", but=guard)
    check(process.is_alive(tracker), "the tracker needs no parameter, and has lost its connections")


def crashes_and_hangs(lab):
    """Both at once, because each takes half a minute."""
    one, other = (lab.node(name) for name in others(lab, ready(lab)))
    guard, syncer = running(lab, one, "systole-guard"), None
    with Trial(lab, writers=1, expect_move=False):
        process.send(guard, signal.SIGSTOP)
        for _ in range(3):
            syncer = running(lab, other, "systole-syncer", but=syncer)
            process.send(syncer, signal.SIGKILL)
        says(lab, 1, "systole-syncer has crashed or was killed 3 times")
        advice = lab.wait_until(lambda: re.search(r"systole-guard hangs.*?(kill -9 \d+)", plain(systole(lab, 1)[1])), 60, "the hang to be named")
        one.run(advice[1], check=True)
        wait_unnamed(lab, "systole-guard")
        wait_unnamed(lab, "systole-syncer")


def before_a_monitor(lab):
    """Maintenance mode can begin between a start and its first monitor."""
    node = lab.node(others(lab, ready(lab))[0])
    node.run(MONITORS.format("false"), check=True)
    try:
        node.run("crm_standby --update on", check=True)
        lab.wait_until(lambda: not node.processes("mysqld", "mariadbd", "systole-syncer"), 60, "the server to stop")
        node.run("crm_standby --delete", check=True)
        running(lab, node, "systole-syncer")
    finally:
        node.run(MONITORS.format("true"), check=True)
    ready(lab)


def upgraded_after_a_monitor(lab):
    """The agent is replaced just after the last monitor before maintenance. A syncer touches its marker each second."""
    node = lab.node(ready(lab))
    with unmonitored(lab):
        syncer = running(lab, node, "systole-syncer")
        replaced_s = int(node.run(f"touch /run/systole/db/teller; {REPLACE} && date +%s", check=True).stdout)
        lab.wait_until(lambda: int(node.run("stat -c %Y /run/systole/db/syncer").stdout or 0) > replaced_s + 3, 20, "the syncer to go on")
        check(process.is_alive(syncer), "the syncer has ended")
    running(lab, node, "systole-syncer", but=syncer)
    ready(lab)


TESTS = [("the guard's line is in worker.log after two rotations", rotated),
         ("a guard that cannot start is on the screen", cannot_start),
         ("a guard starts without its log", without_log),
         ("the guard learns of new parameters", new_parameters),
         ("a worker that keeps crashing or hangs is on the screen", crashes_and_hangs),
         ("the syncer runs before the first monitor", before_a_monitor),
         ("after an upgrade the syncer goes on until a monitor replaces it", upgraded_after_a_monitor)]
