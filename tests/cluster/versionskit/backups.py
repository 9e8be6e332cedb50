"""A backup and its restore; and the places, tables and accounts with which one is made differently, or not at all."""
import contextlib
import os
import re
import stat
import time

from suite import check, check_law
from commandkit.ask import plain, systole
from commandkit.backups import BACKUP, DATADIR, target_role
from durabilitykit.look import others, set_parameter, wait_whole
from labkit.resources import CREDENTIALS
from restorekit.look import ARCHIVE, expect_rows, rows_at
from upkeepkit.command import ends

from .life import OBJECTS_SEEN

COPY = "/var/tmp/.systole-backup-db"
# As NFS with root_squash: what root makes is nobody's, and cannot be given away.
SQUASHED = "mkdir -p /srv/export /srv/nfs; bindfs --create-for-user=nobody --chown-deny /srv/export /srv/nfs"
FUSE = os.makedev(10, 229)


def replica(lab):
    return lab.node(others(lab, wait_whole(lab))[0])


def restored(lab):
    """It has all that was acknowledged before it, and nothing of afterwards; the cluster begins anew with it."""
    node = replica(lab)
    before, objects = lab.rows(node), lab.sql(node, OBJECTS_SEEN)
    with lab.start_writers() as application:
        application.wait_for_ack()
        code, text = systole(lab, node, "backup", BACKUP)
        check(code == 0, text)
    at_most = lab.rows(wait_whole(lab))
    lab.sql(lab.primary(), "DROP TABLE lab.writes")
    target_role(lab, "Stopped")
    for each in lab.nodes:
        each.run(f"rm -rf {DATADIR}/* {DATADIR}/.systole*", check=True)
    node.run(["systole", "restore", BACKUP], timeout=240, check=True)
    target_role(lab, None)
    rows = lab.rows(wait_whole(lab))
    check_law(before <= rows <= at_most and lab.sql(node, OBJECTS_SEEN) == objects, f"{len(before - rows)} rows are missing, or other objects")
    return f"{len(rows)} rows"


def from_the_archive(lab):
    """tests/cluster/restore has the faults."""
    node = replica(lab)
    node.run(["mkdir", ARCHIVE], check=True)
    lab.sql(lab.primary(), "CREATE TABLE lab.doomed (id INT PRIMARY KEY)")
    set_parameter(lab, "archive", ARCHIVE)
    try:
        with lab.start_writers(period_ms=20) as application:
            ends(lab, node, 0, "The backup is", "backup")
            application.wait_for_ack(after=time.monotonic() + 0.5)
        rows = set(lab.rows(wait_whole(lab)))
        lab.sql(lab.primary(), "DROP TABLE lab.doomed; INSERT INTO lab.writes VALUES (1, 0, 'later')")
        gtid = re.search(r"--before (\S+)", ends(lab, node, 0, "DROP TABLE", "find", "doomed"))[1]
        expect_rows(rows_at(lab, node, "--before", gtid), rows, "the restored table")
    finally:
        set_parameter(lab, "archive", None)
    return f"{len(rows)} rows"


def killed(lab):
    node = replica(lab)
    node.run(f"systole backup {BACKUP}.killed & until [ -e {COPY}/data/ibdata1 ]; do sleep 0.02; done; kill -9 $!", timeout=120, check=True)
    lab.wait_until(lambda: node.run(f"flock -n /run/systole/db/backup-lock test ! -e {COPY}").ok, 20, "its copy to be removed")


def table_elsewhere(lab):
    node = replica(lab)
    lab.sql(lab.primary(), "CREATE TABLE lab.elsewhere (id INT PRIMARY KEY) DATA DIRECTORY '/srv/tables'")
    lab.wait_in_sync()
    code, text = systole(lab, node, "backup", BACKUP + ".elsewhere")
    lab.sql(lab.primary(), "DROP TABLE lab.elsewhere")
    check(code == 1 and "elsewhere.ibd has a DATA DIRECTORY" in plain(text), text)


def squashed(lab):
    node = replica(lab)
    os.mknod(node.path("/dev/fuse"), stat.S_IFCHR | 0o600, FUSE)
    node.run(SQUASHED, check=True)
    code, text = systole(lab, node, "backup", "/srv/nfs/monday")
    if lab.flavour.name == "mysql":
        check(code == 1 and "root_squash" in text and not node.run("ls -A /srv/nfs").stdout, text)
        node.run("cd /var/tmp; " + plain(text).split("`")[1].replace("FILE", "/srv/nfs/monday"), timeout=240, check=True)
    node.run(f"test -s /srv/nfs/monday && rm /srv/nfs/monday && umount /srv/nfs # {plain(text)}", check=True)


@contextlib.contextmanager
def without_administration(node):
    node.run(f"sed -i.whole '/administration/,/^$/d' {CREDENTIALS}", check=True)
    try:
        yield
    finally:
        node.run(f"mv {CREDENTIALS}.whole {CREDENTIALS}", check=True)


def not_as_root(lab):
    """The server's user lays a link to a file that only root may read."""
    node, link = replica(lab), DATADIR + "/lab/link.frm"
    with without_administration(node):
        node.run("systole backup - > /dev/null", timeout=240, check=True)
        node.run(f"umask 077; echo for-root-only > /srv/secret; ln -s /srv/secret {link}", check=True)
        found = node.run(f"systole backup - | grep -ac for-root-only; rm {link}", timeout=240).stdout
    check(found == "0\n", "the backup has root's file")


def tests(flavour):
    mysql = [("a backup that is killed leaves no copy", killed), ("a backup names a table with a DATA DIRECTORY", table_elsewhere)]
    return [*(mysql if flavour.name == "mysql" else [("without [administration] the backup program is not root", not_as_root)]),
            *([("a backup to where root is squashed", squashed)] if flavour.base == "host" else []),        # the other roots have no bindfs
            ("a dropped table comes back from the archive", from_the_archive), ("backup and restore", restored)]
