"""A replay that joins transactions gives what one gives that applies them as they were logged, as release 0.6.0 does."""
import contextlib
import glob
import hashlib
import itertools
import random
import re
import shlex
import shutil
import struct
import time
from concurrent.futures import ThreadPoolExecutor

from suite import check, check_law
from commandkit.ask import plain
from labkit import all_types, build
from labkit.resources import LAB_CNF
from upkeepkit.command import ends

from . import bad_hour
from .look import BESIDE, back_up, beside, beside_sql, outside
from .workload import HotRows, Workload

AS_LOGGED, SHARED = "168f8761", "/run/systole-lab/as-logged"
BINDS = "for new in $(cd /opt/as-logged; find usr -type f -perm -u+x -path '*systole*'); do mount --bind /opt/as-logged/$new /$new; done"
TRANSACTIONS, MOMENTS = 14000, 3
GTID_EVENTS = 33, 162
SCHEMAS = ["w", "w-2"]
AGAIN = "Beginning again, to apply joined transactions one by one"
RANDOM, CHECKSUMS = "a random workload gives the same joined and as logged", "binary logs with and without checksums follow each other"
COLUMNS = """SELECT CONCAT('`', table_schema, '`.`', table_name, '`'), table_type, column_name, column_type
FROM information_schema.columns JOIN information_schema.tables USING (table_schema, table_name)
WHERE table_schema IN ({}) AND table_type <> 'VIEW' ORDER BY 1, ordinal_position"""


def release_install(lab, node=1) -> None:
    shutil.copytree(build.ensure(lab.flavour, "/", AS_LOGGED), outside(lab, SHARED), symlinks=True)
    lab.node(node).run(f"cp -a {SHARED} /opt/as-logged", check=True)


def released(command: str) -> list[str]:
    """Returns a command line that runs a command with the programs of the release that joins nothing."""
    return ["unshare", "--mount", "sh", "-c", f"{BINDS}; {command}"]


def up(lab, server):
    bad_hour.alone(lab, server)
    release_install(lab)
    lab.sql(1, "SET GLOBAL innodb_flush_log_at_trx_commit = 2")


def rows_digest(lab, table: str, kind: str, columns: list[list[str]], **where) -> str:
    values = [all_types.stored(lab.flavour.name, column_type, f"`{name}`") for *_, name, column_type in columns]
    history = ", row_start, row_end FROM {} FOR SYSTEM_TIME ALL" if kind == "SYSTEM VERSIONED" else " FROM {}"
    rows = lab.sql(1, f"SET time_zone = '+00:00'; SELECT {', '.join(values)}{history.format(table)}", timeout=120, **where)
    return f"{len(rows)} rows, {hashlib.sha256(repr(sorted(map(repr, rows))).encode()).hexdigest()[:12]}"


def values(lab, schemas: list[str], **where) -> dict[str, str]:
    """Returns a digest of the stored values of each table."""
    columns = lab.sql(1, COLUMNS.format(", ".join(map(repr, schemas))), timeout=120, **where)
    return {table: rows_digest(lab, table, kind, list(rows), **where) for (table, kind), rows in itertools.groupby(columns, lambda row: row[:2])}


def restored_state(lab, schemas: list[str]) -> dict:
    """Returns the values, the definitions and the position of the restored server, and whether its indexes are sound."""
    state = values(lab, schemas, socket=BESIDE + "/socket")
    tables = list(state)
    shown = lab.node(1).run([lab.flavour.client, "--no-defaults", "-uroot", f"--socket={BESIDE}/socket", "-N"], timeout=120, check=True,
                            stdin="".join(f"SHOW CREATE TABLE {table};" for table in tables)).stdout      # a default may be no UTF-8
    definitions = [line.split("\t") for line in shown.split("\n")]
    checks = beside_sql(lab, 1, f"CHECK TABLE {', '.join(tables)}")
    position = beside_sql(lab, 1, "SELECT @@gtid_slave_pos" if lab.flavour.name == "mariadb" else "SELECT @@GLOBAL.gtid_executed")
    return state | {"position": position} | {f"definition of {row[0]}": row for row in definitions} | {f"check of {row[0]}": row for row in checks}


def commits_made(lab) -> int:
    """Returns InnoDB's counter of transactions on the restored server."""
    return int(re.search(r"Trx id counter (\d+)", str(beside_sql(lab, 1, "SHOW ENGINE INNODB STATUS")))[1])


@contextlib.contextmanager
def beside_as_logged(lab, *words):
    try:
        yield lab.node(1).run(released(shlex.join(["systole", "restore", *words, "--to", BESIDE])), timeout=1200, check=True).stdout
    finally:
        lab.node(1).run(f"kill -9 $(cat {BESIDE}/pid); rm -rf {BESIDE}")


def lanes_in(relay_log: bytes) -> int:
    """Counts the lanes of a relay log. Unlike the transactions that are copied, they have no position in a source's log."""
    at, count = 4, 0
    while at < len(relay_log):
        kind, length, position = struct.unpack_from("<4xB4xII", relay_log, at)
        count += kind in GTID_EVENTS and position == 0
        at += length
    return count


def lanes_of_restore(lab, *words) -> int:
    """Restores a moment, and returns how many lanes it has applied. It holds the relay files open, because the server deletes them."""
    def restore():
        with beside(lab, 1, *words):
            pass
    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as opened:
        running, files = pool.submit(restore), {}
        while not running.done():
            for path in set(glob.glob(lab.node(1).path(BESIDE + "/data/archive.*"))) - files.keys():
                with contextlib.suppress(FileNotFoundError):
                    files[path] = opened.enter_context(open(path, "rb"))
            time.sleep(0.005)
        running.result()
        return sum(lanes_in(file.read()) for file in files.values())


def expect_same(found: dict, wanted: dict, what: str) -> None:
    differing = {name: (found.get(name), wanted.get(name)) for name in found.keys() | wanted.keys() if found.get(name) != wanted.get(name)}
    check_law(wanted and not differing, f"{what}: {differing}")


def compare(lab, schemas: list[str], *words, more=lambda _: {}) -> int:
    """Restores a moment in both ways, and expects the same. Returns how many commits the joining has saved."""
    with beside(lab, 1, *words) as said:
        check("Beginning again" not in said, said)
        joined, few = restored_state(lab, schemas) | more(lab), commits_made(lab)
    with beside_as_logged(lab, *words):
        logged, many = restored_state(lab, schemas) | more(lab), commits_made(lab)
    expect_same(joined, logged, f"joined and as logged differ for {' '.join(words)}")
    return many - few


def gtids_logged(lab) -> list[str]:
    """Returns the GTIDs of the primary's transactions, in their order."""
    events = [row for log, *_ in lab.sql(1, "SHOW BINARY LOGS") for row in lab.sql(1, f"SHOW BINLOG EVENTS IN '{log}'", timeout=120)]
    return [re.search(r"[0-9a-f]+(-[0-9a-f]+)+(:\d+)?", row[5])[0] for row in events if len(row) > 5 and row[2] == "Gtid"]


def found_words(lab) -> dict:
    """Returns what the FULLTEXT index finds, or the error of a moment that has none."""
    found = lab.sql(1, "".join(f"SELECT {n}, id FROM w.texts WHERE MATCH (words) AGAINST ('word{n}') ORDER BY id;" for n in range(40)),
                    check=False, socket=BESIDE + "/socket")
    return {"words": found.stdout + found.stderr}


def random_workload(seed: int):
    def test(lab):
        schemas, workload = SCHEMAS, Workload(lab, seed)
        lab.workload = workload
        workload.create()
        back_up(lab)
        before = len(gtids_logged(lab))
        workload.run(TRANSACTIONS)
        gtids = gtids_logged(lab)[before:]

        saved = compare(lab, schemas, "--latest", more=found_words)
        check(saved > len(gtids) // 2, f"of {len(gtids)} commits, joining has saved only {saved}")
        with beside(lab, 1, "--latest"):
            expect_same(values(lab, schemas, socket=BESIDE + "/socket"), values(lab, schemas), "the restore and the primary differ")
        for gtid in random.Random(seed).sample(gtids, MOMENTS):
            compare(lab, schemas, "--before", gtid, more=found_words)
        ends(lab, 1, 0, "is on the primary", "restore", "--latest", "--table", "w.customers")
        check_law(lab.sql(1, "SELECT * FROM w.customers ORDER BY id") == lab.sql(1, "SELECT * FROM w.customers_before ORDER BY id"), "the restored table differs")
        return f"seed {seed}: {len(gtids)} transactions, {saved} fewer commits"
    return test


def hot_rows(seed: int):
    def test(lab):
        redo = []

        def redo_noted(_) -> dict:
            redo.append(int(re.search(r"Log sequence number +(\d+)", str(beside_sql(lab, 1, "SHOW ENGINE INNODB STATUS")))[1]))
            return {}
        workload = HotRows(lab, seed)
        workload.create()
        back_up(lab)
        with beside(lab, 1, "--latest"):
            redo_noted(lab)
        before = len(gtids_logged(lab))
        workload.run(TRANSACTIONS)
        compare(lab, [workload.schema], "--latest", more=redo_noted)
        compare(lab, [workload.schema], "--before", random.Random(seed).choice(gtids_logged(lab)[before:]))
        netted, logged = redo[1] - redo[0], redo[2] - redo[0]
        check(netted < logged / 4, f"hot rows were written again and again: {netted} bytes of redo log, and {logged} as logged")
        return f"seed {seed}: {netted / logged:.2f} of the redo log"
    return test


def checksums_change(lab):
    """After each DDL statement the first transactions are applied as they were logged, and conflict. Later ones are joined."""
    for number, (checksum, count) in enumerate([("NONE", 200), ("CRC32", 200), ("NONE", 1500), ("CRC32", 1500)]):
        lab.sql(1, f"SET GLOBAL binlog_checksum = {checksum}; CREATE TABLE w.after_{number} (id INT PRIMARY KEY)")
        lab.workload.phase(count)
    with beside(lab, 1, "--latest") as said:
        check("Beginning again" not in said and "Another backup" not in said, said)
        expect_same(values(lab, SCHEMAS, socket=BESIDE + "/socket"), values(lab, SCHEMAS), "the restore and the primary differ")


def two_tables(lab, schema: str) -> None:
    """Makes two tables for two lanes, and a procedure that writes to both. A row that is applied twice or never changes their sums."""
    lab.sql(1, f"CREATE DATABASE {schema}; USE {schema}; CREATE TABLE small (id INT PRIMARY KEY, n INT); CREATE TABLE large (token CHAR(36), bytes BLOB);"
               "INSERT INTO small VALUES (1, 0); CREATE PROCEDURE work(count INT) WHILE count > 0 DO START TRANSACTION; UPDATE small SET n = n + 1 WHERE id = 1; "
               "INSERT INTO large VALUES (UUID(), RANDOM_BYTES(1000)); COMMIT; SET count = count - 1; END WHILE")
    back_up(lab)


def failure_named(lab):
    """A row that is in no log is deleted in the middle of transactions that are joined."""
    two_tables(lab, "failing")
    backup = "--backup", f"@{int(time.time())}"
    lab.sql(1, "USE failing; CALL work(3000); SET sql_log_bin = 0; INSERT INTO small VALUES (2, 0); SET sql_log_bin = 1; DELETE FROM small WHERE id = 2", timeout=120)
    culprit = gtids_logged(lab)[-1]
    lab.sql(1, "CALL failing.work(500)", timeout=120)
    with beside(lab, 1, "--latest", *backup, status=1, says=AGAIN) as said:
        check(f"--before {culprit}" in plain(said) and "--without failing.small" in plain(said), said)
        counts = beside_sql(lab, 1, "SELECT n, (SELECT COUNT(*) FROM failing.large) FROM failing.small")[0]
        check_law(counts[0] == counts[1] and int(counts[0]) >= 3000, f"the tables that it leaves are of different moments: {counts}")
    with beside(lab, 1, "--before", culprit, *backup):
        check_law(beside_sql(lab, 1, "SELECT n, (SELECT COUNT(*) FROM failing.large) FROM failing.small") == [["3000", "3000"]], "the way on gives other data")


def cascades_to_virtual_columns(lab):
    """In one statement that begins with an UPDATE, such a cascade crashes MariaDB."""
    long_key = "words TEXT, UNIQUE (words)" if lab.flavour.name == "mariadb" else "words TEXT"
    children = {"shown": "twice INT AS (id * 2) VIRTUAL, KEY (twice)", "hashed": long_key}
    for name, columns in children.items():
        lab.sql(1, f"CREATE DATABASE {name}; USE {name}; CREATE TABLE parent (id INT PRIMARY KEY, n INT); INSERT INTO parent VALUES (0, 0);"
                   f"CREATE TABLE child (id INT PRIMARY KEY, parent INT, {columns}, FOREIGN KEY (parent) REFERENCES parent (id) ON DELETE CASCADE)")
    back_up(lab)
    for name in children:
        lab.sql(1, f"USE {name};" + 500 * "BEGIN; UPDATE parent SET n = n + 1; INSERT INTO parent VALUES (1, 0); INSERT INTO child (id, parent) VALUES (1, 1); "
                                          "DELETE FROM parent WHERE id = 1; COMMIT;", timeout=120)
    with beside(lab, 1, "--latest") as said:
        check("Beginning again" not in said, said)
        expect_same(values(lab, list(children), socket=BESIDE + "/socket"), values(lab, list(children)), "the restore and the primary differ")


def large_undo(lab):
    """Each logged update fits an undo page. Their result would not."""
    short = [f"s{number}" for number in range(28)]
    lab.sql(1, f"CREATE DATABASE wide; USE wide; CREATE TABLE t (id INT PRIMARY KEY, a TEXT, b TEXT, c TEXT, {' VARCHAR(250), '.join(short)} VARCHAR(250), "
               "KEY (a(3072)), KEY (b(3072)), KEY (c(3072))) CHARSET latin1; CREATE TABLE w (id INT PRIMARY KEY, n INT); INSERT INTO w VALUES (1, 0);"
               "INSERT INTO t VALUES (1" + 3 * ", REPEAT('x', 9000)" + 28 * ", REPEAT('x', 250)" + ")")
    back_up(lab)
    updates = [*(f"{name} = REPEAT('y', 9000)" for name in "abc"), ", ".join(f"{name} = REPEAT('y', 250)" for name in short)]
    lab.sql(1, "USE wide;" + 1500 * "UPDATE w SET n = n + 1;" + "".join(f"UPDATE t SET {update};" for update in updates), timeout=120)
    with beside(lab, 1, "--latest") as said:
        check("Beginning again" not in said, said)
        expect_same(values(lab, ["wide"], socket=BESIDE + "/socket"), values(lab, ["wide"]), "the restore and the primary differ")


def killed_in_rounds(lab):
    """The lane of the small table commits long before the other, or waits for it, so many kills leave half a round."""
    two_tables(lab, "killed")
    lab.sql(1, "CALL killed.work(80000)", timeout=600)
    words, draw = ("--latest", "--to", BESIDE), random.Random(1)
    end = int(re.search(r"\d+$", lab.position(1))[0])
    for _ in range(4):
        before = bad_hour.text_of(lab, BESIDE + "/.systole-checkpoint")
        if before and int(re.search(r"(\d+) first=", before)[1]) > end - 40000:      # the next run could end before its kill
            break
        bad_hour.start(lab, *words)
        bad_hour.await_running(lab, lambda old=before: (note := bad_hour.text_of(lab, BESIDE + "/.systole-checkpoint")) != old and re.search("first=[1-9]", note),
                               "a batch to begin")
        time.sleep(draw.uniform(0, 0.1))
        lab.node(1).run(f"kill -9 $(cat /run/restoring) $(pgrep -f '[d]atadir={BESIDE}'); until [ -s /run/status ]; do sleep 0.1; done", timeout=90, check=True)
        check("Beginning again" not in bad_hour.text_of(lab, "/run/said"), bad_hour.text_of(lab, "/run/said"))
    with beside(lab, 1, "--latest", says="Going on where") as said:
        check("Beginning again" not in said, said)
        expect_same(values(lab, ["killed"], socket=BESIDE + "/socket"), values(lab, ["killed"]), "the restore and the primary differ")
        check(not lab.node(1).run(f"ls {BESIDE}/data/archive.*").ok, "a relay log is left")


def busy_purge(lab):
    """MariaDB empties a table when it is told its position, and refuses that while a long purge has the table open. The second domain
    makes a restore tell it before each batch."""
    lab.sql(1, "CREATE DATABASE hot; USE hot; CREATE TABLE t (id INT PRIMARY KEY, k INT, pad CHAR(200), KEY (k)); INSERT INTO t SELECT seq, 0, '' FROM seq_0_to_49;"
               "CREATE PROCEDURE work(count INT) WHILE count > 0 DO SET gtid_domain_id = IF(count % 500, 0, 9), count = count - 1; "
               "UPDATE t SET k = k + 1, pad = REPEAT(MD5(count), 6) WHERE id IN (count % 50, count % 7); END WHILE")
    back_up(lab)
    lab.sql(1, "CALL hot.work(60000)", timeout=600)
    lab.node(1).run(f"cp {LAB_CNF} /run/options; printf '[mysqld]\\ninnodb_purge_batch_size = 5000\\n' >> {LAB_CNF}", check=True)
    try:
        with beside(lab, 1, "--latest") as said:
            check("Beginning again" not in said and "Another backup" not in said, said)
            expect_same(values(lab, ["hot"], socket=BESIDE + "/socket"), values(lab, ["hot"]), "the restore and the primary differ")
    finally:
        lab.node(1).run(f"cp /run/options {LAB_CNF}", check=True)


def tests(server: str, seed: int):
    of_mariadb = [("a busy purge does not end a restore", busy_purge)] if server.startswith("mariadb") else []
    return [("a failure among joined transactions names its transaction", failure_named),
            ("cascades to tables with virtual columns do not fail", cascades_to_virtual_columns),
            ("updates whose result would overfill an undo page do not fail", large_undo),
            ("a restore goes on exactly after kills within rounds", killed_in_rounds),
            ("hot rows are written once in a round, with the same result", hot_rows(seed)),
            (RANDOM, random_workload(seed)),
            (CHECKSUMS, checksums_change), *of_mariadb]
