"""From each kind of database to a cluster, and back."""
import re

import equality
from suite import check, check_law
from commandkit import compare
from commandkit.ask import says
from labkit import resources
from labkit.paths import PROJECT
from labkit.resources import LAB_CNF, SOCKET
from labkit.shell import read_text
from rejoinkit.data import write_on
from upkeepkit.command import ends

from . import before, kills, steps

REPLICAS = ("node2", "node3")


def recipe(heading, program):
    """The lines of that section of the manual that run this program."""
    section = read_text(PROJECT + "/doc/how-to/migrate.md").partition(f"# {heading}\n")[2].partition("\n#")[0]
    lines = re.findall(rf"^ {{4,}}((?:{program}) .*)$", section, re.MULTILINE)
    check(lines, f"the manual has no such command under {heading!r}")
    return lines


def one_server(lab):
    before.primary(lab, "node1")
    steps.setup(lab, "node1")
    return steps.whole(lab, "node1")


def back_for_good(lab):
    """After one_server. In the end Systole is gone, and node2 is a replica as people have them."""
    with steps.writes(lab):
        steps.adopt(lab, 0, "start the system's service on node1", words=["--back", "node1"])
        before.start(lab, "node1")
        steps.adopt(lab, 0, "node1 takes writes again", words=["--back", "node1"])
        steps.is_back(lab, "node1")
    with steps.writes(lab, ["node1", "node2"]):
        for line in recipe("Leaving for good", "pcs"):
            lab.node(steps.HERE).run(line, timeout=300, check=True)
        lab.wait_until(lambda: not lab.sql("node2", "DO 0", check=False).ok, 60, "Systole's server to be stopped")
        before.options_add(lab, "node2", "server_id = 102\nlog_bin = binlog\n" + (before.GTIDS if before.is_mysql(lab) else ""))
        before.start(lab, "node2")
        lab.sql("node2", "STOP SLAVE; RESET SLAVE ALL")
        before.follow(lab, "node2", "node1")
        check_law(before.has_address(lab, "node1"), "the old primary has lost its address")


def new_machines(lab):
    before.primary(lab, "node4")
    steps.setup(lab, "node4", *(["--crmsh"] if before.is_mysql(lab) else []))
    return steps.whole(lab, "node4", meanwhile=lambda: steps.back(lab, "node4"))


def with_replicas(lab, gtids, without=()):
    before.primary(lab, "node1", without=without, gtids=gtids)
    for name in REPLICAS:
        before.server(lab, name, gtids=gtids)
        before.follow(lab, name, "node1", gtids)


def by_file_and_position(lab):
    with_replicas(lab, gtids=False)
    steps.setup(lab, "node1")
    return steps.whole(lab, "node1", REPLICAS)


def semi_synchronous(lab):
    with_replicas(lab, gtids=True)
    before.semisync(lab, "node1", REPLICAS)
    steps.setup(lab, lab.node(1).name)
    return steps.whole(lab, lab.node(1).name, REPLICAS, lambda: check(before.acknowledging(lab, "node1") == 2, "the nodes do not acknowledge the old primary's commits"))


def replica_differs(lab):
    """node3 has differed since before the adoption. The printed command rebuilds it while the old primary still serves."""
    with_replicas(lab, gtids=True, without=("myisam", "xa"))     # these would keep the node from being rebuilt
    lab.sql("node1", compare.TABLE)
    compare.change(lab, "node3", 11)
    steps.setup(lab, "node1")
    with steps.writes(lab):
        steps.follow(lab, "node1")
        steps.starts_closed(lab, "node1")
        equality.hurry(lab)
        lab.wait_until(lambda: equality.logged(lab, "comparison: node3 differs from"), 90, "the background to find the difference")
        says(lab, steps.HERE, "node3 differs from the old primary node1 in drift.orders")
        text = compare.differs(lab, steps.HERE, "on node3 differs from the old primary node1")
        steps.adopt(lab, 0, "node3 differs from the old primary node1 in drift.orders", words=["--finish", "--dry-run"])
        compare.follow(lab, steps.HERE, text, "is kept:")
        compare.expect_total(lab, ["node3"], 10)
        says(lab, steps.HERE, "All nodes have the same rows as the old primary node1", "compare")
        steps.adopt(lab, 0, "All nodes had the same rows as the old primary", "Done: Systole manages", words=["--finish"])
        steps.finished(lab, "node1")
    return "\n" + text


def written_to(lab):
    write_on(lab, "node3", "CREATE DATABASE IF NOT EXISTS mistake")
    says(lab, steps.HERE, "systole rebuild node3")
    ends(lab, steps.HERE, 0, "node3 is in sync", "rebuild", "node3", "--yes")
    check(not lab.sql("node3", "SHOW DATABASES LIKE 'mistake'"), "node3 was not rebuilt")


def behind_keepalived(lab):
    """A third node is copied, then written to, and rebuilt while the old primary still serves."""
    before.primary(lab, "node1", address=False, options="log_slave_updates = ON\n")
    before.server(lab, "node2", options="log_slave_updates = ON\n")
    before.follow(lab, "node2", "node1")
    lab.sql("node2", "INSERT INTO lab.writes VALUES (2, 0, 'the other one')")
    before.follow(lab, "node1", "node2")
    before.keepalived(lab, "node1", 150)
    lab.wait_until(lambda: before.has_address(lab, "node1"), 30, "Keepalived to take the address")
    before.keepalived(lab, "node2", 100)
    steps.setup(lab, "node1")
    steps.adopt(lab, 1, "Keepalived runs on node2", "nothing has changed")
    lab.node("node2").run("pid=$(cat /run/keepalived.pid); kill $pid; while [ -e /proc/$pid ]; do sleep 0.1; done", check=True)
    note = steps.whole(lab, "node1", ["node2"], (lambda: written_to(lab)) if len(lab.members) > 2 else None)
    check(not lab.node("node1").processes("keepalived"), "Keepalived still runs on the old primary")
    check_law(2 in lab.rows("node1"), "what the other server had written is gone")
    return note


def from_heartbeat(lab):
    """That agent wants replicas that are set up, and finds its programs by these parameters."""
    with_replicas(lab, gtids=False)
    plugin = "WITH mysql_native_password" if before.is_mysql(lab) else ""       # it replicates without TLS, and asks for no key
    lab.sql("node1", f"CREATE USER keeper@'%' IDENTIFIED {plugin} BY 'Keepers-password-1'; CREATE USER keeper@localhost IDENTIFIED BY 'Keepers-password-1'; "
                     "GRANT SUPER, REPLICATION SLAVE, REPLICATION CLIENT, PROCESS, RELOAD ON *.* TO keeper@localhost; GRANT REPLICATION SLAVE ON *.* TO keeper@'%'"
                     + ("" if before.is_mysql(lab) else "; GRANT ALL ON *.* TO keeper@localhost"))
    lab.node("node1").run(f"ip address delete {lab.vip}/24 dev eth0", check=True)
    for name in REPLICAS:
        lab.wait_until(lambda name=name: len(lab.sql(name, "SHOW GRANTS FOR keeper@'%'", check=False).stdout.split("REPLICATION")) > 1, 30, "the accounts to arrive")
        lab.sql(name, "STOP SLAVE; RESET SLAVE ALL")
    for node in lab.nodes:
        before.end(lab, node.name)
    client = lab.flavour.client if before.is_mysql(lab) else "/usr/bin/mariadb"
    params = {"binary": lab.flavour.daemon, "client_binary": client, "config": LAB_CNF, "datadir": lab.datadir, "socket": SOCKET, "pid": before.PID,
              "log": "/var/log/mysql/own.log", "replication_user": "keeper", "replication_passwd": "Keepers-password-1"}
    ops = (("start", "0s", "120s"), ("stop", "0s", "120s"), ("promote", "0s", "120s"), ("notify", "0s", "90s"), ("monitor", "5s", "60s", "Promoted"), ("monitor", "7s", "60s", "Unpromoted"))
    lab.configure(resources.AgentSpec("ocf", "heartbeat", "mysql", params, {"notify": "true"}, ops, id="mysql"))
    old = lab.wait_settled(180, "mysql", failures_ok=True)
    others = [name for name in steps.members(lab) if name != old]
    for name in others:
        lab.wait_until(lambda name=name: before.replicates(lab, name, old), 60, f"{name} to replicate")
    with steps.writes(lab) as application:
        for line in recipe("Coming from ocf:heartbeat:mysql", "pcs|cibadmin|crm_resource"):
            lab.node(steps.HERE).run(line, timeout=300, check=True)
        steps.setup(lab, old)
        check(not application.log().refused and steps.writable(lab) == [old] and before.has_address(lab, old), "the old resource has not gone without a trace")
    return steps.whole(lab, old, others)


def old_primary_lost(lab):
    """While the nodes follow it, outside of the cluster; it comes back with a row that nobody else has."""
    kills.anew(lab)
    steps.adopt(lab, 1, "The server on node4 runs", words=["--finish", "--lost"])
    with steps.writes(lab, steps.members(lab)) as application:
        before.end(lab, "node4")
        says(lab, steps.HERE, "node4, which does not answer")
        steps.adopt(lab, 1, "node4 cannot be queried", words=["--finish"])
        steps.adopt(lab, 0, "ARE LOST", "When node4 is back", words=["--finish", "--lost"])
        steps.acknowledged(application)
    before.start(lab, "node4")
    lab.sql("node4", "INSERT INTO lab.writes VALUES (3, 0, 'never sent')")
    steps.adopt(lab, 1, "has transactions that the primary", words=["--finish"])
    check_law(3 in lab.rows("node4") and "node4" not in steps.writable(lab), "the old primary has lost its row, or takes writes")
