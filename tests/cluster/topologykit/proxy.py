"""HAProxy in the client's network, with the configuration of doc/examples/haproxy.cfg: only ports, addresses and the number of threads are the lab's."""
import collections
import contextlib
import os
import statistics
import subprocess
import time

from suite import Trial, check, check_law, check_time
from durabilitykit.look import others
from labkit.install import install
from labkit.paths import PROJECT, PYTHON
from labkit.shell import read_text, write_text
from topologykit.reads import MAX_LAG_S, MONITOR_S

WRITES, READS, PRIMARY = 13306, 13307, 13308
# What systemd does with a socket unit on a real node.
RESPONDER = """
import socketserver, subprocess
class Answer(socketserver.BaseRequestHandler):
    def handle(self):
        subprocess.run(["/usr/lib/systole/health"], stdin=self.request, stdout=self.request)
class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
Server(("0.0.0.0", 9200), Answer).serve_forever()
"""
# $1: port, $2: seconds. One session after the other: the server's name of each, or "failed".
ASK = """
import sys, time, pymysql
end = time.monotonic() + float(sys.argv[2])
while time.monotonic() < end:
    try:
        with pymysql.connect(host="127.0.0.1", port=int(sys.argv[1]), user="app", password="App-password-1", connect_timeout=1, read_timeout=1,
                             ssl={"check_hostname": False} if sys.argv[3] == "tls" else None) as connection:
            with connection.cursor() as cursor:
                cursor.execute("SELECT @@hostname")
                print(cursor.fetchone()[0], flush=True)
    except Exception as failed:
        print("failed", failed, flush=True)
    time.sleep(0.1)
"""


def configuration(lab):
    text = read_text(PROJECT + "/doc/examples/haproxy.cfg")
    text = text.replace("bind :3306", f"bind 127.0.0.1:{WRITES}").replace("bind :3307", f"bind 127.0.0.1:{READS}")
    text = text.replace("bind :3308", f"bind 127.0.0.1:{PRIMARY}")
    text = text.replace("global\n", "global\n    nbthread 1\n")       # its threads spin for each other, on processors that the nodes need
    for node in lab.nodes:
        text = text.replace(f"10.0.0.1{node.number}:", f"{node.address}:")
    return text.replace("10.0.0.50:", f"{lab.vip}:")


def asked(lab, port, seconds):
    """How often each server answered through the proxy."""
    tls = "tls" if lab.flavour.client_tls else "plain"
    said = lab.client([PYTHON, "-c", ASK, str(port), str(seconds), tls], timeout=seconds + 20, check=True).stdout
    return collections.Counter(line.split()[0] for line in said.splitlines())


def lags(lab, slow):
    with Trial(lab, writers=1) as trial:
        with lab.session(slow) as session, session.cursor() as cursor:
            cursor.execute("FLUSH TABLES WITH READ LOCK")
            time.sleep(MAX_LAG_S + 2 * MONITOR_S + 3)
            found = asked(lab, READS, 3)
    check(slow not in found and "failed" not in found, f"reads while {slow} lagged: {dict(found)}")
    return f"while {slow} lagged {dict(found)}; {trial.note}"


def dies(lab, victim):
    with Trial(lab) as trial:
        lab.fault("kill-node", victim)
        time.sleep(5)           # two checks, each a second after the other and a second long
        found = asked(lab, READS, 3)
    check("failed" not in found and victim not in found, f"reads after the death of {victim}: {dict(found)}")
    return f"after the death of {victim} {dict(found)}; {trial.note}"


@contextlib.contextmanager
def haproxy(lab, health=True):
    install(["haproxy"])
    started = []
    try:
        for node in lab.nodes if health else ():
            started.append(subprocess.Popen(node.command(["python3", "-c", RESPONDER]), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                                            stderr=subprocess.DEVNULL, start_new_session=True))
        path = lab.directory + "/haproxy.cfg"
        write_text(path, configuration(lab))
        with open(lab.directory + "/haproxy.log", "w") as log:
            started.append(lab.client_popen(["haproxy", "-db", "-f", path], stdout=log, stderr=log, start_new_session=True))
        yield
    finally:
        for process in started:     # what answers in a node ends with the node
            process.kill()
            process.wait()


def proxied(lab):
    """Reads go to nodes that may serve them, writes to the primary."""
    with haproxy(lab):
        primary = lab.wait_settled(120, failures_ok=True)
        lab.wait_until(lambda: set(asked(lab, READS, 1)) == {node.name for node in lab.nodes}, 60, "reads from all nodes through HAProxy")
        slow, victim = others(lab, primary)
        notes = [lags(lab, slow), dies(lab, victim)]
        for port in (WRITES, PRIMARY):
            wrote = asked(lab, port, 1)
            check(set(wrote) == {lab.primary()}, f"port {port} for writes led to {dict(wrote)}, the primary is {lab.primary()}")
        return "; ".join(notes)


RATE = 200              # new connections a second
LONGEST_S = 2.0         # that one of them waits behind HAProxy
UNAIDED_S = 7.0         # the same without it: the kernel tries after 1, 3 and 7 s
LIMIT = "SELECT @@max_connections"


class Visits:
    """An application that opens a connection for each request that finds none in its pool; afterwards, what became of them."""

    def __init__(self, lab, host, port, slow, pool):
        install(["python3-cryptography"])       # a password without TLS
        self.lab = lab
        program = os.path.join(os.path.dirname(os.path.realpath(__file__)), "visitor.py")
        self.process = lab.client_popen([PYTHON, "-B", program, host, str(port), str(RATE), str(slow), str(pool)], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True, start_new_session=True)
        self.written, self.errors, self.times = set(), [], []

    def wait_calm(self):
        """Else a request waits for two switchovers, on a machine that has little to spare."""
        print(file=self.process.stdin, flush=True)
        self.process.stdout.readline()

    def end(self):
        said, _ = self.process.communicate(timeout=120)
        for line in said.splitlines():
            what, seconds, *error = line.split(" ", 2)
            self.times.append(float(seconds))
            if error:
                self.errors.append(error[0])
            else:
                self.written.add(int(what))

    def lost(self):
        return self.written - {int(row[0]) for row in self.lab.sql(self.lab.primary(), "SELECT id FROM lab.visits", timeout=60.0)}

    def note(self):
        often = collections.Counter(self.errors).most_common(5)
        return (f"{len(self.times)} requests, {len(self.errors)} errors{': ' + str(often) if often else ''}, "
                f"longest wait {max(self.times):.2f} s, median {1000 * statistics.median(self.times):.0f} ms")


def switched(count, behind, slow=0.0, pool=0):
    """Whoever connects for each request waits for a moment while the primary changes, and has no error. A connection that stays open has one."""
    def test(lab):
        lab.sql(lab.wait_settled(120, failures_ok=True), "CREATE TABLE IF NOT EXISTS lab.visits (id BIGINT PRIMARY KEY) ENGINE=InnoDB")
        configured = min((lab.sql(node, LIMIT) for node in lab.nodes), key=lambda rows: int(rows[0][0]))
        with haproxy(lab, health=False) if behind else contextlib.nullcontext(), Trial(lab, writers=1, settle=180) as trial:
            visits = Visits(lab, "127.0.0.1", WRITES, slow, pool) if behind else Visits(lab, lab.vip, 3306, slow, pool)
            try:
                for _ in range(count):
                    before = lab.primary()
                    target = others(lab, before)[0]
                    visits.wait_calm()
                    lab.move(target)
                    time.sleep(LONGEST_S)       # each look at the cluster takes a processor from it
                    lab.wait_until(lambda target=target: lab.primary() == target, 60, f"{target} to be promoted", interval=0.5)
                    trial.application.wait_for_ack(after=time.monotonic(), timeout=30)
                    visits.wait_calm()
                    lab.clear()
                    lab.wait_settled(60, failures_ok=True)
            finally:
                visits.end()
        check(len(visits.errors) <= pool * count, visits.note())
        check_law(not visits.lost(), f"lost: {len(visits.lost())} requests that were answered")
        for node in lab.nodes:
            said = node.run(["systole", "check"], timeout=120).stdout
            check(said and "max_connections:" not in said, f"check on {node.name}: {said}")
        lab.wait_until(lambda: all(lab.sql(node, LIMIT) == configured for node in lab.nodes), 90, "max_connections to be as configured", interval=2)
        check_time(max(visits.times), (LONGEST_S if behind else UNAIDED_S) + 2 * slow, f"{visits.note()}: the longest request")
        return f"{visits.note()}; {trial.note}"
    return test


def slow_logins(lab):
    """A primary that is too busy to tell its rate of connections has the most clients to hand over."""
    primary = lab.wait_settled(120, failures_ok=True)
    target = others(lab, primary)[0]
    configured = int(lab.sql(target, LIMIT)[0][0])
    with Trial(lab, writers=1, expect_move=True) as trial:
        lab.sql(primary, "SET GLOBAL init_connect = 'DO IF(USER() LIKE \"systole_repl@%\", SLEEP(0.7), 0)'")
        try:
            lab.move(target)
            lab.wait_until(lambda: lab.primary() == target, 60, f"{target} to be promoted")
            raised = int(lab.sql(target, LIMIT)[0][0])
        finally:
            lab.sql(primary, "SET GLOBAL init_connect = ''")
            lab.clear()
    check(raised > 2 * configured, f"max_connections was {raised} after the promotion, and {configured} before")
    lab.wait_until(lambda: int(lab.sql(target, LIMIT)[0][0]) == configured, 90, "max_connections to be as configured", interval=2)
    return trial.note


# $1: the server's process, which stands still while the clients arrive. Prints how many of them the kernel has queued.
BURST = """
import os, select, signal, socket, sys
clients = [socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK) for _ in range(600)]
os.kill(int(sys.argv[1]), signal.SIGSTOP)
try:
    for client in clients:
        client.connect_ex(("127.0.0.1", 3306))
    select.select([], clients[-1:], [], 0.5)
    print(len(select.select([], clients, [], 0)[1]))
finally:
    os.kill(int(sys.argv[1]), signal.SIGCONT)
"""


def burst(lab):
    """A client that overflows the listen queue may be left with a connection that only it knows, and wait for the greeting for ever."""
    node = lab.node(others(lab, lab.wait_settled(120, failures_ok=True))[0])
    server = node.run(["cat", lab.sql(node, "SELECT @@pid_file")[0][0]], check=True).stdout.strip()
    queued = node.run(["python3", "-c", BURST, server], check=True).stdout.strip()
    check(queued == "600", f"{queued} of 600 clients were queued")


TESTS = [("HAProxy sends reads where they may be served", proxied)]
