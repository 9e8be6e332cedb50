"""A seeded random workload with all that could make joined transactions differ from single ones."""
import contextlib
import random
from concurrent.futures import ThreadPoolExecutor

from labkit import all_types

IDS = 40
SESSIONS = 3
FOREIGN_UUID = "0f0f0f0f-0000-0000-0000-00000000000"
SCHEMA = """CREATE DATABASE w; CREATE DATABASE `w-2`; USE w;
CREATE TABLE lands (id INT PRIMARY KEY, n INT);
CREATE TABLE customers (id INT PRIMARY KEY, n INT, FOREIGN KEY (n) REFERENCES lands (id) ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TABLE `w-2`.`ord ers` (id INT PRIMARY KEY, n INT, FOREIGN KEY (n) REFERENCES w.customers (id) ON DELETE CASCADE);
CREATE TABLE notes (id INT PRIMARY KEY, n INT, FOREIGN KEY (n) REFERENCES `w-2`.`ord ers` (id) ON DELETE SET NULL ON UPDATE SET NULL);
CREATE TABLE tree (id INT PRIMARY KEY, n INT, FOREIGN KEY (n) REFERENCES tree (id) ON DELETE CASCADE);
CREATE TABLE late_parent LIKE lands; CREATE TABLE late_child LIKE lands; CREATE TABLE twin LIKE lands; CREATE TABLE changing LIKE lands;
CREATE TABLE keyless (id INT, n INT); CREATE TABLE indexed (id INT, n INT, KEY (n)); CREATE TABLE nullable (id INT, n INT, UNIQUE (n));
CREATE TABLE swapped (id INT PRIMARY KEY, n INT UNIQUE); CREATE TABLE parted LIKE lands; ALTER TABLE parted PARTITION BY HASH (id) PARTITIONS 3;
CREATE TABLE counted (serial SERIAL, id INT, n INT, KEY (id)); CREATE TABLE audit (serial SERIAL, n INT);
CREATE TRIGGER audited AFTER UPDATE ON swapped FOR EACH ROW INSERT INTO audit (n) VALUES (OLD.n);
CREATE TABLE timed (id INT PRIMARY KEY, n INT, made DATETIME(6) DEFAULT NOW(6), changed TIMESTAMP(6) DEFAULT NOW(6) ON UPDATE NOW(6),
                    kept INT AS (n + id) STORED, shown INT AS (n * 2) VIRTUAL, KEY (shown));
CREATE TABLE texts (id INT PRIMARY KEY, n INT, words TEXT, document JSON); CREATE TABLE copied LIKE all_types"""
OF_MARIADB = """CREATE TABLE versioned (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING; CREATE SEQUENCE numbers CACHE 50;
CREATE TABLE hashed (id INT PRIMARY KEY, n TEXT, UNIQUE (n));
CREATE TABLE periods (id INT, n INT, since DATE DEFAULT '2020-01-01', until DATE DEFAULT '2030-01-01', PERIOD FOR valid (since, until),
                      PRIMARY KEY (id, valid WITHOUT OVERLAPS))"""
TABLES = ["lands", "lands", "customers", "`w-2`.`ord ers`", "notes", "tree", "late_parent", "late_child", "twin", "changing", "keyless", "indexed",
          "swapped", "parted", "counted", "timed", "texts"]
# Without a primary key, MySQL applies the rows of one statement in another order, and a unique key then stops any replica.
TABLES_OF_MARIADB = ["nullable", "hashed", "periods"]
CHANGES = ["INSERT INTO {table} (id, n) VALUES ({a}, {b})", "INSERT IGNORE INTO {table} (id, n) VALUES ({a}, {b}), ({b}, {c}), ({c}, NULL)",
           "INSERT INTO {table} (id, n) VALUES ({a}, {b}) ON DUPLICATE KEY UPDATE n = {c}",
           "UPDATE {table} SET n = {b} WHERE id = {a}", "UPDATE IGNORE {table} SET n = (n + 1) % 40 WHERE id < {a}",
           "UPDATE {table} SET id = {b} WHERE id = {a}", "DELETE FROM {table} WHERE id = {a}"]
REPLACE = "REPLACE INTO {table} (id, n) VALUES ({a}, {b})"
SPECIAL = ["UPDATE texts SET words = CONCAT('word', {a}, ' word', {b}), document = JSON_OBJECT('a', {a}, 'b', REPEAT('x', 200)) WHERE id = {c}",
           "UPDATE texts SET document = JSON_SET(document, '$.a', {b}) WHERE id < {a}",
           "REPLACE INTO copied ({columns}) SELECT {columns} FROM all_types WHERE id = {a} % 26", "DELETE FROM copied WHERE id = {a}",
           "UPDATE copied SET `int` = {b}, `double` = {c} / 7 WHERE id = {a}", "UPDATE lands, twin SET lands.n = {b}, twin.n = {c} WHERE lands.id = {a} AND twin.id = {a}",
           "SAVEPOINT s", "ROLLBACK TO s"]
SPECIAL_OF_MARIADB = ["DELETE FROM periods FOR PORTION OF valid FROM '20{a:02}-01-01' TO '20{a:02}-02-01' WHERE id = {b}"]
# Each of these ends a round, so they are rare.
RARE = ["SET foreign_key_checks = 0; DELETE FROM lands WHERE id = {a}; SET foreign_key_checks = 1",
        "SET unique_checks = 0; INSERT INTO counted (id) VALUES ({a}); SET unique_checks = 1",
        "SET binlog_format = STATEMENT; UPDATE twin SET n = {b} WHERE id = {a}; SET binlog_format = ROW",
        "XA START 'x'; UPDATE twin SET n = {b} WHERE id < {a}; XA END 'x'; XA COMMIT 'x' ONE PHASE",
        "UPDATE texts SET words = REPEAT('long ', 12000) WHERE id < 9; UPDATE texts SET words = 'short' WHERE id < 9", "TRUNCATE audit"]
RARE_OF_MARIADB = ["INSERT INTO versioned VALUES ({a}, NEXTVAL(numbers)) ON DUPLICATE KEY UPDATE n = {b}", "DELETE FROM versioned WHERE id = {a}"]
# One of these follows each phase. A foreign key comes and goes between tables that could otherwise be in two lanes.
DDL = ["TRUNCATE late_child; ALTER TABLE late_child ADD CONSTRAINT late FOREIGN KEY (n) REFERENCES late_parent (id) ON DELETE CASCADE ON UPDATE CASCADE",
       "RENAME TABLE twin TO old, late_parent TO twin, old TO late_parent", "ALTER TABLE changing DROP PRIMARY KEY, ADD more INT DEFAULT 5",
       "SET foreign_key_checks = 0; CREATE TABLE orphan (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES gone (id))",
       "DROP TABLE orphan; ALTER TABLE late_child DROP FOREIGN KEY late; ALTER TABLE texts ADD FULLTEXT (words)", "CREATE TABLE plain (id INT) ENGINE = MyISAM; INSERT INTO plain VALUES (1)"]


class Workload:
    """Writes to node 1 of a lab, from several sessions at once."""

    def __init__(self, lab, seed: int) -> None:
        self.lab, self.random, self.mariadb = lab, random.Random(seed), lab.flavour.name == "mariadb"
        self.version = lab.sql(1, "SELECT VERSION()")[0][0]
        self.columns = ", ".join(f"`{name}`" for name in ["id", *all_types.columns_of(lab.flavour.name, self.version)])
        self.foreign_numbers = [0] * SESSIONS

    def create(self) -> None:
        schemas, _, tables = SCHEMA.partition("USE w;")
        types = all_types.statements(self.lab.flavour.name, self.version, "w")
        self.lab.sql(1, f"{schemas} {types}; USE w; {tables}; {OF_MARIADB if self.mariadb else ''}", timeout=120)

    def settings(self, draw: random.Random, image: str) -> list[str]:
        """Returns what a session sets before its transactions."""
        settings = [all_types.LENIENT, "USE w", "SET innodb_lock_wait_timeout = 1, binlog_format = ROW",
                    f"SET binlog_row_image = {image}, auto_increment_increment = {draw.choice([1, 7])}",
                    f"SET time_zone = '+0{draw.randrange(9)}:00'"]
        if self.mariadb:
            return [*settings, f"SET gtid_domain_id = {draw.choice([0, 0, 5])}, server_id = {draw.choice([1, 1, 77])}"]
        if self.version.startswith("5."):
            return [*settings, "SET binlog_rows_query_log_events = ON"]
        return [*settings, f"SET binlog_transaction_compression = {draw.choice(['ON', 'OFF'])}, binlog_row_value_options = '{draw.choice(['', 'PARTIAL_JSON'])}'"]

    def transaction(self, draw: random.Random, session: int, image: str) -> list[str]:
        def filled(text: str) -> str:
            tables = TABLES + TABLES_OF_MARIADB * self.mariadb
            return text.format(table=draw.choice(tables), a=draw.randrange(IDS), b=draw.randrange(IDS), c=draw.randrange(IDS), columns=self.columns)
        if draw.random() < 0.002:
            return filled(draw.choice(RARE + RARE_OF_MARIADB * self.mariadb)).split("; ")
        # In a partial image, MariaDB does not log the columns that a REPLACE resets. Nothing could restore that.
        changes = CHANGES if self.mariadb and image != "FULL" else [*CHANGES, REPLACE]
        kinds = changes * 4 + SPECIAL + SPECIAL_OF_MARIADB * self.mariadb
        statements = ["BEGIN", *(filled(draw.choice(kinds)) for _ in range(draw.choice([1, 1, 2, 5]))), "COMMIT"]
        if self.mariadb or draw.random() > 0.2:
            return statements
        self.foreign_numbers[session] += 1
        return [f"SET gtid_next = '{FOREIGN_UUID}{session}:{self.foreign_numbers[session]}'", *statements[:-1], "UPDATE w.twin SET n = n + 1 LIMIT 1",
                "COMMIT", "SET gtid_next = AUTOMATIC"]

    def session_run(self, session: int, seed: float, count: int) -> None:
        draw = random.Random(seed)
        image = draw.choice(["FULL", "MINIMAL", "NOBLOB"])
        with contextlib.closing(self.lab.session(1)) as connection, connection.cursor() as cursor:
            for statement in self.settings(draw, image):
                cursor.execute(statement)
            for _ in range(count):
                for statement in self.transaction(draw, session, image):
                    # Duplicates, missing parents, deadlocks and what a table cannot do are part of the workload.
                    with contextlib.suppress(connection.IntegrityError, connection.OperationalError, connection.NotSupportedError):
                        cursor.execute(statement)

    def phase(self, count: int) -> None:
        """Runs about so many transactions. MariaDB may compress them."""
        if self.mariadb:
            self.lab.sql(1, f"SET GLOBAL log_bin_compress = {self.random.choice(['ON', 'OFF'])}, log_bin_compress_min_len = 10")
        with ThreadPoolExecutor() as pool:
            for running in [pool.submit(self.session_run, session, self.random.random(), count // SESSIONS) for session in range(SESSIONS)]:
                running.result()

    def run(self, count: int) -> None:
        """Runs a phase before each DDL statement, and one after the last."""
        for statements in DDL:
            self.phase(count // (len(DDL) + 1))
            self.lab.sql(1, "USE w;" + statements)
        self.phase(count // (len(DDL) + 1))


class HotRows:
    """Changes a few rows again and again, with whole images. Only the wide tables have rows that are independent of each other."""
    schema = "few"
    WIDE = {"simple": "(id INT PRIMARY KEY, n INT, KEY (n), {pad})",
            "numbered": "(n INT, {pad}, id BIGINT AUTO_INCREMENT PRIMARY KEY, kept INT AS (n * 2) STORED)",
            "paired": "({pad}, n INT, id TINYINT, part MEDIUMINT DEFAULT -1, PRIMARY KEY (part, id DESC))",
            "parted": "(id SMALLINT PRIMARY KEY, n INT, {pad}) PARTITION BY HASH (id) PARTITIONS 3"}
    TIED = {"swapped": "(id INT PRIMARY KEY, n INT UNIQUE)", "counted": "(id INT PRIMARY KEY, n INT, serial INT AUTO_INCREMENT, KEY (serial))",
            "moved": "(id INT PRIMARY KEY, n INT)", "named": "(id VARCHAR(9) PRIMARY KEY, n INT)",
            "tree": "(id INT PRIMARY KEY, n INT, FOREIGN KEY (n) REFERENCES tree (id) ON DELETE CASCADE)"}
    OF_ALL = (REPLACE, "INSERT INTO {table} (id, n) VALUES ({a}, {b}), ({c}, NULL)", "UPDATE {table} SET n = {b} WHERE id = '{a}'",
              "DELETE FROM {table} WHERE id = '{a}'")
    OF_WIDE = ("UPDATE {table} SET pad = REPEAT(MD5({b}), {c}) WHERE id < {a}",) * 2
    SPECIAL = ("UPDATE moved SET id = {b} WHERE id = {a}", "REPLACE INTO named VALUES (ELT(1 + {a} % 3, 'a', 'A', 'a '), {b})",
               "DELETE FROM named WHERE id = 'a'", "INSERT INTO numbered (n) VALUES (-1)", "DELETE FROM numbered WHERE id >= 40")

    def __init__(self, lab, seed: int) -> None:
        self.lab, self.random = lab, random.Random(seed)

    def create(self) -> None:
        tables = [f"CREATE TABLE {name} {text.format(pad='pad TEXT')}" for name, text in (self.WIDE | self.TIED).items()]
        self.lab.sql(1, ";".join([f"CREATE DATABASE {self.schema}", f"USE {self.schema}", *tables]))

    def statement(self) -> str:
        draw = self.random
        table = draw.choice([*self.WIDE, *self.TIED])
        text = draw.choice(self.SPECIAL if draw.random() < 0.1 else self.OF_ALL + self.OF_WIDE * (table in self.WIDE))
        return text.format(table=table, a=draw.randrange(IDS), b=draw.randrange(IDS), c=draw.randrange(IDS))

    def run(self, count: int) -> None:
        with contextlib.closing(self.lab.session(1)) as connection, connection.cursor() as cursor:
            cursor.execute(f"USE {self.schema}")
            for _ in range(count):
                with contextlib.suppress(connection.IntegrityError):
                    cursor.execute(self.statement())
