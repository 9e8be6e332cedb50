"""A MariaDB replica gives a GTID of its own between two looks of the agent. It is rebuilt if it then lacks a row, and only then."""
import contextlib

from suite import Trial, check, check_law
from durabilitykit.hands import copies
from durabilitykit.look import others, wait_acknowledging, wait_whole
from failpointskit.listener import listening
from topologykit.maintenance import hands_off

from .data import COPY_S, worker_log
from .filters import UNMONITORED
from .mend import GROUP, expect_skipped_row, skip_one

DROPPED = "change no data"


def read_before_follow(lab):
    """The first read of a MEMORY table after a restart is logged. It comes when the agent has compared the positions."""
    wait_whole(lab)
    reads = []
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        name = others(lab, trial.before)[0]
        before, drops = copies(lab, name), worker_log(lab, name).count(DROPPED)

        def read(node, _action, step, _candidate):
            if node.name == name and step == "follow":
                reads.append(lab.sql(name, "SELECT COUNT(*) FROM site.sessions"))
        with listening(lab, read):
            lab.fault("kill-mysqld", name)
            lab.wait_until(lambda: bool(reads), COPY_S, f"{name} to follow")
        wait_acknowledging(lab, COPY_S)
    check(copies(lab, name) == before, f"{name} was rebuilt for a read: {worker_log(lab, name)[-1000:]}")
    check(worker_log(lab, name).count(DROPPED) > drops, "the read was not logged: the test shows nothing")
    return trial.note


@contextlib.contextmanager
def unseen_skip(lab, errant="FLUSH PRIVILEGES"):
    """Yields a replica that has skipped a row. The monitors run again after the block, and it must get that row."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    before = copies(lab, name)
    hands_off(lab, True)
    try:
        lab.wait_until(lambda: lab.node(name).run(UNMONITORED).ok, 60, "the monitors to end")
        skip_one(lab, primary, name, errant)
        rows = int(lab.sql(name, GROUP.format("DEFAULT", "DEFAULT") + "; SELECT COUNT(*) FROM lab.grouped")[0][0])
        check(0 < rows < 8, f"the server has {rows} rows, and has skipped nothing: the test shows nothing")
        yield name
    finally:
        hands_off(lab, False)
    lab.wait_until(lambda: copies(lab, name) > before, 90, f"{name} to be rebuilt, which has {rows} of 8 rows")
    expect_skipped_row(lab, primary, name)


def crash(lab):
    with unseen_skip(lab) as name:
        lab.fault("kill-mysqld", name)


def started_by_hand(lab):
    with unseen_skip(lab) as name:
        lab.sql(name, "START SLAVE")


def in_older_log(lab):
    """The newest binary log has only a harmless statement."""
    with unseen_skip(lab, "CREATE DATABASE only_here") as name:
        lab.sql(name, "FLUSH BINARY LOGS; FLUSH PRIVILEGES")
    check_law(lab.node(name).run("grep -rq only_here /var/lib/systole/db/set-aside-*").ok, "the first errant transaction was not saved")


TESTS = [("a read of a MEMORY table just before a replica follows needs no copy", read_before_follow),
         ("a crash does not hide a skipped transaction", crash),
         ("START SLAVE does not hide a skipped transaction", started_by_hand),
         ("a later FLUSH does not hide a skipped transaction", in_older_log)]
