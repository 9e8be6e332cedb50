"""Reads tests/golden/maintenance: the table of ways and faults, and the screens that tests/unit/test_maintenance keeps for it."""
import os
import re
from dataclasses import dataclass

from labkit.paths import PROJECT

GOLDEN = os.path.join(PROJECT, "tests/golden/maintenance")
FAULTS = ("server", "node", "stopped", "cut", "reboot")


@dataclass(frozen=True)
class Cell:
    """The table's head explains the words."""
    kind: str
    way: str
    on: str
    fault: str
    writes: str

    @property
    def title(self) -> str:
        return f"{self.kind}/{self.way}/{self.on}/{self.fault}"

    def golden(self, moment: str, command: str) -> str:
        """Returns what a command shows "before" the fault, or after the fault of that name."""
        with open(f"{GOLDEN}/{self.kind}.txt", encoding="utf-8") as file:
            return re.search(rf"^\$ systole {command}.*# {self.way} {self.on} {moment}\n((?s:.*?)\(status \d+\))", file.read(), re.MULTILINE)[1]


def cells() -> list[Cell]:
    with open(GOLDEN + "/table.txt", encoding="utf-8") as file:
        rows = [line.split() for line in file if line.strip() and not line.startswith("#")]
    return [Cell(kind, way, on, fault, writes) for kind, way, on, *outcomes, _may_stop in rows
            for fault, writes in zip(FAULTS, outcomes, strict=True) if writes != "."]
