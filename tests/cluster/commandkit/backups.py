"""Backups that are taken under load: on the node of a replica and on that of the primary, slowly and on a terminal, and brought back."""
import contextlib
import re
import time

from suite import check, check_law, wait_in_sync
from durabilitykit.look import others, wait_whole

from .ask import plain, systole

BACKUP = "/var/tmp/db.backup"
SHARED = "/run/systole-lab/db.backup"       # in the directory that the nodes share
DATADIR = "/var/lib/mysql"
RATE_MB = 20
# What a terminal gets goes through a program that makes one.
ON_TERMINAL = f"script --quiet --return --command 'systole backup --rate {RATE_MB} {BACKUP}.slow' /dev/null < /dev/null; tail -c 999 {BACKUP}.slow | grep -aoP 'bytes=\\K[0-9]+'"


def target_role(lab, role):
    """As `pcs resource disable` and enable do it."""
    change = ["--set-parameter", "target-role", "--parameter-value", role] if role else ["--delete-parameter", "target-role"]
    lab.on_live_node(["crm_resource", "--resource", "db-clone", "--meta", *change])
    if role:
        lab.wait_until(lambda: not any(node.mysqld() for node in lab.nodes), 120, "all servers to be down")
        lab.wait_until(lambda: lab.is_idle(lab.state().dc), 60, "Pacemaker to have nothing to do")


def spoilt(lab, node, name, change):
    """What the command says of a backup with which that was done; nothing of it may be left."""
    lab.node(node).run(f"cp {BACKUP} /var/tmp/{name}; {change.replace('FILE', '/var/tmp/' + name)}", check=True)
    code, text = systole(lab, node, "restore", f"/var/tmp/{name}")
    left = lab.node(node).run(f"ls -A {DATADIR}").stdout.split()
    check(code == 1 and "Nothing was restored" in text and set(left) <= {"lost+found"}, f"{name}: {code} {text} {left}")
    return text.strip().splitlines()[-1]


def taken(lab, node, source):
    """Under load, into a file that only root can read. Returns its position."""
    code, text = systole(lab, node, "backup", BACKUP)
    check(code == 0 and f"from {source}" in text, text)
    mode = lab.node(node).run(["stat", "-c", "%a %U", BACKUP]).stdout.strip()
    check(mode == "600 root", f"the backup has the mode {mode}")
    return re.search(r"as of (\S+), from", text)[1]


def slowly(lab, node):
    """With a limit, and a line that says how far it is."""
    began = time.monotonic()
    said = lab.node(node).run(ON_TERMINAL, timeout=240, check=True).stdout
    took, size = time.monotonic() - began, int(said.split()[-1]) / (1 << 20)
    shown = re.findall(r"(\d+) MB, (\d+) MB/s", said)
    check(shown and int(shown[-1][0]) > 0, f"no progress was shown: {said!r}")
    check(took >= 0.8 * size / RATE_MB, f"{size:.0f} MB were written in {took:.1f} s, with a limit of {RATE_MB} MB/s")
    return f"{size:.0f} MB in {took:.1f} s with a limit of {RATE_MB} MB/s: {' MB, '.join(shown[-1])} MB/s"


def restored(lab):
    """A backup that is taken under load is exactly what was there at its position: what came after it is all that a node lacks that goes on
    from there. When nothing else is left, the cluster begins with it."""
    primary = wait_whole(lab)
    replica = others(lab, primary)[0]
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack()
        slow = slowly(lab, replica)
        taken(lab, replica, replica)
        before = set(lab.rows(replica))
        position = taken(lab, primary, replica)       # its files come over
        after = set(lab.rows(replica))
        application.wait_for_ack(after=time.monotonic())
    lab.node(primary).run(["mv", BACKUP, SHARED], check=True)
    lab.node(replica).run(["mv", SHARED, BACKUP], check=True)
    wait_in_sync(lab)
    now = lab.position(primary)
    code, text = systole(lab, replica, "restore", BACKUP)
    check(code == 1 and f"pcs node standby {replica}" in plain(text), text)

    target_role(lab, "Stopped")
    code, text = systole(lab, replica, "restore", BACKUP)
    check(code == 1 and "is not empty" in plain(text), text)
    lab.node(replica).run(f"rm -rf {DATADIR}/* {DATADIR}/.systole*", check=True)
    notes = [spoilt(lab, replica, "torn", "truncate -s -1000 FILE"),
             spoilt(lab, replica, "altered", "printf X | dd of=FILE bs=1 seek=200000 conv=notrunc 2>/dev/null")]
    code, text = systole(lab, replica, "restore", BACKUP)
    check(code == 0 and position in plain(text), text)
    target_role(lab, None)
    wait_whole(lab)
    copied = lab.node(replica).run(f"ls -A {DATADIR}").stdout
    check(".systole-set-aside" not in copied and lab.position(replica) != position != now, f"{replica} was filled by a copy: {copied}")

    target_role(lab, "Stopped")
    for node in lab.nodes:
        node.run(f"rm -rf {DATADIR}/* {DATADIR}/.systole*", check=True)
    result = lab.node(replica).run(f"systole restore - < {BACKUP}", timeout=240)
    check(result.ok, result.stderr)
    target_role(lab, None)
    check(wait_whole(lab) == replica, f"{lab.primary()} is the primary, and {replica} has the backup")
    rows = set(lab.rows(replica))
    check_law(before <= rows <= after, f"the backup lacks {len(before - rows)} rows of before it, and has {len(rows - after)} of later")
    return f"as of {position}, then {now}; {slow}; {'; '.join(notes)}"


def stuck(lab):
    """One that has the lock and copies nothing would hold up its server's writes for ever. Here somebody else has it, which looks the same."""
    primary = wait_whole(lab)
    replica = others(lab, primary)[0]
    with lab.start_writers(writers=5, period_ms=20) as application, contextlib.closing(lab.session(replica, 300)) as session:
        application.wait_for_ack()
        with session.cursor() as cursor:
            for stage in ("START", "FLUSH", "BLOCK_DDL", "BLOCK_COMMIT"):
                cursor.execute(f"BACKUP STAGE {stage}")
        began = time.monotonic()
        result = lab.node(replica).run(f"systole backup {BACKUP}.stuck", timeout=240)
        took = time.monotonic() - began
        check(result.returncode == 1 and "copied nothing for 30 s" in plain(result.stderr), f"{result.returncode}: {result.stderr}")
    wait_in_sync(lab)
    left = lab.node(replica).run(f"ls {BACKUP}.stuck*; pgrep mariadb-backup").stdout
    check(not left, f"it has left {left}")
    return f"ended after {took:.0f} s"


MARIADB = [("a backup that holds up writes and copies nothing is ended", stuck)]
TESTS = [("a backup under load is restored, alone and beside newer data", restored)]
