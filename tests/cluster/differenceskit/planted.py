"""Differences that are planted behind replication's back, each in a table of its own, and awkward tables that are equal."""
from typing import NamedTuple

import equality
from differenceskit import engine
from labkit import all_types
from suite import check

ROWS, DEFINITION = engine.DIFFERENCES
UNLOGGED = "SET sql_log_bin = 0, sql_mode = '', time_zone = '+00:00', foreign_key_checks = 0"
NUMBERS = "CREATE TABLE numbers (n INT PRIMARY KEY); INSERT INTO numbers VALUES (1); " + "".join(
    f"INSERT INTO numbers SELECT n + {2 ** step} FROM numbers; " for step in range(15))


class Kind(NamedTuple):
    columns: str
    rows: str                   # what follows INSERT INTO table
    change: str                 # {t} is the table
    result: str = ROWS
    said: tuple[str, ...] = ()  # the keys, or a part of the sentence


def value(column: str, before: str, after: str) -> Kind:
    return Kind(f"id INT PRIMARY KEY, v {column}", f"VALUES (1, {before}), (2, {before}), (3, {before})",
                f"UPDATE {{t}} SET v = {after} WHERE id = 2", said=("`id` = 2",))


def pairs(change: str, *keys: int) -> Kind:
    return Kind("id INT PRIMARY KEY, a VARCHAR(9), b VARCHAR(9)", "VALUES (1, 'a', 'b'), (2, 'c', 'd'), (3, 'a,', 'b')", change,
                said=tuple(f"`id` = {key}" for key in keys))


def large(change: str, *keys: int) -> Kind:
    return Kind("id INT PRIMARY KEY, v INT", "SELECT n, n FROM numbers", change, said=tuple(f"`id` = {key}" for key in keys))


def defined(change: str, said: str) -> Kind:
    return Kind("id INT PRIMARY KEY, a INT DEFAULT 1, b VARCHAR(9) CHARSET latin1, KEY k (a), UNIQUE u (b)", "VALUES (1, 1, 'b')", change,
                DEFINITION, (said,))


KINDS = {
    "float_bit": value("FLOAT", "1", "1.00000011920928955"),
    "double_bit": value("DOUBLE", "-1.2345678901234567e-300", "-1.2345678901234569e-300"),
    "null_or_empty": value("VARCHAR(9)", "NULL", "''"),
    "null_or_zero": value("INT", "NULL", "0"),
    "null_or_letter": value("CHAR(1)", "NULL", "'N'"),
    "trailing_blank": value("VARCHAR(9)", "'a'", "'a '"),
    "letter_case": value("VARCHAR(9)", "'a'", "'A'"),
    "accent": value("VARCHAR(9) CHARSET utf8mb4", "'e'", "'é'"),
    "zero_byte": value("VARBINARY(9)", "''", "X'00'"),
    "end_of_blob": value("LONGBLOB", "REPEAT('a', 2000000)", "CONCAT(REPEAT('a', 1999999), 'b')"),
    "decimal_digit": value("DECIMAL(65, 30)", "1", "1.000000000000000000000000000001"),
    "microsecond": value("DATETIME(6)", "'2020-01-01'", "'2020-01-01 00:00:00.000001'"),
    "timestamp_hour": value("TIMESTAMP NULL", "'2020-10-25 00:30:00'", "'2020-10-25 01:30:00'"),
    "zero_date": value("DATE", "NULL", "'0000-00-00'"),
    "high_bit": value("BIT(64)", "18446744073709551615", "18446744073709551614"),
    "invalid_enum": value("ENUM('', 'a')", "1", "0"),
    "set_member": value("SET('a', 'b')", "'a'", "'a,b'"),
    "json_value": value("JSON", """'{"a": 1}'""", """'{{"a": "1"}}'"""),
    "geometry": value("POINT", "POINT(1, 2)", "POINT(2, 1)"),
    "swapped_columns": pairs("UPDATE {t} SET a = 'b', b = 'a' WHERE id = 1", 1),
    "swapped_rows": pairs("UPDATE {t} SET a = IF(id = 1, 'c', 'a') WHERE id < 3", 1, 2),
    "shifted_comma": pairs("UPDATE {t} SET a = 'a', b = ',b' WHERE id = 3", 3),
    "same_change_twice": pairs("UPDATE {t} SET b = 'x' WHERE id IN (1, 3)", 1, 3),
    "emptied": pairs("TRUNCATE {t}", 1, 2, 3),
    "missing_row": large("DELETE FROM {t} WHERE id = 20000", 20000),
    "last_of_chunk": large("UPDATE {t} SET v = 0 WHERE id IN (1000, 1001)", 1000, 1001),
    "extra_first_row": large("INSERT INTO {t} VALUES (-5, 0)", -5),
    "extra_last_row": large("INSERT INTO {t} VALUES (2000000000, 0)", 2000000000),
    "many_extra_rows": large("INSERT INTO {t} SELECT -n, n FROM numbers"),
    "all_rows": large("UPDATE {t} SET v = 0"),
    "key_case": Kind("id VARCHAR(9) PRIMARY KEY", "VALUES ('a')", "UPDATE {t} SET id = 'A'", said=("`id` = 'A'", "`id` = 'a'")),
    "mixed_key": Kind("e ENUM('z', 'a'), f FLOAT, d DATETIME, s VARBINARY(9), v INT, PRIMARY KEY (e, f DESC, d, s)",
                      "SELECT 1 + n % 2, n % 7 / 10, '2020-01-01' + INTERVAL n % 5 DAY, n, n FROM numbers WHERE n < 5000",
                      "UPDATE {t} SET v = 0 WHERE v = 4001"),
    "unique_key": Kind("id INT NOT NULL UNIQUE, v INT", "VALUES (1, 1), (2, 2)", "UPDATE {t} SET v = 0 WHERE id = 2", said=("`id` = 2",)),
    "no_key": Kind("v INT", "VALUES (1), (2)", "UPDATE {t} SET v = 3 WHERE v = 2"),
    "no_key_twins": Kind("v INT", "VALUES (1), (1)", "UPDATE {t} SET v = 2"),
    "prefix_key": Kind("t TEXT, v INT, PRIMARY KEY (t(3))", "VALUES ('abcd', 1)", "UPDATE {t} SET t = 'abce'"),
    "missing_index": defined("ALTER TABLE {t} DROP KEY k", "`k` is missing"),
    "index_not_unique": defined("ALTER TABLE {t} DROP KEY u, ADD KEY u (b)", "`u`"),
    "extra_index": defined("ALTER TABLE {t} ADD UNIQUE x (a)", "extra index `x`"),
    "missing_column": defined("ALTER TABLE {t} DROP a", "`a` is missing"),
    "extra_column": defined("ALTER TABLE {t} ADD c INT", "extra column `c`"),
    "column_type": defined("ALTER TABLE {t} MODIFY a BIGINT DEFAULT 1", "bigint instead of int"),
    "column_default": defined("ALTER TABLE {t} ALTER a SET DEFAULT 2", "another default"),
    "collation": defined("ALTER TABLE {t} MODIFY b VARCHAR(9) COLLATE latin1_bin", "latin1_bin"),
    "foreign_key": defined("ALTER TABLE {t} ADD FOREIGN KEY (a) REFERENCES numbers (n)", "extra foreign key"),
    "engine": defined("ALTER TABLE {t} ENGINE = MyISAM", "not an InnoDB table"),
    "missing_table": defined("DROP TABLE {t}", "the table is missing"),
    "missing_file": defined("ALTER TABLE {t} DISCARD TABLESPACE", "the node cannot read it"),
}
ON_PRIMARY = {"on_primary": value("INT", "1", "2"), "column_on_primary": defined("ALTER TABLE {t} ADD c INT", "`c` is missing"),
              "file_on_primary": defined("ALTER TABLE {t} DISCARD TABLESPACE", "the primary cannot read it")}


def behind_the_back(lab, node, statements: str) -> None:
    """Runs statements on one node only. MySQL refuses even root on a replica, and the agent soon closes it again."""
    def done():
        is_closed = lab.flavour.name == "mysql" and lab.node(node).name != lab.node(lab.primary()).name
        text = f"SET GLOBAL super_read_only = 0; {UNLOGGED}; {statements}; SET GLOBAL super_read_only = 1" if is_closed else f"{UNLOGGED}; {statements}"
        result = lab.sql(node, text, timeout=120, check=False)
        check(result.ok or "ERROR 1290" in result.stderr, f"{statements}: {result.stderr}")
        return result.ok or result.stderr
    lab.wait_until(done, 60, "a change on one node", interval=0.1)


def make(lab, schema: str, statements: list[str]) -> None:
    lab.sql(lab.primary(), f"CREATE DATABASE {schema}; USE {schema}; SET sql_mode = '', time_zone = '+00:00'; {NUMBERS}{'; '.join(statements)}",
            timeout=300)
    lab.wait_in_sync(180)


def planted_differences_are_found(lab):
    primary, *replicas = engine.roles(lab)
    kinds = KINDS | ON_PRIMARY
    make(lab, "planted", [f"CREATE TABLE {name} ({kind.columns}); INSERT INTO {name} {kind.rows}" for name, kind in kinds.items()])
    wanted = {("extra_table", replicas[0]): Kind("", "", "", DEFINITION, ("no such table",))}
    behind_the_back(lab, replicas[0], "CREATE TABLE planted.extra_table (id INT PRIMARY KEY)")
    for number, (name, kind) in enumerate(kinds.items()):
        changed = primary if name in ON_PRIMARY else replicas[number % 2]
        behind_the_back(lab, changed, "USE planted; " + kind.change.format(t=name))
        wanted |= {(name, node): kind for node in (replicas if changed == primary else [changed])}

    status, said = equality.compare(lab, primary)
    found = {(finding["table"].removeprefix("planted."), finding["node"]): finding
             for finding in said["findings"] if (finding["table"] or "").startswith("planted.")}
    check(status == 1, f"systole compare has ended with {status}: {said}")
    check(found.keys() == wanted.keys(), f"missed: {sorted(wanted.keys() - found.keys())}; "
                                         f"not planted: {[found[where] for where in found.keys() - wanted.keys()]}")
    for where, kind in wanted.items():
        finding = found[where]
        check(finding["result"] == kind.result, f"{where} is reported as {finding}")
        if kind.result == DEFINITION:
            check(kind.said[0] in finding["why"], f"{where} is reported as {finding}")
        elif kind.said:
            check(sorted(finding["keys"]) == sorted(kind.said), f"{where} has the keys {finding['keys']}")
    return f"{len(kinds) + 1} kinds"


def keyed(key: str, values: str, more: str = "") -> str:
    """Returns the statements for a table of several chunks."""
    return f"({key}) {more}; INSERT IGNORE INTO {{t}} SELECT {values} FROM numbers WHERE n <= 3000"


AWKWARD = {
    "text_key": keyed("k VARCHAR(20) CHARSET utf8mb4 PRIMARY KEY", "CONCAT(ELT(1 + n % 5, 'a', 'B', 'ä', '''', '😀'), n, REPEAT(' ', n % 2))"),
    "wide_text_key": keyed("k VARCHAR(20) CHARSET utf16 PRIMARY KEY", "n"),
    "latin_key": keyed("k CHAR(9) COLLATE latin1_german2_ci PRIMARY KEY", "CONCAT(ELT(1 + n % 3, 'ä', 'af', 'ß'), n)"),
    "binary_key": keyed("k BINARY(16) PRIMARY KEY", "UNHEX(LEFT(SHA2(n, 256), 2 + 2 * (n % 15)))"),
    "float_key": keyed("k FLOAT PRIMARY KEY", "(n - 1500) / 7"),
    "double_key": keyed("k DOUBLE PRIMARY KEY", "(n - 1500) / 7e200"),
    "decimal_key": keyed("k DECIMAL(40, 20) PRIMARY KEY", "1 + n * 0.00000000000000000001"),
    "huge_key": keyed("k BIGINT UNSIGNED PRIMARY KEY", "18446744073709551615 - n"),
    "small_key": keyed("k SMALLINT PRIMARY KEY", "32768 - n"),
    "sparse_key": keyed("k BIGINT PRIMARY KEY", "IF(n < 1500, n, n * 1000000000)"),
    "zerofill_key": keyed("k INT(8) ZEROFILL PRIMARY KEY", "n"),
    "bit_key": keyed("k BIT(20) PRIMARY KEY", "n"),
    "set_key": keyed("s SET('z', 'a', 'm'), n INT, PRIMARY KEY (s, n)", "n % 8, n"),
    "enum_key": keyed("e ENUM('z', '2', 'a'), n INT, PRIMARY KEY (e, n)", "n % 4, n"),
    "time_key": keyed("k TIME(3) PRIMARY KEY", "SEC_TO_TIME((n - 1500) / 8)"),
    "timestamp_key": keyed("k TIMESTAMP PRIMARY KEY", "'2020-10-25' + INTERVAL n * 5 SECOND"),
    "zero_date_key": keyed("d DATE, y YEAR, n INT, PRIMARY KEY (d, y, n)", "IF(n < 2000, '0000-00-00', '2020-00-00'), 0, n"),
    "descending_key": keyed("a INT, b INT, PRIMARY KEY (a DESC, b)", "n % 7, n"),
    "key_called_found": keyed("found INT PRIMARY KEY, counted INT, `a``b {table}` INT", "n, n, n"),
    "nullable_unique": keyed("k INT UNIQUE", "NULLIF(n % 100, 0)"),
    "partitioned": keyed("k INT PRIMARY KEY", "n", "PARTITION BY HASH (k) PARTITIONS 5"),
    "generated": "(k INT PRIMARY KEY, t TIMESTAMP NULL, d DATETIME AS (t) VIRTUAL); INSERT INTO {t} (k, t) VALUES (1, '2020-01-01')",
    "odd ` ' \\ %_ .ä": keyed("k INT PRIMARY KEY", "n"),
    "empty": "(k INT PRIMARY KEY)",
    "blobs": "(k INT PRIMARY KEY, b LONGBLOB); INSERT INTO {t} VALUES (1, REPEAT('a', 2000000))",
    "printed_otherwise": "(k INT(11) AUTO_INCREMENT PRIMARY KEY, a INT, b INT, KEY a (a), KEY ab (a, b), KEY b (b)); INSERT INTO {t} VALUES (1, 1, 1)",
}
AWKWARD_ON = {
    "mariadb": {
        "versioned": "(k INT PRIMARY KEY, v INT) WITH SYSTEM VERSIONING; INSERT INTO {t} SELECT n, n FROM numbers WHERE n < 3000; UPDATE {t} SET v = 0",
        "versioned_by_transaction": "(k INT PRIMARY KEY, v INT, s BIGINT UNSIGNED AS ROW START, e BIGINT UNSIGNED AS ROW END, "
                                    "PERIOD FOR SYSTEM_TIME (s, e)) WITH SYSTEM VERSIONING; INSERT INTO {t} (k, v) VALUES (1, 1); UPDATE {t} SET v = 2",
        "uuid_key": keyed("k UUID PRIMARY KEY, a INET6", "MD5(n), IF(n % 2, NULL, '::1')"),
        "long_unique": keyed("k BLOB NOT NULL UNIQUE", "n"),
        "invisible": "(k INT PRIMARY KEY, v INT INVISIBLE); INSERT INTO {t} (k, v) VALUES (1, 1); CREATE SEQUENCE counter; DO NEXTVAL(counter)",
    },
    "mysql8": {
        "invisible": "(k INT NOT NULL, v INT INVISIBLE, i INT NOT NULL, UNIQUE (k), UNIQUE (i) INVISIBLE, KEY ((k + 1))); "
                     "INSERT INTO {t} (k, v, i) VALUES (1, 1, 1); SET sql_generate_invisible_primary_key = ON",
        "invisible_key": "(v INT); INSERT INTO {t} SELECT n FROM numbers WHERE n < 3000",
    },
}
PRINTED_OTHERWISE = "ALTER TABLE awkward.printed_otherwise MODIFY k INT(5) AUTO_INCREMENT, DROP KEY a, DROP KEY b, ADD KEY c (b), AUTO_INCREMENT = 99"
# What a server's new sessions begin with, on one replica. Each would change an answer.
SETTINGS = {"time_zone": "'+05:30'", "sql_mode": "'ANSI,PAD_CHAR_TO_FULL_LENGTH,NO_BACKSLASH_ESCAPES,NO_ZERO_DATE'", "max_allowed_packet": "65536",
            "sql_select_limit": "1", "max_join_size": "1", "completion_type": "'CHAIN'", "sql_quote_show_create": "0",
            "init_connect": "'SET NAMES latin1, autocommit = 0; START TRANSACTION WITH CONSISTENT SNAPSHOT'"}


def awkward_tables_are_equal(lab):
    primary, _, odd = engine.roles(lab)
    version = lab.sql(primary, "SELECT VERSION()")[0][0]
    tables = AWKWARD | AWKWARD_ON.get("mysql8" if lab.flavour.name == "mysql" and not version.startswith("5.") else lab.flavour.name, {})
    quoted = {name: "`" + name.replace("`", "``") + "`" for name in [*tables, "all_types", "no_rows", "numbers"]}
    make(lab, "awkward", [all_types.statements(lab.flavour.name, version, "awkward"), "SET sql_mode = '', time_zone = '+00:00'",
                          "CREATE VIEW a_view AS SELECT 1 AS one",
                          *(f"CREATE TABLE {quoted[name]} {text.replace('{t}', quoted[name])}" for name, text in tables.items())])
    behind_the_back(lab, odd, PRINTED_OTHERWISE)
    with lab.session(odd) as session, session.cursor() as cursor:
        cursor.execute("SET sql_log_bin = 0")       # else a MariaDB replica takes the rights of root away
        cursor.execute("SET " + ", ".join(f"@old_{name} = @@GLOBAL.{name}, GLOBAL {name} = {text}" for name, text in SETTINGS.items()))
        try:
            found = engine.passes(lab, "awkward")
        finally:
            cursor.execute("SET " + ", ".join(f"GLOBAL {name} = @old_{name}" for name in SETTINGS))
    check(all(finding.outcome == "equal" for finding in found), f"{[finding for finding in found if finding.outcome != 'equal'][:5]}")
    # Each row is in exactly one chunk.
    for name, table in quoted.items():
        shown = name.encode().decode("ascii", "replace").replace("\ufffd", "?")
        counted = [finding.rows for finding in found if finding.table == shown and finding.node == odd]
        rows = int(lab.sql(primary, f"SELECT COUNT(*) FROM awkward.{table}")[0][0])
        check(counted and sum(counted) == rows, f"the chunks of {table} have {counted} of its {rows} rows")
    check({finding.table for finding in found}.isdisjoint({"a_view", "counter"}), "a view or a sequence was taken for a table")
    return f"{len(quoted)} tables"


def an_account_without_select_compares_nothing(lab):
    _, denied, allowed = engine.roles(lab)
    user = lab.sql(denied, "SELECT user FROM mysql.user WHERE host = '%' AND repl_slave_priv = 'Y'")[0][0]
    make(lab, "closed", ["DO 0"])
    behind_the_back(lab, denied, f"REVOKE SELECT ON *.* FROM '{user}'@'%'")
    try:
        found = {(finding.node, finding.outcome) for finding in engine.passes(lab, "closed")}
        check(found == {(denied, "denied"), (allowed, "equal")}, f"{found}")
        found = {finding.outcome for finding in engine.passes(lab, "closed", reference=denied)}
        check(found == {"denied"}, f"with such a reference: {found}")
    finally:
        behind_the_back(lab, denied, f"GRANT SELECT ON *.* TO '{user}'@'%'")


TESTS = [("equal tables with awkward keys, types and settings are equal", awkward_tables_are_equal),
         ("an account without SELECT compares nothing", an_account_without_select_compares_nothing),
         ("planted differences are found on the right node", planted_differences_are_found)]
