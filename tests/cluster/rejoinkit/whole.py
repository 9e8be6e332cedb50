"""A copy is complete, or it is refused by name while this node still has its data."""
from suite import Trial, check, check_law
from durabilitykit.hands import copies
from durabilitykit.look import others, wait_acknowledging, wait_whole

from .data import COPY_S, diverge, said, schema_is_there, wait_refilled
from .objects import nothing_prepared


def foreign_tables(lab):
    """CLONE would leave a table of MyISAM empty. The diverged node keeps its data until the table is one of InnoDB's, and is filled then by itself.
    Where the account is one of an older version, which is shown no tables, the copy is judged afterwards, and does not count."""
    primary = wait_whole(lab)
    account = lab.sql(primary, "SELECT user FROM mysql.user WHERE host = '%' AND repl_slave_priv = 'Y' LIMIT 1")[0][0]
    for shown in (True, False):
        lab.sql(primary, f"{'GRANT' if shown else 'REVOKE'} REFERENCES ON *.* {'TO' if shown else 'FROM'} '{account}'@'%'; "
                         "CREATE TABLE lab.foreign_rows (id INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO lab.foreign_rows VALUES (1)")
        lab.wait_in_sync()
        with Trial(lab, expect_move=False, settle=COPY_S) as trial:
            name = others(lab, trial.before)[0]
            before, schema = copies(lab, name), diverge(lab, name)
            lab.wait_until(lambda: "lab.foreign_rows" in said(lab, name), COPY_S, f"{name} to name the table")
            if shown:
                check(schema_is_there(lab, name, schema), f"{name} has given its data away")
                check(copies(lab, name) == before, f"{name} was filled without the rows of a table")
            lab.sql(trial.before, "ALTER TABLE lab.foreign_rows ENGINE=InnoDB")
            wait_refilled(lab, name, schema)
        rows = lab.sql(name, "SELECT COUNT(*) FROM lab.foreign_rows")[0][0]
        check_law(rows == "1", f"{name} has {rows} rows of a table that has one")
        lab.sql(trial.before, "DROP TABLE lab.foreign_rows")
    lab.sql(lab.primary(), f"GRANT REFERENCES ON *.* TO '{account}'@'%'")
    return trial.note


def history(lab):
    """MariaDB: the old versions of rows are in the copy, too, be it a dump or files; and a table that had a place of its own can be used."""
    primary = wait_whole(lab)
    lab.sql(primary, "CREATE TABLE lab.versions (id INT PRIMARY KEY, a INT) ENGINE=InnoDB WITH SYSTEM VERSIONING; "
                     "INSERT INTO lab.versions VALUES (1, 1); UPDATE lab.versions SET a = 2")
    lab.wait_in_sync()
    with nothing_prepared(lab), Trial(lab, expect_move=False, settle=COPY_S) as trial:
        name = others(lab, trial.before)[0]
        before = copies(lab, name)
        wait_refilled(lab, name, diverge(lab, name))
        wait_acknowledging(lab, COPY_S)
    check(copies(lab, name) > before, f"{name} came back without a copy")
    found = [lab.sql(node, "SELECT id, a, row_start, row_end FROM lab.versions FOR SYSTEM_TIME ALL ORDER BY a") for node in (trial.before, name)]
    check_law(len(found[0]) == 2 and found[0] == found[1], f"the history of {trial.before} and {name} differs: {found}")
    lab.sql(lab.primary(), "DROP TABLE lab.versions")
    return trial.note


def tests(server):
    if server == "mysql":
        return [("a node is not filled without the rows of MyISAM tables", foreign_tables)]
    return [("the history of versioned tables is in the copy", history)]
