"""A crashed primary with commits that nobody has acknowledged: the way back is as short with much data as with little."""
import math
import re
import threading
import time

from suite import PACE, check
from labkit import LabError, process
from labkit.shell import read_text
from durabilitykit.hands import copies, expect_cut, unacknowledged_tail
from durabilitykit.look import wait_whole

from .data import data_mb, expect_everything, fill

SMALL_MB = 10
CLIENTS = 3             # that wait for their commit when the primary is killed
RATIO = 1.5
RUNS = 3
HAS_ALL = {             # whether a server has all of a position
    "mariadb": "SELECT MASTER_GTID_WAIT('{}', 0) = 0",
    "mysql": "SELECT GTID_SUBSET('{}', @@GLOBAL.gtid_executed)",
}


class Return:
    """Watches from the side how a killed primary comes back: .start its start action, .launch its server, .ready for connections,
    .in_sync when it has, as a replica, all that the new primary had a moment ago."""

    def __init__(self, lab):
        self.lab, self.name, self.node = lab, lab.primary(), lab.node(lab.primary())
        self.start = self.launch = self.ready = self.in_sync = None
        self.over = threading.Event()
        self.thread = threading.Thread(target=self.watch, daemon=True)

    def __enter__(self):
        self.old = self.node.mysqld()
        self.thread.start()
        return self

    def __exit__(self, kind, *_):
        if kind is not None:
            self.over.set()
        self.thread.join(60)
        self.over.set()

    def watch(self):
        steps = (lambda: not process.is_alive(self.old), self.is_starting, self.is_launched, self.answers, self.has_all)
        self.killed, self.start, self.launch, self.ready, self.in_sync = [self.moment_of(step) for step in steps]

    def moment_of(self, holds):
        while not self.over.is_set():
            if holds():
                return time.monotonic()
            time.sleep(0.01)
        return None

    def is_starting(self):
        """The agent's start action; a launch that was seen first has had one."""
        return self.is_launched() or any(words[1:2] == ["start"] for words in self.commands("mysql") if words[0].endswith("systole/mysql"))

    def is_launched(self):
        return any(word.startswith("--pid-file=") for words in self.commands("mysqld", "mariadbd") for word in words)

    def commands(self, *names):
        return [read_text(f"/proc/{pid}/cmdline", "").split("\0") for pid, _ in self.node.processes(*names)]

    def answers(self):
        return self.lab.sql(self.name, "SELECT 1", check=False).ok

    def has_all(self):
        primary = self.lab.primary()
        if primary in (None, self.name):
            return False
        try:
            wanted = self.lab.position(primary)
        except LabError:
            return False
        return self.lab.sql(self.name, HAS_ALL[self.lab.flavour.name].format(wanted), check=False).stdout.strip() == "1"

    def figures(self):
        check(self.in_sync, f"{self.name} was not seen to come back: start {self.start}, launch {self.launch}, ready {self.ready}")
        recovery, all_of_it = self.ready - self.launch, self.in_sync - self.start
        return {"all": all_of_it, "recovery": recovery, "rest": all_of_it - recovery, "before": self.start - self.killed}


def crash(lab, megabytes):
    """Returns the figures of one return, and a line that says them."""
    wait_whole(lab, 300)
    fill(lab, megabytes)
    with Return(lab) as back:
        before = copies(lab, back.name)
        size = data_mb(lab, back.name)
        note = unacknowledged_tail(lab)
    found = back.figures()
    waiting = int(re.search(r"(\d+) writes without an answer", note)[1])
    check(waiting >= CLIENTS, f"only {waiting} clients were waiting when {back.name} was killed")
    check(copies(lab, back.name) == before, f"{back.name} was filled again, with {megabytes} MB of rows")
    expect_everything(lab)
    if lab.flavour.name == "mariadb":
        expect_cut(lab, back.name, math.inf, before)        # its rollback may take acknowledged commits too
    line = f"{megabytes} MB of rows ({size:.0f} MB of files): from start to in sync {found['all']:.2f} s, of which crash recovery " \
           f"{found['recovery']:.2f} s, the rest {found['rest']:.2f} s (the start came {found['before']:.1f} s after the kill)"
    print(f"     {line}; {note}", flush=True)
    return found, line


def fastest(lab, megabytes):
    """Of several returns that one which was disturbed least: they take about a second."""
    return min((crash(lab, megabytes) for _ in range(RUNS)), key=lambda found: found[0]["rest"])


def both_sizes(big):
    def test(lab):
        small, small_line = fastest(lab, SMALL_MB)
        large, large_line = fastest(lab, big)
        ratio, whole = large["rest"] / small["rest"], large["all"] / small["all"]
        figures = f"the fastest of {RUNS} each: {small_line}; {large_line}; ratio {ratio:.2f} apart from crash recovery, {whole:.2f} with it"
        if PACE < math.inf:
            check(ratio < RATIO, f"{figures}: not under {RATIO}")
        return figures
    return test


def tests(options):
    return [(f"a crashed primary with an unacknowledged tail, {SMALL_MB} MB and {options.big} MB", both_sizes(options.big))]
