"""Damages pages, and reads what the nodes say of theirs."""
import contextlib
import os
import re

from suite import check
from durabilitykit.look import wait_whole
from standingkit.diverged import attribute

STATE = "/var/lib/systole/db"
FILE = "damage/orders.ibd"
PAGE_BYTES = 16384
LEAF = 9            # a page with rows, on every server
ROWS = 2000
DAY_S = 86400


def status(lab, name):
    """Returns the fields of a node's attribute."""
    return dict(field.split("=", 1) for field in attribute(lab, name, "systole-db:pages").split())


def wait_for_state(lab, name, state, timeout=30):
    lab.wait_until(lambda: status(lab, name).get("state") == state or str(status(lab, name)), timeout, f"the pages of {name} to be {state}")


@contextlib.contextmanager
def eager(lab):
    """Has the nodes check their pages again and again, without rest."""
    for node in lab.nodes:
        node.run(["touch", f"{STATE}/compare-eager"], check=True)
    try:
        yield
    finally:
        for node in lab.nodes:
            node.run(["rm", "-f", f"{STATE}/compare-eager"])


def passes(log):
    with open(log, encoding="utf-8", errors="replace") as file:
        return file.read().count("comparison: has ended")


def all_checked(lab):
    """Waits until each node has had a whole check, and the comparison of rows has ended, which would read a damaged page first."""
    with eager(lab):
        for node in lab.nodes:
            wait_for_state(lab, node.name, "clean")
        log = lab.node(lab.primary()).path(f"{STATE}/worker.log")
        before = passes(log)
        lab.wait_until(lambda: passes(log) > before + 1, 30, "a whole comparison of rows")
    for node in lab.nodes:
        node.run(["rm", "-f", "/run/systole/db/comparer"])       # a worker without rest ends only when its marker is gone
    lab.wait_until(lambda: not any(node.processes("systole-compare") for node in lab.nodes), 60, "the comparison of rows to end")


def a_day_passes(lab, name):
    """Makes the node's last check a day old, and lets no later one be under way. The next one has the pace of any site."""
    def is_idle():
        return "percent" not in status(lab, name) and not lab.node(name).processes("systole-pages")
    lab.wait_until(is_idle, 60, f"{name} to end its check")
    earlier = int(status(lab, name)["checked"]) - DAY_S
    lab.node(name).run(["sed", "-i", f"1s/checked=[0-9]*/checked={earlier}/", f"{STATE}/pages"], check=True)


def make_table(lab):
    """Makes the table of FILE anew. Returns the primary."""
    primary = wait_whole(lab)
    values = ",".join(f"({row}, REPEAT('x', 200))" for row in range(ROWS))
    lab.sql(primary, "CREATE DATABASE IF NOT EXISTS damage; DROP TABLE IF EXISTS damage.orders; "
                     f"CREATE TABLE damage.orders (id INT PRIMARY KEY, note VARCHAR(200)); INSERT INTO damage.orders VALUES {values}")
    lab.wait_in_sync()
    return primary


def write_out(lab, name, table="damage.orders"):
    lab.sql(name, f"FLUSH LOCAL TABLES {table} FOR EXPORT; UNLOCK TABLES")


def evict(lab, name):
    """Fills the node's buffer pool with a temporary table, so that the server must read any other page from its disk."""
    inserts = "INSERT INTO filler VALUES (REPEAT('x', 1000000)); " * 130
    lab.sql(name, f"USE damage; CREATE TEMPORARY TABLE filler (bytes LONGBLOB) ENGINE=InnoDB; {inserts}", timeout=120)


def overwrite(path, offset, count=200):
    with open(path, "r+b") as file:
        file.seek(offset)
        flipped = bytes(byte ^ 0x5A for byte in file.read(count))
        file.seek(offset)
        file.write(flipped)
        file.flush()
        os.fsync(file.fileno())


def plant(lab, name):
    """Overwrites 200 bytes of a page that the server does not have in memory."""
    write_out(lab, name)
    evict(lab, name)
    overwrite(lab.node(name).path(f"{lab.datadir}/{FILE}"), LEAF * PAGE_BYTES + 5000)


def plant_zeros(lab, name):
    write_out(lab, name)
    evict(lab, name)
    with open(lab.node(name).path(f"{lab.datadir}/{FILE}"), "r+b") as file:
        file.seek(LEAF * PAGE_BYTES)
        file.write(bytes(PAGE_BYTES))
        os.fsync(file.fileno())


def checkpoint(lab, name):
    """Waits until a server's redo log no longer has what it has done so far. A crash recovery would make a new page from there."""
    def lsn(label):
        return int(re.search(label + r" +(\d+)", lab.sql(name, "SHOW ENGINE INNODB STATUS", check=False).stdout)[1])
    reached = lsn("Log sequence number")
    lab.sql(name, "SET GLOBAL innodb_max_dirty_pages_pct_lwm = 0, GLOBAL innodb_max_dirty_pages_pct = 0")
    lab.wait_until(lambda: lsn("Last checkpoint at") >= reached, 60, f"a checkpoint on {name}")
    lab.sql(name, "SET GLOBAL innodb_max_dirty_pages_pct = DEFAULT, GLOBAL innodb_max_dirty_pages_pct_lwm = DEFAULT")


def plant_for_good(lab, name):
    """The same, when the doublewrite buffer no longer has the page. A crash recovery would repair it from there."""
    write_out(lab, name)
    primary = lab.primary()
    lab.sql(primary, "CREATE TABLE damage.later (id INT PRIMARY KEY, bytes LONGBLOB); "
            + "".join(f"INSERT INTO damage.later VALUES ({row}, REPEAT('x', 1000000)); " for row in range(20)), timeout=120)
    lab.wait_in_sync()
    write_out(lab, name, "damage.later")
    lab.sql(primary, "DROP TABLE damage.later")
    if lab.flavour.name == "mysql":
        checkpoint(lab, name)
    lab.node(name).run(f"rm -f {lab.datadir}/#ib_*.dblwr", check=True)       # from MySQL 8.0.20 on, old pages may last there
    plant(lab, name)


def kept(lab, name):
    """Returns the copies of the table's file that rebuilds have kept on a node."""
    return lab.node(name).run(f"ls {lab.datadir}/.systole-damaged/*/{FILE}").stdout.split()


def wait_rebuilt(lab, name):
    """Waits until a node has kept its old data, and the cluster is whole. Then removes that data, as an administrator would."""
    lab.wait_until(lambda: kept(lab, name), 30, f"{name} to be rebuilt")
    wait_whole(lab)
    for node in lab.nodes:
        count = lab.sql(node, "SELECT SUM(LENGTH(note) > 0) FROM damage.orders")[0][0]
        check(count == str(ROWS), f"{node.name} has {count} rows")
    lab.wait_until(lambda: attribute(lab, name, "db-state") == "replica", 30, f"{name} to be a replica")
    check(len(kept(lab, name)) == 1, f"{name} has kept {kept(lab, name)}")
    lab.node(name).run(f"rm -r {lab.datadir}/.systole-damaged/* {STATE}/rebuilds", check=True)
