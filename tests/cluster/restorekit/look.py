"""A cluster with an archive, and what its commands say and restore."""
import contextlib
import glob
import hashlib
import json
import os
import pathlib
import shutil
import subprocess
import time

from suite import check, check_law, judge_lived_in
from commandkit.ask import plain
from durabilitykit.look import wait_whole
from labkit.install import install
from labkit.lived_in import recorded
from rejoinkit.purge import EXPIRY_S
from upkeepkit import ssh
from upkeepkit.command import ends

ARCHIVE = "/run/systole-lab/archive"        # in the directory that the nodes share
BESIDE = "/var/tmp/restored"
WITHIN_S = 4


def begin(lab, server, archived=None, lived_in=True, parameters=None, before=None, in_memory=True, **machines):
    """Starts a new cluster. archived: a directory with what its archive holds beforehand. before: called before the resource exists."""
    install(["dropbear-bin", "openssh-client", "zstd"])
    lab.down()
    lab.up(server=server, in_memory=in_memory, lived_in=lived_in, customised=lived_in, **machines)
    lab.server = server
    ssh.admit(lab)
    os.mkdir(outside(lab, ARCHIVE), 0o700)
    if archived:
        shutil.copytree(archived, outside(lab, ARCHIVE), dirs_exist_ok=True)
    if before:
        before(lab)
    # MariaDB 10.5 and MySQL 5.7 count the expiry of binary logs in whole days.
    expiry = "--expire-logs-days=1" if server in ("mariadb105", "mysql57") else f"--binlog-expire-logs-seconds={EXPIRY_S}"
    lab.resource(**{"archive": ARCHIVE, "archive_within": f"{WITHIN_S}s", "backup_at": "off",
                    "additional_parameters": expiry, **(parameters or {})})
    lab.wait_settled(180, failures_ok=True)
    lab.set_up_application()
    wait_whole(lab)


def outside(lab, path):
    """Where this machine sees what the nodes share."""
    return path.replace("/run/systole-lab", lab.shared)


def wall(moment):
    """Of a writer's time."""
    return moment + time.time() - time.monotonic()


def histories(lab):
    return json.loads(lab.node(1).run("systole backups --json").stdout)


def sums(lab, pattern):
    """Returns the SHA-256 of each file of the archive that matches, by its path."""
    paths = filter(os.path.isfile, glob.glob(f"{outside(lab, ARCHIVE)}/{pattern}", recursive=True))
    return {path: hashlib.sha256(pathlib.Path(path).read_bytes()).hexdigest() for path in paths}


def backups(lab):
    return sums(lab, "*/*.backup")


def owner(lab):
    """Returns the fields of the archive's marker."""
    return dict(field.split("=") for field in pathlib.Path(outside(lab, ARCHIVE), "systole-archive").read_text().split())


def metric(lab, name):
    """Its value for each node."""
    lines = [line for line in lab.node(1).run("systole metrics", check=True).stdout.splitlines() if line.startswith(name + "{")]
    return {line.split('node="')[1].split('"')[0]: int(line.split()[-1]) for line in lines}


def wait_for_words(lab, wanted, timeout=40):
    lab.wait_until(lambda: wanted in (said := plain(lab.node(1).run("systole").stdout)) or said, timeout, f"`systole` to say {wanted!r}")


def wait_untroubled(lab, timeout=60):
    def reached():
        said = lab.node(1).run("systole").stdout
        return ("archive" not in said and set(metric(lab, "systole_archive_failing").values()) == {0}) or said
    lab.wait_until(reached, timeout, "nothing to be said about the archive")


def back_up(lab, node=1):
    ends(lab, node, 0, "The backup is", "backup")
    wait_untroubled(lab)


def beside_sql(lab, node, query):
    return lab.sql(node, query, socket=BESIDE + "/socket")


@contextlib.contextmanager
def beside(lab, node, *words, status=0, says="A read-only server runs on it"):
    """A server with the data of that moment; yields what the command has said."""
    try:
        yield ends(lab, node, status, says, "restore", *words, "--to", BESIDE)
    finally:
        lab.node(node).run(f"kill -9 $(cat {BESIDE}/pid); rm -rf {BESIDE}")


def value_at(lab, query, *words, **expected):
    """Restores beside node 1. Returns the first value that a query gives there, and what the command has said."""
    with beside(lab, 1, *words, **expected) as said:
        return beside_sql(lab, 1, query)[0][0], plain(said)


def pieces_of(directory):
    return sorted(glob.glob(directory + "/*/*.binlog*"))


def flip(path, offset):
    """Changes one bit of a file."""
    content = bytearray(pathlib.Path(path).read_bytes())
    content[offset] ^= 1
    pathlib.Path(path).write_bytes(content)


def alter(path, offset):
    """Changes one bit of a compressed file, the first from `offset` down that zstd's format does not ignore."""
    flip(path, offset)
    while subprocess.run(["zstd", "-qqt", path], check=False).returncode == 0:
        flip(path, offset)
        offset -= 1
        flip(path, offset)


def rows_at(lab, node, *words):
    with beside(lab, node, *words):
        if recorded(lab):
            judge_lived_in(lab, [node], socket=BESIDE + "/socket")
        return {int(row[0]) for row in beside_sql(lab, node, "SELECT id FROM lab.writes")}


def expect_rows(found, wanted, what):
    check(wanted, "there are no rows: the test has shown nothing")
    check_law(found == wanted, f"{what} lacks {len(wanted - found)} rows of the primary, and has {len(found - wanted)} others")


def expect_site_restored(lab):
    """Checks all objects of the site, and that the primary alone runs the enabled event. The disabled one would delete the orders."""
    primary = wait_whole(lab)
    enabled = "SELECT event_name FROM information_schema.events WHERE status = 'ENABLED' AND @@event_scheduler = 'ON'"
    wanted = {node.name: [["tick"]] if node.name == primary else [] for node in lab.nodes}
    lab.wait_until(lambda: (found := {name: lab.sql(name, enabled) for name in wanted}) == wanted or str(found), 60, "events to follow the primary")
    judge_lived_in(lab)


def expect_complete(lab):
    """While nobody writes."""
    primary = wait_whole(lab)
    rows = set(lab.rows(primary))
    expect_rows(rows_at(lab, primary, "--latest"), rows, "the archive")
    return f"{len(rows)} rows"
