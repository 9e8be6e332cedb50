"""Runs shop.py for each step, and has all of its runs audited."""
import collections
import json
import subprocess

from labkit import LabError
from labkit.lab import PYTHON
from labkit.shell import read_text

from . import shop
from .audit import CHECKS, audit


class Customers:
    def __init__(self, lab):
        self.lab, self.runs, self.process = lab, 0, None

    def path(self, run):
        return f"{self.lab.directory}/shop-{run}"

    def notes(self, run):
        return [json.loads(line) for line in read_text(self.path(run), "").split("\n")[:-1]]

    def come(self):
        self.runs += 1
        self.process = self.lab.client_popen([PYTHON, "-B", shop.__file__, self.lab.vip, self.path(self.runs), str(self.runs),
                                              *(["tls"] if self.lab.flavour.client_tls else [])], stdin=subprocess.PIPE)
        self.lab.wait_until(lambda: {"acked", "read"} <= {note[0] for note in self.notes(self.runs)}, 30, "the shop to write and read", interval=0.1)

    def leave(self):
        self.process.communicate()

    def findings(self, run):
        def look(node):
            return shop.look(lambda query: self.lab.sql(node, query, timeout=60), run)
        nodes = {node.name: look(node) for node in self.lab.live_nodes() if self.lab.sql(node, "SELECT COUNT(*) FROM lab.lists", check=False).ok}
        if not nodes:
            raise LabError("no node has the shop's tables")
        return sorted(audit(self.notes(run), nodes))

    def account(self):
        """Of all runs, for a later fault may undo an earlier one: (a line of figures, the findings)."""
        runs = range(1, self.runs + 1)
        found = [finding for run in runs for finding in self.findings(run)]
        counts = collections.Counter([note[1] if note[0] == "gave up" else note[0] for run in runs for note in self.notes(run)] + [name for name, _ in found])
        return "; ".join(", ".join(f"{name} {counts[name]}" for name in names) for names in (("acked", "read"), sorted(set(shop.WAYS)), CHECKS)), found
