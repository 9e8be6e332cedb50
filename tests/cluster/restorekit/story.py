"""A day of faults that ends with DROP TABLE, and all that is done about it."""
import datetime
import glob
import os
import random
import re
import shlex
import shutil
import time
from concurrent.futures import ThreadPoolExecutor

from suite import check, check_law, wait_in_sync
from commandkit.ask import plain, says, systole
from durabilitykit.hands import copies
from durabilitykit.look import others, set_parameter, wait_acknowledging, wait_whole
from labkit.application import read_log
from rejoinkit.purge import binary_logs, standby
from topologykit.maintenance import hands_off
from upkeepkit.command import ends

from .look import (ARCHIVE, BESIDE, alter, back_up, beside, beside_sql, expect_complete, expect_rows, expect_site_restored, histories, metric,
                   outside, pieces_of, rows_at, wait_for_words, wait_untroubled, wall)

STAMP = "%Y%m%dT%H%M%SZ"
AMONG_OTHERS = """CREATE TABLE lab.`other-one` (id INT PRIMARY KEY, text LONGTEXT); CREATE USER reader IDENTIFIED BY 'Readers-secret-1';
BEGIN; INSERT INTO lab.`other-one` VALUES (1, REPEAT('x', 3000000)); DO SLEEP(1.1); COMMIT;
XA START 'x'; INSERT INTO lab.`other-one` VALUES (2, 'xa'); XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x';
CREATE TABLE lab.gone (id INT PRIMARY KEY); TRUNCATE lab.gone;"""
OF_ITS_OWN = {      # one more row, in a way that only this server has
    "mysql": "SET gtid_next = 'AUTOMATIC:tagged', binlog_transaction_compression = ON;",
    "mysql80": "SET binlog_transaction_compression = ON;",
    "mariadb": "SET gtid_domain_id = 7;",
}


def pieces(lab, archive=ARCHIVE):
    return pieces_of(outside(lab, archive) + "/history-000001")


def scheduled(lab):
    check(lab.node(1).run("hostname").stdout.strip() != lab.node(1).name, "nodes are named as their hosts: the test would show less")
    wait_for_words(lab, "the archive has no backup yet")
    lab.wait_until(lambda: list(metric(lab, "systole_backup_timestamp_seconds").values()) == [0, 0, 0], 30, "the metric to say that")
    began = time.time()
    takers = [node.name for node in lab.nodes if "The backup is" in ends(lab, node, 0, "backup", "backup", "--scheduled")]
    check(len(takers) == 1 and takers != [lab.primary()], f"{takers} took a backup, and {lab.primary()} is the primary")
    wait_untroubled(lab)
    lab.wait_until(lambda: min(metric(lab, "systole_backup_timestamp_seconds").values()) >= int(began), 30, "the metric of the backup")
    return f"{takers[0]} took it"


def failover(lab, application, fault):
    old = lab.primary()
    lab.fault(fault, old)
    lab.wait_until(lambda: lab.primary() not in (None, old), 90, "another node to be promoted")
    application.wait_for_ack(timeout=90)
    lab.revive()
    wait_acknowledging(lab)


def until(lab):
    return histories(lab)[-1]["complete_until"]


def unacknowledged(lab, application):
    """The archiver has a round while commits wait that no replica will ever have. Returns what their clients have noted."""
    old = lab.primary()
    inside = lab.start_writers(at=old, host="127.0.0.1", period_ms=20)
    try:
        inside.wait_for_ack()
        began = time.time()
        lab.wait_until(lambda: until(lab) > began, 30, "the new primary to archive", interval=0.2)
        lab.fault("block-replication", old)
        blocked = time.time()
        lab.wait_until(lambda: until(lab) > blocked + 1, 30, "a round of the archiver", interval=0.2)
        lab.fault("kill-mysqld", old)
        lab.wait_until(lambda: lab.primary() not in (None, old), 60, "another node to be promoted")
    finally:
        lab.fault("clear-block-replication", old)
        inside.terminate()
    application.wait_for_ack(timeout=90)
    wait_acknowledging(lab)
    return read_log(inside.path)


def rebuilt_and_promoted(lab):
    """While the store is away, so that the new primary has never had what the archive needs next."""
    name, away = others(lab, lab.primary())[0], outside(lab, ARCHIVE) + ".away"
    os.rename(outside(lab, ARCHIVE), away)
    standby(lab, name, True)
    lab.wait_until(lambda: systole(lab, name, "restore", "--empty", "--yes")[0] == 0, 30, "its data to be moved aside")
    before = copies(lab, name)
    standby(lab, name, False)
    wait_acknowledging(lab, 300)
    check(copies(lab, name) > before or lab.flavour.name == "mysql", f"{name} was not provisioned")
    lab.wait_until(lambda: systole(lab, name, "switchover", "--to", name)[0] == 0, 60, f"a switchover to {name}")
    os.rename(away, outside(lab, ARCHIVE))
    wait_untroubled(lab)


def purged(lab):
    primary = lab.primary()
    lab.sql(primary, "FLUSH BINARY LOGS")
    newest = binary_logs(lab, primary)[-1][0]

    def gone():
        lab.sql(primary, f"PURGE BINARY LOGS TO '{newest}'")
        return len(binary_logs(lab, primary)) == 1
    lab.wait_until(gone, 30, "the binary logs to be purged", interval=0.1)


def drop(lab):
    """Notes what the primary had."""
    primary = wait_whole(lab)
    lab.had = set(lab.rows(primary))
    check_law(not lab.log.lost(lab.had), "acknowledged writes are missing")
    lab.sql(primary, "DROP TABLE lab.writes; INSERT INTO lab.gone VALUES (1)")
    said = ends(lab, 1, 0, "DROP TABLE", "find", "lab.writes")
    lab.command = re.search(r"systole restore (--before \S+ --history 1) --to", said)[1].split()
    check(len(histories(lab)) == 1, f"the history has not gone on: {systole(lab, 1, 'backups')[1]}")


def bad_day(lab):
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack()
        back_up(lab, lab.primary())
        lab.began = time.time()
        lab.sql(lab.primary(), f"{AMONG_OTHERS} {OF_ITS_OWN.get(lab.server, '')} INSERT INTO lab.`other-one` VALUES (3, REPEAT('y', 999))")
        failover(lab, application, "kill-mysqld")
        inner = unacknowledged(lab, application)
        rebuilt_and_promoted(lab)
        purged(lab)
        failover(lab, application, "powercut")
        lab.ended = time.time()
        application.wait_for_ack(after=time.monotonic() + 1)
        lab.log = application.stop()
    lab.log.acked.update(inner.acked)
    drop(lab)
    cut = set(inner.unknown) - lab.had
    check(cut, "no transaction was cut off: the test has shown nothing")
    return f"acknowledged {len(lab.log.acked)}, cut off {len(cut)}, {len(pieces(lab))} pieces"


def put_back(lab):
    """By the commands that are printed."""
    primary = lab.primary()
    programs = f"PATH={os.path.dirname(lab.flavour.daemon)}:$PATH; cd /var/tmp; "
    with beside(lab, primary, *lab.command) as said:
        check(re.search(r"The data ends with transaction \S+, of 20", plain(said)), said)
        expect_rows({int(row[0]) for row in beside_sql(lab, primary, "SELECT id FROM lab.writes")}, lab.had, "the restored table")
        counts = beside_sql(lab, primary, "SELECT (SELECT COUNT(*) FROM lab.`other-one`), (SELECT COUNT(*) FROM lab.gone), "
                                          "(SELECT COUNT(*) FROM mysql.user WHERE user = 'systole_restore'), @@read_only IN (1, 'ON')")
        check_law(list(counts[0]) == ["3", "0", "0", "1"], f"other rows, later rows, accounts of the restore, read-only: {counts[0]}")
        for line in [line for line in said.splitlines() if line.startswith("    ")][1:]:
            lab.node(primary).run(programs + line.replace("SCHEMA", "lab").replace("TABLE", "writes"), timeout=120, check=True)
        check(not os.path.exists(lab.node(primary).path(BESIDE)), "the directory is still there")
    wait_in_sync(lab)
    expect_rows(set(lab.rows(primary)), lab.had, "the table that was put back")
    check(lab.primary() == primary, "production was disturbed")
    return f"{len(lab.had)} rows"


def plain_logs(lab):
    """The server's own program reads them, and `systole find` shows no password."""
    lab.node(1).run(f"mkdir /tmp/pieces && cp {ARCHIVE}/history-000001/*/*.binlog* /tmp/pieces && zstd -qd /tmp/pieces/*.zst", check=True)
    read = lab.node(1).run(f"{lab.flavour.binlog_reader} --no-defaults --verify-binlog-checksum -v "
                           "/tmp/pieces/*.binlog > /tmp/read && grep -a -c '^### INSERT INTO `lab`.`writes`\\|^INSERT INTO lab.writes' /tmp/read",
                           timeout=120)
    check_law(read.ok and int(read.stdout) >= len(lab.had) and not read.stderr, f"{read.stdout} {read.stderr}")
    gtids = lab.node(1).run(r"grep -aoE 'GTID [0-9]+-[0-9]+-[0-9]+|GTID_NEXT= \S+:[0-9]+' /tmp/read", check=True).stdout.splitlines()
    check_law(len(gtids) == len(set(gtids)) >= len(lab.had), f"the pieces have {len(gtids)} transactions, and {len(set(gtids))} different ones")
    said = ends(lab, 2, 0, "TRUNCATE lab.gone", "find", "--around", f"@{int(lab.began) + 1}")
    check("secret" not in said and said.count("lab.writes") + said.count("other-one") >= 10, said)
    ends(lab, 2, 1, "no DROP or TRUNCATE of other-one", "find", "other-one")
    return f"{int(read.stdout)} inserts in {len(pieces(lab))} pieces"


def moments(lab):
    seed = random.randrange(1 << 30)
    acknowledged = {row: wall(moment) for row, (moment, _) in lab.log.acked.items()}
    sizes = []
    for second in sorted(random.Random(seed).sample(range(int(lab.began) + 1, int(lab.ended)), 10)):
        found = rows_at(lab, 2, "--until", time.strftime("%Y-%m-%d %H:%M:%S+05:30", time.gmtime(second + 19800)))
        missing = [row for row, at in acknowledged.items() if at < second and row not in found]
        # A writer has one statement under way at a time, which may have begun before that second.
        later = [row for row in found if acknowledged.get(row, 0) >= second]
        check_law(not missing and len(later) <= 10 and found <= lab.had,
                  f"at {second} (seed {seed}) {len(missing)} rows are missing, {len(later)} are later, {len(found - lab.had)} were never committed")
        sizes.append(len(found))
    return f"seed {seed}: {' '.join(map(str, sizes))} rows"


def refusals(lab):
    copy = ARCHIVE + " copy"

    def refused(said, *words):
        ends(lab, 3, 1, said, "restore", *words, "--to", BESIDE)
        check(not os.path.exists(lab.node(3).path(BESIDE)), f"{words} has left something")
    refused("no backup from before that time", "--until", "yesterday 12:00")
    refused("in the future", "--until", "2100-01-01")
    refused("is not a time", "--until", "teatime")
    refused("the GTID of one transaction", "--before", "42")
    refused("no such transaction", "--before", re.sub(r"\d+$", "99999999", lab.command[1]))
    shutil.copytree(outside(lab, ARCHIVE), outside(lab, copy), ignore=shutil.ignore_patterns(".*", "now"))
    try:
        copied = int(time.time())
        victim = pieces(lab, copy)[-8]
        time.sleep(2)
        refused("ends before that time", "--from", copy, "--until", f"@{copied + 1}")
        alter(victim, -9)
        refused(os.path.basename(victim) + " is damaged", "--from", copy, "--latest", "--dry-run")
        ends(lab, 3, 1, "is damaged", "backup", "--verify", "--from", copy)
        os.remove(victim)
        refused("the archive has a gap", "--from", copy, "--latest")
        ends(lab, 3, 0, "a gap: pieces are missing", "backups", "--from", copy)
        ends(lab, 3, 0, "dry run", "restore", "--from", copy, "--until", f"@{int(lab.began) + 2}", "--to", BESIDE, "--dry-run")
        ends(lab, 3, 0, f"--from {shlex.quote(copy)} --to", "find", "lab.writes", "--from", copy)
        for path in pieces(lab, copy)[:-7]:
            os.remove(path)
        said = ends(lab, 3, 0, "a gap: pieces are missing", "backups", "--from", copy)
        check("can be restored" not in said, said)
        for path in glob.glob(outside(lab, copy) + "/*/*.backup"):
            os.truncate(path, 1000)
        ends(lab, 3, 1, "damaged, or copied in part", "backups", "--from", copy)
    finally:
        shutil.rmtree(outside(lab, copy))
    ends(lab, 3, 1, "is no empty directory", "restore", "--latest", "--to", "/etc")
    ends(lab, 3, 1, "add --ssh", "restore", "--latest", "--cluster", "--yes")
    ends(lab, 3, 1, "would catch up", "restore", *lab.command)


def verified(lab):
    said = ends(lab, 2, 0, "Verified", "backup", "--verify")
    left = lab.node(2).run("ls -A /var/tmp | grep systole").stdout
    check(not left, f"it has left {left}")
    return plain(said[said.index("Verified"):])


def whole_cluster(lab):
    lab.sql(lab.primary(), "INSERT INTO lab.writes VALUES (1, 0, 'of the history that is left')")
    node = others(lab, lab.primary())[0]
    ends(lab, node, 0, "Done: the cluster is restored", "restore", *lab.command, "--cluster", "--ssh", "--yes")
    expect_site_restored(lab)
    for each in lab.nodes:
        expect_rows(set(lab.rows(each)), lab.had, each.name)
        check(each.run(f"ls -d {lab.datadir}/.systole-damaged/*/lab").ok, f"{each.name} has not kept its data")
    with lab.start_writers(writers=5, period_ms=20) as application:
        application.wait_for_ack(after=time.monotonic() + 2)
    check([(history["why"], len(history["spans"])) for history in histories(lab)] == [("first", 1), ("restore", 1)], systole(lab, 1, "backups")[1])
    expect_rows(rows_at(lab, 1, "--latest", "--history", "1"), lab.had | {1}, "the history that was left")
    return expect_complete(lab)


def seeded(lab):
    name = others(lab, wait_whole(lab))[0]
    ends(lab, name, 1, f"pcs node standby {name}", "restore", "--latest")
    with lab.start_writers(writers=5, period_ms=20) as application:
        standby(lab, name, True)
        lab.wait_until(lambda: systole(lab, name, "restore", "--empty", "--yes")[0] == 0, 30, "its data to be moved aside")
        lab.node(name).run("rm -r /var/lib/systole/db", check=True)
        ends(lab, name, 0, "replicates the rest", "restore", "--latest")
        application.wait_for_ack(after=time.monotonic() + 1)
        standby(lab, name, False)
        wait_acknowledging(lab, 300)
    wait_whole(lab)
    log = lab.node(name).run("cat /var/lib/systole/db/worker.log").stdout
    check("provisioning" not in log, f"{name} was copied: {log}")


def errant_replica(lab):
    """A replica writes a GTID of its own, as MariaDB does when a MEMORY table is first opened. No monitor sees that before the backup does."""
    node = lab.node(others(lab, wait_whole(lab))[0])
    says(lab, node.name, f"{node.name} is a healthy replica", "why")
    with ThreadPoolExecutor() as pool:
        hands_off(lab, True)
        try:
            lab.sql(node, "FLUSH TABLES")
            running = pool.submit(node.run, "systole backup > /run/said 2>&1", timeout=600)
            lab.wait_until(lambda: running.done() or node.run("grep errant /run/said").ok, 120, "the first backup to end")
        finally:
            hands_off(lab, False)
        done, said = running.result(), node.run("cat /run/said").stdout
    lab.sql(lab.primary(), "INSERT INTO lab.writes VALUES (2, 0, 'the first after the backup')")
    rows = expect_complete(lab)
    check(done.ok and "has an errant transaction" in said, said)
    return rows


def age_backups(lab, hours):
    """Renames all backups as if they had been taken so much earlier."""
    for path in sorted(glob.glob(outside(lab, ARCHIVE) + "/*/*Z.*")):
        stamp, suffix = os.path.splitext(os.path.basename(path))
        taken = datetime.datetime.strptime(stamp, STAMP)
        os.rename(path, f"{os.path.dirname(path)}/{(taken - datetime.timedelta(hours=hours)).strftime(STAMP)}{suffix}")


def old_backup(lab):
    age_backups(lab, 48)
    wait_for_words(lab, "the newest backup is 48 hours old")
    back_up(lab)
    lab.wait_until(lambda: "hours old" not in (said := plain(lab.node(1).run("systole").stdout)) or said, 60, "the message to go")


def retention(lab):
    set_parameter(lab, "backups_kept", "2")
    marks = []
    with lab.start_writers(writers=5, period_ms=20) as application:
        for _ in range(3):
            application.wait_for_ack(after=time.monotonic() + 3)
            age_backups(lab, 24)
            back_up(lab)
            marks.append(int(time.time()) + 1)
        log = application.stop()
    listed = histories(lab)
    check([(history["history"], len(history["backups"])) for history in listed] == [(2, 2)], listed)
    first = min(pieces_of(outside(lab, ARCHIVE) + "/history-000002"))
    check(int(os.path.basename(first)[:10]) > 1, "no piece was removed")
    ends(lab, 1, 1, "no backup from before that time", "restore", "--until", f"@{marks[0] - 86400}", "--to", BESIDE)
    found = rows_at(lab, 1, "--until", f"@{marks[1] + 1}")
    check_law({row for row, (at, _) in log.acked.items() if wall(at) < marks[1] + 1} <= found, "the oldest backup lacks its binary logs")


TESTS = [("of three timers one takes the backup, where node names are not host names", scheduled),
         ("three failovers, an unacknowledged tail, a rebuild, a purge, DROP TABLE", bad_day),
         ("restored beside the cluster, and the table put back", put_back),
         ("the pieces are plain binary logs", plain_logs),
         ("ten random moments", moments),
         ("a gap, damage and a time outside are refused", refusals),
         ("backup --verify", verified),
         ("restored as the cluster, and both histories can be restored", whole_cluster),
         ("a replaced node begins from the archive while the others run", seeded),
         ("a backup that is old is named", old_backup),
         ("retention keeps what the oldest backup needs", retention)]
ERRANT_TESTS = [("a backup with an errant transaction is taken again", errant_replica)]
