"""What keeps replicas from applying, and replication that is not the cluster's."""
import time

from suite import Trial, check
from commandkit.ask import plain, says, systole
from durabilitykit.look import others, wait_acknowledging, wait_whole, words
from labkit.resources import SOCKET

ROWS = 100000
ON_FAIL = """cibadmin --query --xpath '//op[@role="Promoted"]' | grep -o ' id="[^"]*"' | while read -r id; do
    cibadmin --modify --xml-text "<op $id on-fail='{}'/>" || exit; done"""


def all_databases(lab):
    """It drops mysql.gtid_slave_pos, which the appliers write to. A replica that meets that is rebuilt."""
    primary = lab.node(wait_whole(lab))
    primary.run(f"mariadb-dump -S {SOCKET} --all-databases --single-transaction --ignore-database=lab --ignore-database=systole > /root/all.sql", check=True)
    for _ in range(10):
        with Trial(lab, expect_move=False, settle=60), lab.start_writers(writers=8, period_ms=10):
            lab.expect_restart(*others(lab, primary.name))
            primary.run(f"mariadb -S {SOCKET} < /root/all.sql", timeout=180, check=True)
        wait_acknowledging(lab)


def keyless(lab, unnoticed=False):
    """A replica searches the table for each row. MySQL does that by a hash unless it is told otherwise, which newer ones cannot be."""
    primary = wait_whole(lab)
    lab.sql(primary, f"USE lab; CREATE TABLE heap SELECT seq AS n FROM seq_1_to_{ROWS}; ANALYZE TABLE heap", timeout=120)
    lab.wait_in_sync()
    with lab.start_writers() as application:
        lab.sql(primary, f"SET binlog_format = ROW; DELETE FROM lab.heap WHERE n > {ROWS // 2}", timeout=120)
        time.sleep(2)
        if unnoticed:       # as when the score's change overtakes the monitor's result
            lab.on_live_node(ON_FAIL.format("demote"))
            lab.wait_settled(60, failures_ok=True)
        lab.fault("kill-mysqld", primary)
        at = time.monotonic()
        says(lab, primary, "lab.heap")
        application.wait_for_ack(after=at + 1, timeout=120)
        took = time.monotonic() - at
    lab.on_live_node(ON_FAIL.format("restart"))
    check(lab.primary() == primary, f"{lab.primary()} has applied it all: this test shows nothing")
    for name in others(lab, primary):
        check(not lab.node(name).run("grep -qE 'not (done|shut down) in time' /var/log/pacemaker/pacemaker.log").ok, f"{name} has applied until its timeout")
        lab.node(name).run("rm -r /var/lib/mysql/*")          # a copy is quicker
        lab.fault("kill-node", name)
        lab.revive()
        lab.wait_until(lambda: lab.sql(name, "SELECT COUNT(*) FROM lab.heap", check=False).stdout.strip() == str(ROWS // 2), 120, "a copy")
    lab.sql(wait_whole(lab), "DROP TABLE lab.heap")
    return f"writes after {took:.0f} s"


def keyless_listed(lab):
    primary = wait_whole(lab)
    lab.sql(primary, "CREATE TABLE lab.bag (n INT); INSERT INTO lab.bag VALUES " + ",".join(["(1)"] * 20000) + "; ANALYZE TABLE lab.bag")
    text = systole(lab, primary, "check")[1]
    lab.sql(primary, "DROP TABLE lab.bag")
    check("without a key: lab.bag" in plain(text), text)


def channel(lab):
    primary = wait_whole(lab)
    if lab.flavour.name == "mariadb":
        make, drop = "CHANGE MASTER 'erp' TO MASTER_HOST='127.0.0.1', MASTER_PORT=9, MASTER_USER='x'; START SLAVE 'erp'", "RESET SLAVE 'erp' ALL"
    else:
        make = "CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', SOURCE_PORT=9, SOURCE_USER='x' FOR CHANNEL 'erp'; START REPLICA FOR CHANNEL 'erp'"
        drop = "RESET REPLICA ALL FOR CHANNEL 'erp'"
        if "slave" in words(lab)["replica"]:
            make, drop = (text.replace("REPLICATION ", "").replace("SOURCE", "MASTER").replace("REPLICA", "SLAVE") for text in (make, drop))
    lab.sql(primary, make)
    says(lab, primary, "outside of the cluster, by erp")
    code, text = systole(lab, primary, "switchover")
    check(code == 1 and "erp" in text and lab.primary() == primary, text)
    with Trial(lab, expect_move=True):          # it is a replica all the same, and the connection is kept, stopped
        lab.fault("kill-mysqld", primary)
    wait_whole(lab)
    lab.sql(primary, drop)


TESTS = [("ten dumps of all databases are loaded under writes", all_databases, "mariadb"),
         ("a candidate that applies for minutes gives way to the old primary", keyless, "mariadb"),
         ("so does a candidate beside an old primary that Pacemaker has only demoted", lambda lab: keyless(lab, True), "mariadb"),
         ("a large table without a key is listed", keyless_listed),
         ("replication from outside is named, and no switchover ends it unasked", channel)]
