"""The comparison with replicas that are far away."""
import contextlib

import equality
from differenceskit import engine
from differenceskit.hot import COUNTER, PAYER, prepare, writing
from differenceskit.planted import behind_the_back, make
from suite import check


@contextlib.contextmanager
def far_away(lab, nodes: list[str], round_trip_ms: int):
    for node in nodes:
        lab.fault("delay", node, str(round_trip_ms / 2), "0")
    try:
        yield
    finally:
        for node in nodes:
            lab.fault("clear-delay", node)


def findings(lab, table: str) -> set[tuple]:
    _, said = equality.compare(lab, lab.primary(), table, timeout=90)
    return {(finding["node"], finding["cause"] or finding["result"], *finding["keys"]) for finding in said["findings"]}


def a_pass_ends(lab):
    """Chunks that shrink with each round trip would need hours for these 32,768 rows."""
    _, far, _ = engine.roles(lab)
    make(lab, "wide", ["DO 0"])
    behind_the_back(lab, far, "DELETE FROM wide.numbers WHERE n = 30000")
    with far_away(lab, [far], 120):
        found = findings(lab, "wide.numbers")
    check(found == {(far, "rows differ", "`n` = 30000")}, f"{found}")


def a_hot_row_is_not_held(lab):
    """Only a comparison could be in the way of the writer, which waits for no lock. MySQL 5.7 has no NOWAIT."""
    primary, *replicas = engine.roles(lab)
    prepare(lab, "remote")
    at_once = "" if lab.sql(primary, "SELECT VERSION()")[0][0].startswith("5.") else "NOWAIT"
    script = f"BEGIN; SELECT v FROM t WHERE id = {COUNTER} FOR UPDATE {at_once}; UPDATE t SET v = v + 1 WHERE id = {COUNTER}; COMMIT"
    behind_the_back(lab, replicas[0], f"UPDATE remote.t SET v = 9 WHERE id = {PAYER}")
    with far_away(lab, replicas, 40), writing(lab, "remote", [script], pause=0.001):
        found = findings(lab, "remote.t")
    check(found - {(replicas[1], "far")} == {(replicas[0], "rows differ", f"`id` = {PAYER}")}, f"{found}")
    return str(found)


TESTS = [("a pass ends with a replica 120 ms away, and finds its difference", a_pass_ends),
         ("a hot row is not held for a far replica, and a still one is compared", a_hot_row_is_not_held)]
