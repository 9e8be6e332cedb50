"""Starts and stops the clients of one trial, and reads their notes."""
import os

from chaoskit import history
from labkit.shell import read_text

from . import client

PROGRAM = os.path.realpath(client.__file__)


class Clients:
    """Clients of the virtual IP, and some inside each database node: those still reach a server whose cable is pulled."""

    def __init__(self, lab):
        self.lab = lab
        self.outside = lab.start_writers(writers=3, period_ms=150, program=PROGRAM)
        self.all = [self.outside]
        for node in lab.nodes:
            self.start_in(node)

    def start_in(self, node):
        if not node.is_witness:
            self.all.append(self.lab.start_writers(at=node.name, host="127.0.0.1", writers=2, period_ms=400, program=PROGRAM))

    def stop(self):
        for application in self.all:
            application.end()

    def paths(self):
        return [application.path for application in self.all if os.path.exists(application.path)]

    def acknowledged(self):
        return [write for path in self.paths() for write in history.read_notes(path)]

    def read_back(self):
        """Returns the changes that a client has seen on a writable server."""
        return {int(line.split()[3]) for path in self.paths() for line in read_text(path).split("\n")[:-1] if line.startswith("V ")}

    def have_written(self, after):
        """Tells whether a commit through the virtual IP was sent after that moment, and acknowledged."""
        return os.path.exists(self.outside.path) and any(write.sent > after for write in history.read_notes(self.outside.path))
