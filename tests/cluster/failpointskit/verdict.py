"""Judges a cluster after a trial. It only looks: nothing is cleaned up or mended here."""
import re
from collections import namedtuple

from chaoskit import history
from durabilitykit.look import mode, record, words
from labkit import LabError
from suite import check, check_law

Change = namedtuple("Change", "n tx verb item server")
Copy = namedtuple("Copy", "changes items checksums")
LOSS = re.compile(r'^systole_reason\{.*reason="[^"]*(?:lost|loss)[^"]*".*\} [1-9].*$', re.MULTILINE)


def why_not_whole(lab):
    """Returns what keeps the cluster from having one primary to which all replicas acknowledge, or ''. The cheap questions come first."""
    query = f"SELECT @@GLOBAL.read_only; SHOW GLOBAL STATUS LIKE '{words(lab)['clients']}'"
    answers = {node.name: lab.sql(node, query, timeout=3, check=False).stdout.split() for node in lab.database_nodes}
    if not all(answers.values()) or [answer[-1] for answer in answers.values() if answer[0] == "0"] != [str(len(answers) - 1)]:
        return f"read_only and replicas: {answers}"
    records = {record(lab, node) for node in lab.nodes}
    if [mode(text) for text in records] != ["majority"]:
        return f"records: {sorted(records)}"
    refusals = re.findall(r'"may_be_promoted": "(no: .*?)"', lab.node(1).run(["systole", "--json"]).stdout)
    return "; ".join(text for text in refusals if "witness" not in text) or lab.unsettled(failures_ok=True)


def read_copy(lab, name):
    rows = lab.sql(name, "SELECT 'change', n, tx, verb, item, server FROM lab.changes ORDER BY n; SELECT 'item', id, version FROM lab.items;"
                         "CHECKSUM TABLE lab.changes, lab.items, systole.mark EXTENDED")
    return Copy([Change(int(row[1]), int(row[2]), *row[3:]) for row in rows if row[0] == "change"],
                {row[1]: int(row[2]) for row in rows if row[0] == "item"}, rows[-3:])


def read_copies(lab, names):
    """Reads the nodes at one position. The agent may write a marker meanwhile: then they are read again."""
    def at_rest():
        try:
            before = {lab.position(name) for name in names}
            copies = len(before) == 1 and {name: read_copy(lab, name) for name in names}
            return copies if copies and before == {lab.position(name) for name in names} else f"positions: {before}"
        except LabError as failed:
            return str(failed)
    return lab.wait_until(at_rest, 20, "all servers to have the same position", interval=0.2)


def replay(changes):
    """Returns the items that the changes give."""
    items = {}
    for change in changes:
        if change.verb == "delete":
            items.pop(change.item, None)
        else:
            items[change.item] = items.get(change.item, 0) + 1
    return items


def findings(ledger, writes, copies):
    """Returns the sentences for each count that must be 0. `ledger` is {change: why it must stay}."""
    first = next(iter(copies.values()), Copy([], {}, []))
    present = {name: {change.tx for change in copy.changes} for name, copy in copies.items()}
    missing = {tx: [name for name in copies if tx not in present[name]] for tx in ledger}
    return {"lost": [f"{tx} was {ledger[tx]}, and is missing on {' '.join(names)}" for tx, names in missing.items() if names],
            "two writers": history.doubles(writes, first.changes),
            "unequal": [f"{name} differs from {next(iter(copies))}: {copy.checksums}, {first.checksums}" for name, copy in copies.items() if copy != first]
            + [f"the items of {name} are not what its changes give" for name, copy in copies.items() if copy.items != replay(copy.changes)]}


def judge(lab, ledger, clients, unhealthy):
    """Adds the clients' notes to the lab's ledger, checks all of it, and returns the figures. Of a cluster that is not whole, the
    writable server is checked."""
    writes, read = clients.acknowledged(), clients.read_back()
    ledger.update({tx: "read" for tx in read - ledger.keys()} | {write.tx: "acknowledged" for write in writes})
    names, copies = lab.database_names(), {}
    try:
        copies = {} if unhealthy else read_copies(lab, names)
    except LabError as never:
        unhealthy = str(never)
    if unhealthy:
        copies = {name: read_copy(lab, name) for name in names if lab.sql(name, "SELECT @@GLOBAL.read_only", check=False).stdout == "0\n"}
    found = findings(ledger, writes, copies)
    figures = f"acknowledged {len(writes)}, read {len(read)}, " + ", ".join(f"{name} {len(lines)}" for name, lines in found.items())
    check_law(not any(found.values()), "; ".join(filter(None, [figures, *(line for lines in found.values() for line in lines[:3]), unhealthy])))
    check(not unhealthy, unhealthy)
    for node in lab.database_nodes:
        reported = LOSS.findall(node.run(["systole", "metrics"], check=True).stdout)
        check(not reported, f"{figures}, but systole reports a loss: {reported}")
    return figures
