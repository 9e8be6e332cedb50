"""Measures what could grow for ever."""
import contextlib
import glob
import math
import os
import re
import time

from suite import check, judge_data
from labkit.shell import read_text
from upkeepkit.command import ready

STATE = "find /var/lib/systole -name 'set-aside-*' -prune -o -name 'worker.log*' -o -name 'hung.[1-5]' -o"
SUM = "-type f -printf '%s\\n' | awk '{ sum += $1 } END { print int(sum / 1024) }'"
# What is counted on each node, and by how much the second half of the time may exceed the first.
COUNTS = {"files in /run": ("find /run -xdev -path /run/systole-lab -prune -o -print | wc -l", 12),
          "kB in /run/systole": (f"find /run/systole {SUM}", 64),
          "files in /var/lib/systole": (f"{STATE} -print | wc -l", 4),
          "kB in /var/lib/systole": (f"{STATE} {SUM}", 16),
          "temporary files": ("find /tmp /var/tmp -mindepth 1 -maxdepth 1 | wc -l", 2),
          "own files in the data directory": ("find /var/lib/mysql -maxdepth 2 -path '*/.systole*' | wc -l", 2),
          "lines of nftables": ("nft list ruleset | wc -l", 4),
          "mounts": ("wc -l < /proc/mounts", 0),
          "processes of Systole": ("pgrep -c ^systole", 3),
          "lines of the CIB's configuration": ("cibadmin --query --scope configuration | wc -l", 2),
          "lines of the CIB": ("cibadmin --query | wc -l", 20)}
LEAK_KB = math.inf if os.environ.get("SYSTOLE_BUILD") == "sanitizers" else 128      # they hold freed memory back
MARGINS = {name: margin for name, (_, margin) in COUNTS.items()} | {"kB of one process": 16 * LEAK_KB, "descriptors of one process": 4}
QUIET_S = 90
WORKERS = ("systole-guard", "systole-tracker", "systole-syncer", "systole-holder", "systole-archive")


def processes(node):
    """Returns the private memory in kB and the descriptors of Systole's lasting processes, by name and identity.

    A systole-cluster lasts if its parent does, or if it has lost its parent. Others end with their action or comparison."""
    found = {}
    lasting_parents = {who[0] for who in (node.init(), *node.processes(*WORKERS)) if who}
    for name in (*WORKERS, "systole-cluster"):
        for who in node.processes(name):
            with contextlib.suppress(OSError, TypeError):       # it has ended
                status = read_text(f"/proc/{who[0]}/status", "")
                if name in WORKERS or int(re.search(r"PPid:\s*(\d+)", status)[1]) in lasting_parents:
                    found[name, who] = int(re.search(r"RssAnon:\s*(\d+)", status)[1]), len(os.listdir(f"/proc/{who[0]}/fd"))
    return found


def sizes(lab):
    """Returns each size on the node where it is greatest."""
    rows = [node.run("; ".join(command for command, _ in COUNTS.values()), check=True).stdout.split() for node in lab.nodes]
    used = [pair for node in lab.nodes for pair in processes(node).values()]
    return dict(zip(MARGINS, (max(map(int, column)) for column in (*zip(*rows), *zip(*used))), strict=True))


def level(lab):
    half = len(lab.sizes) // 2
    most = {name: [max(week[name] for week in part) for part in (lab.sizes[:half], lab.sizes[half:])] for name in MARGINS}
    grown = {name: [week[name] for week in lab.sizes] for name, (first, second) in most.items() if second > first + MARGINS[name]}
    check(not grown, f"by week: {grown}")
    return "; ".join(f"{name} {first} and {second}" for name, (first, second) in most.items())


def records(lab):
    """Returns the sizes of what is kept for good: the history, saved transactions, and the servers that have given GTIDs."""
    return {"rows of the history": int(lab.sql(1, "SELECT COUNT(*) FROM systole.mark")[0][0]),
            "sets of saved transactions": sum(len(glob.glob(node.path("/var/lib/systole/db/set-aside-*"))) for node in lab.nodes),
            "intervals of the GTID set": max(lab.position(node).count(":") or len(lab.position(node).split(",")) for node in lab.nodes)}


def by_event(lab):
    epochs = int(lab.sql(1, "SELECT COUNT(DISTINCT epoch) FROM systole.mark")[0][0])
    found = records(lab)
    rows, saved, intervals = found.values()
    check(rows <= 5 * epochs and saved <= len(lab.pauses) + 1 and intervals <= 4 + saved * (lab.flavour.name == "mysql"), f"after {epochs} epochs: {found}")
    check(lab.sql(1, "SHOW FULL TABLES FROM systole") == [["event", "BASE TABLE"], ["mark", "BASE TABLE"]], "the schema has another table")
    noted = lab.sql(1, "SELECT name FROM systole.event WHERE name <> 'event_scheduler'")
    check(len(noted) <= len(lab.sql(1, "SELECT 1 FROM information_schema.events")), f"an event has several rows: {noted}")
    check(all(len(glob.glob(node.path("/var/lib/systole/db/worker.log*"))) <= 5 for node in lab.nodes), "old logs of the workers stay")
    return f"{epochs} epochs, " + ", ".join(f"{count} {name}" for name, count in found.items())


def least_used(lab):
    """Returns the least that each process uses within some seconds, because it takes more while it works."""
    looks = []
    for _ in range(10):
        looks.append({who: used for node in lab.nodes for who, used in processes(node).items()})
        time.sleep(0.7)
    return {who: [min(column) for column in zip(*(look[who] for look in looks))] for who in set.intersection(*map(set, looks))}


def quiet(lab):
    """A failover ends processes, and their leaks with them."""
    ready(lab)
    with lab.start_writers() as application:
        time.sleep(QUIET_S)
        kept, before = records(lab), least_used(lab)
        time.sleep(QUIET_S)
        after, log = least_used(lab), application.stop()
    ready(lab)
    judge_data(lab, log)
    lab.acked |= log.acked
    check(before and before.keys() == after.keys(), f"processes have come or gone: {before}, then {after}")
    grown = {who: (used, after[who]) for who, used in before.items() if after[who][0] > used[0] + LEAK_KB or after[who][1] > used[1]}
    check(not grown, f"kB and descriptors: {grown}")
    check(records(lab) == kept, f"{kept}, then {records(lab)}")
    return f"{len(before)} processes, {sum(used[0] for used in before.values())} and {sum(used[0] for used in after.values())} kB"


TESTS = [("nothing is larger in the second half of the time", level),
         ("only changes of the primary leave records", by_event),
         ("nothing grows between the events", quiet)]
