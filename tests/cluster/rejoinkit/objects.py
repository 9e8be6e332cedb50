"""Objects that a copy or a change of role does not carry by itself: prepared transactions, views, temporary and MEMORY tables."""
import contextlib
import threading
from concurrent.futures import ThreadPoolExecutor

from suite import Trial, check, check_law, judge_lived_in, lived_in
from durabilitykit.hands import copies
from durabilitykit.look import others, says, wait_acknowledging, wait_whole

from .data import COPY_S, diverge, schema_is_there, wait_refilled, worker_log

COPIES_MAX = 5
# It stands in for mariadb-dump, and holds a dump back between Systole's checks and the snapshot.
GATE = """#!/bin/sh
case $* in *--all-databases*) touch /tmp/dumps; while test -e /tmp/wait; do sleep 0.1; done ;; esac
exec "$0.real" "$@"
"""


def switch_over(lab, name):
    lab.move(name)
    lab.wait_until(lambda: lab.primary() == name, 60, f"{name} to be promoted")
    lab.clear()


def wait_until_said(lab, name, text):
    lab.wait_until(lambda: text in says(lab, name) or says(lab, name), 60, f"{name} to say {text!r}")


@contextlib.contextmanager
def replaced(node, program, script=None):
    """Takes a program away from the node, or puts a script in its place."""
    node.run(["mv", program, program + ".real"], check=True)
    try:
        if script:
            node.run(f"cat > {program}; chmod 755 {program}", stdin=script, check=True)
        yield
    finally:
        node.run(["mv", program + ".real", program], check=True)


def dumps_only(lab, name):
    return replaced(lab.node(name), "/usr/bin/mbstream")


@contextlib.contextmanager
def nothing_prepared(lab):
    lived_in.commit_prepared(lab, lab.primary())
    try:
        yield
    finally:
        lived_in.prepare_again(lab, lab.primary())


def prepared_is_copied(lab):
    name = others(lab, wait_whole(lab))[0]
    wait_refilled(lab, name, diverge(lab, name))
    check_law(lab.sql(name, "XA RECOVER"), f"the copy on {name} lacks the prepared transaction")
    wait_whole(lab)
    switch_over(lab, name)
    wait_whole(lab)
    with nothing_prepared(lab):
        judge_lived_in(lab)
    judge_lived_in(lab)


def prepared_all_the_time(lab):
    primary = wait_whole(lab)
    name, done = others(lab, primary)[0], threading.Event()
    lab.sql(primary, "CREATE TABLE lab.transfers (id INT AUTO_INCREMENT PRIMARY KEY)")

    def transfer(client):
        count = 0
        with lab.session(primary) as session:
            while not done.wait(0.02):
                xid = f"'{client}-{count}'"
                for statement in (f"XA START {xid}", "INSERT INTO lab.transfers VALUES ()", f"XA END {xid}", f"XA PREPARE {xid}", f"XA COMMIT {xid}"):
                    session.query(statement)
                count += 1
        return count
    before = copies(lab, name)
    with ThreadPoolExecutor() as pool:
        clients = pool.map(transfer, range(3))
        try:
            wait_refilled(lab, name, diverge(lab, name))
        finally:
            done.set()
    committed = sum(clients)
    lab.wait_in_sync()
    counts = [int(lab.sql(node, "SELECT COUNT(*) FROM lab.transfers")[0][0]) for node in lab.nodes]
    check_law(set(counts) == {committed}, f"of {committed} committed transactions the nodes have {counts}")
    judge_lived_in(lab)
    lab.sql(primary, "DROP TABLE lab.transfers")
    return f"{committed} transactions, {copies(lab, name) - before} copies"


def dump_waits(lab):
    name = others(lab, wait_whole(lab))[0]
    with dumps_only(lab, name):
        schema = diverge(lab, name)
        wait_until_said(lab, name, lived_in.XID)
        check(schema_is_there(lab, name, schema), f"{name} has given its data away")
        with nothing_prepared(lab):
            wait_refilled(lab, name, schema)
            judge_lived_in(lab)


def prepared_as_dump_begins(lab):
    primary = wait_whole(lab)
    name, donor = others(lab, primary)
    node = lab.node(name)
    with replaced(node, "/usr/bin/mariadb-dump", GATE):
        node.run("rm -f /tmp/dumps; touch /tmp/wait", check=True)
        with dumps_only(lab, name), nothing_prepared(lab):
            schema = diverge(lab, name)
            lab.wait_until(lambda: node.run("test -e /tmp/dumps").ok, 60, "the dump to begin")
        lab.wait_until(lambda: bool(lab.sql(donor, "XA RECOVER")), 30, f"{donor} to prepare the transaction")
        node.run("rm /tmp/wait", check=True)
        wait_refilled(lab, name, schema)
    judge_lived_in(lab)


def aria_elsewhere(lab):
    """Neither the files nor a dump would have its rows. It has another option before DATA DIRECTORY."""
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    for node in lab.nodes:
        node.run("install -d -o mysql /srv/tables", check=True)
    lab.sql(primary, "CREATE TABLE lab.apart (id INT PRIMARY KEY) ENGINE=Aria MAX_ROWS=9 DATA DIRECTORY='/srv/tables'")
    lab.wait_in_sync()
    schema = diverge(lab, name)
    wait_until_said(lab, name, "lab.apart (Aria with a DATA DIRECTORY)")
    check(schema_is_there(lab, name, schema), f"{name} has given its data away")
    lab.sql(primary, "DROP TABLE lab.apart")
    wait_refilled(lab, name, schema)


def invalid_view(lab):
    primary = wait_whole(lab)
    name = others(lab, primary)[0]
    lab.sql(primary, "CREATE TABLE lab.gone (id INT); CREATE VIEW lab.stale AS SELECT id FROM lab.gone; DROP TABLE lab.gone")
    with nothing_prepared(lab):
        with dumps_only(lab, name):
            schema = diverge(lab, name)
            wait_until_said(lab, name, "lab.stale")
            check(schema_is_there(lab, name, schema), f"{name} has given its data away")
        wait_refilled(lab, name, schema)
    check_law(lab.sql(name, "SHOW TABLES FROM lab LIKE 'stale'"), f"the copy on {name} lacks the view")
    lab.sql(primary, "DROP VIEW lab.stale")


def temporary_table(lab):
    """The Trial's session ends on the old primary, where MariaDB logs the DROP of its table."""
    name = wait_whole(lab)
    before = copies(lab, name), lab.node(name).mysqld_pid()
    with Trial(lab, expect_move=True) as trial:
        switch_over(lab, others(lab, name)[0])
        wait_acknowledging(lab)
    check((copies(lab, name), lab.node(name).mysqld_pid()) == before, f"{name} was restarted or rebuilt: {worker_log(lab, name)[-500:]}")
    return trial.note


def restarted_donor(lab):
    """The first use of a MEMORY table after a restart writes to the binary log. The checks before a copy must not spoil the donor that way."""
    name, donor = others(lab, wait_whole(lab))
    lab.fault("kill-mysqld", donor)
    wait_whole(lab)
    before = [copies(lab, name), copies(lab, donor)]
    with Trial(lab, expect_move=False, settle=COPY_S) as trial:
        wait_refilled(lab, name, diverge(lab, name))
    check([copies(lab, name) - 1, copies(lab, donor)] == before, f"one copy was not enough: {worker_log(lab, name)[-900:]}")
    return trial.note


def restarted_donor_of_dump(lab):
    """Under writes, a replica may need a rebuild for what a dump has left there."""
    primary = wait_whole(lab)
    with nothing_prepared(lab):
        note = restarted_donor(lab)
    source = worker_log(lab, others(lab, primary)[0]).rpartition("provisioning: copies from ")[2].partition("\n")[0]
    check(source.startswith(primary) or "as statements" not in source, f"a dump has opened the MEMORY table of {source}")
    return f"{note}; from {source}"


@contextlib.contextmanager
def counting(lab):
    """Updates the old row of lab.counters on the primary each second."""
    done = threading.Event()

    def count():
        while not done.wait(1):
            if primary := lab.vip_node():
                lab.sql(primary, "SET SESSION binlog_format = ROW; UPDATE lab.counters SET hits = hits + 1", check=False)
    thread = threading.Thread(target=count)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def memory_table(lab):
    """The restart empties the table, and so does each copy of files."""
    name = wait_whole(lab)
    lab.sql(name, "CREATE TABLE lab.counters (id INT PRIMARY KEY, hits INT) ENGINE=MEMORY; INSERT INTO lab.counters VALUES (1, 0)")
    lab.wait_in_sync()
    before = copies(lab, name)

    def has_stopped():
        check(copies(lab, name) - before <= COPIES_MAX, f"{name} is rebuilt without end")
        return "provisioning stopped" in says(lab, name) or says(lab, name)
    with counting(lab):
        lab.fault("kill-mysqld", name)
        lab.wait_until(has_stopped, COPY_S, f"the rebuilds of {name} to stop")
        sentence, made = says(lab, name), copies(lab, name) - before
        lab.sql(lab.primary(), "ALTER TABLE lab.counters ENGINE=InnoDB")
        lab.node(name).run(["systole", "rebuild", name, "--yes"], timeout=COPY_S, check=True)
    primary = wait_whole(lab, COPY_S)
    lab.wait_in_sync()
    rows = [lab.sql(node, "SELECT hits FROM lab.counters") for node in lab.nodes]
    lab.sql(primary, "DROP TABLE lab.counters")
    check_law(rows[0] and all(found == rows[0] for found in rows), f"lab.counters differs: {rows}")
    check("lab.counters" in sentence, f"the table is not named: {sentence}")
    judge_lived_in(lab)
    return f"after {made} copies: {sentence.strip()}"


def tests(server):
    dumps = [("a dump waits for a prepared XA transaction, and then carries the whole site", dump_waits),
             ("an XA transaction that is prepared as a dump begins is not lost", prepared_as_dump_begins),
             ("a restarted donor with a MEMORY table gives a good dump", restarted_donor_of_dump),
             ("a view that cannot be dumped is named, and comes with the files", invalid_view),
             ("an Aria table outside the data directory is named before any copy", aria_elsewhere)]
    return [("a temporary table costs the old primary no restart and no rebuild", temporary_table),
            ("a prepared XA transaction is committed on a rebuilt node", prepared_is_copied),
            ("a copy under a stream of XA transactions has them all", prepared_all_the_time),
            ("a restarted donor with a MEMORY table gives a good copy", restarted_donor),
            *(dumps if server == "mariadb" else []),
            ("rebuilds for a busy MEMORY table stop, and name it", memory_table)]
