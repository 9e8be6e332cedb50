"""A mistake of many statements comes back whole, by the command that `systole find` prints."""
import re
import shlex

from suite import check, check_law
from durabilitykit.look import wait_whole
from labkit.resources import SOCKET
from upkeepkit.command import ends

from .automatic import wait_for_backup
from .look import beside, beside_sql

TABLES = [f"t{number}" for number in range(1, 7)]
ROWS = "INSERT INTO {} VALUES " + ", ".join(f"({number}, {number})" for number in range(1, 601))


def content(schema: str) -> str:
    return "; ".join(f"SELECT COUNT(*), SUM(due) FROM {schema}.{table}" for table in TABLES)


def dump_take(lab, primary: str, schema: str, options: str) -> None:
    without_gtids = "--set-gtid-purged=OFF" if lab.flavour.name == "mysql" else ""
    lab.node(primary).run(f"PATH=$(dirname {lab.flavour.daemon}):$PATH; mysqldump -uroot --socket={SOCKET} {without_gtids} {options} "
                          f"--databases {schema} > /run/dump.sql", check=True)


def dump_loaded(options: str):
    def mistake(lab, primary: str, schema: str):
        dump_take(lab, primary, schema, options)
        lab.sql(primary, "".join(f"INSERT INTO {schema}.{table} VALUES (1000, 7);" for table in TABLES))
        yield
        lab.sql(primary, lab.node(primary).run("cat /run/dump.sql", check=True).stdout, timeout=60)
    return mistake


def loop_of_sessions(lab, primary: str, schema: str):
    yield
    for table in TABLES:
        lab.sql(primary, f"TRUNCATE {schema}.{table}")


def purge_in_batches(lab, primary: str, schema: str):
    yield
    lab.sql(primary, f"DELETE FROM {schema}.t1 ORDER BY id LIMIT 150;" * 4)


def migration(lab, primary: str, schema: str):
    yield
    lab.sql(primary, f"USE {schema}; ALTER TABLE t1 DROP due; UPDATE t2 SET due = 0; RENAME TABLE t3 TO old; DROP TABLE t4, t5")


def comes_back(schema: str, mistake):
    """mistake: prepares, yields, and then does its harm."""
    def test(lab):
        primary = wait_whole(lab)
        wait_for_backup(lab)
        lab.sql(primary, f"CREATE DATABASE {schema}; USE {schema};" +
                "".join(f"CREATE TABLE {table} (id INT PRIMARY KEY, due INT); {ROWS.format(table)};" for table in TABLES))
        steps = mistake(lab, primary, schema)
        next(steps)
        before = lab.sql(primary, content(schema))
        next(steps, None)
        said = ends(lab, primary, 0, "systole restore --before", "find", schema)
        check(ends(lab, primary, 0, "", "find", schema, terminal=True).split() == said.split(), "a terminal gets another answer than a script")
        with beside(lab, primary, *shlex.split(re.search(r"systole restore (.*) --to ", said)[1])):
            tables = beside_sql(lab, primary, f"SELECT table_name FROM information_schema.tables WHERE table_schema = '{schema}' ORDER BY 1")
            is_whole = tables == [[table] for table in TABLES] and beside_sql(lab, primary, content(schema)) == before
            check_law(is_whole, f"the tables {tables} are not as before the mistake:\n{said}")
    return test


TESTS = [("an old dump that was loaded over six tables", comes_back("dumped", dump_loaded(""))),
         ("an old dump that drops its schema first", comes_back("replaced", dump_loaded("--add-drop-database"))),
         ("a loop that logs in for each table", comes_back("looped", loop_of_sessions)),
         ("a DELETE in batches", comes_back("purged", purge_in_batches)),
         ("a migration that was meant for another database", comes_back("migrated", migration))]
