"""A standing condition, and then a fault. If the screen said "can survive" and writes do not come back, a law is broken."""
import itertools
import random
import time

from suite import LabError, Trial, check, check_law
from durabilitykit.look import others, wait_whole

from .address import cables_plug
from .conditions import CONDITIONS
from .witness import SURVIVES, Servers, screen, shows

RESULT = "/run/systole/db/rehearsed"
MONITOR_S = 2.5
# By name: the lab's fault, and its victim among the primary and the replicas.
FAULTS = {"the primary's node dies": ("kill-node", 0), "the primary's server crashes": ("kill-mysqld", 0),
          "a replica's node dies": ("kill-node", 2), "the switch is silent for 3 s": ("silence", None)}


def rehearse(lab, replicas):
    """Has the next rehearsal happen now, instead of within a minute."""
    for name in replicas:
        lab.node(name).run(f"while [ -e /run/systole/db/rehearsal ]; do sleep 0.1; done; rm -f {RESULT}")
    lab.wait_until(lambda: all(lab.node(name).run(f"test -e {RESULT}").ok for name in replicas), 30, "the rehearsals")
    time.sleep(MONITOR_S)


def strike(lab, fault, victim):
    lab.fault(fault, victim or 1)
    time.sleep(1 if victim else 3)
    if not victim:
        lab.fault("clear-" + fault, 1)


def pair(lab, condition_name, fault_name):
    """Returns a note, and the servers that were restarted although the fault did not concern them."""
    (condition, named), (fault, which) = CONDITIONS[condition_name], FAULTS[fault_name]
    cables_plug(lab)
    primary = wait_whole(lab)
    replicas, servers = others(lab, primary), Servers(lab)
    victim = None if which is None else [primary, *replicas][which]
    lab.wait_until(lambda: (text := screen(lab, primary)).count(" yes") == 2 and SURVIVES in text or text, 60, "both replicas to be ready")
    with Trial(lab, writers=2) as trial, condition(lab, primary, replicas):
        rehearse(lab, replicas)
        promised = SURVIVES in shows(lab, primary, named or SURVIVES)
        if named:
            shows(lab, primary, "cannot survive")
            shows(lab, primary, 'database="db"} 0 # HELP systole_guarantee', "metrics")
        strike(lab, fault, victim)
        if promised and not named:
            try:
                trial.application.wait_for_ack(timeout=40)
            except LabError:
                check_law(False, f"the screen said that the cluster can survive, and writes have not come back: {screen(lab, replicas[0])}")
    return f"{'cannot' if named else 'can'} survive; {trial.note}", servers.restarted(but=[victim])


def failover_despite(condition_name):
    def test(lab):
        note, restarted = pair(lab, condition_name, "the primary's node dies")
        check(not restarted, f"restarted without need: {restarted}")
        return note
    return f"{condition_name}, and the primary's node dies", test


def drawn(count, seed, needless):
    """Returns so many tests, no pair twice before all have come. They add the servers that were restarted without need to a list."""
    def test_of(names):
        def test(lab):
            note, restarted = pair(lab, *names)
            needless.extend(restarted)
            return f"{note}; needless restarts {len(restarted)}"
        return ", and ".join(names), test
    every = list(itertools.product(CONDITIONS, FAULTS))
    random.Random(seed).shuffle(every)
    return [test_of(names) for names in itertools.islice(itertools.cycle(every), count)]
