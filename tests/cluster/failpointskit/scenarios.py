"""The first events, whose steps get a second fault. Each returns when it is time to undo its fault, or when the second one has come."""
import os
import time

from durabilitykit.look import mode, record

STALL_S = 5


def crash(trial):
    """Kills the primary's server: a failover, and a rejoin in the same boot."""
    trial.inject("server", trial.primary)
    trial.wait_for(lambda: trial.opened, "a server to become writable")


def outage(trial):
    """Cuts the primary's power: a failover, and a rejoin after a reboot."""
    trial.inject("power", trial.primary)
    trial.wait_for(lambda: trial.opened, "a server to become writable")
    trial.let_react(trial.began)


def partition(trial):
    """Pulls the primary's cable: a failover beside a live server, and a rejoin with commits that were never acknowledged."""
    trial.inject("cable", trial.primary)
    trial.wait_for(lambda: trial.opened, "a server to become writable")
    trial.let_react(trial.began)


def rebuild(trial):
    """Gives a replica an empty data disk: a rejoin by a copy."""
    node = trial.replicas[0]
    trial.inject("power", node)
    node.wait_for_disk(node.disks[trial.lab.datadir])
    os.unlink(node.disks[trial.lab.datadir])
    trial.wait_for(lambda: node.name not in trial.lab.state().online, "the replica to be missed")


def switchover(trial):
    """Runs `systole switchover` on the node that is to become the primary."""
    target = trial.replicas[0]
    command = trial.start(target, ["systole", "switchover", target.name])
    trial.wait_for(lambda: command.poll() is not None, "the command to end")
    trial.wait_for(lambda: trial.opened, "a server to become writable")


def demotion(trial):
    """Bans the promoted role for some seconds: a switchover whose promotion comes late, so that monitors run in between."""
    end = time.strftime("%Y-%m-%d %H:%M:%SZ", time.gmtime(time.time() + STALL_S + 2))
    ban = ('<constraints><rsc_location id="ban" rsc="db-clone"><rule id="ban-rule" role="Promoted" score="-INFINITY">'
           f'<date_expression id="ban-end" operation="lt" end="{end}"/></rule></rsc_location></constraints>')
    trial.start(trial.replicas[0], ["cibadmin", "--modify", "--allow-create", "--scope", "constraints", "--xml-text", ban])
    trial.wait_for(lambda: trial.opened, "a server to become writable")


def alone(trial):
    """Cuts all replicas off from the primary's server, which keeps its quorum. It runs alone; with durability=majority, its commits wait."""
    for node in trial.replicas:
        trial.inject("cable" if trial.lab.witness else "replication", node)
    if trial.shape.durability == "majority":
        trial.wait_for(lambda: time.monotonic() > trial.began + STALL_S, "commits to wait")
    else:
        cut = time.monotonic()
        trial.wait_for(lambda: trial.clients.have_written(cut) and mode(record(trial.lab, trial.primary)) == "alone", "the primary to run alone")


SCENARIOS = {scenario.__name__: scenario for scenario in (crash, outage, partition, rebuild, switchover, demotion, alone)}
