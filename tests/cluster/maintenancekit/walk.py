"""Walks through one cell of the table on a real cluster, under writes: maintenance, the fault, and the commands that `systole` prints."""
import contextlib
import os
import re
import time

from suite import PATIENCE, LabError, Trial, check, check_law, check_time
from chaoskit.address import BOUND_S, AddressWatch, holders
from commandkit.ask import plain, says
from durabilitykit.look import expect_silence, others, wait_for_sentence, wait_whole
from labkit.paths import PYTHON
from standingkit.diverged import connections_used_up
from standingkit.routes import expect, stopped, wait_for
from topologykit.maintenance import START, STOP

from .screens import commands, gist, renamed, screen_of
from .table import Cell

WRITABLE = os.path.join(os.path.dirname(os.path.realpath(__file__)), "writable.py")
BEFORE_S, AFTER_S = 3, 8        # until the screen has the maintenance, and the fault
SILENCE_S = 2                   # without an acknowledgement, where writes are to stop
WAITS_S = 12                    # three promotions would have failed by then

META = "crm_resource --resource db-clone --meta"
NODE = "crm_attribute --node {node} --name maintenance"
WAYS = {        # how each begins, and how it is ended after a failed test
    "cluster": ("crm_attribute --name maintenance-mode --update true", "crm_attribute --name maintenance-mode --delete"),
    "unmanaged": (f"{META} --set-parameter is-managed --parameter-value false", f"{META} --delete-parameter is-managed"),
    "resource": (f"{META} --set-parameter maintenance --parameter-value true", f"{META} --delete-parameter maintenance"),
    "node": (f"{NODE} --update on", f"{NODE} --delete"),
    "other-node": (f"{NODE} --update on", f"{NODE} --delete"),
    "other-node-until-reboot": (f"{NODE} --lifetime reboot --update on", f"{NODE} --lifetime reboot --delete"),
}


class Walk:
    """One walk. A screen that differs is only noted, so that the laws are judged first, and the cluster is put in order."""

    def __init__(self, lab, cell: Cell) -> None:
        self.lab, self.cell = lab, cell
        self.primary = wait_whole(lab)
        self.replicas = [name for name in lab.database_names() if name != self.primary]
        self.victims = {"primary": [self.primary], "replica": self.replicas[-1:], "replicas": self.replicas}[cell.on]
        self.victim = lab.node(self.victims[-1])
        other_voter = lab.witness.name if lab.witness else self.replicas[-1]
        self.maintained = other_voter if cell.way.startswith("other-node") else self.victim.name
        self.observer = lab.node(self.replicas[0] if cell.on == "primary" else self.primary)
        self.differences: list[str] = []
        self.note = ""

    def golden_names(self) -> dict[str, str]:
        """In the golden screens node2 was the primary, node1 is the next one, and node3 is the witness if there is one."""
        successor = self.lab.primary()
        replicas = sorted(self.replicas, key=lambda name: name != successor)
        rest = [*replicas, *([self.lab.witness.name] if self.lab.witness else [])]
        return {self.primary: "node2", **dict(zip(rest, ("node1", "node3"), strict=True))}

    def expect_screen(self, moment: str, seconds: float, *words: str) -> str:
        """Waits until `systole` shows the golden screen, and returns the last screen that it has shown."""
        golden, seen = self.cell.golden(moment, words[0]), [""]

        def is_golden():
            seen[0], names = screen_of(self.lab, self.observer, *words), self.golden_names()
            found, wanted = gist(renamed(seen[0], names), names[self.victim.name]), gist(golden, names[self.victim.name])
            return found == wanted or f"missing: {sorted(wanted - found)}; unexpected: {sorted(found - wanted)}"
        try:
            self.lab.wait_until(is_golden, seconds, f"the golden screen ({moment})")
        except LabError as differs:
            self.differences.append(f"{differs}\n{seen[0]}")
        return seen[0]

    def begin(self, screens: bool) -> None:
        self.observer.run(WAYS[self.cell.way][0].format(node=self.maintained), check=True)
        self.lab.wait_until(lambda: self.lab.is_idle(self.observer.name), 20, "Pacemaker to stand back", interval=0.3)
        if screens:
            self.expect_screen("before", BEFORE_S, "status")
            self.expect_screen("before", 0, "may-stop", self.victim.name)

    def wait_online(self, node, wanted: bool) -> None:
        def is_so():
            state = self.lab.state(self.observer)
            return state.quorum and (node.name in state.online) == wanted and self.lab.is_idle(state.dc)
        self.lab.wait_until(is_so, 30, f"{node.name} to be {'online' if wanted else 'missed'}", interval=0.3)

    def cut(self, fault: str) -> None:
        for peer in others(self.lab, self.victim.name):
            self.lab.fault(fault, self.victim, peer)

    def break_node(self, node) -> None:
        fault = self.cell.fault
        if fault == "server":
            self.lab.fault("kill-mysqld", node)
            return
        if fault == "stopped":
            node.run(STOP, timeout=90, check=True)
        elif fault == "cut":
            self.cut("block-peer")
        else:
            self.lab.fault("kill-node", node)
        if fault == "reboot" and self.lab.fenced:
            self.lab.wait_until(node.alive, 30, f"{node.name} to be fenced")
        else:
            self.wait_online(node, False)
        if fault == "stopped":
            # A node that leaves in order may not start the scheduler. Any change of a node attribute does, sooner or later.
            self.observer.run(f"attrd_updater --name lab-change --update {time.monotonic_ns()}", check=True)
        if fault == "reboot":
            node.power_on()
            self.wait_online(node, True)

    def writable(self) -> list[str]:
        hosts = [node.address for node in self.lab.database_nodes if node.alive()]
        return self.lab.client([PYTHON, "-B", WRITABLE, *hosts, *(["tls"] if self.lab.flavour.client_tls else [])], check=True).stdout.split()

    def expect_one_primary(self) -> None:
        def is_one():
            addressed, writable = holders(self.lab), self.writable()
            return (len(addressed) < 2 and len(writable) < 2) or f"the virtual IP is on {addressed}, and writable are {writable}"
        try:
            self.lab.wait_until(is_one, BOUND_S, "the old primary to stand down")
        except LabError as two:
            check_law(False, str(two))

    def expect_writes(self, application, wanted: str) -> None:
        if wanted in ("stop", "hang"):
            expect_silence(application, SILENCE_S, "where the table has none")
            return
        began, moves = time.monotonic(), wanted == "moves"
        self.lab.wait_until(lambda: any(at > began and (server != self.primary) == moves for at, server in application.log().acked.values()),
                            20, "a write on another node" if moves else "a write on the same primary")

    def start_pacemaker(self) -> None:
        self.victim.run(START, check=True)
        self.wait_online(self.victim, True)

    def obey(self, screen: str) -> None:
        """Runs the commands of the paragraphs on maintenance. The lab's nodes have no systemd to start Pacemaker."""
        printed = commands("".join(re.split(r"^(?=The (?:cluster|resource|node) .*(?:maintenance|unmanaged))", screen, flags=re.MULTILINE)[1:]))
        check(printed, "\n".join(self.differences) or f"the screen has no paragraph on the maintenance:\n{screen}")
        for command in printed:
            if command.split() == f"systemctl start pacemaker # on {self.victim.name}".split():
                self.start_pacemaker()
            else:
                self.observer.run(command, check=True)

    def repair_node(self) -> None:
        """Does what no command on another node can do."""
        if self.cell.fault == "cut":
            self.cut("clear-block-peer")
        if self.victim.alive() and not self.victim.processes("pacemakerd"):
            self.victim.run(START, check=True)
        self.victim.power_on()

    def is_well(self) -> bool | str:
        screen = screen_of(self.lab, self.observer)
        return ("can survive" in screen and screen.endswith("(status 0)")) or screen

    @contextlib.contextmanager
    def trial(self, screens: bool = True):
        """Runs the block under writes and in maintenance, and judges the laws and the screens afterwards. A cluster with an archive has no
        golden screens."""
        lab, watch = self.lab, AddressWatch(self.lab)
        try:
            with Trial(lab, writers=2) as trial:
                self.begin(screens)
                yield trial
                trial.application.wait_for_ack(after=time.monotonic(), timeout=60)
                self.expect_one_primary()
                self.repair_node()
            lab.wait_until(self.is_well, AFTER_S, "the cluster to be well again")
        finally:
            shared = watch.stop()
            self.repair_node()
            self.observer.run(WAYS[self.cell.way][1].format(node=self.maintained))
            lab.cleanup()
        check_law(shared <= BOUND_S * PATIENCE, f"two nodes had the virtual IP for {shared:.1f} s")
        check_time(shared, BOUND_S, "the address on two nodes")
        check(not self.differences, "\n".join(self.differences))
        self.note = f"{trial.before} -> {trial.after}, acknowledged {len(trial.log.acked)}, lost 0, two addresses {shared:.1f} s"


def walk(cell: Cell):
    """Returns the test of a cell. A stopped Pacemaker is started while the maintenance lasts, as the screen says. A node that is dead or cut
    off stays so until the printed command has brought writes back."""
    def test(lab) -> str:
        this = Walk(lab, cell)
        with this.trial() as trial:
            if cell.writes == "moves":
                lab.expect_failure(this.victim)
            for name in this.victims:
                this.break_node(lab.node(name))
            if cell.writes in ("on", "moves"):
                this.expect_writes(trial.application, cell.writes)
                this.expect_one_primary()
            screen = this.expect_screen(cell.fault, AFTER_S, "status")
            this.expect_writes(trial.application, cell.writes)
            if cell.fault == "stopped":
                if commands(screen)[-1].startswith("systemctl"):
                    this.obey(screen)
                else:
                    this.start_pacemaker()
                this.expect_writes(trial.application, "moves" if cell.writes == "moves" else "on")
                screen = screen_of(lab, this.observer)
            this.obey(screen)
        return this.note
    return no_election(cell.kind) if cell.way == "other-node" else test


def no_election(kind: str, way: str = "other-node"):
    """Returns a test in which the primary dies while another voter is in maintenance. The third one waits, and says why."""
    def test(lab) -> str:
        this = Walk(lab, Cell(kind, way, "primary", "node", "stop"))
        server = this.observer.mysqld()
        with this.trial(screens=(kind, way) == ("three", "other-node")) as trial:
            lab.fault("kill-node", this.victim)
            this.wait_online(this.victim, False)
            time.sleep(WAITS_S)
            failed = [failure for failure in lab.state().failures if "promote" in failure]
            check(not failed and this.observer.mysqld() == server, f"a promotion has failed, and restarted the server: {failed}")
            this.expect_writes(trial.application, "stop")
            cause = f"an election needs {this.maintained}, which is in maintenance"
            wait_for_sentence(lab, cause, 10, "crm_mon to name the cause")
            says(lab, this.observer, cause)
            this.obey(says(lab, this.observer, "takes no part in an election"))
        return this.note
    return test


def started_unadvised(lab) -> str:
    """With fencing, Pacemaker is started again on a primary in maintenance, without the maintenance mode that the screen asks for."""
    this = Walk(lab, Cell("fenced", "node", "primary", "stopped", "on"))
    with this.trial() as trial:
        lab.expect_failure(this.victim)
        this.break_node(this.victim)
        this.start_pacemaker()
        screen = says(lab, this.observer, f"The database is down on {this.victim.name}")
        check("Pacemaker neither restarts it nor promotes another node" in plain(screen), f"the cause is not named:\n{screen}")
        this.expect_writes(trial.application, "stop")
        this.obey(screen)
    return this.note


def ended_too_soon(lab) -> str:
    """Maintenance mode is ended while the primary's Pacemaker is stopped. Only the other servers can tell its guard of the election."""
    this = Walk(lab, Cell("three", "cluster", "primary", "stopped", "on"))
    with this.trial() as trial:
        lab.expect_failure(this.victim)
        this.break_node(this.victim)
        this.observer.run(WAYS["cluster"][1], check=True)
        this.expect_writes(trial.application, "moves")
    return this.note


def expect_unsuspended(node, when: str) -> None:
    for _ in range(2 * SILENCE_S):
        time.sleep(1)
        check(not node.run("test -e /run/systole/db/suspended").ok, f"the guard has suspended the clients of {node.name} {when}")


def reads_outlast_pacemaker(lab) -> str:
    """Pacemaker is restarted on a replica in maintenance. No monitor follows that could give it its reads back."""
    this = Walk(lab, Cell("three", "node", "replica", "stopped", "on"))
    wait_for(lab, this.victim.name, "reads", "200", 30)
    with this.trial():
        this.break_node(this.victim)
        this.start_pacemaker()
        expect(lab, this.victim.name, "reads", "200")
        this.obey(screen_of(lab, this.observer))
    return this.note


def all_daemons_stopped(lab) -> str:
    """In maintenance mode, Pacemaker and then Corosync are stopped on all nodes, the primary's last. The primary serves all the time."""
    this = Walk(lab, Cell("three", "cluster", "primary", "stopped", "on"))
    nodes = [lab.node(name) for name in (*this.replicas, this.primary)]
    with this.trial() as trial:
        for node in nodes:
            node.run(STOP, timeout=90, check=True)
        for node in nodes:
            node.run(STOP.replace("pacemakerd", "corosync"), timeout=90, check=True)
        time.sleep(BOUND_S)
        this.expect_writes(trial.application, "on")
        with connections_used_up(lab, this.primary):
            expect_unsuspended(nodes[-1], "while its server lets nobody in")
        with stopped(lab, "IO_THREAD", *this.replicas):
            expect_unsuspended(nodes[-1], "while the replicas' servers answer, and do not replicate")
        this.expect_writes(trial.application, "on")
        for node in nodes:
            node.run("setsid corosync -f >> /var/log/corosync/corosync.stdout 2>&1 < /dev/null &", check=True)
            lab.wait_until(lambda node=node: node.run("corosync-cfgtool -s").ok, 20, "Corosync", interval=0.2)
        for node in nodes:
            node.run(START, check=True)
        for node in nodes:
            this.wait_online(node, True)
        this.obey(screen_of(lab, this.observer))
    check(trial.after == trial.before, f"the role went to {trial.after}")
    return this.note
