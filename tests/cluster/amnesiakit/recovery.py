"""A second fault meets the crash recovery of a primary, in a pair with a witness and durability=majority."""
import contextlib
import time

from suite import check, check_law
from durabilitykit.look import wait_acknowledging
from labkit.shell import read_text

from .look import STATE, is_writable, wait_for_verdict, whole


def insert(row):
    return f"INSERT INTO lab.writes VALUES ({row}, 0, 'test')"


def leave_waiting(lab, name, row):
    """Begins a commit that no replica receives."""
    with contextlib.closing(lab.session(name, 1)) as session, contextlib.suppress(session.OperationalError):
        session.cursor().execute(insert(row))
    lab.wait_until(lambda: lab.sql(name, "SHOW GLOBAL STATUS LIKE 'Rpl%wait_sessions'")[0][1] != "0", 10, "the commit to wait")


def all_have(lab, row):
    wait_acknowledging(lab)
    lab.wait_in_sync()
    for name in lab.database_names():
        check_law(row in lab.rows(name), f"{name} lacks the row {row}")
    whole(lab)


def is_launched(node):
    """Tells whether a server runs. The agent also runs the program to ask for its version and options."""
    lines = [read_text(f"/proc/{pid}/cmdline", "") for pid, _ in node.processes("mysqld", "mariadbd")]
    return any("--socket" in line and "--help" not in line and "--validate" not in line for line in lines)


def successor_dies(lab, primary, replica):
    """Switches the successor off as soon as the crashed server starts again. Returns whether that one is then elected."""
    lab.wait_until(lambda: is_launched(lab.node(primary)), 60, "the server to start again", interval=0.01)
    lab.node(replica).power_off()
    elected = wait_for_verdict(lab, [primary])
    lab.revive()
    return elected


def last_commit_stays(lab):
    primary, replica = whole(lab)
    row = time.time_ns()
    with contextlib.closing(lab.session(primary)) as session:
        session.cursor().execute(insert(row))
        lab.fault("kill-mysqld", primary)
    lab.wait_until(lambda: not is_launched(lab.node(primary)), 10, "the server to be gone", interval=0.01)
    successor_dies(lab, primary, replica)
    all_have(lab, row)


def crash_with_tail(lab):
    """Kills the primary with one commit acknowledged and the next waiting. Returns it, its successor, and the first of the two rows."""
    primary, replica = whole(lab)
    row = time.time_ns()
    lab.sql(primary, insert(row))
    lab.fault("block-replication", replica)
    leave_waiting(lab, primary, row + 1)
    lab.fault("kill-mysqld", primary)
    lab.wait_until(lambda: is_writable(lab, replica), 60, "the successor to be promoted", interval=0.05)
    lab.fault("clear-block-replication", replica)
    return primary, replica, row


def truncated_node_waits(lab):
    primary, replica, row = crash_with_tail(lab)
    check(not successor_dies(lab, primary, replica), "a node was elected that had just cut its binary log")
    all_have(lab, row)
    saved = lab.node(primary).run(f"cd {STATE}; mysqlbinlog -v set-aside-*/preceding set-aside-*/*.0* | grep -ao '[0-9]*'", check=True).stdout
    check_law({str(row), str(row + 1)} <= set(saved.split()), "what MariaDB may cut off was not saved")


def copy_is_dropped(lab):
    primary, _, row = crash_with_tail(lab)
    all_have(lab, row)
    files = lab.node(primary).run(f"ls $(ls -d {STATE}/set-aside-* | tail -n 1)", check=True).stdout.split()
    check("gtids" in files and "preceding" not in files, f"the node keeps {files}")


def read_stays(lab):
    primary, replica = whole(lab)
    row = time.time_ns()
    lab.fault("unplug", replica)
    leave_waiting(lab, primary, row)
    lab.fault("kill-mysqld", primary)
    lab.wait_until(lambda: is_writable(lab, primary) and row in lab.rows(primary), 90, "the primary to show its recovered commit")
    lab.node(primary).power_off()
    lab.fault("plug", replica)
    if wait_for_verdict(lab, [replica], "has unreplicated writes"):
        check_law(row in lab.rows(replica), "a row that was read on the primary is gone")
    lab.revive()
    all_have(lab, row)


TESTS = [("the successor dies while the old primary recovers its last commit", last_commit_stays),
         ("a node that has cut its binary log waits for its successor", truncated_node_waits, "mariadb"),
         ("only the unacknowledged commits stay saved once the node has caught up", copy_is_dropped, "mariadb"),
         ("a recovered commit that a client has read stays", read_stays)]
