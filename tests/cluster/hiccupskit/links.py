"""Links that lose or delay packets, and one that is cut while the others work."""
import functools
import re
import time

from suite import Trial, check, check_time
from durabilitykit.look import others, wait_whole

from .witness import Servers, Session, shows

CUT_S = 45


def without_writes(trial):
    return sum(length for length, _ in trial.log.outages(after=trial.at, threshold=1))


def poor_network(lab, minutes):
    wait_whole(lab)
    servers = Servers(lab)
    with Trial(lab, expect_move=False, writers=2) as trial, Session(lab) as session:
        for node in lab.nodes:
            lab.fault("delay", node, "5", "1.5")
            lab.fault("loss", node, "2")
        rtt = re.search(r"= [\d.]+/([\d.]+)/", lab.node(1).run(f"ping -c 10 -i 0.2 {lab.node(2).address}").stdout)[1]
        check(float(rtt) > 14, f"the packets are not delayed: {rtt} ms")
        time.sleep(60 * minutes)
        for node in lab.nodes:
            lab.fault("clear-loss", node)
            lab.fault("clear-delay", node)
        check(session.lives(), "the client has lost its session")
    servers.check_kept()
    return f"{trial.note}; round trip {rtt} ms"


def bad_cable(lab, minutes):
    primary = wait_whole(lab)
    servers, replica = Servers(lab), others(lab, primary)[0]
    with Trial(lab, writers=2) as trial:
        lab.expect_failure(replica)
        lab.fault("loss", replica, "30")
        time.sleep(60 * minutes)
        shows(lab, primary, f"from {primary} to {replica} loses packets")
        lab.fault("clear-loss", replica)
    servers.check_kept(replica)
    return f"{trial.note}; {without_writes(trial):.1f} s without writes, restarted {servers.restarted()}"


def one_link_cut(lab, number, which):
    """What Corosync does depends on the nodes' ids. Without node1 it forms memberships all the time, and no election may be held. Without
    another node it may settle, and then a primary is replaced."""
    if wait_whole(lab) != lab.node(number).name:
        lab.node(number).run(["systole", "switchover", "--to", lab.node(number).name], timeout=90, check=True)
    primary = wait_whole(lab)
    servers, replica = Servers(lab), others(lab, primary)[which]
    with Trial(lab, writers=2) as trial:
        if lab.fenced:
            lab.expect_failure(replica)
        lab.fault("block-peer", primary, replica)
        time.sleep(CUT_S)
        # A node on which Corosync never completes a membership cannot read its links, and sends the reader to another node.
        link = f"from ({primary} to {replica}|{replica} to {primary}) is down"
        lab.wait_until(lambda: any(re.search(link, node.run("systole").stdout) for node in lab.nodes), 30, "systole to name the link")
        lab.fault("clear-block-peer", primary, replica)
    if not lab.fenced:      # Pacemaker fences whichever node Corosync leaves out
        servers.check_kept(*([] if number == 1 else [primary]))
    check_time(without_writes(trial), 10, "the time without writes")
    return f"{trial.note}; {without_writes(trial):.1f} s without writes, restarted {servers.restarted()}"


def cut_while_idle(lab):
    """Only heartbeats show the replicas that the primary lives."""
    lab.node(1).run(["systole", "switchover", "--to", "node1"], timeout=90)
    check(wait_whole(lab) == "node1", "node1 is not the primary")
    servers = Servers(lab)
    for replica in ("node2", "node3", "node2", "node3"):
        time.sleep(13)      # the guards forget the last memberships
        lab.fault("block-peer", "node1", replica)
        time.sleep(12)
        with lab.start_writers(writers=1) as application:
            application.wait_for_ack(timeout=10)
        lab.fault("clear-block-peer", "node1", replica)
        wait_whole(lab)
        servers.check_kept()


def tests(options):
    return [*((f"the link from the primary node{number} to its {name} replica is cut", functools.partial(one_link_cut, number=number, which=which))
              for number, name, which in ((1, "first", 0), (1, "second", 1), (2, "second", 1), (3, "first", 0))),
            *([] if options.with_fencing else [("a link is cut while nobody writes", cut_while_idle)]),
            ("one replica loses 30 % of its packets", lambda lab: bad_cable(lab, options.minutes / 2)),
            ("2 % loss and 10 ms of delay between all nodes", lambda lab: poor_network(lab, options.minutes))]
