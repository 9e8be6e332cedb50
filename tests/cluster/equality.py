"""Runs the background comparison without rest beside a suite's own tests. Any alarm of it is false, and fails the test that ran."""
import dataclasses
import json
import os
import re

import driver
from suite import RECOVERY, Broken, check

STATE = "/var/lib/systole"
ALARM = "comparison: [^ ]+ differs from|has a wrong checksum|cannot read the table"      # in worker.log, which outlasts a rebuild
# Makes the file in each database's directory. One that is not there yet is not made: `systole setup` would take the machine for a used one.
EAGER = f'for dir in {STATE}/*/; do [ ! -d "$dir" ] || [ -e "$dir/compare-eager" ] || {{ : > "$dir/compare-eager"; sync "$dir"; }}; done'
NEVER_COMPARED = {"no-rows"}      # the causes for which a table of a healthy cluster may be left out
END = "systole compare finds the nodes equal"


def hurry(lab) -> None:
    """Has the nodes check pages and compare rows without rest, also after a reboot."""
    for node in lab.answering_nodes():
        node.run(EAGER)


def allow(lab, table: str) -> None:
    """Says that a test makes this table differ on purpose."""
    vars(lab).setdefault("differing_tables", set()).add(table)


def logged(lab, pattern: str) -> set[str]:
    """Returns the lines of the nodes' worker.log that match."""
    return {f"{node.name}: {line}" for node in lab.answering_nodes()
            for line in node.run(f"grep -ahE '{pattern}' {STATE}/*/worker.log").stdout.splitlines()}


def alarms(lab) -> list[str]:
    """Returns the alarms that the nodes have logged since the last call."""
    seen, allowed = vars(lab).setdefault("alarms_seen", set()), vars(lab).get("differing_tables", ())
    found = logged(lab, ALARM)
    new = sorted(line for line in found - seen if not any(table in line for table in allowed))
    seen |= found
    return new


def expect_no_alarm(lab) -> None:
    found = alarms(lab)
    check(not found, f"the background comparison has raised an alarm: {found[:3]}")


def compare(lab, node, *words: str, timeout: int = 600) -> tuple[int, dict]:
    """Returns the exit status and the JSON of `systole compare`."""
    done = lab.node(node).run(["systole", "compare", "--json", *words], timeout=timeout)
    try:
        return done.returncode, json.loads(done.stdout)
    except ValueError:
        raise Broken(f"systole compare has ended with {done.returncode}: {done.stdout}{done.stderr}") from None


def expect_equal(lab, database: str = "db") -> str:
    """Runs `systole compare` until it has compared all nodes. A difference or damage fails at once."""
    def whole():
        status, said = compare(lab, lab.database_nodes[0], "--database", database)
        check(status != 1, f"systole compare: {said['findings'][:3]}")
        left_out = [finding for finding in said["findings"] if finding["cause"] not in NEVER_COMPARED]
        return f"{left_out[:3]}" if left_out else said
    said = lab.wait_until(whole, RECOVERY, "systole compare to compare all nodes", interval=2)
    check(said["tables"] > 0, f"systole compare has compared nothing: {said}")
    return f"{said['tables']} tables and {said['rows']} rows of {database} are equal"


def end(lab, databases=("db",)) -> str:
    """A suite's last test. Without a whole pass in the background, the absence of its alarms would prove nothing."""
    if os.environ.get("SYSTOLE_AGENT") and not re.search(r"^  compare ", lab.database_nodes[0].run("systole --help").stdout, re.MULTILINE):
        return "not compared: the release of SYSTOLE_AGENT has no such command"
    lab.revive()
    lab.wait_settled(RECOVERY, failures_ok=True)        # the test before may have left a node booting
    passes = lab.wait_until(lambda: logged(lab, "comparison: has ended"), RECOVERY, "a pass to end in the background")
    notes = [expect_equal(lab, database) for database in databases]
    expect_no_alarm(lab)
    return "; ".join([*notes, f"{len(passes)} passes in the background have raised no alarm"])


def watched(group: driver.Group, without_rest: bool = True) -> driver.Group:
    """Returns the group with the comparison beside each test, and with `systole compare` as its last one.

    Unless `without_rest`, the comparison has its usual pace until that last test."""
    def beside(title, test):
        pace = hurry if without_rest or title == END else lambda lab: None

        def run(lab):
            pace(lab)
            note = test(lab)
            pace(lab)
            expect_no_alarm(lab)
            return note
        return title, run
    return dataclasses.replace(group, tests=[beside(*test) for test in [*group.tests, (END, end)]],
                               start=group.start and beside(*group.start), needed=[*group.needed, END])
