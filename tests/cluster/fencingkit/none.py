"""The old primary's machine lives, and nobody switches it off."""
import contextlib
import os
import subprocess
import time

from suite import Trial, check, check_law, check_time, judge_data
from chaoskit.address import BOUND_S, AddressWatch, holders
from commandkit.ask import says, systole
from durabilitykit.look import others, run_alone, wait_whole
from labkit.paths import PYTHON
from topologykit.maintenance import START, STOP

READER = os.path.join(os.path.dirname(os.path.realpath(__file__)), "reader.py")


def boot(node):
    node.power_off()
    node.power_on()


def taken_over(lab, trial):
    """When another node first acknowledged a write through the virtual IP."""
    return min(lab.wait_until(lambda: [at for at, server in trial.application.log().acked.values() if server != trial.before], 60,
                              "clients to reach a new primary"))


def replaced(fault):
    """fault: a generator that breaks the node, yields, and repairs it. Nothing is repaired before the node has taken itself out."""
    def test(lab):
        wait_whole(lab)
        with Trial(lab, expect_move=True) as trial, lab.start_writers(host=lab.node(trial.before).address, writers=2) as direct:
            old, watch = lab.node(trial.before), AddressWatch(lab)
            reader = lab.client_popen([PYTHON, "-B", READER, old.address, *(["tls"] if lab.flavour.client_tls else [])], stdout=subprocess.PIPE, text=True)
            check(reader.stdout.readline() == "reads\n", "the client that is to read has no connection")
            direct.wait_for_ack()
            with contextlib.contextmanager(fault)(lab, old):
                awake, first = time.monotonic(), taken_over(lab, trial)
                lab.wait_until(lambda: old.name not in holders(lab), 30, "the old primary to give up the address")
                lab.wait_until(lambda: reader.poll() is not None, 90, "the old primary to throw its reader out")
            log = direct.stop()
        shared, stale = watch.stop(), max(0, float(reader.stdout.read()) - max(first, awake))
        check_law(not log.times(after=first), "the old primary has acknowledged a write after the new one had")
        judge_data(lab, log)
        check_time(shared, BOUND_S, "the address on two nodes")
        check_time(stale, BOUND_S, "reading old data")
        return f"{trial.note}; two addresses {shared:.1f} s, stale reads {stale:.1f} s"
    return test


def corosync_frozen(lab, node):
    lab.fault("freeze-daemon", node, "corosync")
    yield
    lab.fault("clear-freeze-daemon", node)


def corosync_crashed(lab, node):
    lab.fault("kill-daemon", node, "corosync")
    yield
    boot(node)


def pacemaker(fault):
    def broken(lab, node):
        lab.fault(fault, node, "pacemaker")
        yield
        node.run(START, check=True)         # as systemd does
    return broken


def paused(lab, node):
    lab.fault("pause", node)
    time.sleep(60)
    check(node.mysqld(), "something has gone on in the paused machine, and ended its server")
    lab.fault("clear-pause", node)
    yield


def cut_off(direction):
    def broken(lab, node):
        for peer in others(lab, node.name):
            lab.fault("block-peer", node, peer, direction)
        yield
        for peer in others(lab, node.name):
            lab.fault("clear-block-peer", node, peer)
    return broken


def stalls(lab):
    return [node.run("grep -c 'did not send cancel result' /var/log/pacemaker/pacemaker.log").stdout for node in lab.nodes]


def promote_dc(lab):
    """Makes the DC the primary, and returns its name."""
    dc = lab.state().dc
    if wait_whole(lab) != dc:
        lab.move(dc)
        lab.wait_until(lambda: lab.primary() == dc, 30, "the DC to be the primary")
        lab.clear()
    wait_whole(lab)
    return dc


def asked_when_dead(lab):
    """The replicas want to connect anew to a primary that has just died with the DC, and Corosync has not noticed that yet.
    A degraded result would then hold the promotion up whenever it came before the next DC has asked for the results."""
    def degraded_results():
        return [lab.node(name).run("grep -c 'Result of monitor.*cannot be asked' /var/log/pacemaker/pacemaker.log").stdout for name in others(lab, dc)]
    dc = promote_dc(lab)
    before, results_before = stalls(lab), degraded_results()
    stop = "STOP SLAVE IO_THREAD" if lab.flavour.name == "mariadb" else "STOP REPLICA IO_THREAD"
    with Trial(lab, expect_move=True) as trial:
        for name in others(lab, dc):
            lab.sql(name, stop)
        lab.fault("kill-node", dc)
        lab.wait_until(lambda: lab.primary() in others(lab, dc), 90, "another node to be promoted")
        lab.node(dc).power_on()
    check(degraded_results() == results_before, "a replica's monitor has ended degraded for the dead primary")
    check(stalls(lab) == before, "Pacemaker has waited for the end of a monitor until its timeout")
    return trial.note


def rejoined(lab):
    """Its monitors were begun by a DC that is none any more."""
    dc, before = promote_dc(lab), stalls(lab)
    with Trial(lab, expect_move=True) as trial, contextlib.contextmanager(corosync_frozen)(lab, lab.node(dc)):
        time.sleep(27)          # a monitor ends by then, without Corosync
    check(stalls(lab) == before, "Pacemaker has waited for the end of a monitor until its timeout")
    return trial.note


def misled(lab):
    """As a router that has asked while two nodes answered, and keeps the wrong answer for hours."""
    wrong = lab.node(others(lab, wait_whole(lab))[0]).run("ip -brief link show eth0", check=True).stdout.split()[2]
    lab.client(["ip", "neighbour", "replace", lab.vip, "dev", "eth0", "lladdr", wrong, "nud", "stale"], check=True)
    lab.wait_until(lambda: wrong not in lab.client(["ip", "neighbour", "show", lab.vip]).stdout, 15, "the primary to announce the address")


def hung(lab):
    """A second failover, while the first primary's server can still not be ended."""
    wait_whole(lab)
    with Trial(lab, settle=240) as trial, lab.start_writers(host=lab.node(trial.before).address, writers=1) as direct:
        direct.wait_for_ack()
        lab.fault("hang-disk", trial.before)
        first = taken_over(lab, trial)
        lab.wait_until(lambda: lab.node(trial.before).run("grep -i 'Result of stop operation for db.*error' /var/log/pacemaker/pacemaker.log").ok, 60, "its stop to fail")
        lab.fault("kill-mysqld", lab.wait_until(lambda: [name for name in holders(lab) if name != trial.before], 30, "the address")[0])
        trial.application.wait_for_ack(after=time.monotonic() + 1, timeout=90)
        check_law(not direct.stop().times(after=first), "the old primary has acknowledged a write after the new one had")
        lab.fault("clear-hang-disk", trial.before)
    lab.cleanup()
    return trial.note


def maintained(lab):
    wait_whole(lab)
    with Trial(lab, expect_move=False) as trial:
        node = lab.node(trial.before)
        server = node.mysqld()
        node.run(f"crm_attribute --name maintenance-mode --update true; {STOP}", check=True)
        lab.fault("freeze-daemon", node, "corosync")
        time.sleep(2 * BOUND_S)
        check(holders(lab) == [node.name], "the address was taken away")
        trial.application.wait_for_ack()
        lab.fault("clear-freeze-daemon", node)
        node.run(START, check=True)
        lab.wait_until(lambda: lab.primary() == node.name and lab.is_idle(lab.state().dc), 60, "Pacemaker to find the primary")
        node.run("crm_attribute --name maintenance-mode --delete", check=True)
    check(node.mysqld() == server, "the server was restarted")
    return trial.note


def given_up(lab):
    primary = wait_whole(lab)
    asked = others(lab, primary)[0]
    lab.fault("block-replication", primary)
    with lab.start_writers() as application:
        run_alone(lab, asked)
        says(lab, asked, "exist only on that node")
        application.wait_for_ack(after=time.monotonic())
    lab.fault("kill-node", primary)
    says(lab, asked, "systole give-up")
    code, text = systole(lab, asked, "give-up", primary, "--yes")
    check(code == 1 and "stonith_admin --confirm" in " ".join(text.split()), f"a node that may still run is given up: {text}")
    lab.node(asked).run(f"stonith_admin --confirm {primary}", check=True)
    lab.wait_until(lambda: (said := systole(lab, asked, "give-up", primary, "--yes"))[0] == 0 or said[1], 20, "it to be given up")
    lab.wait_until(lambda: lab.primary() not in (None, primary), 60, "another primary")
    lab.revive()
    wait_whole(lab)
    says(lab, asked, "acknowledged and lost")
    lab.node(primary).run("rm /var/lib/systole/db/set-aside-*/lost", check=True)
    says(lab, asked, " 0 problems", "check")


def no_problem(lab):
    primary = wait_whole(lab)
    says(lab, primary, "The cluster can survive the loss of 1 node")
    text = says(lab, primary, " 0 problems", "check")
    check("no fencing" in text and "To shorten it" not in text, text)


def back_at_once(lab):
    """Before the new primary has written the change down."""
    wait_whole(lab)
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
        taken_over(lab, trial)
        lab.node(trial.before).power_on()
    says(lab, trial.after, f"{trial.before} was lost", "history")
    check("no failure is on record" not in systole(lab, trial.after, "history")[1].rpartition(f" {trial.after} ")[2], "the history has no cause for it")
    return trial.note


TESTS = [("no fencing is no problem", no_problem),
         ("Corosync is frozen", replaced(corosync_frozen)),
         ("Corosync has crashed", replaced(corosync_crashed)),
         ("Pacemaker is frozen", replaced(pacemaker("freeze-daemon"))),
         ("Pacemaker has crashed", replaced(pacemaker("kill-daemon"))),
         ("cut off from the nodes, and not from the clients", replaced(cut_off("both"))),
         ("it hears no other node", replaced(cut_off("in"))),
         ("no other node hears it", replaced(cut_off("out"))),
         ("the machine is paused for a minute", replaced(paused)),
         ("an old primary that rejoins does not hold Pacemaker up", rejoined),
         ("replicas that find the primary dead before Corosync do not hold Pacemaker up", asked_when_dead),
         ("the history names a lost node that is back at once", back_at_once),
         ("a neighbour that has learnt the wrong machine is corrected", misled),
         ("a stop that fails on a hung disk blocks no promotion", hung),
         ("in maintenance the address stays, without Pacemaker and Corosync", maintained),
         ("a destroyed primary is given up when somebody has seen it off", given_up)]
