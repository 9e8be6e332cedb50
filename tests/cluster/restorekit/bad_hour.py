"""A restore loses its store, is killed, or fails, and is run again. One node is enough for that."""
import collections
import contextlib
import os
import pathlib
import re
import time

from suite import check, check_law
from commandkit.ask import plain
from labkit.shell import read_text
from upkeepkit.command import ends

from .look import ARCHIVE, BESIDE, back_up, beside, beside_sql, outside
from .s3_stand_in import StandIn

FROM = "--latest", "--from", "s3:archive/db"
TABLE_COPY = "/var/tmp/.systole-table-db"
PIECES, EVENTS = 50, [f"an_event_with_a_rather_long_name_{number}" for number in range(20)]
# A transaction that is applied twice, or never, shows in the journal, which has no key.
SCHEMA = """CREATE DATABASE busy; USE busy; CREATE TABLE blobs (id INT PRIMARY KEY, bytes BLOB); CREATE TABLE journal (token CHAR(36));
CREATE TABLE plain (token CHAR(36));
CREATE PROCEDURE work() BEGIN DECLARE i INT DEFAULT 0; WHILE i < 200 DO START TRANSACTION;
    REPLACE INTO blobs VALUES (i, CONCAT(RANDOM_BYTES(1024), REPEAT(RANDOM_BYTES(1024), 4)));
    IF i % 4 THEN INSERT INTO journal VALUES (UUID()); END IF; COMMIT; SET i = i + 1; END WHILE; END"""
SUMS = "CHECKSUM TABLE busy.blobs, busy.journal, busy.plain"


def alone(lab, server, **machine):
    """Starts a cluster of one node with an archive."""
    lab.up(server=server, nodes=1, in_memory=True, lived_in=False, tls=False, **machine)
    os.mkdir(outside(lab, ARCHIVE), 0o700)
    lab.resource(archive=ARCHIVE, archive_within="4s", backup_at="off", durability="async")
    lab.wait_settled(180)


def upload(lab):
    """Copies the archive to the stand-in, where only restores read it."""
    ends(lab, 1, 0, "dry run", "restore", "--latest", "--to", BESIDE, "--dry-run")
    top = pathlib.Path(outside(lab, ARCHIVE))
    for path in top.rglob("[!.n]*"):
        if path.is_file():
            lab.store.put(f"db/{path.relative_to(top)}", path.read_bytes())


def up(lab, server):
    lab.store = StandIn()
    alone(lab, server)
    lab.store.start(lab)
    lab.sql(1, SCHEMA)
    back_up(lab)
    lab.sql(1, "".join(f"CREATE EVENT busy.{name} ON SCHEDULE EVERY 1 DAY DO DO 1;" for name in EVENTS))
    # A monitor now creates a table. No run goes on from a kill within DDL, which is the subject of half_done().
    lab.wait_until(lambda: lab.sql(1, "SELECT 1 FROM systole.event", check=False).ok, 30, "the events to be noted")
    for _ in range(PIECES):
        lab.sql(1, "CALL busy.work(); FLUSH LOCAL BINARY LOGS", timeout=120)
    upload(lab)


def start(lab, *words):
    lab.node(1).run(f"rm -f /run/said /run/status; (systole restore {' '.join(words)} & echo $! > /run/restoring; wait $!; echo $? > /run/status) "
                    "> /run/said 2>&1 < /dev/null &", check=True)


def text_of(lab, path):
    return read_text(lab.node(1).path(path), "")


def await_running(lab, reached, what, timeout=60):
    def seen():
        check(not text_of(lab, "/run/status"), f"the restore has ended before {what}: {text_of(lab, '/run/said')}")
        return bool(reached())
    lab.wait_until(seen, timeout, what, interval=0.02)


def piece_reached(lab, home):
    found = re.search(r"piece=(\d+)", text_of(lab, home + "/.systole-checkpoint"))
    return int(found[1]) if found else 0


def kill(lab, signal="KILL"):
    lab.node(1).run(f"kill -{signal} $(cat /run/restoring); until [ -s /run/status ]; do sleep 0.1; done", timeout=90, check=True)


def kill_behind(lab, home, piece):
    await_running(lab, lambda: piece_reached(lab, home) >= piece, f"a checkpoint at piece {piece}")
    time.sleep(0.2)
    kill(lab)


def outlast(lab, seconds):
    await_running(lab, lambda: not lab.store.server, "the outage")
    end = time.monotonic() + seconds
    try:
        await_running(lab, lambda: "Waiting up to" in text_of(lab, "/run/said"), "a word about the outage", 20)
        time.sleep(max(0, end - time.monotonic()))
    finally:
        lab.store.back()


def downloads(lab, suffix):
    return [request for request in lab.store.requests if request.kind == "GET" and request.key.endswith(suffix)]


def stored(lab, suffix):
    return sum(len(item.data) for key, item in lab.store.objects.items() if key.endswith(suffix))


def expect_exact(lab):
    check_law(beside_sql(lab, 1, SUMS) == lab.sql(1, SUMS), "the restored tables differ from the primary's")


def undisturbed(lab):
    """The plan also reads the pieces at its two ends."""
    lab.store.requests.clear()
    with beside(lab, 1, *FROM):
        expect_exact(lab)
        counts = collections.Counter(request.key for request in downloads(lab, ".zst"))
        check(len(counts) >= PIECES and counts.total() <= len(counts) + 2, f"{counts.total()} downloads of {len(counts)} pieces")
        lab.store.requests.clear()
        ends(lab, 1, 1, "is no empty directory", "restore", *FROM, "--to", BESIDE)
        check(not lab.store.requests, "it has asked the store before it looked at the directory")


def progress_asked(lab):
    lab.node(1).run("umask 077; echo RCLONE_PROGRESS=true > /etc/systole/environment", check=True)
    try:
        ends(lab, 1, 0, "dry run", "restore", *FROM, "--to", BESIDE, "--dry-run")
    finally:
        lab.node(1).run("rm /etc/systole/environment", check=True)


def events(lab):
    with beside(lab, 1, "--latest") as said:
        check(set(re.findall(r"busy\.(\w+)", said)) == set(EVENTS), said)


def bad_hour(lab, seconds):
    lab.store.cut_after = stored(lab, ".backup") + stored(lab, ".zst") // 4
    start(lab, *FROM, "--to", BESIDE)
    outlast(lab, seconds)
    kill_behind(lab, BESIDE, 6)
    ends(lab, 1, 1, "of another source or moment", "restore", "--latest", "--to", BESIDE)
    lab.node(1).run(f"mkdir /var/tmp/copied && cp -a {BESIDE}/.systole-* /var/tmp/copied", check=True)
    ends(lab, 1, 1, "is no empty directory", "restore", *FROM, "--to", "/var/tmp/copied")
    first = piece_reached(lab, BESIDE)
    start(lab, *FROM, "--to", BESIDE)
    kill_behind(lab, BESIDE, first + 4)
    second, earlier = piece_reached(lab, BESIDE), text_of(lab, "/run/said")
    lab.store.requests.clear()
    with beside(lab, 1, *FROM, says="Going on where") as said:
        expect_exact(lab)
    check("Beginning again" not in earlier + said, earlier + said)
    # The plan also reads the pieces at its two ends.
    left = {key for key in lab.store.objects if key.endswith(".zst") and int(os.path.basename(key).partition("_")[0]) >= second}
    fetched = len(downloads(lab, ".zst"))
    check(fetched <= len(left) + 2, f"{fetched} downloads for the {len(left)} pieces from number {second} on")
    return f"killed in the pieces {first} and {second}, then {fetched} downloads for {len(left)} pieces"


def table_killed(lab):
    """The store withholds the last pieces, so that the kill comes before the end."""
    words = *FROM, "--table", "busy.journal"
    lab.store.cut_after = stored(lab, ".backup") + stored(lab, ".zst") * 9 // 10
    start(lab, *words)
    try:
        kill_behind(lab, TABLE_COPY, 3)
    finally:
        lab.store.away()
        lab.store.back()
    said = ends(lab, 1, 0, "Going on where", "restore", *words)
    check("Beginning again" not in said and not os.path.exists(lab.node(1).path(TABLE_COPY)), said)
    check_law(len({row[1] for row in lab.sql(1, "CHECKSUM TABLE busy.journal, busy.journal_before")}) == 1, "the copy differs")


def failed(lab):
    key = sorted(key for key in lab.store.objects if key.endswith(".zst"))[5]
    good = lab.store.objects[key].data
    lab.store.put(key, good[:-99])
    ends(lab, 1, 1, os.path.basename(key) + " is damaged", "restore", *FROM, "--to", BESIDE)
    lab.store.put(key, good)
    with beside(lab, 1, *FROM):
        expect_exact(lab)


def full_disk(lab):
    node, disk = lab.node(1), "/var/tmp/disk"
    node.run(f"mkdir {disk} && mount -t tmpfs -o size=1G disk {disk}", check=True)
    start(lab, *FROM, "--to", disk + "/copy")
    await_running(lab, lambda: piece_reached(lab, disk + "/copy"), "a checkpoint")
    node.run(f"mount -o remount,size=$(($(du -sm {disk} | cut -f 1) + 60))M {disk}; until [ -s /run/status ]; do sleep 0.1; done; "
             f"mount -o remount,size=1G {disk}", timeout=300, check=True)
    check("MB are free" in plain(text_of(lab, "/run/said")), text_of(lab, "/run/said"))
    ends(lab, 1, 0, "Going on where", "restore", *FROM, "--to", disk + "/copy")
    check_law(lab.sql(1, SUMS, socket=disk + "/copy/socket") == lab.sql(1, SUMS), "the restored tables differ from the primary's")
    node.run(f"kill -9 $(cat {disk}/copy/pid); umount -l {disk}", check=True)


def forecast(lab):
    ends(lab, 1, 0, "How long a restore takes is not known", "backups")
    ends(lab, 1, 0, "Verified", "backup", "--verify")
    return re.search(r"needs about \d+ MB and \d+ min", plain(ends(lab, 1, 0, "by the last verification", "backups")))[0]


def cluster_killed(lab):
    words, before = ("--latest", "--cluster", "--ssh", "--yes"), lab.sql(1, SUMS)
    start(lab, *words)
    kill_behind(lab, lab.datadir + "/.systole-unfinished", 6)
    ends(lab, 1, 0, "Going on where", "restore", *words)
    check_law(lab.sql(1, SUMS) == before, "the cluster has other data")


def half_done(lab):
    """A temporary table is open for more than a batch. The statement that reads it takes four seconds, and fills a MyISAM table."""
    back_up(lab)
    with contextlib.closing(lab.session(1)) as session, session.cursor() as cursor:
        for statement in ("SET binlog_format = STATEMENT", "CREATE TEMPORARY TABLE busy.few (id INT)", "INSERT INTO busy.few VALUES (1), (2)"):
            cursor.execute(statement)
        lab.sql(1, 3 * "CALL busy.work();" + "ALTER TABLE busy.plain ENGINE = MyISAM", timeout=120)
        for statement in ("INSERT INTO busy.plain SELECT id + SLEEP(2) FROM busy.few", "DROP TEMPORARY TABLE busy.few"):
            cursor.execute(statement)
    for signal, says in (("KILL", "nothing to go on from"), ("TERM", "Going on where")):
        start(lab, "--latest", "--to", BESIDE)
        await_running(lab, lambda: os.path.exists(lab.node(1).path(BESIDE + "/data/busy/plain.MYD")), "the MyISAM table")
        kill(lab, signal)
        with beside(lab, 1, "--latest", says=says):
            expect_exact(lab)


def two_engines(lab):
    """MariaDB logs such a statement as one transaction, and MySQL refuses it."""
    lab.sql(1, "CREATE OR REPLACE TABLE busy.plain (token CHAR(36)) ENGINE = MyISAM; "
               "CREATE TRIGGER busy.audit AFTER INSERT ON busy.journal FOR EACH ROW INSERT INTO busy.plain VALUES (NEW.token)")
    back_up(lab)
    lab.sql(1, "SET binlog_format = ROW;" + 3000 * "INSERT INTO busy.journal SELECT UUID() FROM busy.seq_1_to_20;", timeout=120)
    rows = pathlib.Path(lab.node(1).path(BESIDE + "/data/busy/plain.MYD"))
    start(lab, "--latest", "--to", BESIDE)
    await_running(lab, lambda: rows.exists() and rows.stat().st_size, "rows of the MyISAM table")
    kill(lab)
    with beside(lab, 1, "--latest"):
        expect_exact(lab)


def tests(server, outage_s):
    only_mariadb = [("a kill doubles no rows that a trigger writes to MyISAM", two_engines)] if server == "mariadb" else []
    return [("each piece is fetched once, and none for a directory that is in use", undisturbed),
            ("the site's RCLONE_PROGRESS does not spoil what is read", progress_asked),
            ("all disabled events are named", events),
            ("a restore is exact after an outage of the store and two kills", lambda lab: bad_hour(lab, outage_s)),
            ("the restore of a table goes on after a kill", table_killed),
            ("a failed restore can be run again", failed),
            ("a restore stops before the disk is full, and goes on", full_disk),
            ("a verification gives a forecast", forecast),
            ("the restore of the cluster goes on after a kill", cluster_killed),
            ("nothing goes on from a statement that may be half done", half_done),
            *only_mariadb]
