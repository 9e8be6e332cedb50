"""What is in the way is named, all of it at once, and nothing is touched. On a primary with a replica, and an empty node."""
from suite import check
from commandkit.ask import plain

from . import before, steps


def state(lab):
    return [lab.on_live_node(["cibadmin", "--query", "--scope", "configuration"]).stdout, lab.position("node1"), lab.sql("node1", "SHOW DATABASES"),
            [lab.node(name).run(["cat", before.PID]).stdout for name in ("node1", "node2")], before.has_address(lab, "node1")]


def obstacles(lab):
    before.primary(lab, "node1")
    before.server(lab, "node2")
    before.follow(lab, "node2", "node1")
    steps.setup(lab, "node1")
    was = state(lab)
    steps.adopt(lab, 1, "node1 cannot be queried", "Access denied", password="wrong one")
    steps.adopt(lab, 1, "node1 cannot be queried", "the name and the port", words=["node1:3307"])
    steps.adopt(lab, 1, "HOST or HOST:PORT", words=["node1 node2"])
    steps.adopt(lab, 1, "is the virtual IP", words=[lab.vip])
    steps.adopt(lab, 1, "node2 replicates from node1", words=["node2"])
    steps.adopt(lab, 1, "add --user NAME", command=["systole", "adopt"])
    steps.adopt(lab, 1, "does not replicate from the old primary yet", words=["--finish"])
    steps.adopt(lab, 0, "node2 keeps its data", "node3 gets a copy", "dry run", words=["--dry-run"])
    check(state(lab) == was, "something has changed")

    lab.sql("node1", "CREATE TABLE lab.old (id INT) ENGINE=MyISAM")
    lab.wait_until(lambda: lab.sql("node2", "SELECT 1 FROM lab.old", check=False).ok, 30, "the table to arrive")
    lab.sql("node2", ("" if before.is_mysql(lab) else "SET gtid_domain_id = 7; ") + "CREATE DATABASE errant")
    lab.sql("node2", "STOP SLAVE; " + ("CHANGE REPLICATION FILTER REPLICATE_IGNORE_DB = (logs)" if before.is_mysql(lab) else "SET GLOBAL replicate_ignore_db = 'logs'") + "; START SLAVE")
    before.options_add(lab, "node2", "sync_binlog = 0\n")
    before.options_add(lab, "node3", "server_id = 101\n")
    lab.node("node3").run(f"fallocate -l $(($(df --output=avail -B1 {lab.datadir} | tail -n 1) - 20000000)) {lab.datadir}/.full", check=True)
    was = state(lab)
    with lab.session("node1") as session:
        session.query("DO GET_LOCK('MHA_Master_High_Availability_Monitor', 0)")
        text = steps.adopt(lab, 1, "lab.old (MyISAM)", "node2 has errant transactions", "node2 has a replication filter", "sync_binlog", "node3 would have server_id 101",
                           "MB free, and the copy needs", "MHA still manages node1", "nothing has changed: 7 things are in the way")
    check(state(lab) == was, "something has changed")

    before.end(lab, "node1")
    before.options_drop(lab, "node1", "log_bin\\|gtid_mode")
    before.options_add(lab, "node1", "skip_log_bin\n")
    before.start(lab, "node1")
    check("writes no binary log" in plain(steps.adopt(lab, 1)), "the restart is not named")
    return f"{len(text.splitlines())} lines"
