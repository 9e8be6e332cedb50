"""What lives through a fault: the servers' processes, and a client's session."""
import os
import select
import subprocess

from suite import check
from commandkit.ask import plain, systole
from labkit.paths import PYTHON

SESSION = os.path.join(os.path.dirname(os.path.realpath(__file__)), "session.py")
SURVIVES = "can survive the loss of 1 node"


def cluster_up(lab, prepare=lambda lab: None, parameters=None, **kind):
    prepare(lab.up(in_memory=True, **kind))
    lab.resource(**(parameters or {}))
    lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()


def screen(lab, node, *words):
    return " ".join(plain(systole(lab, node, *words)[1]).split())


def shows(lab, node, wanted, *words, timeout=30):
    return lab.wait_until(lambda: [text] if wanted in (text := screen(lab, node, *words)) else text, timeout, f"systole to say {wanted!r}")[0]


class Servers:
    def __init__(self, lab):
        self.before = {node: node.mysqld() for node in lab.nodes}
        check(all(self.before.values()), "a server does not run")

    def restarted(self, but=()):
        return [node.name for node, server in self.before.items() if node.name not in but and (not node.alive() or node.mysqld() != server)]

    def check_kept(self, *but):
        check(not self.restarted(but), f"restarted without need: {self.restarted(but)}")


class Session:
    """A client with the driver's defaults that writes all the time, and never connects again."""

    def __init__(self, lab):
        self.process = lab.client_popen([PYTHON, "-B", SESSION, lab.vip, *(["tls"] if lab.flavour.client_tls else [])],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        check(self.answer() == "connected", "the client has no session")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def answer(self):
        """Waits for as long as TCP's back-off may take."""
        return self.process.stdout.readline().strip() if select.select([self.process.stdout], [], [], 130)[0] else "hangs"

    def lives(self):
        self.process.stdin.close()
        return self.answer() == "lives"
