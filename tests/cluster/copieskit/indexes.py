"""A dump builds secondary indexes afterwards, and each definition ends as the donor's."""
import re

from suite import Trial, check, check_law
from durabilitykit.look import others, wait_whole
from labkit.large_schema import numbers, printed
from rejoinkit.data import wait_refilled, worker_log
from rejoinkit.objects import GATE, replaced
from versionskit.life import diverge_at_once

from .rebuilds import by_dump, rebuild

ROWS = 30000
COLUMNS = "id INT NOT NULL, a INT, b INT, note VARCHAR(100)"
# By name: what follows COLUMNS, and the indexes that are to be built afterwards. None: FULLTEXT's own tables disturb the numbers that tell.
TABLES = {
    "customers": (", PRIMARY KEY (id), KEY first (note), KEY referred (a), KEY last (b, a))", {"first", "last"}),
    "orders": (", counter INT NOT NULL AUTO_INCREMENT, price FLOAT DEFAULT 12345.67, cake CHAR(1) CHARACTER SET utf8mb4 DEFAULT '🍰', PRIMARY KEY (id), "
               "UNIQUE KEY one (note), KEY z (b) USING BTREE, KEY counted (counter), KEY refers (a), KEY prefix (note(5), b DESC) COMMENT 'it''s, \\\\', "
               "CONSTRAINT ordered FOREIGN KEY (a) REFERENCES customers (a) ON DELETE CASCADE) AUTO_INCREMENT=1000", {"one", "z", "prefix"}),
    "sorted": (", PRIMARY KEY (id), KEY z (note), KEY y (b, note), KEY x (a))", {"x", "y", "z"}),
    "keyless": (", KEY z (note))", {"z"}),
    "promoted": (", UNIQUE KEY clustered (id), UNIQUE KEY other (a), KEY z (note))", {"z"}),
    "odd": (", `x\n  KEY ``q`` (``a``),` INT COMMENT '\n) ', PRIMARY KEY (id), KEY `,``z` (note))", {",`z"}),
    "compressed": (", PRIMARY KEY (id), KEY z (note)) ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=4", {"z"}),
    "parted": (", PRIMARY KEY (id), KEY z (note)) PARTITION BY HASH (id) PARTITIONS 7", {"z"}),
    "searched": (", PRIMARY KEY (id), FULLTEXT KEY words (note), KEY z (b))", None),
    "computed": (", twice INT AS (a * 2) VIRTUAL, PRIMARY KEY (id), KEY v (twice), KEY z (note))", set()),
}
OF_MARIADB = {
    "versioned": (", PRIMARY KEY (id), KEY z (note)) WITH SYSTEM VERSIONING", set()),
    "hashed": (", PRIMARY KEY (id), UNIQUE KEY h (note) USING HASH, KEY z (b))", set()),
    "aria": (", PRIMARY KEY (id), KEY z (note)) ENGINE=Aria", set()),
}


def tables(lab):
    return {**TABLES, **(OF_MARIADB if lab.flavour.name == "mariadb" else {})}


def fill(lab, node):
    """A row of `orders` is added and deleted, so that its counter stands above all rows, and at the same number on all nodes."""
    lab.sql(node, "CREATE DATABASE indexed")
    for name, (rest, _) in tables(lab).items():
        lab.sql(node, f"USE indexed; SET @unused = 0 /*!80400 , restrict_fk_on_non_standard_key = 0 */; CREATE TABLE {name} ({COLUMNS}{rest}; "
                      f"INSERT INTO {name} (id, a, b, note) SELECT i, i, CRC32(i) % 1000, SHA2(i, 256) FROM {numbers(ROWS)} ORDER BY i", timeout=120)
    lab.sql(node, "INSERT INTO indexed.orders (id, counter) VALUES (-1, 900000); DELETE FROM indexed.orders WHERE id = -1")


def described(lab, node, table):
    """Returns a table's definition, and its rows as the table has them and as each B-tree counts them."""
    found = {"definition": printed(lab, node, "indexed." + table).replace(f"`{table}`", "`t`", 1),
             "rows": lab.sql(node, f"SELECT SUM(1), SUM(CRC32(CONCAT(id, a, b, note))) FROM indexed.{table}"),
             "check": lab.sql(node, f"CHECK TABLE indexed.{table}", timeout=60)[-1][-1]}
    check("ENGINE=" in found["definition"], f"the definition of {table} is cut short: {found}")
    if "`price`" in found["definition"]:
        found["defaults"] = lab.sql(node, f"SELECT DEFAULT(price) * 1e0, HEX(DEFAULT(cake)) FROM indexed.{table} LIMIT 1")
    return found


def built_afterwards(lab, node, table):
    """Returns the names of the indexes that are younger than their table. InnoDB numbers the indexes that one statement makes in a row."""
    views = "information_schema.innodb_" + ("sys_" if lab.sql(node, "SHOW TABLES FROM information_schema LIKE 'INNODB_SYS_INDEXES'") else "")
    rows = lab.sql(node, f"SELECT i.name, index_id FROM {views}indexes i JOIN {views}tables t USING (table_id) "
                         f"WHERE LOWER(t.name) IN ('indexed/{table}', 'indexed/{table}#p#p0') ORDER BY index_id")
    return {name for name, number in rows if int(number) >= int(rows[0][1]) + len(rows)}


def expect_restored(lab, node, copy, table="orders"):
    """Compares a table that `systole restore --table` has made, and which has no foreign keys, with the original."""
    found, wanted = described(lab, node, copy), described(lab, node, table)
    wanted["definition"] = re.sub(r",\n  CONSTRAINT .*", "", wanted["definition"])
    for side in (found, wanted):
        side.pop("defaults", None)      # the server rounds a FLOAT's default when the foreign keys are dropped
        side["definition"] = re.sub(r" AUTO_INCREMENT=\d+", "", side["definition"])       # MySQL 5.7 keeps none in its files
    check_law(found == wanted, f"the copy has {found}, and the table {wanted}")


def dumped(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    fill(lab, primary)
    lab.wait_in_sync(120)
    with by_dump(lab, name), Trial(lab, expect_move=False):
        rebuild(lab, name)
    for table in tables(lab):
        found, wanted = described(lab, name, table), described(lab, primary, table)
        check_law(found == wanted, f"{name} has {found} for {table}, and the primary {wanted}")
    for table, (_, postponed) in tables(lab).items():
        found = built_afterwards(lab, name, table)
        check(postponed in (found, None), f"of {table}, {found or 'no index'} was built afterwards, and not {postponed}")
    check("row by row" not in worker_log(lab, name), worker_log(lab, name))
    lab.sql(primary, "DELETE FROM indexed.customers WHERE id = 5")
    lab.wait_in_sync()
    check_law(not lab.sql(name, "SELECT id FROM indexed.orders WHERE a = 5"), f"the foreign key does not cascade on {name}")
    lab.sql(primary, "DROP DATABASE indexed", timeout=60)


def synced_at_the_end(lab):
    """The dump is held up for longer than a monitor's interval. Its node loses power as soon as the copy counts as complete."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    node, settings = lab.node(name), "SELECT @@innodb_flush_log_at_trx_commit, @@sync_frm, @@max_allowed_packet"
    lab.sql(primary, f"CREATE TABLE lab.zz (id INT PRIMARY KEY, note CHAR(32), KEY (note)); INSERT INTO lab.zz SELECT i, MD5(i) FROM {numbers(ROWS)}")
    before = lab.sql(name, settings)
    with replaced(node, "/usr/bin/mariadb-dump", GATE), by_dump(lab, name):
        node.run("rm -f /tmp/dumps; touch /tmp/wait", check=True)
        schema = diverge_at_once(lab, name)
        lab.wait_until(lambda: node.run("test -e /tmp/dumps").ok, 60, "the dump to begin")
        during = lab.sql(name, settings)
        node.run("sleep 12")
        screen = lab.node(primary).run("systole; crm_mon -1A").stdout
        node.run(f"rm /tmp/wait; while test -e {lab.datadir}/.systole-filling; do sleep 0.01; done", timeout=120, check=True)
        after, log = lab.sql(name, settings), worker_log(lab, name)
        tainted = node.run("test -e /var/lib/systole/db/not-power-safe").ok
        lab.expect_restart(name)
        node.power_off(powercut=True)
        node.power_on()
        wait_refilled(lab, name, schema)
    check(during[0][:2] == ["0", "0"] and after == before, f"the settings were {before}, then {during}, and at the end {after}")
    check("innodb_flush_log" not in screen, f"the dump's setting is blamed: {screen}")
    check(not tainted, f"after the dump, {name} does not count as power-safe")
    check(worker_log(lab, name).count("copies from") == log.count("copies from"), "the copy was made again after the power cut")
    found, wanted = (lab.sql(each, "CHECKSUM TABLE lab.zz; SHOW CREATE TABLE lab.zz") for each in (name, primary))
    check_law(found == wanted, f"{name} has {found}, and the primary {wanted}")
    wait_whole(lab)


TESTS = [*(("a dump builds indexes afterwards, and keeps each definition", dumped, server) for server in ("mariadb", "mysql57")),
         ("a node stays power-safe through a dump, which then survives a power cut", synced_at_the_end, "mariadb")]
