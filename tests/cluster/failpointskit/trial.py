"""Runs one scenario under load, traces its steps, and injects the second fault of a pair at its step."""
import subprocess
import threading
import time

from labkit import LabError
from labkit.shell import read_text
from suite import RECOVERY

from . import verdict
from .clients import Clients
from .listener import listening
from .plan import FAULTS
from .scenarios import SCENARIOS

LAB_FAULTS = {"server": "kill-mysqld", "power": "powercut", "cable": "unplug", "replication": "block-replication"}
NOTICED_S = 3       # a fault lasts at least so long, so that Corosync notices it
REACTION_S = 12     # and at most so long: an election may rightly wait for the node that is away
OPEN_S = 2          # for clients to use a new primary whose commits wait


def has_server(node):
    """Looks in the node's control group: Node.mysqld() reads all processes of the machine, which would hold up each traced step."""
    pids = read_text(node.cgroup.directory("freezer") + "/cgroup.procs", "").split()
    return any(read_text(f"/proc/{pid}/comm") in ("mysqld\n", "mariadbd\n") for pid in pids)


class Trial:
    """Without a pair, the scenario runs undisturbed. `primary` and `replicas` are the nodes that had these roles at the start."""

    def __init__(self, lab, shape, scenario, pair=None):
        self.lab, self.shape, self.scenario, self.pair = lab, shape, scenario, pair
        self.primary = self.candidate = lab.node(lab.primary())
        self.replicas = [node for node in lab.database_nodes if node is not self.primary]
        self.points = {}            # "ROLE/ACTION/STEP": the faults that were possible there
        self.events = []            # lines for the log
        self.lasting = []           # (kind, node) of the faults that have yet to be undone
        self.commands = []
        self.began = self.opened = self.reached = 0.0       # when it began, a server last became writable, the second fault came
        self.lock = threading.RLock()
        self.clients = None

    def run(self, ledger):
        """Runs the trial, judges it, and returns the figures."""
        self.clients = Clients(self.lab)
        try:
            self.lab.wait_until(lambda: self.clients.have_written(0) and self.clients.read_back(), 30, "clients to write and read", interval=0.1)
            self.began = time.monotonic()
            with listening(self.lab, self.on_step):
                SCENARIOS[self.scenario](self)
                self.undo_first_fault()
                unhealthy = self.wait_whole(lambda: self.reached)
                with self.lock:
                    self.pair = None
                if self.reached:
                    self.undo_both_faults()
                    unhealthy = self.wait_whole(lambda: False)
        finally:
            self.clients.stop()
            for command in self.commands:
                command.kill()
        self.note(unhealthy or "whole")
        return verdict.judge(self.lab, ledger, self.clients, unhealthy)

    def note(self, text):
        self.events.append(f"{time.strftime('%H:%M:%S')} {time.monotonic():.3f} {time.monotonic() - self.began:6.2f} {text}\n")

    # Steps

    def on_step(self, node, action, step, candidate):
        with self.lock:
            if action in ("pre-promote", "promote", "pre-demote") and candidate != "-":
                self.candidate = self.lab.node(candidate)
            point = f"{self.role(node)}/{action}/{step}"
            self.note(f"{node.name} {point}")
            if step == "open-writes":
                self.opened = time.monotonic()
            if self.reached:
                return
            if not self.pair and point not in self.points:
                self.points[point] = [fault for fault in FAULTS if self.victim(node, fault)]
            if self.pair and point == self.pair.point and (victim := self.victim(node, self.pair.fault)):
                self.inject(self.pair.fault.partition("-")[2], victim)
                self.reached = time.monotonic()

    def role(self, node):
        if node.is_witness:
            return "witness"
        if node is self.primary:
            return "primary"
        return "successor" if node is self.candidate else "replica"

    def victim(self, node, fault):
        """Returns the node that a fault hits when `node` is held, or None. The other node is the first of these that has something to
        lose: the node that is or becomes the primary, the old primary while its server runs, a replica, the old primary, the witness."""
        whose, _, kind = fault.partition("-")
        others = [self.candidate, *([self.primary] if has_server(self.primary) else []), *self.replicas, *self.lab.nodes]
        nodes = [node] if whose == "this" else [other for other in others if other is not node]
        nodes = [one for one in nodes if one.alive() and (kind, one) not in self.lasting]
        return next((one for one in nodes if kind != "server" or has_server(one)), None)

    # Faults

    def inject(self, kind, node):
        with self.lock:
            self.note(f"FAULT {kind} of {node.name}")
            self.lab.fault(LAB_FAULTS[kind], node)
            if kind == "power":         # a node boots without its other faults
                self.lasting = [fault for fault in self.lasting if fault[1] is not node]
            if kind != "server":
                self.lasting.append((kind, node))

    def start(self, node, command):
        with open(self.lab.shared + "/commands.log", "a") as log:
            self.commands.append(subprocess.Popen(node.command(command), stdin=subprocess.DEVNULL, stdout=log, stderr=log))
        return self.commands[-1]

    def undo(self, faults):
        for kind, node in faults:
            self.note(f"UNDO {kind} of {node.name}")
            self.lasting.remove((kind, node))
            self.lab.fault("clear-" + LAB_FAULTS[kind], node)
            if kind == "power":
                self.clients.start_in(node)

    def undo_first_fault(self):
        with self.lock:
            if not self.reached:
                self.undo(list(self.lasting))

    def undo_both_faults(self):
        """Brings back last the node that has acknowledged last, so the others have time to go on without what it holds."""
        since = self.reached
        while self.lasting:
            self.let_react(since)
            last = max(self.clients.acknowledged(), key=lambda write: write.at).server
            self.undo([fault for fault in self.lasting if fault[1].name != last] or list(self.lasting))
            since = time.monotonic()

    # Waiting

    def wait_for(self, predicate, what):
        """Waits for something that the undisturbed scenario leads to, or for the second fault."""
        self.lab.wait_until(lambda: self.reached or predicate(), 30, what, interval=0.1)

    def let_react(self, since):
        """Leaves the faults in place until the cluster has gone on in spite of them, or has had the time to."""
        has_quorum = len({node for kind, node in self.lasting if kind != "replication"}) < 2
        while time.monotonic() < since + (REACTION_S if has_quorum else NOTICED_S):
            if self.reached > since or self.clients.have_written(since + NOTICED_S) or since + 1 < self.opened < time.monotonic() - OPEN_S:
                return
            time.sleep(0.2)

    def wait_whole(self, interrupted):
        """Waits until the cluster is whole. Returns what it still lacks at the time limit, or ''."""
        def whole():
            if interrupted():
                return True
            if any(command.poll() is None for command in self.commands):
                return "the command has not ended"
            if not self.clients.have_written(max(self.reached, self.opened, time.monotonic() - 1)):
                return "no write is acknowledged"
            return verdict.why_not_whole(self.lab) or True
        try:
            self.lab.wait_until(whole, RECOVERY / 2, "the cluster to be whole without a person", interval=0.4)
        except LabError as never:
            return str(never)
        return ""
