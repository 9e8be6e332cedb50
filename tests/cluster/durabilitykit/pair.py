"""Two nodes: fencing stands in for the second vote, and wait_for_all keeps one that boots alone from deciding."""
import re
import threading
import time

from rejoinkit.data import diverge
from suite import Trial, check, check_law, check_time, judge_data, wait_in_sync
from topologykit.maintenance import START, STOP, wait_online

from .alone import alone_and_back, alone_and_killed
from .hands import copies
from .look import crm_mon, expect_nobody_open, others, replace_primary, set_parameters, wait_acknowledging, wait_for_mode, wait_for_sentence, wait_whole
from .voters import set_clone_max

MEMBERSHIP_S = 1.0 + 1.2        # Corosync's token, and the consensus on who is left
ALONE_FOR = 10.0


def fencing_of(lab, name, after):
    """(when it was asked for, when it was done) of the first fencing of a node after a moment."""
    with open(lab.directory + "/power.log") as log:
        for line in log:
            found = re.match(rf"\S+ ([\d.]+) (?:reboot|off) {name} for .*: OK.* after (\d+) ms", line)
            if found and float(found[1]) > after:
                return float(found[1]) - int(found[2]) / 1000, float(found[1])
    return None


def after_fencing(lab, trial, name, at, limit):
    """(when the fencing of a node that died at `at` was asked for, how long writes paused on after it was done); at most `limit` s."""
    asked, done = fencing_of(lab, name, at) or (None, None)
    check(done, f"{name} was not fenced")
    after = trial.outage - (done - at)
    check_time(after, limit, f"{trial.note}; the pause after the fencing")
    return asked, after


def wait_over(lab):
    """Until what happened before is over: a primary that still is alone, by its record, is not replaced by the other one."""
    primary = wait_whole(lab)
    wait_for_mode(lab, "majority", 30)
    return primary


def kill_replica_node(lab):
    """Writes wait for the membership, the fencing, and a moment; never longer."""
    wait_over(lab)
    flags = lab.on_live_node(["corosync-quorumtool", "-s"]).stdout
    check("2Node" in flags and "WaitForAll" in flags, "corosync.conf does not have two_node with wait_for_all")
    with Trial(lab, expect_move=False) as trial:
        replica, = others(lab, trial.before)
        at = time.monotonic()
        lab.fault("kill-node", replica)
    asked, done = fencing_of(lab, replica, at) or (None, None)
    check(done, f"{replica} was not fenced")
    length, start = max(gap for gap in trial.log.gaps(after=at) if gap[1] < at + 30)
    parts = (f"pause {length:.2f} s = {asked - start:.2f} s until fencing was asked for (membership {MEMBERSHIP_S} s) + "
             f"{done - asked:.2f} s fencing + {start + length - done:.2f} s until the next acknowledgement")
    check(length <= done - at + 2.0, f"{parts}; more than 2 s after the fencing")
    note = "" if length <= MEMBERSHIP_S + (done - asked) + 2.0 else "; more than membership + fencing + 2 s"
    return parts + note


def kill_primary_node(lab):
    wait_over(lab)
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
    return trial.note


def peer_boots_alone(lab):
    """The primary that was alone dies; its peer, which lacks what was taken meanwhile, boots alone: it must not serve."""
    primary = wait_over(lab)
    peer, = others(lab, primary)
    lab.set("reboot-after", "never")
    application = lab.start_writers(writers=1)
    try:
        application.wait_for_ack()
        lab.fault("kill-node", peer)
        application.wait_for_ack(after=time.monotonic() + 4, timeout=30)
        time.sleep(1)
        lab.fault("kill-node", primary)
        dark = time.monotonic()
        lab.node(peer).power_on()
        time.sleep(ALONE_FOR)
        said = crm_mon(lab)
        check_law(not application.log().times(after=dark), f"{peer} acknowledges writes, but lacks what {primary} took alone")
        expect_nobody_open(lab, [peer], f"but lacks what {primary} took alone")
        lab.node(primary).power_on()
        wait_acknowledging(lab)
        application.wait_for_ack(after=time.monotonic(), timeout=60)
    finally:
        lab.set("reboot-after", "1")
        for node in lab.nodes:
            node.power_on()
        log = application.stop()
    wait_in_sync(lab)
    judge_data(lab, log)
    check("WITHOUT quorum" in said or "that an election needs" in said, f"crm_mon does not say why {peer} does not serve: {said[-400:]}")
    return f"{peer} served nothing for {ALONE_FOR:.0f} s; {len(log.acked)} acknowledged, lost 0"


def dies_with(lab, statement, logged):
    """durability=majority: the primary dies with a statement that nobody has received. Returns the trial, once a write is acknowledged again."""
    with Trial(lab, expect_move=True, writers=1 if logged else 5) as trial:      # many waiting commits keep it from the binary log
        unseen = threading.Thread(target=lab.sql, args=(trial.before, statement, 30, False))
        peer, = others(lab, trial.before)
        try:
            lab.fault("block-replication", peer)
            time.sleep(0.5)
            unseen.start()
            time.sleep(1)
            if logged:
                lab.wait_until(lambda: lab.node(trial.before).run(f"grep -qF '{statement}' {lab.datadir}/binlog.[0-9]*").ok, 20, "it to be logged")
            replace_primary(lab, trial.before)
        finally:
            lab.fault("clear-block-replication", peer)
        trial.application.wait_for_ack(after=time.monotonic(), timeout=60)
        unseen.join()
    return trial


def one_and_two_again(lab):
    """For a while clone-max is 1. The second node gets an instance again, cannot receive what was taken meanwhile, and the first one dies."""
    primary = wait_over(lab)
    peer, = others(lab, primary)
    set_parameters(lab, durability="majority")
    lab.set("reboot-after", "never")
    application = lab.start_writers(writers=1)
    try:
        application.wait_for_ack()
        set_clone_max(lab, 1, without=peer)
        wait_for_mode(lab, "alone", 60, enough=1)
        application.wait_for_ack(after=time.monotonic(), timeout=60)
        lab.fault("block-replication", primary)
        set_clone_max(lab, 2)
        application.wait_for_ack(after=time.monotonic(), timeout=30)       # commits do not wait for one that lacks so much
        lab.fault("kill-node", primary)
        dark = time.monotonic()
        said = wait_for_sentence(lab, "has unreplicated writes", 60, f"crm_mon to say why {peer} is not promoted")
        check_law(not application.log().times(after=dark + 1), f"{peer} acknowledges writes, but lacks what {primary} took as the only instance")
        expect_nobody_open(lab, [peer], f"but lacks what {primary} took as the only instance")
        lab.node(primary).power_on()
        application.wait_for_ack(after=time.monotonic(), timeout=90)
        wait_acknowledging(lab)
    finally:
        lab.set("reboot-after", "1")
        set_parameters(lab, durability=None)
        for node in lab.nodes:
            node.power_on()
        log = application.stop()
    wait_in_sync(lab)
    judge_data(lab, log)
    wait_for_mode(lab, "majority", 60)
    return f"{len(log.acked)} acknowledged, lost 0; {said!r}"


def definition_undone(lab, logged=False):
    """What a crashed primary had defined and nobody has received is undone like rows are: its node needs no copy of all data."""
    primary = wait_over(lab)
    copies_before = copies(lab, primary)
    set_parameters(lab, durability="majority")
    try:
        trial = dies_with(lab, "CREATE TABLE lab.unseen (id INT PRIMARY KEY)", logged)
    finally:
        set_parameters(lab, durability=None)
    tables = {node.name: lab.sql(node.name, "SHOW TABLES FROM lab") for node in lab.nodes}
    check_law(tables[trial.before] == tables[trial.after], f"the nodes have different tables: {tables}")
    check_law(["unseen"] not in tables[trial.before], "the table is still there")
    check(copies(lab, trial.before) == copies_before, f"{trial.before} was filled again")
    return trial.note


def written_by_hand(lab):
    """Somebody has written to the replica, which stays out until people decide. When the primary's server dies, it has to come back without the
    replica's word: nobody else has what was acknowledged."""
    wait_over(lab)
    set_parameters(lab, provision="manual")
    try:
        with Trial(lab, expect_move=False) as trial:
            name, = others(lab, trial.before)
            schema = diverge(lab, name, noticed_at_once=False)
            lab.sql(trial.before, f"CREATE DATABASE {schema}")          # which the replica cannot do any more
            said = wait_for_sentence(lab, "diverged: .*", 45, f"crm_mon to say that {name} has diverged")
            at = time.monotonic()
            lab.fault("kill-mysqld", trial.before)
            took = trial.application.wait_for_ack(after=at + 0.5, timeout=60) - at
            set_parameters(lab, provision=None)
    finally:
        set_parameters(lab, provision=None)
    return f"writes went on after {took:.1f} s; {said!r}; {trial.note}"


def left_in_order(lab):
    """Pacemaker is stopped on the replica, and Corosync is not: that node is clean, so the primary may go on without it, and come back."""
    primary = wait_over(lab)
    replica = lab.node(others(lab, primary)[0])
    with Trial(lab, expect_move=False) as trial:
        lab.expect_restart(replica)
        replica.run(STOP, timeout=90, check=True)
        alone = trial.application.wait_for_ack(after=time.monotonic() + 0.5, timeout=30)
        at = time.monotonic()
        lab.fault("kill-mysqld", primary)
        took = trial.application.wait_for_ack(after=at + 0.5, timeout=60) - at
        replica.run(START, check=True)
        wait_online(lab)
    check(alone, "writes did not go on without the replica")
    check_time(took, 20, "writes to go on after the server was killed")
    return f"writes went on after {took:.1f} s; {trial.note}"


def by_hand(lab):
    """What pcs and crmsh call debugging: it is told apart from Pacemaker's own actions, opens no second server and tells the truth."""
    primary = wait_over(lab)
    replica, = others(lab, primary)

    def run(action, *options):
        result = lab.node(replica).run(["crm_resource", f"--force-{action}", "--resource", "db", *options], timeout=60)
        return result.returncode, result.stdout + result.stderr

    code, said = run("promote", "--force")
    check(code != 0 and f"--node {replica}" in said, f"force-promote answered {code}: {said}")
    code, said = run("start", "--force")
    check(code == 0, f"force-start answered {code}: {said}")
    ids = {node.name: lab.sql(node.name, "SELECT @@server_id")[0][0] for node in lab.nodes}
    check(len(set(ids.values())) == 2, f"server_id: {ids}")
    code, said = run("check")
    check(code == 0 and "ocf-exit-reason" not in said, f"force-check of a healthy replica answered {code}: {said}")
    check(lab.primary() == primary, f"the role went to {lab.primary()}")
    wait_whole(lab)


TESTS = [
    ("two nodes: Pacemaker stopped on the replica, the primary's server killed", left_in_order),
    ("two nodes: promoted, started and looked at by hand", by_hand),
    ("two nodes: the replica's node killed", kill_replica_node),
    ("two nodes: the primary's node killed", kill_primary_node),
    ("two nodes: the replica's server broken: alone, and back", alone_and_back),
    ("two nodes: one instance for a while, and two again", one_and_two_again),
    ("two nodes: an unacknowledged CREATE TABLE is undone", definition_undone),
    # MariaDB refuses to truncate a binary log that ends with a definition, and is rebuilt.
    ("two nodes: a logged CREATE TABLE is undone too", lambda lab: definition_undone(lab, logged=True), "mysql"),
    ("two nodes: the primary dies beside one that was written to", written_by_hand),
    ("two nodes: alone, and away: the other is not promoted", alone_and_killed),
    ("two nodes: the one that was alone dies, the other boots alone", peer_boots_alone),
]
