"""Backups of a large database, with the limits that systemd gives to Pacemaker and to a login."""
from suite import check_law
from durabilitykit.look import wait_whole

from .automatic import wait_for_backup
from .look import value_at

PARTITIONS = 1800


def many_files(lab):
    primary = wait_whole(lab)
    wait_for_backup(lab)
    lab.sql(primary, f"CREATE TABLE lab.parted (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS {PARTITIONS}; "
                     "INSERT INTO lab.parted VALUES (1), (1799)", timeout=120)
    lab.wait_in_sync()
    for words in (["backup"], ["backup", "--verify"]):
        lab.node(1).run(["systole", *words], timeout=600, check=True)
    check_law(value_at(lab, "SELECT SUM(id) FROM lab.parted", "--latest")[0] == "1800", "the rows are not restored")


TESTS = [(f"{PARTITIONS} partitions are backed up with a limit of 1,024 open files", many_files)]
