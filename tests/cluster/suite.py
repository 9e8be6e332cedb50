"""What every cluster test needs: a settled lab, an application that notes each acknowledgement, and the judgement afterwards."""
import contextlib
import json
import os
import sys
import time
import traceback

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(os.path.dirname(HERE), "lab"))

from labkit import ADDRESSES, FLAVOURS, PATIENCE, PLAIN, Lab, LabError, crashes, lived_in, read_log      # noqa: E402,F401
from labkit.paths import lock_of       # noqa: E402
from labkit.shell import locked         # noqa: E402
from incidents import Incidents         # noqa: E402

RECOVERY = 120      # seconds for the whole cluster to be healthy again after a fault; the figures say how long it took


# tests/bench/times sets it: how many times as long as on the machine that the limits were made for everything takes here.
PACE = float(os.environ.get("SYSTOLE_PACE", "inf"))
BENCHMARK = "SYSTOLE_PACE" in os.environ        # then the tests run, too, whose verdict needs a machine with time to spare


class Broken(Exception):
    """A promise did not hold."""


class Lawless(Broken):
    """A law did not hold: something acknowledged is lost, or two servers were open, or nodes differ. Nobody tries that once more."""

    def __str__(self):
        return "LAW BROKEN: " + super().__str__()


def check(holds, sentence):
    if not holds:
        raise Broken(sentence)


def check_law(holds, sentence):
    if not holds:
        raise Lawless(sentence)


def check_time(seconds, limit, what):
    """A machine that has other things to do is slow, and nothing is broken: times are judged by tests/bench/times alone."""
    check(seconds <= limit * PACE, f"{what} took {seconds:.2f} s, more than {limit * PACE:.2f} s")


class Trial:
    """One fault under load. `with Trial(lab) as trial: lab.fault(...)`; at the end of the block everything is judged.

    A server may restart, and an action may fail, only on a node that has got a fault, or for which the block says so: see incidents.py."""

    def __init__(self, lab, expect_move=None, longest=None, settle=RECOVERY, nodes=None, writers=5):
        self.lab, self.expect_move, self.longest, self.settle, self.nodes = lab, expect_move, longest, settle, nodes
        self.writers = writers

    def __enter__(self):
        self.before = self.lab.wait_settled(self.settle, nodes=self.nodes, failures_ok=True)
        wait_in_sync(self.lab, nodes=self.nodes)
        self.incidents = Incidents(self.lab)
        self.application = self.lab.start_writers(writers=self.writers, period_ms=100)
        self.sessions = contextlib.ExitStack()
        try:
            self.application.wait_for_ack()
            if lived_in.recorded(self.lab):
                self.sessions.enter_context(lived_in.temporary_table(self.lab, self.before))
            time.sleep(0.5)
        except BaseException:
            self.application.stop()
            raise
        self.at = time.monotonic()
        return self

    def __exit__(self, _kind, failure, _trace):
        try:
            if failure is None:
                self.judge()
        except Exception as error:
            failure = error
            raise
        finally:
            self.log = self.application.stop()
            self.sessions.close()
            if isinstance(failure, Exception) and not isinstance(failure, Lawless):
                judge_primary(self.lab, self.log, failure)

    def judge(self):
        if self.expect_move:
            self.lab.wait_until(lambda: self.lab.primary() not in (None, self.before), self.settle, "another node to be promoted")
        self.application.wait_for_ack(after=time.monotonic(), timeout=self.settle)
        self.lab.revive()
        self.after = self.lab.wait_settled(self.settle, nodes=self.nodes, failures_ok=True)
        self.sessions.close()
        self.application.wait_for_ack(after=time.monotonic(), timeout=self.settle)
        recovered = time.monotonic() - self.at
        self.log = self.application.stop()
        wait_in_sync(self.lab, nodes=self.nodes)
        judge_data(self.lab, self.log, self.nodes)
        self.outage = self.log.longest_gap(after=self.at)
        self.note = (f"{self.before} -> {self.after}, longest pause {self.outage:.2f} s, settled after {recovered:.1f} s, "
                     f"acknowledged {len(self.log.acked)}, lost 0")
        if self.expect_move is not None:
            check((self.before != self.after) == self.expect_move, f"the role went from {self.before} to {self.after}")
        unexpected = self.incidents.unexpected()
        check(not unexpected, f"{'; '.join(unexpected)}: the test did not expect that ({self.note})")
        if self.longest is not None:
            check_time(self.outage, self.longest, "the longest pause of writes")


def wait_in_sync(lab, nodes=None, timeout=RECOVERY):
    """Every node has the same rows, and replicates or is the primary."""
    names = lab.database_names(nodes)

    def same():
        counts = {}
        for name in names:
            result = lab.sql(name, "SELECT COUNT(*), COALESCE(SUM(CRC32(CONCAT_WS(':', id, writer))), 0) FROM lab.writes", check=False)
            if not result.ok:
                return f"{name}: {result.stderr.strip()[-150:]}"
            counts[name] = result.stdout.strip()
        return len(set(counts.values())) == 1 or f"rows and checksums differ: {counts}"
    try:
        lab.wait_until(same, timeout, "all nodes to have the same rows", interval=0.3)
    except LabError as never:
        check_law(not have_same_position(lab, names) or same() is True, f"nodes differ that have executed the same: {never}")
        raise


def have_same_position(lab, names):
    try:
        return len({lab.position(name) for name in names}) == 1
    except LabError:
        return False


def judge_data(lab, log, nodes=None):
    names = lab.database_names(nodes)
    for name in names:
        lost = log.lost(lab.rows(name))
        check_law(not lost, f"{len(lost)} acknowledged writes are missing on {name}: {lost[:5]}")
    check_law(not log.doubles(), f"two servers acknowledged at the same time: {log.doubles()[:3]}")
    if lived_in.recorded(lab):
        judge_lived_in(lab, names)


def judge_primary(lab, log, failure):
    """Checks the laws after another failure, as far as a cluster that has not settled allows."""
    check_law(not log.doubles(), f"two servers acknowledged at the same time: {log.doubles()[:3]}; after: {failure}")
    with contextlib.suppress(LabError):
        primary = lab.primary()
        if primary and lab.sql(primary, "SELECT @@GLOBAL.read_only")[0][0] == "0":
            lost = log.lost(lab.rows(primary))
            check_law(not lost, f"{len(lost)} acknowledged writes are missing on {primary}: {lost[:5]}; after: {failure}")


def judge_lived_in(lab, nodes=None, timeout=30, **where):
    """Checks that the lived-in site's objects and rows are whole and equal on the nodes. `socket` names another server than the node's own."""
    found = []

    def whole():
        found.clear()
        try:
            found.extend(lived_in.differences(lab, nodes, **where))
        except LabError as failed:
            return str(failed)
        return not found
    try:
        lab.wait_until(whole, timeout, "the schema site to be readable")
    except LabError:
        check_law(not found, "; ".join(found))
        raise


def crashes_in(subject):
    """Returns the new crashes in what a test is called with: a lab, several, or none."""
    return [crash for lab in getattr(subject, "labs", [subject]) if isinstance(lab, Lab) for crash in crashes.take(lab)]


def report_add(path, **fields):
    """Appends a line of JSON for tests/run, if there is a path."""
    if path:
        with open(path, "a", encoding="utf-8") as file:
            print(json.dumps(fields), file=file)


class Suite:
    """Runs tests by name and counts them."""

    def __init__(self, title, logs, report=None):
        self.report = report
        self.title, self.logs, self.passed, self.failed = title, logs, 0, []
        self.turn = locked(lock_of("suite." + title), f"another run of {title}: each would end the other's lab")
        self.turn.__enter__()       # for as long as this process lives

    def run(self, lab, name, test):
        started, crashed = time.monotonic(), []
        try:
            note = test(lab)
            crashed = crashes_in(lab)
            check(not crashed, "the test did not expect that")
            self.passed += 1
            report_add(self.report, title=name, passed=True, seconds=round(time.monotonic() - started, 1))
            print(f"ok   {name} ({time.monotonic() - started:.0f} s){': ' + note if note else ''}", flush=True)
            return True
        except (Broken, LabError) as error:
            reason = str(error)
        except Exception:                                               # a fault of the test itself is a failure too
            reason = traceback.format_exc()
        self.failed.append(name)
        crashed += crashes_in(lab)
        reason = "; ".join([*crashed, reason])
        report_add(self.report, title=name, passed=False, reason=reason, crashes=crashed, seconds=round(time.monotonic() - started, 1))
        print(f"FAIL {name} ({time.monotonic() - started:.0f} s): {reason}", flush=True)
        if lab is not None and self.logs:
            target = os.path.join(self.logs, name.replace(" ", "-").replace("/", "-"))
            try:
                lab.collect_logs(target)
                print(f"     logs: {target}", flush=True)
            except Exception as error:
                print(f"     no logs: {error}", flush=True)
        return False

    def end(self):
        print(f"{self.passed} passed, {len(self.failed)} failed", flush=True)
        return 1 if self.failed or not self.passed else 0
