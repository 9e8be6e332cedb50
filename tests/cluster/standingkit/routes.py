"""What load balancers are told while no monitor runs, and that `systole` names writes that fail at once."""
import contextlib
import re
import threading
import time

from suite import check
from commandkit.ask import plain, systole
from durabilitykit.look import others, set_parameter, wait_whole
from rejoinkit.data import write_on
from topologykit.maintenance import REPLACE, START, STOP, wait_online
from topologykit.probe import unmonitored

SOON_S = 7              # on an idle machine: 4.5 s of patience with a fault, and one look
EVIDENCE_S = 20         # for so long a look counts
MAX_LAG_S = 3
TOO_LARGE = "INSERT INTO lab.routes VALUES " + ", ".join(f"({row}, REPEAT('x', 100000))" for row in range(10, 15))
STOP_COROSYNC = "corosync=$(pidof corosync); kill $corosync; while kill -0 $corosync 2> /dev/null; do sleep 0.05; done"
START_COROSYNC = """setsid corosync -f >> /var/log/corosync/corosync.stdout 2>&1 < /dev/null &
until corosync-cfgtool -s > /dev/null 2>&1; do sleep 0.1; done"""
FLOOD = "for i in $(seq 300); do printf 'GET /primary HTTP/1.0\\r\\n\\r\\n' | /usr/lib/systole/health; done | grep -c '^HTTP/1.1 200'"


def answer(lab, name, route):
    """Returns the status and the reason, as in "503 replication is stopped"."""
    lines = lab.node(name).run(["/usr/lib/systole/health"], stdin=f"GET /{route} HTTP/1.0\r\n\r\n", check=True).stdout.splitlines()
    return f"{lines[0].split()[1]} {lines[-1]}"


def wait_for(lab, name, route, beginning, seconds=SOON_S):
    def said():
        text = answer(lab, name, route)
        return text.startswith(beginning) or text
    lab.wait_until(said, seconds, f"/{route} of {name} to begin with {beginning!r}")


def expect(lab, name, route, beginning):
    said = answer(lab, name, route)
    check(said.startswith(beginning), f"/{route} of {name} should begin with {beginning!r}: {said}")


@contextlib.contextmanager
def in_maintenance(lab):
    """Yields the primary and the replicas, which all served reads when their monitors ended."""
    primary = wait_whole(lab)
    for node in lab.nodes:
        wait_for(lab, node.name, "reads", "200", 30)
    with unmonitored(lab):
        yield primary, *others(lab, primary)


@contextlib.contextmanager
def stopped(lab, thread, *names):
    """Stops a replication thread on these nodes for a while."""
    replica = "SLAVE" if lab.facts["server"] in ("mariadb", "mariadb11", "mysql57") else "REPLICA"
    login = ""
    if lab.flavour.name == "mysql" and thread == "IO_THREAD":       # the server does not store the account
        credentials = lab.node(1).run("cat /etc/systole/credentials", check=True).stdout
        user, password = re.search(r"\[replication\]\nuser=(.*)\npassword=(.*)", credentials).groups()
        login = f"USER = '{user}' PASSWORD = '{password}'"
    try:
        for name in names:
            lab.sql(name, f"STOP {replica} {thread}")
        yield
    finally:
        for name in names:
            lab.sql(name, f"START {replica} {thread} {login}")


@contextlib.contextmanager
def frozen(lab, name, worker):
    """Stops a resident process of the node's agent for a while."""
    node = lab.node(name)
    pid = node.run(["cat", f"/run/systole/db/{worker}"], check=True).stdout.split()[0]
    node.run(f"kill -STOP {pid}", check=True)
    try:
        yield
    finally:
        node.run(f"kill -CONT {pid}", check=True)


def write(cursor, number):
    cursor.execute(f"REPLACE INTO lab.routes VALUES ({number}, '')")


def write_errant(lab, name):
    """Writes the same transaction, with the same GTID, on any node. Writing it on the primary too ends the difference."""
    statement = "CREATE DATABASE IF NOT EXISTS errant_route"
    if lab.flavour.name == "mariadb":
        write_on(lab, name, f"SET gtid_domain_id = 8; SET server_id = 88; SET gtid_seq_no = 1; {statement}")
    else:
        lab.sql(name, f"SET GLOBAL super_read_only = 0; SET gtid_next = '8a6b2c1e-71ca-11e1-9e33-c80aa9429562:1'; {statement}; "
                      "SET gtid_next = AUTOMATIC")


def table_create(lab):
    lab.sql(wait_whole(lab), "CREATE TABLE IF NOT EXISTS lab.routes (id INT PRIMARY KEY, filling LONGTEXT) ENGINE=InnoDB")


def logins(lab, name):
    return int(lab.sql(name, "SHOW GLOBAL STATUS LIKE 'Connections'")[0][1])


def only_what_was_seen(lab):
    """The primary and one replica go on serving, also after an upgrade of the agent. Nobody looks at the other replica."""
    with in_maintenance(lab) as (primary, watched, unwatched), contextlib.ExitStack() as undoing:
        undoing.enter_context(frozen(lab, unwatched, "syncer"))
        lab.node(watched).run(REPLACE, check=True)
        lab.node(watched).run("readlink /proc/$(cut -d' ' -f1 /run/systole/db/syncer)/exe | grep deleted", check=True)
        end = time.monotonic() + EVIDENCE_S + 5
        before = logins(lab, primary)
        check(lab.node(primary).run(FLOOD, timeout=120).stdout.strip() == "300", "not all of 300 requests were answered with 200")
        check(logins(lab, primary) - before < 100, "requests have become logins")
        while time.monotonic() < end:
            for name, route in ((primary, "primary"), (primary, "reads"), (watched, "replica")):
                expect(lab, name, route, "200")
            time.sleep(1)
        expect(lab, unwatched, "reads", "503 unknown: no monitor runs")


def primary_fails(lab):
    """Is read-only, has no replicas, or has replicas that acknowledge nothing. Each time it serves again afterwards."""
    table_create(lab)
    with in_maintenance(lab) as (primary, *replicas):
        lab.sql(primary, "SET GLOBAL read_only = 1")
        try:
            wait_for(lab, primary, "primary", "503 the primary is read-only")
            expect(lab, primary, "reads", "200")
        finally:
            lab.sql(primary, "SET GLOBAL read_only = 0")
        wait_for(lab, primary, "primary", "200")

        with stopped(lab, "IO_THREAD", *replicas):
            wait_for(lab, primary, "primary", "503 commits are blocked: 0 of 1", 2 * SOON_S)
            expect(lab, primary, "reads", "503")
        wait_for(lab, primary, "primary", "200")

        with lab.session(primary) as session, session.cursor() as cursor:
            writer = threading.Thread(target=write, args=(cursor, 1))
            try:
                for name in replicas:
                    lab.fault("stop-mysqld", name)
                writer.start()
                wait_for(lab, primary, "primary", "503 commits are blocked: the connected replicas do not acknowledge", 2 * SOON_S)
            finally:
                for name in replicas:
                    lab.fault("clear-stop-mysqld", name)
            writer.join()
        wait_for(lab, primary, "primary", "200")


def cluster_stopped(lab):
    """Pacemaker and Corosync are stopped on the primary, as for their upgrade."""
    with in_maintenance(lab) as (primary, *replicas):
        node = lab.node(primary)
        node.run(STOP, timeout=90, check=True)
        node.run(STOP_COROSYNC, check=True)
        try:
            wait_for(lab, primary, "primary", "200")
            with stopped(lab, "IO_THREAD", *replicas):
                wait_for(lab, primary, "primary", "503", 2 * SOON_S)
            wait_for(lab, primary, "primary", "200")
        finally:
            node.run(START_COROSYNC, check=True)
            node.run(START, check=True)
            wait_online(lab)
    check(wait_whole(lab) == primary, "the primary has moved")


def replica_fails(lab):
    """Is stopped, lags behind a lock, is not connected, or has an errant transaction. max_lag has changed since its server started."""
    table_create(lab)
    set_parameter(lab, "max_lag", f"{MAX_LAG_S}s")
    try:
        for node in lab.nodes:
            lab.wait_until(lambda node=node: node.run(f"grep max_lag={MAX_LAG_S}s /var/lib/systole/db/parameters").ok, 60, "the new max_lag")
        with in_maintenance(lab) as (primary, name, healthy):
            with stopped(lab, "SQL_THREAD", name):
                wait_for(lab, name, "reads", "503 replication is stopped")
                expect(lab, name, "replica", "503")
            wait_for(lab, name, "replica", "200")

            with lab.session(name) as session, session.cursor() as cursor:
                cursor.execute("FLUSH TABLES WITH READ LOCK")
                lab.sql(primary, "REPLACE INTO lab.routes VALUES (2, UUID())")
                wait_for(lab, name, "replica", "503 replication lag is", SOON_S + MAX_LAG_S)
            wait_for(lab, name, "replica", "200")

            with stopped(lab, "IO_THREAD", name):
                wait_for(lab, name, "replica", "503 not connected to the primary", SOON_S + MAX_LAG_S)
            wait_for(lab, name, "replica", "200")

            write_errant(lab, name)
            try:
                wait_for(lab, name, "replica", "503 this replica has executed transactions that it has not received")
                expect(lab, healthy, "replica", "200")
            finally:
                write_errant(lab, primary)
    finally:
        set_parameter(lab, "max_lag", None)


@contextlib.contextmanager
def application(lab, primary, *statements):
    """Repeats the statements five times a second, and yields the list of its errors."""
    import pymysql      # the lab installs it
    errors, ended = [], threading.Event()

    def run():
        with lab.session(primary) as session, session.cursor() as cursor:
            while not ended.wait(0.2):
                for statement in statements:
                    try:
                        cursor.execute(statement)
                    except pymysql.MySQLError as error:
                        errors.append(error.args[0])
    thread = threading.Thread(target=run)
    thread.start()
    try:
        yield errors
    finally:
        ended.set()
        thread.join()


def writes_fail(lab):
    """Each write is larger than max_binlog_cache_size, while reads go on. Writes that find no row, or are rolled back, are no fault."""
    table_create(lab)
    primary = wait_whole(lab)
    limit = lab.sql(primary, "SELECT @@max_binlog_cache_size")[0][0]
    read = "SELECT COUNT(*) FROM lab.routes"

    def shown(wanted):
        status, screen = systole(lab, primary)
        return (status, "rolls back every write" in plain(screen)) == wanted or screen

    with application(lab, primary, "UPDATE lab.routes SET filling = 'x' WHERE id = -1", "BEGIN", read, "ROLLBACK",
                     "BEGIN", "INSERT INTO lab.routes VALUES (5, '')", "ROLLBACK"):
        end = time.monotonic() + 2 * SOON_S
        while time.monotonic() < end:
            check("rolls back every write" not in plain(systole(lab, primary)[1]), "writes that change no row were taken for failures")
            time.sleep(1)
    lab.sql(primary, "SET GLOBAL max_binlog_cache_size = 65536")
    try:
        with application(lab, primary, "BEGIN", read, TOO_LARGE, "ROLLBACK") as errors:
            lab.wait_until(lambda: shown((0, True)), 2 * SOON_S, "`systole` to say that writes fail")
            screen = systole(lab, primary)[1]
        check(set(errors) == {1197}, f"the application's errors: {set(errors)}")
    finally:
        lab.sql(primary, f"SET GLOBAL max_binlog_cache_size = {limit}")
    lab.sql(primary, "REPLACE INTO lab.routes VALUES (4, UUID())")
    lab.wait_until(lambda: shown((0, False)), 2 * SOON_S, "`systole` to take that back")
    return "\n" + screen


TESTS = [("writes that fail at once are named", writes_fail),
         ("without a monitor, no route leads to a primary that takes no writes", primary_fails),
         ("without a monitor, no route leads to a replica that has stopped, lags or differs", replica_fails),
         ("without a monitor, routes say yes only of what was seen lately, and requests cause no logins", only_what_was_seen),
         ("without a monitor and Corosync, a primary serves while it has its replicas", cluster_stopped)]
