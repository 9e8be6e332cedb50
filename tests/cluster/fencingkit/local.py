"""Clients on the primary's own machine, and an event, while that machine is cut off."""
import contextlib
import os
import subprocess
import time

from suite import check, check_law, check_time, wait_in_sync
from chaoskit.address import BOUND_S
from commandkit.ask import says
from durabilitykit.look import others
from hiccupskit.witness import Servers, Session
from labkit.paths import PYTHON
from labkit.resources import SOCKET
from labkit.shell import read_text

from .none import cut_off

CLIENT = os.path.join(os.path.dirname(os.path.realpath(__file__)), "local_client.py")
WRITE = "INSERT INTO lab.ticks (who) VALUES ('{}')"
QUIET_S = 4     # each client tries five times in a second, and the event once
SETUP = f"""CREATE TABLE IF NOT EXISTS lab.ticks (id SERIAL PRIMARY KEY, who VARCHAR(10)); GRANT ALL ON lab.ticks TO app;
CREATE EVENT IF NOT EXISTS lab.tick ON SCHEDULE EVERY 1 SECOND DO {WRITE.format('event')}; SET GLOBAL event_scheduler = ON"""


class Clients(contextlib.ExitStack):
    """Clients that run on a node, as root, and repeat a statement each."""

    def __init__(self, lab, node):
        super().__init__()
        self.lab, self.node, self.logs = lab, node, {}

    def start(self, name, place, statement):
        self.logs[name] = f"{self.node.directory}/local-{time.monotonic_ns()}.log"
        words = [PYTHON, "-c", read_text(CLIENT), place, statement, *(["tls"] if self.lab.flavour.client_tls else [])]
        with open(self.logs[name], "w") as log:
            self.callback(subprocess.Popen(self.node.command(words), stdin=subprocess.PIPE, stdout=log).stdin.close)

    def last_served(self):
        return {name: max(map(float, read_text(log).split()), default=0) for name, log in self.logs.items()}

    def wait_served(self):
        since = time.monotonic()
        self.lab.wait_until(lambda: ", ".join(name for name, at in self.last_served().items() if at < since) or True, 90, "all to be served", interval=1)

    def wait_stopped(self):
        """Returns when the last of them was served."""
        end = time.monotonic() + 3 * BOUND_S + QUIET_S
        while served := [name for name, at in self.last_served().items() if at > time.monotonic() - QUIET_S]:
            check_law(time.monotonic() < end, f"a primary that is cut off still serves: {', '.join(served)}")
            time.sleep(0.5)
        return max(self.last_served().values())


class LocalClients(Clients):
    """A reader and a writer on the socket and on 127.0.0.1, and an event. All run as root, whom no file permission or read_only stops."""

    def __init__(self, lab, node):
        super().__init__(lab, node)
        lab.sql(node, SETUP)
        self.ticks, self.ticked = self.event_rows(), 0
        for place in (SOCKET, "127.0.0.1"):
            self.start(f"reader on {place}", place, "SELECT COUNT(*) FROM lab.ticks")
            self.start(f"writer on {place}", place, WRITE.format("client"))

    def event_rows(self):
        return self.lab.sql(self.node, "SELECT COUNT(*) FROM lab.ticks WHERE who = 'event'")

    def last_served(self):
        if (ticks := self.event_rows()) != self.ticks:
            self.ticks, self.ticked = ticks, time.monotonic()
        return {"event": self.ticked, **super().last_served()}


def replaced(lab):
    old = lab.node(lab.wait_settled(120, failures_ok=True))
    servers = Servers(lab)
    with LocalClients(lab, old) as clients:
        clients.wait_served()
        with contextlib.contextmanager(cut_off("both"))(lab, old):
            new = lab.wait_until(lambda: [name for name in others(lab, old.name) if lab.sql(name, "SELECT @@read_only + 0") == [["0"]]], 60, "a new primary")[0]
            promoted = time.monotonic()
            last = clients.wait_stopped()
            says(lab, old.name, SOCKET + ".suspended")
            servers.check_kept()
    lab.sql(new, "DROP EVENT lab.tick")
    lab.wait_until(lambda: servers.restarted() and not os.path.exists(old.path(SOCKET + ".suspended")), 90, "the old primary to give way")
    check_time(last - promoted, BOUND_S, "serving local clients")
    return f"served last {last - promoted:.1f} s after the promotion"


def resumed(lab):
    """A long statement stands in the way of the lock that stops asynchronous commits."""
    primary = lab.node(lab.wait_settled(120, failures_ok=True))
    servers = Servers(lab)
    with LocalClients(lab, primary) as clients, Session(lab) as session:
        clients.wait_served()
        lab.sql(primary, "CREATE EVENT lab.report ON SCHEDULE AT NOW() DO DO (SELECT SLEEP(30) FROM lab.writes LIMIT 1)")
        lab.network.silence(True)
        clients.wait_stopped()
        time.sleep(10)      # monitors must reach the server meanwhile, and not take it for hung
        lab.network.silence(False)
        clients.wait_served()
        check(session.lives(), "a session through the virtual IP has ended")
    servers.check_kept()
    lab.sql(primary, "DROP EVENT lab.tick")
    wait_in_sync(lab)


def tests(durability):
    return [(f"local clients and events go on after an outage, and no server is restarted, with durability={durability}", resumed),
            (f"local clients and events are stopped on a primary that is cut off, with durability={durability}", replaced)]
