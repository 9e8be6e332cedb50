"""The results file: a line of JSON for each trace and each pair. Several runs may add to it at once."""
import json
import os
from collections import Counter

from labkit.shell import read_text

from . import plan


class Results:
    def __init__(self, path):
        self.path = os.path.abspath(path)

    def add(self, shape, **entry):
        os.makedirs(os.path.dirname(self.path), exist_ok=True)
        with open(self.path, "ab", buffering=0) as file:
            file.write(json.dumps({"shape": shape, **entry}).encode() + b"\n")

    def entries(self, key):
        entries = map(json.loads, read_text(self.path, "").split("\n")[:-1])
        return [(plan.Shape(*entry["shape"]), entry) for entry in entries if key in entry]

    def traces(self, shape):
        return {entry["trace"]: entry["points"] for where, entry in self.entries("trace") if where == shape and entry["outcome"] == "passed"}

    def latest(self, key):
        """Returns the last entry of each trial. A failure stands until the same trial has passed."""
        found = {}
        for shape, entry in self.entries(key):
            _, before = found.get(entry["title"], (None, None))
            if not before or not before["outcome"].startswith("failed") or entry["outcome"] in plan.COUNTED:
                found[entry["title"]] = shape, entry
        return list(found.values())

    def outcomes(self):
        return {(shape, plan.Pair(*entry["pair"])): entry["outcome"] for shape, entry in self.latest("pair")}

    def print_total(self):
        """Prints what was covered and what was not. Returns whether pairs were counted, and nothing has failed."""
        outcomes = self.outcomes()
        counted = plan.counted(outcomes)
        traced = [pair for shape in plan.SHAPES for pair in plan.possible(self.traces(shape))]
        last = [entry for _, entry in self.latest("title")]
        for entry in last:
            if entry["outcome"] != "passed":
                print(f"{entry['outcome']}: {entry['title']} {entry.get('note', '')}")
        for shape in plan.SHAPES:
            if counts := Counter(outcome for (where, _), outcome in outcomes.items() if where == shape):
                print(f"{shape}: {listed(counts)}")
        for aspect in ("scenario", "fault"):
            print(f"{aspect}s: {listed(Counter(getattr(pair, aspect) for pair in counted))}")
        for aspect, name in (("step_name", "steps"), ("step", "steps by role"), ("point", "steps by role and action")):
            wanted = {getattr(pair, aspect) for pair in traced}
            left = wanted - {getattr(pair, aspect) for pair in counted}
            print(f"{name}: {len(wanted) - len(left)} of {len(wanted)} have a pair; without one: {' '.join(sorted(left)) or 'none'}")
        failed = sum(entry["outcome"].startswith("failed") for entry in last)
        print(f"failpoints: {len(counted)} different pairs, {failed} failed")
        return bool(counted) and not failed


def listed(counts):
    return ", ".join(f"{name} {count}" for name, count in sorted(counts.items()))
