"""Finds the server restarts and failed actions that a test has not expected."""
import os
import re

from labkit import process

LOG = "/var/log/pacemaker/pacemaker.log"
RESULT = re.compile(r"pacemaker-controld.*Result of (?P<action>\S+) operation for (?P<resource>\S+) on (?P<node>\S+): (?P<text>.*?) +\|(?:.* rc=(?P<code>\d+))?")
GOOD = ("0", "8", "190", "191")        # running, promoted, and each of them degraded


def failed_actions(log: str) -> list[re.Match]:
    """Returns the results in a piece of Pacemaker's log that are failures. The CIB would not do, because a cleanup empties it."""
    return [found for found in RESULT.finditer(log)
            if found["code"] not in GOOD and (found["action"], found["code"]) != ("probe", "7") and not found["text"].startswith("Cancelled")]


def log_since(node, offset: int) -> str:
    if not os.path.exists(node.upper + LOG):
        return ""
    with open(node.upper + LOG, "rb") as file:
        file.seek(offset)
        return file.read().decode(errors="replace")


class Incidents:
    """Watches a lab from now on. What is expected, the test says with Lab.expect_restart() and Lab.expect_failure(), or by a fault."""

    def __init__(self, lab) -> None:
        self.lab = lab
        self.reasons: set[str] = set()          # of failures that the test expects on any node
        self.offsets = {node: os.path.getsize(node.upper + LOG) if os.path.exists(node.upper + LOG) else 0 for node in lab.nodes}
        self.servers = {node.name: min(servers, key=lambda who: who[1]) for node in lab.nodes if (servers := node.processes("mysqld", "mariadbd"))}
        self.failed_before = {re.match(r"\S+ on (\S+):", failure)[1] for failure in lab.state().failures}
        lab.may_restart.clear()
        lab.may_fail.clear()

    def unexpected(self) -> list[str]:
        logs = {node.name: log_since(node, offset) for node, offset in self.offsets.items()}
        failures = [f"{found['action']} of {found['resource']} has failed on {found['node']}: {found['text']}"
                    for log in logs.values() for found in failed_actions(log)
                    if found["node"] not in self.lab.may_fail and not any(reason in found["text"] for reason in self.reasons)]
        # Pacemaker restarts a node that it demotes while an earlier test's failure is still on record there.
        recovered = {name for name in self.failed_before if "Result of demote" in logs.get(name, "")}
        return list(dict.fromkeys(failures)) + [f"the server of {name} was restarted" for name, server in self.servers.items()
                                                if not process.is_alive(server) and name not in self.lab.may_restart | self.lab.may_fail | recovered]
