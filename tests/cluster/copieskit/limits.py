"""A table is restored within the primary's limits, which the stored rows may never have met."""
import contextlib

from suite import check, check_law
from labkit.large_schema import numbers
from restorekit.look import back_up
from upkeepkit.command import ends

from . import indexes

# The site's time zone puts the moments of `zoned` on another day than UTC does, so that table is loaded, emptied and loaded again.
SCHEMA = f"""CREATE DATABASE big; USE big;
CREATE TABLE many (id INT PRIMARY KEY, a DECIMAL(65), b BIGINT, note VARCHAR(200)); INSERT INTO many SELECT i, 0, 0, REPEAT('x', i % 200) FROM {numbers(30000)};
CREATE TABLE longest (id INT PRIMARY KEY, bytes LONGBLOB);
CREATE TABLE wide (id INT PRIMARY KEY, a LONGBLOB, b LONGTEXT CHARACTER SET utf8mb4, c JSON, d LONGBLOB);
INSERT INTO wide VALUES (1, '', '', '1', NULL), (3, 'a', 'b', '3', 'd'),
    (2, REPEAT(X'00275C', 340000), REPEAT(_utf8mb4 X'F09F8DB00A', 200000), JSON_ARRAY(REPEAT(_utf8mb4 X'27C3A9', 300000)), REPEAT(X'00', 1048576));
CREATE TABLE quoted (id INT PRIMARY KEY, bytes LONGBLOB); INSERT INTO quoted VALUES (1, REPEAT(X'00', 400000)), (2, REPEAT(X'0A', 400000));
CREATE TABLE padded (id INT PRIMARY KEY, pad TEXT AS (REPEAT('x', 2000 + id % 2)) STORED); INSERT INTO padded (id) SELECT i FROM {numbers(2000)};
CREATE TABLE zoned (id INT PRIMARY KEY, at TIMESTAMP NULL, day DATE AS (DATE(at)) STORED, note VARCHAR(200));
INSERT INTO zoned (id, at, note) SELECT i, '2020-01-02 00:30:00', REPEAT('x', 200) FROM {numbers(5000)}"""
# A backup of MySQL refuses MyISAM.
MYISAM = "CREATE TABLE big.plain LIKE big.many; ALTER TABLE big.plain ENGINE=MyISAM, ADD KEY (note); INSERT INTO big.plain SELECT * FROM big.many"
CACHES = {"max_binlog_cache_size": 512 << 10, "max_binlog_stmt_cache_size": 512 << 10}


@contextlib.contextmanager
def limited(lab, **limits):
    before = {name: lab.sql(1, f"SELECT @@GLOBAL.{name}")[0][0] for name in limits}
    lab.sql(1, "; ".join(f"SET GLOBAL {name} = {value}" for name, value in limits.items()))
    try:
        yield
    finally:
        lab.sql(1, "; ".join(f"SET GLOBAL {name} = {value}" for name, value in before.items()))


def fill(lab):
    lab.sql(1, SCHEMA, timeout=120)
    with limited(lab, max_allowed_packet=16 << 20):
        lab.sql(1, "INSERT INTO big.longest VALUES (1, REPEAT(X'00', 9000000))")
    if lab.flavour.name == "mariadb":
        lab.sql(1, MYISAM, timeout=120)
    indexes.fill(lab, 1)
    back_up(lab)


def contents(lab, table):
    """Returns a table's rows as numbers. CHECKSUM TABLE is unsteady for JSON and for generated columns."""
    columns = [row[0] for row in lab.sql(1, f"SHOW COLUMNS FROM big.{table}")]
    return lab.sql(1, f"SELECT COUNT(*), {', '.join(f'SUM(CRC32({name}) * id)' for name in columns)} FROM big.{table}", timeout=60)


def restored(*tables, **limits):
    def test(lab):
        for table in tables:
            with limited(lab, **limits):
                ends(lab, 1, 0, "is on the primary", "restore", "--latest", "--table", "big." + table, "--as", "again")
            found, wanted = contents(lab, "again"), contents(lab, table)
            lab.sql(1, "DROP TABLE big.again")
            check_law(found == wanted, f"the copy of {table} has {found}, and the table {wanted}")
    return test


def refused(table, variable, value):
    def test(lab):
        with limited(lab, **{variable: value}):
            said = ends(lab, 1, 1, f"one row needs a {variable} of", "restore", "--latest", "--table", "big." + table, "--as", "again")
        needed = int(" ".join(said.split()).partition(f"needs a {variable} of ")[2].split()[0])
        restored(table, **{variable: needed + 4096})(lab)        # the server rounds these down to whole blocks
    return test


def impatient(lab):
    """The checksums of the copy take longer than this primary lets a statement run."""
    limit = {"max_statement_time": 0.002} if lab.flavour.name == "mariadb" else {"max_execution_time": 2}
    restored("many", sql_safe_updates=1, max_join_size=1000, **limit)(lab)


def indexes_afterwards(lab):
    ends(lab, 1, 0, "is on the primary", "restore", "--latest", "--table", "indexed.orders", "--as", "again")
    indexes.expect_restored(lab, 1, "again")
    check(indexes.built_afterwards(lab, 1, "again"), "the indexes were filled row by row")


def no_room_to_sort(lab):
    lab.node(1).run("mkdir /var/tmp/small && mount -t tmpfs -o size=4k,mode=777 small /var/tmp/small", check=True)
    lab.sql(1, "SET GLOBAL innodb_tmpdir = '/var/tmp/small'")
    try:
        lab.sql(1, "CREATE TABLE indexed.trial LIKE indexed.sorted; INSERT INTO indexed.trial SELECT * FROM indexed.sorted")
        check(not lab.sql(1, "ALTER TABLE indexed.trial ADD KEY (note, id)", check=False).ok, "the server can sort: the test shows nothing")
        ends(lab, 1, 0, "is on the primary", "restore", "--latest", "--table", "indexed.sorted", "--as", "cramped")
    finally:
        lab.sql(1, "SET GLOBAL innodb_tmpdir = NULL")
    indexes.expect_restored(lab, 1, "cramped", "sorted")


TESTS = [("many rows pass a max_binlog_cache_size of 512 KB", restored("many", **CACHES)),
         ("so do rows that grow in the log, and long literals", restored("padded", "quoted", **CACHES)),
         ("so does a table that is loaded twice for its time zone", restored("zoned", **CACHES)),
         ("so do the rows of a MyISAM table", restored("plain", **CACHES), "mariadb"),
         ("9 MB of zeros pass a max_allowed_packet of 16 MB", restored("longest", max_allowed_packet=16 << 20)),
         ("a row of four long values passes one of 1 MB", restored("wide", max_allowed_packet=1 << 20)),
         ("many rows pass one of 32 KB", restored("many", max_allowed_packet=32 << 10)),
         ("a value beyond max_allowed_packet is refused with the size that is enough", refused("quoted", "max_allowed_packet", 256 << 10)),
         ("a row beyond max_binlog_cache_size likewise", refused("quoted", "max_binlog_cache_size", 256 << 10)),
         ("limits on a statement's time and rows do not end a restore", impatient),
         ("a restored table gets its indexes afterwards, as they were", indexes_afterwards),
         ("also without room for sorting", no_room_to_sort)]
