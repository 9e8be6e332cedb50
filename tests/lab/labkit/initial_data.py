"""A cache of new data directories, so that a server's initialisation runs once and not on each node of each lab."""
import hashlib
import os
import shutil

from .paths import CACHE, lock_of
from .resources import LAB_CNF
from .shell import locked, read_text, run

INITIALISED = ".systole-initialised"        # the agent goes on from this, as after a start that was killed at that step
SCRATCH = "/tmp/initial-data"
PROGRAMS = {"mariadb": "mariadb-install-db {options} --auth-root-authentication-method=socket --skip-test-db",
            "mysql": "{daemon} {options} --initialize-insecure --loose-validate-password=OFF"}


def place(lab) -> None:
    """Fills the empty data directories. A node whose option file a test has changed initialises its own."""
    for node in lab.database_nodes:
        if node.is_member and node.alive() and read_text(node.path(LAB_CNF)) == lab.option_file() and set(os.listdir(node.path(lab.datadir))) <= {"lost+found"}:
            run(["cp", "--archive", "--sparse=always", cached(lab, node), f"{node.path(lab.datadir)}/{INITIALISED}"])


def cached(lab, node) -> str:
    """Returns the directory for this server and option file. The first call makes it on that node."""
    command = PROGRAMS[lab.flavour.name].format(daemon=lab.flavour.daemon, options=f"--defaults-file={LAB_CNF} --datadir={SCRATCH} --user=mysql --skip-log-bin")
    key = (command, lab.option_file(), lab.facts["base"], os.path.getmtime(node.path(lab.flavour.daemon)))
    path = f"{CACHE}/data/{lab.facts['server']}-{hashlib.sha256(repr(key).encode()).hexdigest()[:12]}"
    with locked(lock_of("data." + lab.facts["server"])):
        if not os.path.isdir(path):
            node.run(f"{command} && rm -f {SCRATCH}/auto.cnf {SCRATCH}/*.pem", timeout=360, check=True)      # each server needs its own UUID and keys
            shutil.rmtree(path + ".new", ignore_errors=True)
            os.makedirs(os.path.dirname(path), exist_ok=True)
            run(["cp", "--archive", "--sparse=always", node.path(SCRATCH), path + ".new"])
            run(["sync", "--file-system", path + ".new"])
            os.rename(path + ".new", path)
            shutil.rmtree(node.path(SCRATCH))
    return path
