"""Real drivers and connection pools with their default settings, ten workers each: the programs in clients/.

A request is a transaction that inserts a row. One in four takes 0.1 to 0.5 s. A worker then rests for 0.4 s, or for 0.1 s after an error.
It prints "WORKER at SERVER" at the first answer, and then "WORKER ok ID" or "WORKER error TEXT"."""
import functools
import os
import secrets
import shutil
import signal
import subprocess
import threading
import time

from .install import install
from .paths import CACHE, HERE, LOGS, PYTHON, lock_of
from .shell import LabError, locked, run_logged

WORKERS = 10
SOURCES, BUILT = HERE + "/clients", CACHE + "/clients"


def build(*command, **environment):
    os.makedirs(BUILT, exist_ok=True)
    with locked(lock_of("clients"), "another build of the clients"):
        run_logged(list(command), LOGS + "/clients.log", what=command[0], env={"HOME": BUILT, **os.environ, **environment})


@functools.cache
def java():
    install(["default-jdk-headless", "libhikaricp-java", "libmariadb-java", "libslf4j-java"])
    path = ":".join([BUILT, *(f"/usr/share/java/{name}.jar" for name in ("HikariCP", "mariadb-java-client", "slf4j-api", "slf4j-nop"))])
    build("javac", "-Xlint:all,-path", "-Werror", "-cp", path, "-d", BUILT, SOURCES + "/Hikari.java")
    return ["java", "-XX:TieredStopAtLevel=1", "-cp", path, "Hikari"]


@functools.cache
def go():
    install(["golang-go", "golang-github-go-sql-driver-mysql-dev"])
    for words in (["vet"], ["build", "-o", BUILT + "/pool"]):
        build("go", *words, SOURCES + "/pool.go", GO111MODULE="off", GOPATH="/usr/share/gocode", GOCACHE=BUILT + "/go")
    return [BUILT + "/pool"]


@functools.cache
def node():
    if not shutil.which("npm"):
        install(["npm"])
    if not os.path.isdir(BUILT + "/node_modules/mysql2"):
        build("npm", "install", "--prefix", BUILT, "--ignore-scripts", "--no-audit", "mysql2@3.27.0")
    return ["env", f"NODE_PATH={BUILT}/node_modules", "node", SOURCES + "/pool.js"]


def python():
    install(["python3-sqlalchemy", "python3-mysqldb"])
    return [PYTHON, "-B", SOURCES + "/alchemy.py"]


def php():
    install(["php-cli", "php-mysql"])
    return ["php", SOURCES + "/pdo.php"]


# By name: what installs the client and returns its command, and more arguments.
CLIENTS = {"HikariCP": (java,), "Go": (go,), "mysql2": (node,), "SQLAlchemy": (python,), "PDO": (php,), "pool_pre_ping": (python, "ping")}
DEFAULTS = tuple(CLIENTS)[:5]


class Pool:
    """One running client, and what its workers have said."""

    def __init__(self, lab, name, host, port):
        command, *more = CLIENTS[name]
        self.name, self.errors, self.rows = name, [], set()
        self.requests = [[] for _ in range(WORKERS)]        # that have succeeded: (time of the first answer, server)
        self.process = lab.client_popen([*command(), host, str(port), str(-secrets.randbits(62)), *more], stdin=subprocess.DEVNULL,
                                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True)
        self.noise = ""
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        answered = {}
        for line in self.process.stdout:
            worker, kind, text, *_ = [*line.strip().split(" ", 2), "", ""]
            if not worker.isdigit():
                self.noise = line
            elif kind == "at":
                answered[worker] = (time.monotonic(), text)
            elif kind == "ok":
                self.requests[int(worker)].append(answered[worker])
                self.rows.add(int(text))
            else:
                self.errors.append((time.monotonic(), text))

    def back(self, after, old):
        """Returns when each worker began its first good request after a time, on another server than `old`. Those without one are left out."""
        firsts = [next((at for at, server in requests if at > after and server != old), None) for requests in self.requests]
        return [at for at in firsts if at]


class Pools(list):
    """Clients that run until the end of a `with` block."""

    def __init__(self, lab, names=DEFAULTS, host=None, port=3306):
        super().__init__(Pool(lab, name, host or lab.vip, port) for name in names)
        self.lab = lab

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for pool in self:
            os.killpg(pool.process.pid, signal.SIGKILL)
            pool.process.wait()

    def wait_working(self, after, old=None, timeout=20):
        """Waits until every worker works again, and returns by client when the last one did."""
        def hanging():
            return ", ".join(f"{WORKERS - len(pool.back(after, old))} of {pool.name} hang {pool.errors[-1:]} {pool.noise}"
                             for pool in self if len(pool.back(after, old)) < WORKERS) or True
        try:
            self.lab.wait_until(hanging, timeout, "every worker to work", interval=0.3)
        except LabError as failed:
            sockets = self.lab.client(["sh", "-c", "ss -tnoipO | grep -E 'lastrcv:[0-9]{5}' | cut -c 1-200"]).stdout
            sessions = [self.lab.sql(node, "SELECT * FROM information_schema.processlist WHERE user = 'app' AND time > 9", check=False).stdout
                        for node in self.lab.answering_nodes()]
            raise LabError(f"{failed}\nsilent connections:\n{sockets}old sessions: {sessions}") from None
        return {pool.name: max(pool.back(after, old)) for pool in self}

    def lost(self, node):
        acknowledged = set().union(*(pool.rows.copy() for pool in self))
        return acknowledged - self.lab.rows(node)
