"""Real pools with their defaults, through faults and switchovers."""
import contextlib
import functools
import time
from dataclasses import dataclass

from suite import check, check_law
from durabilitykit.look import others
from hiccupskit.witness import SURVIVES, shows
from labkit.pools import DEFAULTS, WORKERS, Pools
from topologykit import proxy

FAULTS = {"dies": "kill-node", "is cut off": "unplug", "is switched over": None}
CAREFUL = ("PDO", "pool_pre_ping")      # they connect for each request, or test their connections


def old_syn_timing(lab):
    """Makes the clients repeat a SYN after 1, 3 and 7 s, as every Linux before 6.5 does."""
    lab.client(["sysctl", "--ignore", "net.ipv4.tcp_syn_linear_timeouts=0"], check=True)


def ready(lab):
    """Waits for a cluster that can lose its primary, and returns that. It compares no rows, since the clients go on writing."""
    shows(lab, lab.wait_settled(180, failures_ok=True), SURVIVES, timeout=120)
    return lab.wait_settled(60, failures_ok=True)


def switch_over(lab, old, new=None):
    return lab.node(old).run(["systole", "switchover", "--to", new or others(lab, old)[0]], timeout=120, check=True).stdout


@dataclass
class Outcome:
    pause: float        # of the probe
    later: dict         # by client: how long after the probe its last worker was back
    errors: dict        # by client

    def __str__(self):
        return f"probe {self.pause:.2f} s; " + ", ".join(f"{name} {late:+.2f} s ({len(self.errors[name])} errors)" for name, late in self.later.items())


def strike(lab, pools, fault):
    """Takes the role from the primary, and checks that no worker hangs and no row is lost."""
    old = ready(lab)
    with lab.start_writers(writers=2, period_ms=40) as probe:
        probe.wait_for_ack()
        pools.wait_working(time.monotonic() + 2)
        at = time.monotonic()
        if fault:
            lab.fault(fault, old)
        else:
            switch_over(lab, old)
        back = pools.wait_working(at, old)
        probe.wait_for_ack()
    first, new = min(entry for entry in probe.log().acked.values() if entry[1] != old)
    check_law(not pools.lost(new), "acknowledged rows are missing")
    outcome = Outcome(probe.log().longest_gap(after=at), {name: moment - first for name, moment in back.items()},
                      {pool.name: [text for moment, text in pool.errors if moment > at] for pool in pools})
    if fault == "unplug" and not lab.fenced:
        lab.fault("clear-unplug", old)
    lab.revive()
    return outcome


@contextlib.contextmanager
def clients(lab, names=DEFAULTS, proxied=False):
    with proxy.haproxy(lab, health=False) if proxied else contextlib.nullcontext():
        with Pools(lab, names, *(("127.0.0.1", proxy.WRITES) if proxied else ())) as pools:
            yield pools


def struck(lab, faults, **kind):
    with clients(lab, **kind) as pools:
        return "".join(f"\n     {strike(lab, pools, fault)}" for fault in faults)


def few_errors(lab):
    with clients(lab, (*DEFAULTS, "pool_pre_ping")) as pools:
        rounds = [strike(lab, pools, None).errors for _ in range(10)]
    for name in rounds[0]:
        errors = [found[name] for found in rounds]
        check(max(map(len, errors)) <= WORKERS and (name not in CAREFUL or sum(map(bool, errors)) <= 1), f"{name}: {errors}")
    return "errors: " + ", ".join(f"{name} {[len(found[name]) for found in rounds]}" for name in rounds[0])


TESTS = [("one pool works again after a failover and a switchover", functools.partial(struck, faults=["kill-node", None], names=["SQLAlchemy"])),
         *((f"five clients, {way}: the primary {', '.join(FAULTS)}", functools.partial(struck, faults=FAULTS.values(), proxied=proxied))
           for way, proxied in (("directly", False), ("through HAProxy", True))),
         ("a switchover gives careful clients no error, and the others one for each connection", few_errors)]
