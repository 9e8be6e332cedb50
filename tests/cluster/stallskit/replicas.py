"""Replicas that do not catch up, and the ways back."""
import concurrent.futures
import contextlib
import signal
import time

from suite import Trial, check, check_law
from commandkit.ask import plain, says, systole
from durabilitykit.look import adaptive, others, wait_whole
from labkit import faults, process
from labkit.lab import CLIENT_CNF
from upkeepkit.command import ends

from .look import changed, holding, named, published, wait_well

ROW_FORMAT = "SET GLOBAL innodb_default_row_format = {}"


def write_unappliable(lab, primary):
    """Stops every applier with error 1709 or 1071, which is on no list of the agent's: the key is too long for their row format."""
    for node in lab.nodes:
        lab.sql(node, ROW_FORMAT.format("DYNAMIC" if node.name == primary else "COMPACT"))
    lab.sql(primary, "DROP TABLE IF EXISTS lab.wide; CREATE TABLE lab.wide (name VARBINARY(1000) PRIMARY KEY)")


def break_all(lab, primary):
    write_unappliable(lab, primary)
    for name in others(lab, primary):
        said = says(lab, name, "767 bytes", "why", name)
        check("1709" in said or "1071" in said, f"the error has no number: {said}")


def unknown_error(lab):
    with Trial(lab, expect_move=False) as trial:
        break_all(lab, trial.before)
        first, second = others(lab, trial.before)
        lab.expect_restart(first, second)
        says(lab, trial.before, f"systole rebuild {first}")
        named(lab, first, "does not catch up")
        ends(lab, trial.before, 0, "is in sync", "rebuild", first, "--yes")
        ends(lab, trial.before, 0, "is in sync", "rebuild", second, "--yes")
    return trial.note


def primary_rebooted(lab):
    """With durability=adaptive the primary can go on only if a broken replica stores its record."""
    with adaptive(lab), Trial(lab, expect_move=False) as trial:
        break_all(lab, trial.before)
        lab.fault("kill-node", trial.before)
        lab.revive()
        trial.application.wait_for_ack(after=time.monotonic(), timeout=40)
        for name in others(lab, trial.before):
            lab.sql(name, ROW_FORMAT.format("DYNAMIC"))
    return trial.note


def crash_before_applied(trial, write):
    """Kills the primary after a write that the appliers meet only in the election, because a lock holds them until then."""
    lab = trial.lab
    with contextlib.ExitStack() as locks:
        for name in others(lab, trial.before):
            locks.enter_context(holding(lab, name, "LOCK TABLES lab.writes READ", last="DO SLEEP(600)"))
        trial.application.wait_for_ack()
        write(lab, trial.before)
        lab.fault("kill-node", trial.before)
        lab.wait_until(lambda: any("SLEEP(600)" not in str(lab.sql(name, "SHOW PROCESSLIST")) for name in others(lab, trial.before)), 30,
                       "the election to end a lock")


def cause_fixed(trial):
    for name in others(trial.lab, trial.before):
        says(trial.lab, name, "no primary")
        says(trial.lab, name, "Fix the cause on this node")
        trial.lab.sql(name, ROW_FORMAT.format("DYNAMIC"))


def primary_dead(lab):
    with Trial(lab, expect_move=True, settle=40) as trial:
        break_all(lab, trial.before)
        lab.fault("kill-node", trial.before)
        cause_fixed(trial)
    return trial.note


def broken_in_election(lab):
    with Trial(lab, expect_move=True, settle=40) as trial:
        crash_before_applied(trial, write_unappliable)
        cause_fixed(trial)
    return trial.note


def incident(lab):
    """A statement changes a MyISAM table, and does not fit into the cache of the binary log."""
    primary = wait_whole(lab)
    lab.sql(primary, "CREATE TABLE lab.plain (t TEXT) ENGINE=MyISAM")
    with changed(lab, primary, "SET GLOBAL max_binlog_stmt_cache_size = 65536", "SET GLOBAL max_binlog_stmt_cache_size = DEFAULT"):
        failed = lab.sql(primary, "SET binlog_format = ROW; INSERT INTO lab.plain SELECT REPEAT('x', 999) FROM lab.seq_1_to_1200", check=False)
    check(not failed.ok, "the statement has fitted, so this shows nothing")
    says(lab, primary, "rebuilt after the next write")
    # The incident has no GTID, so a replica that connects now begins behind it.
    lab.sql(primary, "FLUSH LOCAL BINARY LOGS")
    lab.sql(others(lab, primary)[0], "STOP SLAVE; START SLAVE")
    lab.sql(primary, "INSERT INTO lab.plain VALUES ('next')", timeout=60)

    def counts():
        return {lab.sql(node, "SELECT COUNT(*) FROM lab.plain", check=False).stdout for node in lab.nodes}
    lab.wait_until(lambda: len(counts()) == 1 or systole(lab, primary)[1], 40, "both replicas to be rebuilt")
    wait_well(lab)
    check_law(len(counts()) == 1, f"the nodes differ: {counts()}")


def partly_applied(lab):
    """A table without transactions is too small on one replica. A second try would not make it equal."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    lab.sql(primary, "CREATE TABLE lab.parts (t VARCHAR(999)) ENGINE=MyISAM")
    lab.wait_in_sync()
    opening = "SET GLOBAL super_read_only = OFF; " if lab.flavour.name == "mysql" else ""
    lab.sql(name, opening + "SET sql_log_bin = 0; ALTER TABLE lab.parts MAX_ROWS = 1 AVG_ROW_LENGTH = 1")
    server = lab.node(name).mysqld()
    lab.sql(primary, "SET binlog_format = ROW; INSERT INTO lab.parts VALUES " + ", ".join(["(REPEAT('x', 999))"] * 300))
    if lab.flavour.name == "mysql":
        lab.sql(primary, "ALTER TABLE lab.parts ENGINE=InnoDB")     # for CLONE
    lab.wait_until(lambda: not process.is_alive(server) or systole(lab, primary)[1], 20, f"{name} to be rebuilt")
    wait_well(lab)
    check_law(lab.sql(name, "SELECT COUNT(*) FROM lab.parts") == [["300"]], f"{name} differs")


def flush_waits(lab):
    """On each replica, a FLUSH TABLES waits for a long SELECT."""
    with contextlib.ExitStack() as sessions, Trial(lab, expect_move=True, settle=20) as trial:
        for name in others(lab, trial.before):
            reader = sessions.enter_context(holding(lab, name, last="SELECT SLEEP(500) FROM lab.writes LIMIT 1"))
            sessions.enter_context(holding(lab, name, last="FLUSH LOCAL TABLES lab.writes"))
        says(lab, trial.before, f"waits for a lock: session {reader} ")
        lab.fault("kill-node", trial.before)
    return trial.note


def nothing_received(lab):
    """Both threads run without an error, and the lag is 0: the primary's packets are lost, and the receiver is patient."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    dumps = ("SELECT id, SUBSTRING_INDEX(host, ':', -1) FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%' "
             f"AND host REGEXP '^({name}|{lab.node(name).address}):'")
    before = lab.sql(primary, dumps)
    with changed(lab, name, "SET GLOBAL slave_net_timeout = 600; STOP SLAVE IO_THREAD", "SET GLOBAL slave_net_timeout = 6"):
        lab.wait_until(lambda: len(now := lab.sql(primary, dumps)) == 1 and now != before, 20, "the replica to reconnect")
        faults.filter_rules(lab.node(name), "lab_dump", [f"add rule inet {{table}} in tcp dport {lab.sql(primary, dumps)[0][1]} drop"])
        lab.sql(primary, "CREATE TABLE lab.unseen (n SERIAL)")
        note = named(lab, name, f"{name} does not catch up: .* cause unknown")[1]
        says(lab, primary, f"systole restart {name}")
        ends(lab, primary, 0, "", "restart", name, "--yes")
        faults.clear_filter(lab.node(name), "lab_dump")
    wait_well(lab)
    return note


def row_locked(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    with Trial(lab, expect_move=False), holding(lab, name, "BEGIN", "SELECT COUNT(*) FROM lab.writes LOCK IN SHARE MODE") as holder:
        return named(lab, name, f"{name} does not catch up: replication waits for a lock: session {holder} ")[1]


def own_backup(lab):
    """A table that is made during a backup is copied under its lock. At this rate, that would take longer than the test waits."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    sessions = "SELECT COUNT(*) FROM information_schema.processlist WHERE state = 'Waiting for backup lock'"
    lab.sql(primary, "CREATE TABLE lab.late (t LONGTEXT) ENGINE=MyISAM; SET binlog_format = STATEMENT; "
                     "INSERT INTO lab.late SELECT REPEAT('x', 1000000) FROM lab.seq_1_to_200; CREATE TABLE lab.beat (n INT) ENGINE=MyISAM", timeout=60)
    lab.wait_in_sync()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        backup = pool.submit(systole, lab, name, "backup", "/var/tmp/slow.backup", "--rate", "2")

        def waits():
            lab.sql(primary, "INSERT INTO lab.beat VALUES (1)")
            return backup.done() or lab.sql(name, sessions) != [["0"]]
        lab.wait_until(waits, 60, "the backup's lock", interval=0.2)
        check(not backup.done(), f"the backup has held up nothing: {backup.done() and backup.result()}")
        with stopped_channel(lab, name):
            says(lab, name, "Systole's own backup")
        lab.wait_until(backup.done, 15, "the backup to end without its rate")
    check(backup.result()[0] == 0, backup.result()[1])
    lab.sql(primary, "DROP TABLE lab.late, lab.beat")


def own_table_lock(lab):
    """An applier waits for a table, and the suspect is the session of a backup. The test plays that backup, with its account and its note."""
    primary = wait_whole(lab)
    node, statement = lab.node(others(lab, primary)[0]), "SELECT SLEEP(100) FROM systole.gone"
    lab.sql(primary, "CREATE TABLE systole.gone (n INT PRIMARY KEY); INSERT INTO systole.gone VALUES (1)")
    lab.wait_in_sync()

    def said():
        node.run("touch /run/systole/db/reading", check=True)
        check(not (stalls := published(lab)), f"a false alarm: {stalls}")
        return "Systole's own backup" in (screen := plain(systole(lab, node.name)[1])) or screen
    with concurrent.futures.ThreadPoolExecutor() as pool:
        pool.submit(node.run, ["mariadb", f"--defaults-file={CLIENT_CNF}", "-e", statement], timeout=120)
        session = lab.wait_until(lambda: lab.sql(node, f"SELECT id FROM information_schema.processlist WHERE info = '{statement}' AND time > 1"),
                                 20, "the backup's session")[0][0]
        try:
            lab.sql(primary, "DROP TABLE systole.gone")
            lab.wait_until(said, 30, "the backup to be named")
        finally:
            lab.sql(node, f"KILL {session}")
            node.run("rm -f /run/systole/db/reading", check=True)
    wait_well(lab)


@contextlib.contextmanager
def stopped_channel(lab, name):
    channels = lab.node(name).processes("channel")
    for one in channels:
        process.send(one, signal.SIGSTOP)
    try:
        yield
    finally:
        for one in channels:
            process.send(one, signal.SIGCONT)


LOCKS = [("a reader locks a replica's rows", row_locked),
         ("a replica receives nothing, and has no error", nothing_received),
         ("a backup names its own lock, and hurries", own_backup, "mariadb"),
         ("nobody is told to kill the session of a backup", own_table_lock, "mariadb"),
         ("appliers wait for a table flush when the primary dies", flush_waits)]
ERRORS = [("both replicas stop at an incident, and are rebuilt", incident, "mariadb"),
          ("a replica that has applied a part of a transaction is rebuilt", partly_applied),
          ("both replicas have an unlisted error, and the printed command cures it", unknown_error),
          ("both replicas are broken, and the primary reboots", primary_rebooted),
          ("both replicas are broken, and the primary dies", primary_dead),
          ("both replicas break in the election, and are not restarted", broken_in_election)]
