"""One trial under sysbench's load: what was committed, and how long writes paused after a fault."""
import contextlib
import time
from dataclasses import dataclass
from typing import Iterator

from labkit import Lab
from labkit.node import Node
from suite import judge_data

from .sysbench import Sysbench, transactions
from .trial import place

PATIENCE_S = 600
MOVED_S = 60
# As installed, MySQL takes its disk for one of 10000 writes a second, and its pages keep every commit from a slower one for seconds.
FITTED = "SET GLOBAL innodb_io_capacity = {}, GLOBAL innodb_max_dirty_pages_pct_lwm = 0"


@dataclass(frozen=True)
class Load:
    clients: int
    seconds: int
    disk_writes: int = 0        # that each node's disk does in a second; 0: as many as it can


@dataclass
class Figures:
    rate: float         # commits a second
    busy: float         # the share of the machine's processor time that was used
    behind: int         # transactions that the best replica had yet to apply at the end
    pause: float = 0.0


def processor_ticks() -> tuple[int, int]:
    """Unused, and all."""
    with open("/proc/stat", encoding="ascii") as file:
        ticks = [int(word) for word in file.readline().split()[1:9]]
    return ticks[3] + ticks[4], sum(ticks)


def measure(lab: Lab, primary: str, seconds: int) -> Figures:
    """Lets so many seconds pass."""
    counted, began, (unused, ticks) = transactions(lab, primary), time.monotonic(), processor_ticks()
    time.sleep(seconds)
    done, ended, (unused_now, ticks_now) = transactions(lab, primary), time.monotonic(), processor_ticks()
    applied = max(transactions(lab, node.name) for node in lab.database_nodes if node.name != primary)
    return Figures((done - counted) / (ended - began), 1 - (unused_now - unused) / (ticks_now - ticks), max(0, done - applied))


@contextlib.contextmanager
def under(lab: Lab, load: Load, primary: Node | None = None) -> Iterator[None]:
    """primary: where there is no virtual IP."""
    with contextlib.ExitStack() as running:
        for node in lab.database_nodes if load.disk_writes else []:
            lab.sql(node, FITTED.format(max(100, load.disk_writes // 3)))
            lab.fault("slow-disk", node, load.disk_writes)
            running.callback(lambda node=node: node.alive() and lab.fault("clear-slow-disk", node))
        if load.clients:
            sysbench = Sysbench(lab, load.clients, primary)
            running.callback(sysbench.end)
            sysbench.start()
        yield


def recover(lab: Lab) -> None:
    """The next trial begins as this one did: nobody is behind, and the disks have room, which five minutes of binary logs take much of."""
    lab.revive()
    lab.wait_settled(PATIENCE_S, failures_ok=True)
    lab.wait_in_sync(PATIENCE_S)
    for node in lab.database_nodes:
        lab.sql(node, "FLUSH LOCAL BINARY LOGS", timeout=PATIENCE_S)
    lab.wait_until(lambda: all(purge(lab, node.name) for node in lab.database_nodes), PATIENCE_S, "old binary logs to go")
    for failure in lab.state().failures:
        print(f"     Pacemaker saw an action fail in this trial: {failure}", flush=True)
    lab.cleanup()


def purge(lab: Lab, name: str) -> bool:
    """Whether the newest binary log alone is left: a server keeps one that a replica still reads, or that a recovery would."""
    lab.sql(name, f"PURGE BINARY LOGS TO '{lab.sql(name, 'SHOW BINARY LOGS')[-1][0]}'", timeout=PATIENCE_S)
    return len(lab.sql(name, "SHOW BINARY LOGS")) == 1


def strike(lab: Lab, fault: str, primary: str) -> None:
    """Returns when that node takes no writes any more. One that has died may be back before another is ready, and get the role again."""
    if fault == "move":
        lab.move(next(node.name for node in lab.database_nodes if node.name != primary))
        lab.wait_until(lambda: lab.primary() not in (None, primary), MOVED_S, "another node to be promoted", interval=0.3)
    else:
        lab.fault(fault, primary)
        time.sleep(1)       # an answer may be on its way


def run(lab: Lab, load: Load, fault: str | None, on_dc: bool) -> Figures:
    """on_dc: whether the primary's node is Pacemaker's DC, which makes more of a difference than the load may."""
    place(lab, on_dc)
    primary = lab.wait_settled(180, failures_ok=True)
    with lab.start_writers(writers=5, period_ms=50) as application:
        application.wait_for_ack(timeout=60)
        with under(lab, load):
            figures = measure(lab, primary, load.seconds)
            at = time.monotonic()
            if fault:
                strike(lab, fault, primary)
            application.wait_for_ack(after=time.monotonic(), timeout=PATIENCE_S)
        log = application.stop()
    figures.pause = log.longest_gap(after=at)
    if fault == "move":
        lab.clear()
    recover(lab)
    judge_data(lab, log)
    return figures
