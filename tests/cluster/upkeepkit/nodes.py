"""`systole add` and `systole remove`. pcs needs systemd for them: five machines, of which README makes the first three a cluster."""
import os
import re
import shutil

from suite import Trial, check, check_law
from commandkit.ask import says, systole
from durabilitykit.look import wait_whole
from durabilitykit.voters import wait_for_names, wait_for_voters
from machineskit import manual, site
from restorekit.look import ARCHIVE

from .command import ends, killed_at, moves

DEBIAN, MACHINES = "bookworm", 5
INSTALLATION = manual.installation(DEBIAN, "mariadb", devices=False)


def admit(lab, node):
    """Root of the first machine gets in."""
    site.typed(node, "mkdir -p .ssh; cat > .ssh/authorized_keys", site.typed(lab.node(1), "cat .ssh/id_ed25519.pub"))
    site.typed(lab.node(1), f"ssh-keygen -R {node.name}; ssh-keyscan {node.name} >> .ssh/known_hosts")


def begin(lab):
    lab.deliver(DEBIAN, [*re.findall(r"[\w-]+", INSTALLATION.partition(".deb")[2]), "pacemaker-cli-utils", "libmariadb3"], nodes=MACHINES)
    lab.write_facts(fenced=False, package=manual.package(DEBIAN, os.environ.get("SYSTOLE_AGENT")))
    site.exchange_keys(lab)
    site.bring(lab, lab.facts["package"])
    site.everywhere(lab, INSTALLATION)
    for node in lab.nodes[3:]:
        admit(lab, node)
    lab.look_at(3)
    site.typed(lab.node(1), manual.commands("README", "3. Make the cluster"), site.answers(lab, "none"))
    site.first_writes(lab)


def expect_voters(lab):
    wait_whole(lab)
    wait_for_names(lab, [node.name for node in lab.nodes])
    configuration = site.typed(lab.node(1), "cat /etc/corosync/corosync.conf; cibadmin --query --scope constraints")
    banned = set(re.findall(r"cli-ban-db-clone-on-(\w+)", configuration))
    check(configuration.count("ring0_addr") == len(lab.nodes) and not banned & {node.name for node in lab.nodes}, configuration)
    wait_for_voters(lab, [node.name for node in lab.nodes], len(lab.nodes))


def refused(lab):
    wait_whole(lab)
    spare = lab.node_class(lab, 4)
    before = site.typed(lab.node(1), "cat /etc/corosync/corosync.conf")
    ends(lab, 1, 1, "add --ssh", "add", "node4", "--yes")
    ends(lab, 1, 2, "it needs a NODE", "add", "--ssh", "--yes")
    ends(lab, 1, 1, "name the node", "add", "node4;reboot", "--ssh", "--yes")
    ends(lab, 1, 0, "Then 4 nodes", "add", "node4", "--ssh", "--dry-run")
    site.typed(spare, "mariadb -e 'CREATE DATABASE shop'")
    ends(lab, 1, 1, "its data would be replaced", "add", "node4", "--ssh", "--yes")
    site.typed(spare, "mariadb -e 'DROP DATABASE shop'")
    ends(lab, 1, 1, "they need a fencing device", "remove", "node3", "--yes")
    ends(lab, 1, 1, "no node node4", "remove", "node4", "--yes")
    ends(lab, 1, 1, "on another one", "remove", "node1", "--yes")
    check(site.typed(lab.node(1), "cat /etc/corosync/corosync.conf") == before and not spare.run("test -e /etc/systole-tls").ok, "it has changed something")


def grown(lab):
    """The second time the command is killed in the middle."""
    site.everywhere(lab, "systemctl is-active systole-metrics.timer; mkdir /etc/systemd/system/systole-health.socket.d; printf "
                         "'[Socket]\\nBacklog=77\\n' > /etc/systemd/system/systole-health.socket.d/own.conf; systemctl enable --now systole-health.socket")
    site.typed(lab.node_class(lab, 5), "systemctl stop mariadb; mv /var/lib/mysql /srv/mysql; ln -s /srv/mysql /var/lib/mysql")
    with Trial(lab, expect_move=False) as trial:
        text = ends(lab, 1, 0, "Done", "add", "node4", "--ssh", "--yes")
        killed_at(lab, 1, "Start node5", "add node5 --ssh --yes")
        ends(lab, 1, 0, "5 nodes run the database", "add", "node5", "--ssh", "--yes")
        lab.look_at(5)
    expect_voters(lab)
    site.everywhere(lab, "systole check")
    site.typed(lab.node(5), "systemctl is-active systole-metrics.timer; systemctl is-active systole-health.socket; systemctl show systole-health.socket | "
                            "grep -x Backlog=77; systemctl show resource-agents-deps.target | grep -x RequiresMountsFor=/srv/mysql")
    return f"{trial.note}\n{text}"


def shrunk(lab):
    """First the primary, then a node that is off."""
    site.typed(lab.node(1), "systole switchover --to node5")
    wait_whole(lab)
    last, fourth = lab.node(5), lab.node(4)
    with Trial(lab, expect_move=True) as trial:
        lab.expect_restart("node5")
        text = ends(lab, 1, 0, "4 nodes run the database", "remove", "node5", "--yes")
        lab.look_at(4)
    check(moves(trial.log) == 1, f"the role has moved {moves(trial.log)} times")
    site.typed(lab.node(1), "systole switchover --to node1")
    wait_whole(lab)
    site.typed(last, "test -d /var/lib/mysql/lab; ! pidof corosync mysqld mariadbd")
    with Trial(lab) as second:
        fourth.power_off()
        says(lab, 1, "offline")
        lab.wait_settled(120, nodes=["node1", "node2", "node3"], failures_ok=True)
        text += ends(lab, 1, 0, "3 nodes run the database", "remove", "node4", "--yes")
        lab.look_at(3)
    expect_voters(lab)
    return f"{trial.note}; {second.note}\n{text}"


def used_before(lab):
    """The machine comes back with its data, a row that only it has, a promise from many elections, and without the site's settings."""
    node, tuning = lab.node_class(lab, 5), "/etc/mysql/mariadb.conf.d/70-shop.cnf"
    sums = "find . -type f ! -path './.systole-damaged/*' | sort | xargs sha256sum"
    if not node.run("test -d /var/lib/systole/db").ok:
        ends(lab, 1, 0, "Done", "add", "node5", "--ssh", "--yes")
        ends(lab, 1, 0, "Done", "remove", "node5", "--yes")
    site.typed(node, "systemctl unmask mariadb; systemctl start mariadb; mariadb -e \"INSERT INTO lab.writes VALUES (1, 0, 'rehearsal')\"; systemctl stop mariadb")
    site.typed(node, "sed -i 's/promised=[0-9]*/promised=99/' /var/lib/systole/db/local; grep promised=99 /var/lib/systole/db/local")
    data = site.typed(node, f"cd /var/lib/mysql; {sums}")
    site.everywhere(lab, f"printf '[mysqld]\\nmax_connections = 400\\n' > {tuning}")
    ends(lab, 1, 1, "max_connections: 400 on node1, not set on node5", "add", "node5", "--ssh", "--yes")
    with Trial(lab, expect_move=False):
        text = ends(lab, 1, 0, "node5 has data of earlier use, with the schemas: lab", "add", "node5", "--ssh", "--yes", "--settings", "copy")
        check_law(site.typed(node, f"cd /var/lib/mysql/.systole-damaged/*; {sums}") == data, "its earlier data was not saved whole")
        site.typed(node, "grep promised=99 /var/lib/systole/.db-*/local; grep max_connections /etc/mysql/mariadb.conf.d/zz-site.cnf")
        check_law(lab.sql(node, "SELECT @@max_connections, COUNT(*) FROM lab.writes WHERE id = 1") == [["400", "0"]], "it has kept its settings, or its own row")
        site.everywhere(lab, f"rm {tuning}")
        ends(lab, 1, 0, "Done", "remove", "node5", "--yes")
    return text


def backs_up(lab, node):
    """Checks that a node takes a backup although nothing was enabled there. The others pause, as after a failure."""
    site.everywhere(lab, f"mkdir -p {ARCHIVE}; echo 9 > /run/systole/db/backup-failure")
    site.typed(node, f"rm /run/systole/db/backup-failure; pcs resource update db archive={ARCHIVE}")
    lab.wait_until(lambda: "verified" in node.run("systole backups").stdout, 120, f"a backup by {node.name}", interval=3)
    site.typed(node, "pcs resource update db archive= --wait")


def replaced(lab):
    node = lab.node(3)
    with Trial(lab) as trial:
        node.power_off()
        says(lab, 1, "offline")
        lab.wait_settled(120, nodes=["node1", "node2"], failures_ok=True)
        lab.wait_until(lambda: "systole add node3 --ssh" in (said := systole(lab, 1, "remove", "node3", "--yes")[1]) or said, 30,
                       "remove to say how the node is replaced")
        ends(lab, 1, 1, "systole add node3 --ssh", "add", "node5", "--ssh", "--yes")
        shutil.rmtree(node.upper)
        lab.write_files([node])
        node.power_on()
        lab.finish_delivery(node)
        shutil.copy(lab.facts["package"], node.path("/root"))
        site.typed(node, INSTALLATION)
        admit(lab, node)
        text = ends(lab, 1, 0, "takes the place of the old machine", "add", "node3", "--ssh", "--yes")
    expect_voters(lab)
    backs_up(lab, node)
    site.typed(lab.node(1), "systole switchover --to node3")
    with Trial(lab, expect_move=True):
        node.power_off()
    return f"{trial.note}\n{text}"


TESTS = [("adding and removing a node are refused before anything changes", refused),
         ("three nodes become five", grown),
         ("five nodes become three", shrunk),
         ("a used machine gets the settings and a copy, and what it had is saved", used_before),
         ("a destroyed machine is replaced under its old name", replaced)]
