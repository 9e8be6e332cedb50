"""Three nodes with the old agent get the new one under load, one after the other, and the role goes to and from each version."""
import threading
import time

from suite import Trial, check
from durabilitykit.look import expect_silence, others, wait_whole

from . import stored
from .package import in_maintenance, in_standby

FAULTS = ("failover", "switchover", "cold start")
LIVE_S = 10             # several monitors of each node


def failover(lab):
    """The primary's machine dies."""
    with Trial(lab, expect_move=True) as trial:
        lab.fault("kill-node", trial.before)
    return trial


def switchover(lab, target):
    with Trial(lab, expect_move=True) as trial:
        lab.move(target)
        lab.wait_until(lambda: lab.primary() == target, 90, f"{target} to be promoted")
        lab.clear()
    return trial


def together(function, items):
    threads = [threading.Thread(target=function, args=(item,)) for item in items]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def cold_start(lab):
    """All machines die at once, and boot again."""
    with Trial(lab) as trial:
        together(lambda node: node.power_off(), lab.nodes)
        together(lambda node: node.power_on(), lab.nodes)
    return trial


class Upgrade:
    """The tests of one lab: each goes on where the one before has ended."""

    def __init__(self, old, new):
        self.old, self.new, self.upgraded = old, new, []        # Packages; names of the nodes that have the new one
        self.pauses = {fault: [] for fault in FAULTS}

    @property
    def stage(self):
        return f"{len(self.upgraded)} new"

    def older(self, lab):
        return [node.name for node in lab.nodes if node.name not in self.upgraded]

    def note(self, fault, trial):
        self.pauses[fault].append((self.stage, trial.outage))
        return trial.note

    def test(self, function):
        """What is stored is read before and after it."""
        def run(lab):
            wait_whole(lab)
            before = stored.read(lab)
            said = function(lab)
            wait_whole(lab)
            before.expect_kept(stored.read(lab))
            return said
        return run

    def fail_over(self, lab):
        return self.note("failover", failover(lab))

    def switch_over(self, lab):
        return self.note("switchover", switchover(lab, others(lab, lab.primary())[0]))

    def there_and_back(self, lab):
        """From one version to the other one, and back to the first, whichever has the role."""
        new, old = self.upgraded[0], self.older(lab)[0]
        targets = (old, new) if lab.primary() in self.upgraded else (new, old)
        return "; ".join(self.note("switchover", switchover(lab, target)) for target in targets)

    def start_cold(self, lab):
        return self.note("cold start", cold_start(lab))

    def cut_off(self, lab):
        """No replica receives from a new primary. Beside an old agent it goes on as 0.6.0 did, and among new ones its commits wait."""
        if lab.primary() not in self.upgraded:
            switchover(lab, self.upgraded[0])
            wait_whole(lab)
        with Trial(lab, expect_move=False) as trial:
            lab.fault("block-replication", trial.before)
            try:
                time.sleep(1)
                if self.older(lab):     # COMPAT 0.6.0: later releases wait in both cases
                    trial.application.wait_for_ack(after=time.monotonic(), timeout=60)
                else:
                    expect_silence(trial.application, 20, "though all agents are new, and no replica receives")
            finally:
                lab.fault("clear-block-replication", trial.before)
        return trial.note

    def upgrade(self, way, who):
        """One more node, while clients write. `who`: chooses it of the names of those that are older, given the primary's."""
        def run(lab):
            with Trial(lab, expect_move=False) as trial:
                name = who(self.older(lab), trial.before)
                way(lab, lab.node(name), self.new)
                self.upgraded.append(name)
            return f"{name}; {trial.note}"
        return run

    def replace_live(self, lab):
        """People upgrade packages without asking us. Each monitor finds a whole agent, or waits until there is one."""
        lab.cleanup()
        with Trial(lab, expect_move=False) as trial:
            end, times = time.monotonic() + LIVE_S, 0
            while time.monotonic() < end:
                for package in (self.old, self.new):
                    for node in lab.nodes:
                        package.install(node)
                times += 2
        failed = lab.state().failures
        check(not failed, f"failed: {failed}")
        return f"{times} times on each node; {trial.note}"

    def tests(self):
        def replica(older, primary):
            return next(name for name in older if name != primary)

        def preferably_the_primary(older, primary):
            return primary if primary in older else older[0]
        found = [
            ("all old: the primary's machine dies", self.fail_over),
            ("all old: a switchover", self.switch_over),
            ("all old: a cold start", self.start_cold),
            ("the first is upgraded in standby", self.upgrade(in_standby, replica)),
            ("one new: switchovers between the versions", self.there_and_back),
            ("one new: the primary's machine dies", self.fail_over),
            ("the second is upgraded in maintenance mode", self.upgrade(in_maintenance, preferably_the_primary)),
            ("two new: switchovers between the versions", self.there_and_back),
            ("two new: the primary's machine dies", self.fail_over),
            ("two new: a primary without replicas goes on", self.cut_off),
            ("the last is upgraded in maintenance mode", self.upgrade(in_maintenance, preferably_the_primary)),
            ("all new: a primary without replicas waits", self.cut_off),
            ("all new: the primary's machine dies", self.fail_over),
            ("all new: a switchover", self.switch_over),
            ("all new: a cold start", self.start_cold),
            ("files are replaced without maintenance mode", self.replace_live)]
        return [(title, self.test(function)) for title, function in found]

    def table(self):
        """The longest pause of writes in each fault, beside that of the old agent alone."""
        for fault, pauses in self.pauses.items():
            told = ", ".join(f"{pause:.2f} s ({stage})" for stage, pause in pauses)
            print(f"pauses of a {fault}: {told or 'none was tried'}", flush=True)
