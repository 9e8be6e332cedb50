"""What a cluster that has grown looks like: names in mixed case and with dots, IPv6 between the nodes, one that the database is banned from, one
with Pacemaker Remote, and a second database beside the first."""
import contextlib
import os
import time
import xml.etree.ElementTree as ElementTree

from suite import Trial, check, wait_in_sync
from commandkit.ask import systole
from durabilitykit.look import DATADIR, record, wait_for_mode
from labkit import resources
from labkit.machine import Machine
from labkit.shell import run, write_text
from topologykit import instances

NAMES = ("Alpha", "beta.Example.ORG", "gamma-3", "Delta4.example.org", "remote-5")
NODES, BANNED, REMOTE = NAMES[:3], NAMES[3], NAMES[4]
UP = {"names": NAMES, "ipv6": True, "outside": 1}
FILLED_S = 120
RESOURCE = """<resources><primitive id="{name}" class="ocf" provider="pacemaker" type="remote"><instance_attributes id="{name}-params">
<nvpair id="{name}-server" name="server" value="{address}"/></instance_attributes><operations><op id="{name}-monitor" name="monitor" interval="20s"/>
</operations></primitive></resources>"""
# The package excludes that of the cluster's own nodes, which all of the lab have: its program alone is taken.
FETCH = """cd /run/systole-lab && dpkg-deb --fsys-tarfile pacemaker-remote_*.deb | tar -x -C / ./usr/sbin/pacemaker-remoted
install -d -m 770 -o hacluster -g haclient /run/crm /var/log/pacemaker && install -d -m 1755 /run/resource-agents
PCMK_logfile=/var/log/pacemaker/pacemaker.log setsid pacemaker-remoted > /var/log/pacemaker/remoted.stdout 2>&1 < /dev/null &
tries=0; until ss -Hltn 'sport = :3121' | grep -q . || [ $tries -gt 100 ]; do sleep 0.1; tries=$((tries + 1)); done"""


def modify(lab, xml):
    lab.on_live_node(["cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text", f"<configuration>{xml}</configuration>"])


def download(lab):
    """Its package, for the Debian of the nodes."""
    if lab.facts["base"] == "/":
        run(["sh", "-c", f"cd {lab.shared} && apt-get -q download pacemaker-remote"])
        return
    with Machine(lab.flavour.base, lab.shared) as machine:
        machine.sh("cd /mnt && apt-get -q download pacemaker-remote")


def add_remote(lab):
    download(lab)
    for node in lab.nodes:
        write_text(node.path("/etc/pacemaker/authkey"), "the same everywhere\n")
        node.run("chown -R hacluster:haclient /etc/pacemaker; chmod 640 /etc/pacemaker/authkey", check=True)
    lab.node(REMOTE).run(FETCH, check=True)
    modify(lab, RESOURCE.format(name=REMOTE, address=lab.node(REMOTE).ring_address))
    lab.wait_until(lambda: REMOTE in lab.state().online or str(lab.state().online), 60, f"{REMOTE} to be online")


def start(lab):
    top = ElementTree.fromstring(resources.configuration(resources.systole(lab.flavour), NAMES[:4], lab.vip))
    ElementTree.SubElement(top.find("constraints"), "rsc_location", {"id": "ban", "rsc": "db-clone", "node": BANNED, "score": "-INFINITY"})
    lab.on_live_node(["cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-pipe"],
                     stdin=ElementTree.tostring(top, encoding="unicode"))
    add_remote(lab)
    primary = lab.wait_settled(180, nodes=NODES, failures_ok=True)
    lab.set_up_application()
    wait_in_sync(lab, nodes=NODES)
    instances.configure(lab)
    lab.wait_until(lambda: lab.primary("db2") and len(lab.state().where("db2", "Unpromoted")) == 3 or str(lab.state().where("db2", "Unpromoted")), 180,
                   "db2 to run on four nodes")
    wait_for_mode(lab, "majority", 60, enough=len(NODES))
    check(record(lab, primary).split(":")[2] == str(len(NODES)), f"voters: {record(lab, primary)}")
    return f"{primary} is the primary of db, {lab.primary('db2')} of db2"


@contextlib.contextmanager
def grown_trial(lab, **options):
    """Allows failed starts on the remote node. No constraint keeps the databases away from it, so the agent refuses there."""
    with Trial(lab, nodes=NODES, **options) as trial:
        trial.incidents.reasons.add("a node without Corosync cannot run the database")
        yield trial


def dies(lab):
    with grown_trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
    return trial.note


def switched(lab):
    with grown_trial(lab, expect_move=True) as trial:
        code, text = systole(lab, BANNED, "switchover", "--database", "db")
        check(code == 0, text)
    return trial.note


def filled(lab):
    """A replica comes back with an empty disk."""
    primary = lab.wait_settled(120, nodes=NODES, failures_ok=True)
    name = next(name for name in NODES if name != primary)
    lab.set("reboot-after", "never")
    with grown_trial(lab, expect_move=False, settle=FILLED_S) as trial:
        node = lab.node(name)
        node.power_off()
        lab.wait_until(lambda: name not in lab.state().online and name not in lab.state().unclean, 60, f"{name} to be fenced")
        os.unlink(node.disks[DATADIR])
        began = time.monotonic()
        lab.set("reboot-after", "1")
        node.power_on()
        lab.wait_until(lambda: lab.sql(name, "SELECT COUNT(*) FROM lab.writes", check=False).ok, FILLED_S, f"{name} to be filled")
        took = time.monotonic() - began
    return f"{name} was filled after {took:.1f} s; {trial.note}"


TESTS = [("in a grown cluster, the primary's node dies", dies), ("in a grown cluster, a switchover", switched),
         ("in a grown cluster, a node with a new disk", filled)]
