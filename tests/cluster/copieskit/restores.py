"""A backup, a restored table and the runbook's way back for a dropped table have the stored values of the original."""
import re

from suite import check, check_law, judge_lived_in
from commandkit.ask import plain
from durabilitykit.look import others, wait_whole
from labkit import all_types, lived_in
from restorekit.look import BESIDE, beside
from upkeepkit.command import ends

from .look import commands, expect_all_types, type_in


def backup(lab):
    primary = wait_whole(lab)
    with beside(lab, primary, "--latest") as said:
        judge_lived_in(lab, [primary], socket=BESIDE + "/socket")
    check("That concerns site.all_types, site.no_rows." in plain(said), f"the tables that a dump would change are not named: {said}")


def one_table(lab):
    primary = wait_whole(lab)
    ends(lab, primary, 0, "lab.again is on the primary", "restore", "--latest", "--table", "site.all_types", "--as", "lab.again")
    expect_all_types(lab, "lab.again")


def dropped_table(lab):
    """The runbook's commands, for a table whose trigger must not fire for the rows that come back. Its rows come from the archive."""
    primary, made = wait_whole(lab), lived_in.recorded(lab)
    names = ", ".join(f"`{name}`" for name in ("id", *all_types.columns_of(lab.flavour.name, made["version"])))
    lab.sql(primary, f"{all_types.LENIENT}; CREATE DATABASE shop; CREATE TABLE shop.orders LIKE site.all_types; "
                     f"INSERT INTO shop.orders ({names}) SELECT {names} FROM site.all_types; "
                     "CREATE TABLE shop.numbers (id INT PRIMARY KEY); INSERT INTO shop.numbers SELECT id FROM shop.orders; "
                     "ALTER TABLE shop.orders ADD CONSTRAINT numbered FOREIGN KEY (id) REFERENCES shop.numbers (id); "
                     "CREATE TRIGGER shop.spoil BEFORE INSERT ON shop.orders FOR EACH ROW SET NEW.`int` = 7")
    lab.sql(primary, "DROP TABLE shop.orders")
    gtid = re.search(r"--before (\S+)", ends(lab, primary, 0, "DROP TABLE", "find", "shop.orders"))[1]
    with beside(lab, primary, "--before", gtid):
        for line in commands("runbooks/dropped-table.md", "Exact values"):
            type_in(lab, primary, line.replace("0-1-4711", gtid))
    expect_all_types(lab, "shop.orders", ["all types"])         # the server itself rounds a FLOAT's default at LIKE and at ALTER TABLE
    found = lab.sql(primary, "SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = 'shop'; "
                             "SELECT constraint_name FROM information_schema.referential_constraints WHERE constraint_schema = 'shop'")
    check_law(found == [["spoil"], ["numbered"]], f"the table has the triggers and foreign keys {found}")


def stopped_replica(lab):
    """The commands for a delayed replica. A delay would change nothing about them."""
    name = others(lab, wait_whole(lab))[0]
    lab.expect_restart(name)
    lab.expect_failure(name)
    client = "mariadb" if lab.flavour.name == "mariadb" else "mysql"
    lines = commands("how-to/non-voting-replicas.md", "A delayed replica")
    for line in (line for line in lines if "systole-db-delay" not in line):
        type_in(lab, name, line.replace("node5", name).replace("/var/lib/mysql", lab.datadir).replace("mariadb -e", client + " -e")
                .replace("shop.orders", "site.all_types --as lab.delayed"))
    wait_whole(lab)
    expect_all_types(lab, "lab.delayed")


TESTS = [("a backup has all values, and its screen names the tables that a dump would change", backup),
         ("a restored table has all values", one_table),
         ("a dropped table comes back by the runbook with all values", dropped_table),
         ("a table from a stopped replica has all values", stopped_replica)]
