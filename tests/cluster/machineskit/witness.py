"""Two database machines and small ones without a server: from Keepalived, and from a pair that is fenced, to a pair with a witness."""
import shutil
import time

from suite import Trial, check, judge_data, wait_in_sync
from adoptkit.before import KEEPALIVED, has_address
from commandkit.ask import says
from durabilitykit.voters import wait_for_names
from labkit import application
from labkit.resources import CREDENTIALS
from upkeepkit.command import killed_at, moves
from upkeepkit.nodes import admit

from .adopt import OPTIONS, PAGE as MIGRATION, PASSWORD
from .manual import commands
from .site import everywhere, refused, typed

MACHINES, PAGE, QUORUM = 4, "doc/how-to/fencing-and-quorum.md", "doc/how-to/fencing-and-quorum.md"
PAIR = ["node1", "node2"]
SERVER = "[mysqld]\nbind-address = 0.0.0.0\nlog_bin = mysql-bin\nlog_slave_updates\nserver_id = {}\n"
REPLICATES = "CHANGE MASTER TO MASTER_HOST = '{}', MASTER_USER = 'repl', MASTER_PASSWORD = 'repl', MASTER_USE_GTID = current_pos; START SLAVE"


def installation():
    return commands(PAGE, "Install the packages there")


def machine(lab, number):
    return lab.node_class(lab, number)


def lines_of(lab, after):
    return commands(PAGE, after).replace("10.0.0.50", lab.vip).strip().splitlines()


def is_witness(lab, witness):
    """Checks that all three have recorded the voters, that the witness has nothing of the database, and that `check` is content."""
    named = f"witness:{witness.name}"
    lab.wait_until(lambda: all(named in node.run("cat /var/lib/systole/db/local").stdout for node in (*lab.nodes, witness)), 120, f"the record to name {named}")
    says(lab, 1, "The cluster can survive the loss of 1 node")
    typed(witness, f"! command -v mariadbd; ! test -e /var/lib/mysql; ! test -e /etc/systole-tls; ! grep '^password=.' {CREDENTIALS}")
    check(typed(lab.node(1), "grep -c ring0_addr /etc/corosync/corosync.conf").strip() == "3", "Corosync does not have three nodes")
    typed(lab.node(1), "systole check --ssh")


def keepalived_pair(lab):
    """Two servers that replicate from each other, of which the first has the address."""
    for node in lab.nodes:
        typed(node, f"cat > {OPTIONS}; systemctl restart mariadb; apt-get install --no-install-recommends keepalived", SERVER.format(node.number))
        typed(node, "mariadb", "SET sql_log_bin = 0; CREATE USER repl@'%' IDENTIFIED BY 'repl'; GRANT REPLICATION SLAVE ON *.* TO repl@'%'")
    for node, other in zip(lab.nodes, reversed(PAIR)):
        typed(node, "mariadb", REPLICATES.format(other))
        typed(node, "cat > /etc/keepalived/keepalived.conf; systemctl enable --now keepalived", KEEPALIVED.format(priority=110 - node.number, address=lab.vip))
        lab.wait_until(lambda: has_address(lab, "node1"), 30, "Keepalived to add the address")
    typed(lab.node(1), "mariadb", application.SETUP + commands(MIGRATION, "## Adopting a running database"))


def from_keepalived(lab):
    lab.write_facts(fenced=False)
    admit(lab, machine(lab, 4))
    first = lab.node(1)
    setup, follow, finish = lines_of(lab, "## From Keepalived")
    keepalived_pair(lab)
    with lab.start_writers(writers=3, period_ms=100) as writers:
        writers.wait_for_ack()
        said = typed(first, setup)
        typed(lab.node(2), "systemctl disable --now keepalived")
        said += typed(first, follow + " --yes", PASSWORD)
        typed(first, f"echo read_only=ON >> {OPTIONS}")
        check(not writers.log().refused, "writes were refused before the switchover")
        began = time.monotonic()
        said += typed(first, finish + " --yes", PASSWORD)
        writers.wait_for_ack(after=time.monotonic(), timeout=60)
        log = writers.stop()
    wait_in_sync(lab)
    judge_data(lab, log)
    check(moves(log) == 1, f"the writes went to another server {moves(log)} times")
    typed(first, f"sed -i /read_only/d {OPTIONS}; ! pidof keepalived")
    typed(lab.node(lab.primary()), "mariadb -e \"DROP USER adopt@'%'\"")
    is_witness(lab, machine(lab, 3))
    return f"writes paused for {log.longest_gap(after=began):.2f} s; acknowledged {len(log.acked)}, lost 0\n{said}"


def fails_over(lab):
    says(lab, 1, "The cluster can survive the loss of 1 node")
    with Trial(lab, expect_move=True) as trial:
        lab.node(trial.before).power_off()
    return trial.note


def replaced(lab):
    old = machine(lab, 3)
    package = shutil.copy(typed(old, "ls /root/*.deb").strip().replace("/root", old.path("/root")), lab.shared)
    with Trial(lab, expect_move=False) as trial:
        old.power_off()
        says(lab, 1, "offline")
        shutil.rmtree(old.upper)
        lab.look_at(MACHINES)
        lab.write_files([old])
        lab.look_at(2)
        old.power_on()
        lab.finish_delivery(old)
        shutil.copy(package, old.path("/root"))
        typed(old, installation())
        admit(lab, old)
        said = typed(lab.node(1), lines_of(lab, "## Replacing the witness")[0] + " --yes")
    is_witness(lab, old)
    return f"{trial.note}\n{said}"


def renamed(lab):
    """The old witness is off, and the command is killed while the pair has none."""
    line = lines_of(lab, "If it has another name")[0] + " --yes"
    refused(lab.node(1), "systole remove node3 --yes", "they need a fencing device")
    with Trial(lab, expect_move=False) as trial:
        machine(lab, 3).power_off()
        says(lab, 1, "offline")
        killed_at(lab, 1, "Add node4", line.removeprefix("systole "))
        said = typed(lab.node(1), line)
    is_witness(lab, machine(lab, 4))
    return f"{trial.note}\n{said}"


def rebooted(lab):
    witness = machine(lab, 4)
    before = witness.init()
    with Trial(lab, expect_move=False):
        said = typed(lab.node(1), "systole restart node4 --reboot --ssh --yes")
    check(witness.init() != before, "the witness has not rebooted")
    is_witness(lab, witness)
    return said


def outgrown(lab):
    """The first witness, which was replaced while it was off, becomes the third database node."""
    third, first = machine(lab, 3), lab.node(1)
    says(lab, 1, "The cluster can survive the loss of 1 node")
    with Trial(lab, expect_move=False) as trial:
        third.power_on()
        third.wait_booted()
        typed(third, "pcs cluster destroy; apt-get install --no-install-recommends mariadb-server mariadb-client mariadb-backup")
        said = typed(first, "systole add node3 --ssh --yes --settings copy")
        check("systole remove node4" in said, said)
        said += typed(first, "systole remove node4 --yes")
        lab.look_at(3)
    wait_for_names(lab, [node.name for node in lab.nodes])
    return f"{trial.note}\n{said}"


def majority_lost(lab):
    """Both lost machines boot again. Together they would have quorum, and the package's drop-in keeps their Pacemaker from starting."""
    first, dead = lab.node(1), lab.nodes[1:]
    says(lab, 1, "The cluster can survive the loss of 1 node")
    for node in dead:
        node.power_off()
    says(lab, 1, "The majority is lost")
    said = typed(first, "systole force-quorum node2 node3 --yes")
    with lab.start_writers(writers=1) as writers:
        writers.wait_for_ack()
        for node in dead:
            node.power_on()
        for node in dead:
            node.wait_booted()
            lab.wait_until(lambda node=node: "declared lost" in node.run("journalctl --boot --unit pacemaker").stdout, 60, "the unit's question")
            typed(node, "! pidof pacemakerd mariadbd")
        writers.wait_for_ack(after=time.monotonic())
    return said + says(lab, 2, "this node was declared lost")


def fenced_pair(lab):
    admit(lab, machine(lab, 4))
    everywhere(lab, "apt-get install --no-install-recommends corosync-qdevice")
    typed(lab.node(1), f"systole setup --apply --ssh --nodes 'node1 node2' --address {lab.vip}/24 --fencing '{lab.fencing.replace('103', '102')}'")
    lab.wait_settled(120, failures_ok=True)
    lab.set_up_application()


def quorum_device(lab):
    arbiter, first = machine(lab, 4), lab.node(1)
    typed(arbiter, commands(QUORUM, "On the third machine"), "one-password\n" * 2)
    typed(first, commands(QUORUM, "Install corosync-qdevice on both").replace("arbiter", arbiter.name), "one-password\n")
    lab.wait_until(lambda: "Total votes:      3" in first.run("pcs quorum status").stdout, 60, "the device's vote")
    refused(first, "systole setup --apply --ssh --witness node3 --fencing none --yes", "pcs quorum device remove")
    typed(first, "pcs quorum device remove")


def witness_added(lab):
    first, line = lab.node(1), lines_of(lab, "## Adding a witness to a running pair")[0] + " --yes"
    refused(first, line.replace("--fencing none", ""), "no device could fence node3")
    refused(first, line.replace("node3", "node2"), "node2 is a database node")
    servers = [node.mysqld() for node in lab.nodes]
    with Trial(lab, expect_move=False) as trial:
        killed_at(lab, 1, "Start node3", line.removeprefix("systole "))
        said = typed(first, line)
    check(servers == [node.mysqld() for node in lab.nodes], "a server was restarted")
    check(typed(first, "crm_attribute --name stonith-enabled --query --quiet").strip() == "false", "fencing is on")
    check("node3" not in typed(first, "stonith_admin --history '*'"), "Pacemaker has tried to fence the witness")
    lab.write_facts(fenced=False)
    is_witness(lab, machine(lab, 3))
    return f"{trial.note}\n{said}"


def witness_removed(lab):
    first = lab.node(1)
    says(lab, 1, "The cluster can survive the loss of 1 node")
    typed(first, "pcs property set stonith-enabled=true")
    lab.write_facts(fenced=True)
    with Trial(lab, expect_move=False):
        said = typed(first, lines_of(lab, "## Removing the witness")[0] + " --yes")
    typed(first, "grep 'two_node: 1' /etc/corosync/corosync.conf; systole check --ssh")
    typed(machine(lab, 3), "! pidof corosync")
    return said


ADOPTS = ("a Keepalived pair under writes becomes a pair with a witness", from_keepalived)
AFTER_ADOPTION = [("the primary loses its power, and nothing is lost", fails_over),
                  ("a destroyed witness is replaced under its name", replaced),
                  ("a dead witness is replaced by another machine", renamed),
                  ("restart reboots the witness", rebooted),
                  ("with the new witness, a failover loses nothing", fails_over),
                  ("a third database node takes the place of the witness", outgrown),
                  ("one of those three goes on, and systemd starts no Pacemaker on the lost ones", majority_lost)]
FENCES = ("two machines become a pair that is fenced", fenced_pair)
AFTER_FENCED = [("the manual's steps give the pair a quorum device", quorum_device),
                ("the running pair gets a witness in place of fencing", witness_added),
                ("without fencing, a failover loses nothing", fails_over),
                ("with fencing on again, the witness is removed", witness_removed)]
