"""Tests the judgement on forged data, and the choice of pairs on a forged trace."""
from chaoskit.history import Write
from driver import methods
from suite import Suite, check

from . import plan
from .verdict import LOSS, Change, Copy, findings

COPY = Copy([Change(1, 1, "insert", "1", "a"), Change(2, 2, "update", "1", "a"), Change(3, 3, "insert", "3", "b"), Change(4, 4, "delete", "3", "b")],
            {"1": 2}, ["7"])
WRITES = [Write(change.tx, change.server, change.server, change.n - 0.5, change.n) for change in COPY.changes]
PAIRS = plan.possible({"crash": {f"primary/start/step{number}": plan.FAULTS for number in range(8)}})


def expect(wanted, ledger=None, writes=WRITES, copies=(COPY, COPY)):
    found = findings(ledger or {1: "acknowledged"}, writes, dict(zip("ab", copies)))
    check([name for name, lines in found.items() if lines] == wanted, str(found))


class Tests:
    def a_good_history_passes(self):
        expect([])

    def a_change_that_was_read_and_is_gone_is_lost(self):
        expect(["lost"], ledger={5: "read"})

    def an_old_primary_that_still_acknowledges_is_a_second_writer(self):
        expect(["two writers"], writes=[Write(2, "a", "a", 8, 9), *WRITES[2:]])

    def another_checksum_is_unequal(self):
        expect(["unequal"], copies=(COPY, COPY._replace(checksums=["8"])))

    def an_update_that_all_nodes_lack_is_found(self):
        expect(["unequal"], copies=[COPY._replace(items={"1": 1})] * 2)

    def a_reported_loss_is_found(self):
        sample = 'systole_reason{node="a",reason="acknowledged-and-lost",severity="problem"} 1\n'
        check(LOSS.search(sample), "not found")

    def shapes_take_different_pairs_and_each_step_first(self):
        outcomes = {}
        for shape in plan.SHAPES * len(plan.FAULTS):
            outcomes[shape, plan.ranked(shape, PAIRS, outcomes, "1")[0]] = "passed"
        check(len({pair.step for _, pair in list(outcomes)[:8]}) == 8 and plan.counted(outcomes) == set(PAIRS), str(outcomes))

    def a_pair_that_was_not_reached_is_not_counted(self):
        check(not plan.counted({(plan.SHAPES[0], PAIRS[0]): "not reached"}), "counted")


def main():
    suite = Suite("failpoints-selftest", None)
    for title, test in methods(Tests):
        suite.run(None, title, test)
    return suite.end()
