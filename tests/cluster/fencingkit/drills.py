"""`systole drill`, beside an application."""
import re
import time
from concurrent.futures import ThreadPoolExecutor

from suite import Trial, check
from commandkit.ask import plain, says, systole
from durabilitykit.look import others, wait_whole
from labkit import process


def drilled(*options):
    def test(lab):
        says(lab, wait_whole(lab), "The cluster can survive the loss of 1 node")
        with Trial(lab, expect_move=True) as trial:
            lab.expect_failure(trial.before)
            code, text = systole(lab, others(lab, trial.before)[0] if options else trial.before, "drill", "--yes", *options)
            check(code == 0 and re.search(r"Writes paused for [\d.]+ s.*waited for an answer got its error.*noticed.*elected.*All \d+ acknowledged.*has fully recovered", plain(text)), text)
            check("drill: " in systole(lab, trial.before, "history")[1], "the history does not call it a drill")
            check(all(node.mysqld() for node in lab.nodes), "it has ended before all servers were back")
        return f"{trial.note}\n{text}"
    return test


def with_device(lab):
    """Drills a node whose quorum device must fall silent with it, as in a power cut, and vote again afterwards."""
    node = lab.node(wait_whole(lab))
    pid, _ = min(node.processes("corosync-qdevic"), key=lambda who: who[::-1])          # the younger one runs heuristics
    with ThreadPoolExecutor() as pool:
        stopped = pool.submit(lab.wait_until, lambda: process.fields(pid)[0] == "T", 90, "corosync-qdevice to stand still")
        note = drilled("--node")(lab)
        stopped.result()
    lab.wait_until(lambda: all(lab.device_votes(each) for each in lab.nodes), 60, "the quorum device to vote on all nodes")
    check(process.fields(pid)[0] != "T", "corosync-qdevice still stands still")
    return note


def refused(lab):
    primary = wait_whole(lab)
    replica, server = others(lab, primary)[0], lab.node(primary).mysqld()
    says(lab, primary, "Run this on another node", "drill", "--node", "--yes")
    says(lab, primary, "--yes", "drill")
    lab.on_live_node(f"crm_standby --node {replica} --update on")
    says(lab, primary, "The cluster cannot survive the loss of another node")
    code, text = systole(lab, primary, "drill", "--yes")
    check(code == 1 and text.startswith("Refused"), text)
    lab.on_live_node(f"crm_standby --node {replica} --delete")
    wait_whole(lab)
    check(lab.node(primary).mysqld() == server, "the server was killed")


def abandoned(lab):
    node = lab.node(wait_whole(lab))
    says(lab, node, "The cluster can survive the loss of 1 node")
    server = node.mysqld()
    node.run("systole drill --yes & until attrd_updater --query --name systole-db:drill | grep -q crash=; do :; done; kill -9 $!", check=True)
    lab.wait_until(lambda: node.run("grep 'cancelled: no probes' /var/lib/systole/db/worker.log").ok, 60, "the drill to be called off")
    time.sleep(1)
    check(node.mysqld() == server, "the server was killed")


TESTS = [("a drill crashes the server", drilled()),
         ("a drill takes the node out", drilled("--node")),
         ("a drill is refused that the cluster could not bear, or nobody has agreed to", refused),
         ("a drill whose command is killed crashes nothing", abandoned)]
