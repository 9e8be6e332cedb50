"""An applier that waits for its turn to commit has prepared its transaction. mariadb-backup copies that, and no server starts on it."""
import os
from concurrent.futures import ThreadPoolExecutor

from suite import check
from durabilitykit.look import others, wait_whole
from labkit.resources import LAB_CNF
from rejoinkit.purge import standby
from upkeepkit.command import ends

from .look import expect_complete, expect_rows, rows_at
from .understated import empty, noted, seeded, wrap

WAITING = "SELECT id FROM information_schema.processlist WHERE state = 'Waiting for prior transaction to commit'"
PLACES = ("innodb_data_home_dir", "innodb_log_group_home_dir", "innodb_undo_directory", "aria_log_dir_path")
# Only a replica that is in sync is asked for a copy. This gives the time to hold it up afterwards.
GATE = """#!/bin/sh
[ "$1" != --prepare ] || exec "$0.real" "$@"
touch /tmp/asked
while test -e /tmp/wait; do sleep 0.1; done
"$0.real" "$@" && touch /tmp/copied
"""


def copied_while_prepared(lab, donor, row, copy):
    """The insert of that row stands behind an update that waits for a lock. Returns the rows that were committed."""
    primary, node = lab.primary(), lab.node(donor)
    lab.sql(donor, "STOP SLAVE; SET GLOBAL slave_parallel_mode = optimistic; START SLAVE")
    lab.sql(primary, "CREATE OR REPLACE TABLE lab.held (id INT PRIMARY KEY); INSERT INTO lab.held VALUES (1);"
                     f"INSERT INTO lab.writes VALUES ({row - 1}, 0, 'committed')")
    had = set(lab.rows(wait_whole(lab)))
    wrap(node, GATE)
    node.run("rm -f /tmp/asked /tmp/copied; touch /tmp/wait", check=True)
    with ThreadPoolExecutor() as pool, lab.session(donor) as session, session.cursor() as cursor:
        command = pool.submit(copy)
        lab.wait_until(lambda: os.path.exists(node.path("/tmp/asked")), 60, f"{donor} to be asked for a copy")
        cursor.execute("BEGIN")
        cursor.execute("SELECT * FROM lab.held LOCK IN SHARE MODE")
        lab.sql(primary, f"UPDATE lab.held SET id = 2; INSERT INTO lab.writes VALUES ({row}, 0, 'prepared')")
        lab.wait_until(lambda: bool(lab.sql(donor, WAITING)), 20, "an applier to wait for its turn")
        os.remove(node.path("/tmp/wait"))
        lab.wait_until(lambda: os.path.exists(node.path("/tmp/copied")), 60, "the copy to end")
    command.result()
    return had


def restored(lab):
    replica = others(lab, wait_whole(lab))[0]
    had = copied_while_prepared(lab, replica, 101, lambda: ends(lab, replica, 0, "The backup is", "backup"))
    expect_rows(rows_at(lab, 1, noted(lab)[0]), had, "the backup")
    return expect_complete(lab)


def rebuilt(lab):
    """With enough data for a copy of files, and an option file that spells out where they are: a server on the copy must not look there."""
    primary = wait_whole(lab)
    donor, name = others(lab, primary)
    node = lab.node(name)
    lab.sql(primary, "CREATE TABLE lab.ballast (PRIMARY KEY (seq)) SELECT seq, REPEAT('x', 4000) AS x FROM lab.seq_1_to_20000; ANALYZE TABLE lab.ballast", 120)
    node.run(f"cat >> {LAB_CNF}", stdin="[mysqld]\n" + "".join(f"{place} = /var/lib/mysql/\n" for place in PLACES), check=True)

    def refill():
        empty(lab, name)
        standby(lab, name, False)
    copied_while_prepared(lab, donor, 103, refill)
    lab.sql(wait_whole(lab), "DROP TABLE lab.ballast")
    log = node.run("cat /var/lib/systole/db/worker.log").stdout
    check(log.count("provisioning: copied") == 1, f"{name} was to be copied once: {log}")
    expect_rows(set(lab.rows(name)), set(lab.rows(primary)), name)
    expect_rows(rows_at(lab, name, "--latest"), set(lab.rows(primary)), "the archive")


TESTS = [("a backup with a prepared transaction is restored", restored),
         ("a node replicates what its backup had only prepared", seeded),
         ("a node is rebuilt from a donor with a prepared transaction", rebuilt)]
