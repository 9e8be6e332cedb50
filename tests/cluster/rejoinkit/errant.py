"""A MariaDB replica gives a GTID of its own between two looks of the agent. It is rebuilt if it then lacks a row, and only then."""
import contextlib

from suite import Trial, check, check_law
from commandkit.ask import systole
from durabilitykit.hands import copies
from durabilitykit.look import others, set_parameters, wait_acknowledging, wait_whole
from failpointskit.listener import listening
from topologykit.maintenance import hands_off

from .data import COPY_S, worker_log
from .filters import UNMONITORED
from .mend import GROUP, SKIPPED, expect_skipped_row, skip_one
from .objects import switch_over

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
def unmonitored(lab, name):
    hands_off(lab, True)
    try:
        lab.wait_until(lambda: lab.node(name).run(UNMONITORED).ok, 60, "the monitors to end")
        yield
    finally:
        hands_off(lab, False)


@contextlib.contextmanager
def unseen_skip(lab, errant="FLUSH PRIVILEGES", then=lambda name: None):
    """Yields a replica that has skipped a row. The monitors run again after the block, and it must get that row."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    before = copies(lab, name)
    with unmonitored(lab, name):
        skip_one(lab, primary, name, errant)
        rows = int(lab.sql(name, GROUP.format("DEFAULT", "DEFAULT") + "; SELECT COUNT(*) FROM lab.grouped")[0][0])
        check(0 < rows < 8, f"the server has {rows} rows, and has skipped nothing: the test shows nothing")
        yield name
    then(name)
    lab.wait_until(lambda: copies(lab, name) > before, 30, f"{name} to be rebuilt, which has {rows} of 8 rows")
    expect_skipped_row(lab, primary, name)


def crash(lab):
    with unseen_skip(lab) as name:
        lab.fault("kill-mysqld", name)


def started_by_hand(lab):
    with unseen_skip(lab) as name:
        lab.sql(name, "START SLAVE")


def in_older_log(lab):
    """The newest binary log has only a harmless statement, and the error is gone."""
    with unseen_skip(lab, "CREATE DATABASE only_here") as name:
        lab.sql(name, "FLUSH BINARY LOGS; FLUSH PRIVILEGES")
        lab.fault("kill-mysqld", name)
    check_law(lab.node(name).run("grep -rq only_here /var/lib/systole/db/set-aside-*").ok, "the first errant transaction was not saved")


def reset_by_hand(lab):
    """After a second FLUSH only an older binary log shows the skip. It is named without a rejoin. A person then removes that log."""
    def reset(name):
        lab.wait_until(lambda: SKIPPED in " ".join(systole(lab, name, "why", name)[1].split()), 20, "systole to name the skip")
        lab.sql(name, "STOP SLAVE; RESET MASTER; START SLAVE")
        set_parameters(lab, provision=None)
    set_parameters(lab, provision="manual")
    try:
        with unseen_skip(lab, then=reset) as name:
            lab.sql(name, "FLUSH PRIVILEGES; FLUSH BINARY LOGS; START SLAVE")
    finally:
        set_parameters(lab, provision=None)


def older_marker(lab):
    """The newest marker names a GTID before the former primary's commits, as after a dump of systole.mark was loaded. No monitor has
    seen it before that."""
    name = wait_whole(lab)
    before, sessions = copies(lab, name), []
    with contextlib.ExitStack() as locks:
        def lock(node, _action, step, _candidate):
            if node.name == name and step == "follow" and not sessions:
                sessions.append(locks.enter_context(lab.session(name)))
                sessions[0].query("LOCK TABLES systole.mark READ")
        with listening(lab, lock):
            lab.fault("kill-mysqld", name)
            lab.wait_until(lambda: bool(sessions) and lab.primary() not in (None, name), COPY_S, f"{name} to follow")
        with unmonitored(lab, name):
            lab.sql(lab.primary(), "UPDATE systole.mark SET reason = CONCAT(SUBSTRING_INDEX(reason, '-', 2), '-1') WHERE reason LIKE 'gtid %'")
            locks.close()
            lab.wait_in_sync()
    lab.wait_until(lambda: not lab.node(name).run(UNMONITORED).ok, 60, "a monitor")
    wait_whole(lab, COPY_S)
    switch_over(lab, name)
    check(copies(lab, name) == before, f"{name} was rebuilt: {worker_log(lab, name)[-1000:]}")


TESTS = [("a read of a MEMORY table just before a replica follows needs no copy", read_before_follow),
         ("a crash does not hide a skipped transaction", crash),
         ("START SLAVE does not hide a skipped transaction", started_by_hand),
         ("a later FLUSH does not hide a skipped transaction", in_older_log),
         ("RESET MASTER does not hide a skipped transaction", reset_by_hand),
         ("a former primary has skipped nothing, whatever the markers say", older_marker)]
