"""From a mistake to the table in two commands."""
import re
import shlex
import time

from suite import check, check_law
from durabilitykit.look import others, wait_whole
from upkeepkit.command import ends

from .automatic import wait_for_backup
from .look import BESIDE, beside

CUSTOMERS = """CREATE DATABASE crm; USE crm; CREATE TABLE lands (id INT PRIMARY KEY); INSERT INTO lands VALUES (1);
CREATE TABLE customers (id INT PRIMARY KEY, land INT DEFAULT 1, score FLOAT, name VARCHAR(300), code CHAR(3), wide CHAR(200), photo BLOB, flags BIT(10),
    kind ENUM('a', 'b'), tags SET('x', 'y'), due DECIMAL(21, 4), seen TIMESTAMP(3) NULL, born DATETIME(6), takes TIME(1), more JSON, twice INT AS (id * 2),
    CONSTRAINT of_land FOREIGN KEY (land) REFERENCES lands (id), CONSTRAINT positive CHECK (id > 0)) CHARSET utf8mb4;
INSERT INTO customers (id, score, name, code, wide, photo, flags, kind, tags, due, seen, born, takes, more)
    WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 900) SELECT i, RAND(), _utf8mb4 0xF09F9880, NULLIF(i % 3, 0), UUID(),
    UNHEX(SHA2(i, 256)), i, 'b', 'x,y', i / 8, NOW(3), NOW(6), '1:02:03', JSON_OBJECT('i', i) FROM n;
CREATE FUNCTION one() RETURNS INT DETERMINISTIC RETURN 1; CREATE TRIGGER named BEFORE INSERT ON customers FOR EACH ROW SET NEW.name = 'new'"""
CONTENT = "SELECT id, score * 1e0, HEX(name), code, wide, HEX(photo), flags + 0, kind, tags, due, seen, born, takes, more, twice FROM crm.{} ORDER BY id"
COMPRESSED = {"mariadb": "SET GLOBAL log_bin_compress = ON, log_bin_compress_min_len = 10", "mysql": "SET binlog_transaction_compression = ON"}


def found(lab, node, first, *words, may_doubt=False):
    """Runs `systole find`, checks its first line, and returns the commands that it prints.
    may_doubt: the table had another change just before, so that they may leave it to the user to put in that line's GTID."""
    said = ends(lab, node, 0, first, "find", *words, terminal=True)
    check(first in said.splitlines()[0], said)
    check(may_doubt or "--before GTID" not in said, said)
    said = said.replace("--before GTID", "--before " + said.split("  ")[1])
    return [shlex.split(line) for line in re.findall(r"^    systole (restore .*)", said, re.M)]


def delete_without_where(lab):
    primary = wait_whole(lab)
    replica = others(lab, primary)[0]
    wait_for_backup(lab)
    small = "".join(f"UPDATE crm.customers SET due = due + 1 WHERE id = {i}; DELETE FROM crm.customers WHERE id = {901 - i};" for i in range(1, 51))
    with lab.start_writers(writers=2, period_ms=50) as application:
        lab.sql(primary, CUSTOMERS, timeout=60)
        lab.sql(primary, small, timeout=60)
        lab.customers = lab.sql(primary, CONTENT.format("customers"))
        lab.sql(primary, f"DELETE FROM crm.customers; INSERT INTO crm.customers (id, due) VALUES (1, 1), (2, 2); {small}")
        application.wait_for_ack(after=time.monotonic() + 3)
    for words in (["crm.customers", "--around", "15 minutes ago"], ["customers", "--around", f"@{int(time.time()) + 890}"], ["crm"], []):
        command = found(lab, replica, "DELETE crm.customers, 850 rows", *words)[1]
    ends(lab, replica, 1, "is not overwritten", *command, "--as", "customers")
    ends(lab, replica, 0, "with 850 rows", *command, "--as", "customers_before")
    lab.wait_in_sync()
    for node in lab.nodes:
        check_law(lab.sql(node, CONTENT.format("customers_before")) == lab.customers, f"the table differs on {node.name}")
    check_law(lab.sql(primary, "SELECT COUNT(*) FROM crm.customers; SHOW TABLES IN crm") == [["2"], ["customers"], ["customers_before"], ["lands"]],
              "something else has changed")


def kinds(lab):
    """All is logged compressed."""
    primary = lab.primary()
    lab.sql(primary, "CREATE DATABASE `o-d`; CREATE TABLE `o-d`.password_resets (id INT PRIMARY KEY, a INT, b INT) PARTITION BY RANGE (id) "
                     "(PARTITION p VALUES LESS THAN (10), PARTITION q VALUES LESS THAN MAXVALUE); INSERT INTO `o-d`.password_resets SELECT id, 1, 1 FROM crm.customers_before")
    for statement, first in [("UPDATE password_resets SET a = 2", "UPDATE o-d.password_resets, 850 rows"),
                             ("SET binlog_format = STATEMENT; UPDATE password_resets SET a = (SELECT 3 FROM crm.lands WHERE id = 1)", "all rows"),
                             ("ALTER TABLE password_resets TRUNCATE PARTITION p", "TRUNCATE PARTITION o-d."),
                             ("ALTER TABLE password_resets DROP PARTITION p", "DROP PARTITION o-d."),
                             ("ALTER TABLE password_resets ADD INDEX (a), DROP b", "ALTER TABLE password_resets ADD INDEX (a), DROP b"),
                             ("RENAME TABLE password_resets TO old; DROP TABLE old", "RENAME o-d.password_resets")]:
        lab.sql(primary, f"USE `o-d`; {COMPRESSED[lab.flavour.name]}; {statement}")
        command = found(lab, primary, first, "o-d.Password_Resets", may_doubt=True)[1]
    ends(lab, primary, 0, "o-d.password_resets_before is on the primary, with 841 rows", *command)
    ends(lab, primary, 1, "there was no table o-d.old", "restore", "--latest", "--table", "o-d.old")


def odd_values(lab):
    """Unicode has one character for two of cp932. A copy of a MERGE table would show and change the present rows."""
    primary, words = lab.primary(), ("restore", "--latest", "--table")
    lab.sql(primary, "USE `o-d`; SET sql_mode = ALLOW_INVALID_DATES; CREATE TABLE odd (id INT PRIMARY KEY, day DATE, sign CHAR(1) CHARSET cp932); "
                     "INSERT INTO odd VALUES (1, '2020-02-31', 0xED40); CREATE TABLE part (id INT) ENGINE=MyISAM; CREATE TABLE parts (id INT) ENGINE=MERGE UNION=(part)")
    ends(lab, primary, 0, "is on the primary", *words, "o-d.odd")
    check_law(lab.sql(primary, "SELECT day, HEX(sign) FROM `o-d`.odd_before") == [["2020-02-31", "ED40"]], "the copy has other values")
    lab.sql(primary, "USE `o-d`; CREATE TABLE votes (id INT PRIMARY KEY, vote ENUM('no', '🍰') CHARSET utf8mb4); INSERT INTO votes VALUES (1, '🍰')")
    ends(lab, primary, 3, "altered values in these columns: vote.", *words, "o-d.votes")
    ends(lab, primary, 1, "no rows of its own", *words, "o-d.parts")
    ends(lab, primary, 1, "Unknown database", *words, "o-d.odd", "--as", "typo.odd")
    ends(lab, primary, 1, "there is no such table", *words, "o-d.odd", "--as", "other", "--without", "o-d.typo")
    if lab.flavour.name == "mysql":
        lab.sql(primary, "USE `o-d`; CREATE TABLE notes (id INT PRIMARY KEY, plain JSON, timed JSON); "
                         "INSERT INTO notes VALUES (1, JSON_OBJECT('at', 'noon', 'due', 11), JSON_OBJECT('at', NOW())), (2, NULL, NULL)")
        ends(lab, primary, 0, "is on the primary", *words, "o-d.notes")
        check_law(lab.sql(primary, "SELECT JSON_TYPE(timed->'$.at') FROM `o-d`.notes_before WHERE id = 1") == [["DATETIME"]], "the time is a string")
        lab.sql(primary, "UPDATE `o-d`.notes SET timed = JSON_OBJECT('bytes', X'00FF')")
        ends(lab, primary, 3, "altered values in these columns: timed.", *words, "o-d.notes", "--as", "bytes")
    else:
        lab.sql(primary, "USE `o-d`; CREATE TABLE prices (price FLOAT) WITH SYSTEM VERSIONING; INSERT INTO prices VALUES (1); UPDATE prices SET price = 2")
        ends(lab, primary, 0, "is on the primary", *words, "o-d.prices")
        check_law(lab.sql(primary, "SELECT SUM(price) FROM `o-d`.prices_before FOR SYSTEM_TIME ALL") == [["3"]], "the history is missing")
        lab.sql(primary, "CREATE TABLE `o-d`.precise (price INT, s BIGINT UNSIGNED AS ROW START, e BIGINT UNSIGNED AS ROW END, PERIOD FOR SYSTEM_TIME (s, e)) "
                         "WITH SYSTEM VERSIONING; INSERT INTO `o-d`.precise (price) VALUES (1); UPDATE `o-d`.precise SET price = 2")
        ends(lab, primary, 3, "not their history", *words, "o-d.precise")


def dropped_schema(lab):
    """After the schema was loaded again, `find` still leads to the DROP, not to the dump's own."""
    primary = lab.primary()
    lab.sql(primary, "DROP DATABASE crm")
    whole, table = found(lab, primary, "DROP DATABASE crm", "crm.customers_before")
    ends(lab, primary, 0, "crm.again is on the primary", *table, "--as", "again")
    with beside(lab, primary, *whole[1:-2], says="--databases --routines --events SCHEMA") as said:
        dump, load = re.findall(r"^    (.*) SCHEMA.* table.sql", said, re.M)
        lab.node(primary).run(f"PATH=$(dirname {lab.flavour.daemon}):$PATH; {dump} --databases --routines --events crm > {BESIDE}/sql && {load} < {BESIDE}/sql",
                              check=True)
    check_law(lab.sql(primary, "SELECT crm.one(), COUNT(*) FROM crm.customers") == [["1", "2"]], "the schema is not whole")
    check(found(lab, primary, "DROP DATABASE crm", "crm.customers", may_doubt=True)[0] == whole, "it leads to another moment")


TESTS = [("a DELETE without WHERE is the first line, and its table is put beside the present one", delete_without_where),
         ("partitions, columns and renamings are found", kinds),
         ("a copy is exact, or says in which columns it is not", odd_values),
         ("a dropped schema", dropped_schema)]
