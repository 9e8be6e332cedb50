"""What happens to a cluster in a year. A person does nothing else but switch machines on, and plug cables in."""
import math
import os
import time

from suite import Trial, check
from commandkit.ask import says
from commandkit.setup import FORM
from durabilitykit.look import others
from labkit import initial_data
from labkit.install import install
from labkit.resources import CREDENTIALS, LAB_CNF, SOCKET
from labkit.shell import read_text
from restorekit.automatic import wait_for_backup
from restorekit.look import ARCHIVE, histories, outside
from restorekit.story import age_backups
from siteskit.survivor_lab import Site
from upkeepkit import ssh
from upkeepkit.command import ends, ready

from . import growth

YEAR = 50               # weeks
FAULTS = ("kill-mysqld", "kill-node", "unplug", "powercut", "stop-mysqld")
NEVER_OFF = "node1"     # so that no reboot empties its /run and its packet filter
# The packages' own rules. A name with seconds lets them run more than once a day.
ROTATE = """(echo 'dateformat -%s'; cd /etc/logrotate.d; cat systole mariadb pacemaker corosync) > /tmp/rotation; logrotate --force /tmp/rotation"""


class Cluster(Site):
    def __init__(self, name):
        super().__init__(name)
        self.acked, self.pauses, self.sizes = {}, [], []


def nodes_up(lab, server):
    install(["dropbear-bin", "openssh-client", "openssl", "logrotate"])
    lab.up(server=server, in_memory=True)
    ssh.admit(lab)
    os.mkdir(outside(lab, ARCHIVE), 0o700)


def expect_no_failed_backup(lab):
    failures = [read_text(node.path("/run/systole/db/backup-failure"), "") for node in lab.nodes]
    check(not any(failures), f"a backup has failed: {failures}")


def set_up(lab):
    initial_data.place(lab)
    ends(lab, 1, 0, "is the primary", "setup", "--apply", "--ssh", "--yes", "--nodes", "node1,node2,node3", "--fencing", "none", "--address", f"{lab.vip}/24",
         "--archive", ARCHIVE, "--parameters", f"binary={lab.flavour.daemon} config={LAB_CNF} socket={SOCKET}")
    lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    wait_for_backup(lab)
    expect_no_failed_backup(lab)


def under_writes(lab, event, moves=None):
    """Runs an event on a whole cluster, judges the data, and returns the longest pause of writes."""
    ready(lab)
    with Trial(lab, expect_move=moves, writers=2) as trial:
        event(lab)
    lab.acked |= trial.log.acked
    return trial.outage


def night(lab):
    """Makes the backups a day older, so that the cluster takes the next one, and removes what has expired."""
    began = int(time.time())
    age_backups(lab, 24)
    lab.wait_until(lambda: not any(node.processes("systole-backup") for node in lab.nodes) and histories(lab)[-1]["backups"][-1]["time"] >= began
                   and not any(node.processes("systole-backup") for node in lab.nodes), 120, "the nightly backup", interval=2)
    expect_no_failed_backup(lab)


def switchover_before(fault):
    def event(lab):
        target = next(name for name in others(lab, lab.wait_primary()) if name != NEVER_OFF or fault not in ("kill-node", "powercut"))
        ends(lab, 1, 0, f"{target} is the primary now", "switchover", target)
        night(lab)
    return event


def failover_by(fault):
    def event(lab):
        primary = lab.wait_primary()
        lab.fault(fault, primary)
        if fault == "unplug":
            lab.wait_until(lambda: lab.primary() not in (None, primary), 60, "another node to be promoted")
            lab.fault("clear-unplug", primary)
    return event


def rotation(lab):
    for node in lab.nodes:
        node.run(ROTATE, check=True)
        lab.sql(node, "FLUSH LOCAL LOGS")


def restart(lab):
    before = {node.mysqld() for node in lab.nodes}
    lab.expect_restart(*lab.nodes)
    ends(lab, 1, 0, "Done", "restart", "--ssh", "--yes")
    check(not before & {node.mysqld() for node in lab.nodes}, "not every server was restarted")


def passwords(lab):
    ends(lab, 1, 0, "Done", "passwords", "--ssh", "--yes")


def certificates(lab):
    before = read_text(lab.node(2).path("/etc/systole-tls/cert.pem"))
    ends(lab, 1, 0, "Done", "certificates", "--ssh", "--yes")
    check(read_text(lab.node(2).path("/etc/systole-tls/cert.pem")) != before, "the certificate is the old one")


def replacement(lab):
    lab.start_pcsd("node1", "node2")
    lab.install_anew("node3")
    lab.node(3).run(f"cat > {CREDENTIALS}", stdin=read_text(FORM), check=True)
    says(lab, 1, "offline")
    lab.wait_settled(120, nodes=["node1", "node2"], failures_ok=True)
    lab.wait_until(lambda: lab.node(1).run("ping -c 1 -W 1 node3").ok, 60, "its new hardware address to be learnt")
    ends(lab, 1, 0, "takes the place of the old machine", "add", "node3", "--ssh", "--yes")


UPKEEP = {rotation: 12, restart: 4, passwords: 2, certificates: 2, replacement: 1}      # times a year


def upkeep_due(week, weeks):
    """Returns the upkeep of a week. Each kind comes first in week 1, 2, 3 and so on, and then at even distances."""
    def due(first, times):
        return {first + turn * weeks // times for turn in range(times)}
    return [event for first, (event, times) in enumerate(UPKEEP.items(), 1) if week in due(first, math.ceil(times * weeks / YEAR))]


def changes(lab, fault):
    planned = under_writes(lab, switchover_before(fault), moves=True)
    lab.pauses.append(under_writes(lab, failover_by(fault), moves=True))
    return f"switchover {planned:.2f} s, {fault} {lab.pauses[-1]:.2f} s"


def week_of(week, weeks):
    def test(lab):
        upkeep = upkeep_due(week, weeks)
        for event in upkeep:
            under_writes(lab, event)
        note = changes(lab, FAULTS[(week - 1) % len(FAULTS)])
        lab.sizes.append(growth.sizes(lab))
        return ", ".join([*(event.__name__ for event in upkeep), note])
    return test
